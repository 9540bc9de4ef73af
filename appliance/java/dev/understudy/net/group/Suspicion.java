package dev.understudy.net.group;

/**
 * A member is not heard any more, and did not answer when it was asked again. It proves nothing: it may live behind a cut link.
 *
 * @param member its name
 * @param cause what was noticed first
 * @param afterMs how long it took from there until the suspicion was confirmed
 */
public record Suspicion(String member, Cause cause, long afterMs) {
    /** What was noticed first. */
    public enum Cause {
        /** Its connection was closed, and it accepts no other: its process has ended, or its host refuses. */
        CLOSED("closed its connection and refuses new ones, so its process has probably ended"),
        /** Nothing was heard of it for the limit: its host is down, the link is cut, or it is held up. */
        SILENT("is not responding"),
        /** Its process was started again: the one that was there has ended. */
        RESTARTED("has restarted");

        private final String text;

        Cause(String text) {
            this.text = text;
        }

        /** Goes after the member's name. */
        public String text() {
            return text;
        }
    }
}
