package dev.understudy.net.group;

/**
 * A member cannot be reached any more. This proves nothing: it may be running behind a cut link.
 *
 * @param member its name
 */
public record Suspicion(String member, Cause cause) {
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
