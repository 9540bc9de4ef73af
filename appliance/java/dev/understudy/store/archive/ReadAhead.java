package dev.understudy.store.archive;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Decompresses every second segment of a search on another thread, because that is most of the search's work. Used by one thread. */
final class ReadAhead {
    private final int last;
    private final IntFunction<SegmentText> reader;
    /** Null while the caller reads the next one itself. */
    private CompletableFuture<Read> next;

    private record Read(int index, SegmentText text) {}

    /**
     * @param last the segment with which the search ends, in either direction
     * @param reader returns null for a segment that is not needed; called on any thread
     */
    ReadAhead(int last, IntFunction<SegmentText> reader) {
        this.last = last;
        this.reader = reader;
    }

    /** Returns null if the caller has to read the segment, which is also how it learns of any damage. */
    SegmentText take(int index) {
        if (next == null) {
            next = CompletableFuture.supplyAsync(() -> readAfter(index), Thread.ofPlatform().daemon().name("archive-read")::start).exceptionally(_ -> null);
            return null;
        }
        Read read = next.join();
        next = null;
        return read != null && read.index() == index ? read.text() : null;
    }

    private Read readAfter(int start) {
        for (int index = start; index != last; ) {
            index += Integer.signum(last - start);
            SegmentText text = reader.apply(index);
            if (text != null) {
                return new Read(index, text);
            }
        }
        return null;
    }
}
