package dev.understudy.nemesis;

import dev.understudy.harness.pair.Shell;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Damages one file of a stopped server, as a failing disk or a careless operator would. */
final class Damage {
    private static final int GARBAGE_BYTES = 16;

    private Damage() {
    }

    /** Returns what was done. The file that identifies a cluster member is spared, because without it the server does not know its cluster. */
    static String inflict(Path database, Random random) throws IOException {
        Path raft = database.resolveSibling(database.getFileName() + ".raft");
        boolean isClustered = Files.isDirectory(raft);
        Path file = isClustered ? Planner.pick(filesOfMember(raft), random) : database;
        String name = file.getFileName().toString();
        return switch (random.nextInt(isClustered ? 4 : 2)) {
            case 0 -> "overwrote " + name + " at byte " + garble(file, random);
            case 1 -> {
                long length = usedBytes(file) / 2;
                try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                    open.setLength(length);
                }
                yield "truncated " + name + " to " + length + " bytes";
            }
            case 2 -> {
                Files.delete(file);
                yield "removed " + name;
            }
            default -> {
                Shell.run("rm", "-r", raft.toString());
                yield "removed " + raft.getFileName();
            }
        };
    }

    /** Log segments, snapshots and the vote. */
    private static List<Path> filesOfMember(Path raft) throws IOException {
        try (Stream<Path> files = Files.walk(raft)) {
            return files.filter(Files::isRegularFile).filter(file -> file.getFileName().toString().matches("log_.*|snapshot.*|raft-meta")).sorted().toList();
        }
    }

    /** The damage is in the first half, so that it cannot pass for a write that was torn by a power cut. */
    private static long garble(Path file, Random random) throws IOException {
        long offset = random.nextLong(usedBytes(file) / 2 + 1);
        byte[] garbage = new byte[GARBAGE_BYTES];
        random.nextBytes(garbage);
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(offset);
            open.write(garbage);
        }
        return offset;
    }

    /** The length without preallocated zeros. */
    private static long usedBytes(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] == 0) {
            length--;
        }
        return length;
    }
}
