package dev.understudy.serve.role;

/** What a server is to its cluster. */
public enum MemberCondition {
    /** It takes part, and knew who led a moment ago. */
    MEMBER("cluster member"),
    /** It is about to be a member, and has nothing of the database yet. */
    JOINING("joining cluster"),
    /** It is about to be none any more. */
    LEAVING("leaving cluster"),
    /** It has known nobody who leads for some time. */
    DISCONNECTED("disconnected from the cluster (election timeout)"),
    /** It cannot go on. */
    FAILED("failed");

    private final String words;

    MemberCondition(String words) {
        this.words = words;
    }

    /** It in the peer's words. */
    @Override
    public String toString() {
        return words;
    }
}
