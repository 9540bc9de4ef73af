package dev.understudy.store.record;

/** A range of bytes in a file. */
public record FileSpan(long offset, long lengthBytes) {
    long end() {
        return offset + lengthBytes;
    }
}
