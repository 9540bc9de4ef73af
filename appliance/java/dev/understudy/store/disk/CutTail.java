package dev.understudy.store.disk;

import dev.understudy.data.schema.OvsdbException;
import java.nio.file.Path;

/**
 * The end of a file that does not count, because of a torn write, damage, or a record that does not fit.
 *
 * @param offset where it begins: where the last good record ends
 * @param lengthBytes how long it is
 * @param records how many good records come before it, the schema's included
 * @param reason why it does not count, in the peer's words
 * @param isDamage whether it ends as a whole record does. Then it is no torn write, and may have been acknowledged
 */
public record CutTail(long offset, long lengthBytes, long records, OvsdbException reason, boolean isDamage) {
    /** Names it in a log message. */
    public String describe() {
        return isDamage ? "damaged end of the file, which may hold acknowledged transactions" : "incomplete end of the file, probably an interrupted write";
    }

    /** Where it is kept when it has been cut off a file, unless that name is taken. */
    public Path copyOf(Path file) {
        return file.resolveSibling(file.getFileName() + ".cut-" + offset);
    }
}
