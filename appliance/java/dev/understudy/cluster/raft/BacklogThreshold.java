package dev.understudy.cluster.raft;

/**
 * How much may wait to be answered by another member, beside the log, before it is given up.
 *
 * @param messages how many messages
 * @param bytes how long these are together
 */
public record BacklogThreshold(long messages, long bytes) {
    /** So many messages may always wait, however long they are. */
    public static final int MIN_MESSAGES = 50;
    public static final BacklogThreshold DEFAULT = new BacklogThreshold(500, (1L << 32) - 1);

    boolean isExceeded(long waitingMessages, long waitingBytes) {
        return waitingMessages > MIN_MESSAGES && (waitingMessages > messages || waitingBytes > bytes);
    }
}
