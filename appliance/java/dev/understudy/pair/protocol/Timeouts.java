package dev.understudy.pair.protocol;

/**
 * How long things may take. None of it decides what is safe; it decides how soon a server gives up waiting.
 *
 * @param heartbeatMs how often the active server speaks to a follower that has nothing to be told
 * @param answerLimitMs how long a backup in sync may leave a record or a heartbeat unanswered
 * @param graceMs how long a backup in sync may be disconnected
 * @param retryMs after what time an unanswered question is asked again
 * @param lookMs how often a server that follows nobody asks the register who is active; those that are connected to the active server hear it from that
 * @param leaseMs how long an active server serves without having heard from the register; 0 for ever
 * @param switchoverLimitMs how long a switchover may hold up writers before it is called off
 * @param heldKnownMs how old what the register says of how far all in sync have come may be while writes go on; each time it changes costs whoever keeps it
 * @param notesHeld whether that periodic update is a {@linkplain RegisterStore#isNote note}, and not a new version
 */
public record Timeouts(long heartbeatMs, long answerLimitMs, long graceMs, long retryMs, long lookMs, long leaseMs,
        long switchoverLimitMs, long heldKnownMs, boolean notesHeld) {
    /** For servers whose register needs no lease. */
    public static final Timeouts DEFAULT = new Timeouts(250, 2_000, 500, 500, 500, 0, 2_000, 60_000, false);

    /** The same with a lease. */
    public Timeouts withLease(long ms) {
        return new Timeouts(heartbeatMs, answerLimitMs, graceMs, retryMs, lookMs, ms, switchoverLimitMs, heldKnownMs, notesHeld);
    }

    /** The same for a register that is asked less often, because each question costs something. */
    public Timeouts withLook(long ms) {
        return new Timeouts(heartbeatMs, answerLimitMs, graceMs, retryMs, ms, leaseMs, switchoverLimitMs, heldKnownMs, notesHeld);
    }

    /** The same for a register that does, or does not, accept notes. */
    public Timeouts withNotes(boolean isAccepted) {
        return new Timeouts(heartbeatMs, answerLimitMs, graceMs, retryMs, lookMs, leaseMs, switchoverLimitMs, heldKnownMs, isAccepted);
    }
}
