package dev.understudy.data.monitor;

import dev.understudy.base.memory.Account;
import dev.understudy.base.memory.SharedMemory;
import dev.understudy.base.memory.Use;
import dev.understudy.data.value.UuidAtom;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/**
 * The rows that a client is sent at once: the JSON text of a &lt;table-updates&gt; or &lt;table-updates2&gt;. A short one is encoded, immutable and shared
 * between monitors. A long one ends in a {@link Dump}, and can be sent only once.
 */
public final class Update {
    /** How much is encoded before it is known how fast the client reads. */
    private static final int EAGER_BYTES = 16 << 10;
    private static final byte[] NOTHING = {'{', '}'};

    private final List<byte[]> pieces;
    private final long sizeBytes;
    private final SharedMemory memory;
    private final Dump dump;
    private final long historyStartBytes;
    private final UuidAtom lastId;

    private Update(List<byte[]> pieces, SharedMemory memory, Dump dump, UuidAtom lastId) {
        this(pieces, memory, dump, PinnedHistory.NO_COMMIT, lastId);
    }

    private Update(List<byte[]> pieces, SharedMemory memory, Dump dump, long historyStartBytes, UuidAtom lastId) {
        long bytes = 0;
        for (int i = 0; i < pieces.size(); i++) {
            bytes += pieces.get(i).length;
        }
        this.pieces = pieces;
        this.sizeBytes = bytes;
        this.memory = memory;
        this.dump = dump;
        this.historyStartBytes = historyStartBytes;
        this.lastId = lastId;
    }

    /** An update about no row. */
    static Update nothing(UuidAtom lastId) {
        return new Update(List.of(NOTHING), null, null, lastId);
    }

    static Update shared(List<byte[]> pieces, SharedMemory memory, UuidAtom lastId) {
        return new Update(pieces, memory, null, lastId);
    }

    /** An update whose rows are found by {@link TextParts#prepare}, in the commits after {@code from}. There may be none. */
    static Update later(Dump dump, Commit from, UuidAtom lastId) {
        return new Update(List.of(), null, dump, from.retainedBytes(), lastId);
    }

    /** Finds the rows of a dump and encodes the first. Returns null if there are none. */
    static Update now(Dump dump, UuidAtom lastId) {
        dump.prepare();
        ByteBuffer first = dump.next(EAGER_BYTES);
        if (first == null || !first.hasRemaining()) {
            return null;
        }
        dump.rest();
        return new Update(List.of(Arrays.copyOf(first.array(), first.remaining())), null, dump.isComplete() ? null : dump, lastId);
    }

    /** The transaction id from which a client that has this update may continue. */
    public UuidAtom lastId() {
        return lastId;
    }

    Update withLastId(UuidAtom id) {
        return new Update(pieces, memory, dump, historyStartBytes, id);
    }

    /** Whether the {@link #pieces} are all of its text. */
    public boolean isEncoded() {
        return dump == null;
    }

    List<byte[]> pieces() {
        return pieces;
    }

    /** The length of the pieces. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Charges a client for the shared text or the snapshots that this keeps in memory. Run the result when it is sent. */
    public Runnable hold(Monitors monitors, Account account) {
        if (memory == null) {
            return dump == null || dump.rowCount() == 0 ? () -> { } : monitors.snapshots().pin(dump.tables(), account, Use.SNAPSHOTS)::release;
        }
        account.add(memory, sizeBytes());
        return () -> account.add(memory, -sizeBytes());
    }

    /** How many rows it takes from snapshots. */
    public int snapshotRows() {
        return dump == null ? 0 : dump.rowCount();
    }

    /** The text of an encoded update between two others, as the pieces of one message. */
    public ByteBuffer[] between(byte[] opening, byte[] closing) {
        ByteBuffer[] message = new ByteBuffer[pieces.size() + 2];
        Arrays.setAll(message, i -> ByteBuffer.wrap(i == 0 ? opening : i > pieces.size() ? closing : pieces.get(i - 1)));
        return message;
    }

    /**
     * The text of any update between two others.
     *
     * @param isRequired whether there is a message even if there is no row
     */
    public TextParts parts(byte[] opening, byte[] closing, boolean isRequired) {
        return new Message(opening, closing, isRequired);
    }

    private final class Message implements TextParts {
        private final ArrayDeque<ByteBuffer> ready = new ArrayDeque<>(4);
        private final byte[] opening;
        private final byte[] closing;
        private final boolean isRequired;
        private int piece;
        private boolean isOpened;
        private boolean isEnded;

        Message(byte[] opening, byte[] closing, boolean isRequired) {
            this.opening = opening;
            this.closing = closing;
            this.isRequired = isRequired;
        }

        @Override
        public void prepare() {
            if (dump != null) {
                dump.prepare();
            }
        }

        @Override
        public long historyStartBytes() {
            return historyStartBytes;
        }

        @Override
        public ByteBuffer next(int wantedBytes) {
            while (ready.isEmpty() && !isEnded) {
                add(piece < pieces.size() ? ByteBuffer.wrap(pieces.get(piece++)) : dump == null ? null : dump.next(wantedBytes));
            }
            ByteBuffer first = ready.peekFirst();
            if (first == null || first.remaining() <= 2 * wantedBytes) {
                return ready.pollFirst();
            }
            first.position(first.position() + wantedBytes);
            return first.slice(first.position() - wantedBytes, wantedBytes);
        }

        /** @param body the next part of the update, or null after the last */
        private void add(ByteBuffer body) {
            if (body == null) {
                isEnded = true;
                if (!isOpened && isRequired) {
                    add(ByteBuffer.wrap(NOTHING));
                }
                if (isOpened) {
                    ready.add(ByteBuffer.wrap(closing));
                }
            } else if (body.hasRemaining()) {
                if (!isOpened) {
                    ready.add(ByteBuffer.wrap(opening));
                }
                isOpened = true;
                ready.add(body);
            }
        }

        @Override
        public void rest() {
            if (dump != null) {
                dump.rest();
            }
        }

        @Override
        public long heldBytes() {
            long unsharedBytes = memory != null ? 0 : sizeBytes() + (ready.isEmpty() ? 0 : ready.getLast().capacity());
            return opening.length + unsharedBytes + (dump == null ? 0 : dump.heldBytes());
        }
    }
}
