package dev.understudy.serve.role;

/**
 * What the members of a group know of one of them.
 *
 * @param presence {@code present}, {@code suspected}, {@code left}, or {@code unseen} when it was not heard of since this server started
 * @param sinceMs since when that is so, in ms since 1970
 * @param state what it said last that it does; may be empty
 * @param source whom it follows; null when nobody, or when that is not known
 * @param epoch the latest that it knows of; null if it has not reported one
 */
public record MemberReport(String presence, long sinceMs, String state, ServerId source, Epoch epoch) {
    public MemberReport(String presence, long sinceMs, String state, ServerId source) {
        this(presence, sinceMs, state, source, null);
    }

    /** Whether it is there. */
    public boolean isPresent() {
        return presence.equals("present");
    }
}
