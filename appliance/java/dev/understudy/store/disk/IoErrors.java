package dev.understudy.store.disk;

import dev.understudy.data.schema.OvsdbException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** Turns the exceptions of file operations into errors, with the operating system's own words in them. */
public final class IoErrors {
    /** What Java adds to the system's words about a symbolic link that leads to itself. */
    private static final String LOOP_GUESS = " or unable to access attributes of symbolic link";

    private IoErrors() {}

    /** @param details the file and what failed, such as "conf.db: open failed" */
    public static OvsdbException of(String details, IOException e) {
        return OvsdbException.io(details, reason(e));
    }

    /** What went wrong, without the file. */
    public static String reason(IOException e) {
        return switch (e) {
            case NoSuchFileException missing -> "No such file or directory";
            case FileAlreadyExistsException exists -> "File exists";
            case AccessDeniedException denied -> "Permission denied";
            case FileSystemException other when other.getReason() != null -> other.getReason().replace(LOOP_GUESS, "");
            default -> e.getMessage() == null ? e.toString() : e.getMessage();
        };
    }
}
