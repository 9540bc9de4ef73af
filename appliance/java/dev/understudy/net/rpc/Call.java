package dev.understudy.net.rpc;

/** What one member may want of another. */
public enum Call {
    /** To append entries to its log. */
    APPEND('A', 6_000, "RaftServerProtocolService/appendEntries"),
    /** To take a part of a snapshot. */
    SNAPSHOT('S', 20_000, "RaftServerProtocolService/installSnapshot"),
    /** Its vote. */
    VOTE('V', 8_000, "RaftServerProtocolService/requestVote"),
    /** To stand for election. */
    ELECTION('E', 3_000, "RaftServerProtocolService/startLeaderElection"),
    /** An answer to a message beside the log. */
    MESSAGE('M', 3_000, "RaftClientProtocolService/unordered"),
    /** The id of its cluster. A request with a timeout also asks it to probe its disk, which earlier releases skip. */
    CLUSTER('C', 3_000, "AdminProtocolService/groupList"),
    /** Its leader, its members and the extent of its log. Between voters only. */
    INFO('I', 3_000, "AdminProtocolService/groupInfo"),
    /** To change the members. Between voters only. */
    CONFIGURATION('F', 5_000, "AdminProtocolService/setConfiguration");

    /** Transactions that members pass on are as large as clients make them. */
    static final int LIMIT_BYTES = 512 << 20;

    private final char code;
    private final int silenceLimitMs;
    private final String grpcMethod;

    Call(char code, int silenceLimitMs, String grpcMethod) {
        this.code = code;
        this.silenceLimitMs = silenceLimitMs;
        this.grpcMethod = "ratis.grpc." + grpcMethod;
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

    int code() {
        return code;
    }

    /** The call fails when no byte has moved for so long. */
    public int silenceLimitMs() {
        return silenceLimitMs;
    }

    String grpcMethod() {
        return grpcMethod;
    }
}
