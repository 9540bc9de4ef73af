package dev.understudy.cluster.file;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.FilePaths;
import java.nio.file.Files;
import java.nio.file.Path;

/** The directory beside the file of a member in format version 1, which held its log and its snapshots. It is read until the member has been converted. */
public final class MemberDirectory {
    private static final String ENDING = ".raft";
    /** For a member whose socket has the usual name. */
    private static final String OTHER_ENDING = ENDING + ".d";

    private MemberDirectory() {}

    /** The directory of a file. Each server that the file has named has one of its own in it. */
    public static Path of(Path file) {
        Path path = FilePaths.followLinks(file);
        Path other = path.resolveSibling(path.getFileName() + OTHER_ENDING);
        return Files.isDirectory(other) ? other : path.resolveSibling(path.getFileName() + ENDING);
    }

    public static Path of(Path file, UuidAtom server) {
        return of(file).resolve(server.toString());
    }
}
