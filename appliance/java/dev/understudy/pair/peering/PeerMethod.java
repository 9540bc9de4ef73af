package dev.understudy.pair.peering;

/** The methods by which servers speak to each other on OVSDB connections. Servers that do not know them ignore the notifications and refuse the request. */
public final class PeerMethod {
    /** With this the methods begin. */
    public static final String PREFIX = "understudy.";

    /** The request that comes first: who is there, with which databases. */
    public static final String HELLO = PREFIX + "hello";
    /** Before the hello is answered: prove that you know the group's secret. */
    static final String CHALLENGE = PREFIX + "challenge";
    /** The answer to that. */
    static final String PROOF = PREFIX + "proof";
    /** What is served, and how, has changed since the hello. */
    static final String DATABASES = PREFIX + "databases";
    static final String FOLLOW = PREFIX + "follow";
    static final String COMMON = PREFIX + "common";
    static final String START = PREFIX + "start";
    static final String COPY = PREFIX + "copy";
    static final String RECORDS = PREFIX + "records";
    static final String HELD = PREFIX + "held";
    static final String COMMITTED = PREFIX + "committed";
    static final String ASK_AGAIN = PREFIX + "ask_again";
    static final String HAND_OVER = PREFIX + "hand_over";
    static final String RESIGNED = PREFIX + "resigned";
    static final String SUPERSEDED = PREFIX + "superseded";
    /** A copy begins: its number, epoch, position, schema and how many rows it has. */
    static final String CONTENTS = PREFIX + "contents";
    /** Rows of a copy. */
    static final String ROWS = PREFIX + "rows";
    /** A copy is complete. */
    static final String CONTENTS_END = PREFIX + "contents_end";
    /** Rows of a copy were taken, so more may come. */
    static final String TAKEN = PREFIX + "taken";
    /** Compares contents: the database, a number, and the question. */
    static final String COMPARE = PREFIX + "compare";
    /** The same with the answer. */
    static final String COMPARED = PREFIX + "compared";
    /** A message outside the failover protocol: the database, a number, and the text. */
    static final String CALL = PREFIX + "call";
    /** The same with the answer, which is empty if the message was not taken. */
    static final String RETURN = PREFIX + "return";

    private PeerMethod() {}

    /** Whether a method is one of these. */
    public static boolean isOurs(String method) {
        return method.startsWith(PREFIX);
    }
}
