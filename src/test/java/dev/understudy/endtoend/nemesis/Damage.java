package dev.understudy.endtoend.nemesis;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/** Damages the database file of a stopped server, as a failing disk or a careless operator would. */
final class Damage {
    private static final int GARBAGE_BYTES = 16;

    private Damage() {
    }

    /** Returns what was done. Only a cluster's member is repaired after the loss of its whole file. */
    static String inflict(Path file, Random random) throws IOException {
        String name = file.getFileName().toString();
        return switch (random.nextInt(Files.exists(file.resolveSibling("." + name + ".member")) ? 3 : 2)) {
            case 0 -> "overwrote " + name + " at byte " + garble(file, random);
            case 1 -> {
                long length = Files.size(file) / 2;
                try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                    open.setLength(length);
                }
                yield "truncated " + name + " to " + length + " bytes";
            }
            default -> {
                Files.delete(file);
                yield "removed " + name;
            }
        };
    }

    /** The damage is in the first half, so that it cannot pass for a write that was torn by a power cut. */
    private static long garble(Path file, Random random) throws IOException {
        long offset = random.nextLong(Files.size(file) / 2 + 1);
        byte[] garbage = new byte[GARBAGE_BYTES];
        random.nextBytes(garbage);
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(offset);
            open.write(garbage);
        }
        return offset;
    }
}
