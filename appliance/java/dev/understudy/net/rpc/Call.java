package dev.understudy.net.rpc;

/** What one member may want of another. */
public enum Call {
    /** To append entries to its log. */
    APPEND('A', 6_000),
    /** To take a part of a snapshot. */
    SNAPSHOT('S', 20_000),
    /** Its vote. */
    VOTE('V', 8_000),
    /** To stand for election. */
    ELECTION('E', 3_000),
    /** An answer to a message beside the log. */
    MESSAGE('M', 3_000),
    /** The id of its cluster. A request with a timeout also asks it to probe its disk. */
    CLUSTER('C', 3_000),
    /** Its leader, its members and the extent of its log. Between voters only. */
    INFO('I', 3_000),
    /** To change the members. Between voters only. */
    CONFIGURATION('F', 5_000),
    /** To send its heartbeats on this connection. Within a group only. */
    HEARTBEATS('H', Link.HANDSHAKE_LIMIT_MS),
    /** Its settings and its fault. Within a group only. */
    PROFILE('P', Link.HANDSHAKE_LIMIT_MS);

    /** Transactions that members pass on are as large as clients make them. */
    static final int LIMIT_BYTES = 512 << 20;

    private final char code;
    private final int silenceLimitMs;

    Call(char code, int silenceLimitMs) {
        this.code = code;
        this.silenceLimitMs = silenceLimitMs;
    }

    /** The one with a code; null when only a later version knows it. */
    static Call of(int code) {
        for (Call call : values()) {
            if (call.code == code) {
                return call;
            }
        }
        return null;
    }

    /** Whether the member of a group answers it, and not the member of a log. */
    public boolean isOfGroup() {
        return this == HEARTBEATS || this == PROFILE;
    }

    int code() {
        return code;
    }

    /** The call fails when no byte has moved for so long. */
    public int silenceLimitMs() {
        return silenceLimitMs;
    }
}
