package dev.understudy.pair.forward;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Stream;

/** The state of a backup's term at the server that granted it. The names are the answers on the wire. */
enum TermState {
    /** The server takes transactions. */
    OPEN,
    /** It is no longer active, and answers are outstanding. */
    ENDING,
    /** The backup has acknowledged every answer. A transaction without one had no effect, and never will. */
    SETTLED,
    /** The server has refused or forgotten the term, or has restarted. */
    UNKNOWN;

    /** The message that requests a new term. Its value is the term's number, which the backup never requests again. */
    static final String REQUEST = "open";
    /** The message that queries a term. */
    static final String QUERY = "term";

    byte[] encode() {
        return name().getBytes(StandardCharsets.US_ASCII);
    }

    static TermState decode(byte[] answer) {
        return Stream.of(values()).filter(state -> Arrays.equals(state.encode(), answer)).findFirst().orElse(UNKNOWN);
    }
}
