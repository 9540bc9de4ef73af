package dev.understudy.server.manage;

import dev.understudy.data.json.JsonRecords;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.serve.forward.ForwardMessage;
import java.util.Arrays;

/**
 * The answer to a {@link Request}. At most one member is set.
 *
 * @param outdated the server that does not know the request: its recipient, or the server that was to pass it on
 */
record Answer(Report report, String ticket, RequestOutcome outcome, String outdated) {
    static final Answer EMPTY = new Answer(null, null, null, null);

    /** Version 1.0.0 answers every unknown message with a negative verdict. */
    static Answer decode(byte[] text, String sender) {
        return Arrays.equals(text, ForwardMessage.verdict(false)) ? new Answer(null, null, null, sender) : JsonRecords.read(text, Answer.class);
    }
}
