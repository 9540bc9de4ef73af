package dev.understudy.base.memory;

/** The budget has refused a {@link Reservation}. The message names the work, the sizes and the remedy, and is fit for an operator. */
public final class NoRoomException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** @param othersBytes what other reservations hold */
    NoRoomException(String work, long neededBytes, long roomBytes, long othersBytes) {
        super(work + " needs at least " + Math.ceilDiv(neededBytes, 1024) + " kB of memory, but the server has only " + roomBytes / 1024 + " kB free; "
                + (othersBytes >= 1024 ? "try again when other work has released its " + othersBytes / 1024 + " kB, or " : "")
                + "give the server " + MemoryBudget.LARGER_HEAP, null, false, false);
    }
}
