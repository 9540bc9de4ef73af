package dev.understudy.support.pair;

import dev.understudy.support.Json;
import java.io.IOException;
import java.time.Duration;

/**
 * The database of a pair, as far as it is asked whether it can be written, and whether a backup has what was written.
 *
 * @param name its name
 * @param insertMark an operation that inserts a row known by a number, for which {@code NUMBER} stands; single quotes stand for double ones
 * @param findMark a select of that row
 */
public record Database(String name, String insertMark, String findMark) {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Whether writes would be accepted; nothing is written. */
    public boolean isWritable(Member member) throws IOException {
        try (Client client = member.connect()) {
            Object result = client.call("transact", "['" + name + "'," + insertMark.replace("NUMBER", "0") + ",{'op':'abort'}]", LIMIT);
            return result.toString().contains("aborted");
        }
    }

    void mark(Member member, long number) throws IOException {
        transact(member, insertMark.replace("NUMBER", Long.toString(number)));
    }

    /** Whether this member shows the mark. */
    boolean hasMark(Member member, long number) throws IOException {
        return rows(member, findMark.replace("NUMBER", Long.toString(number))).iterator().hasNext();
    }

    /** What a member answers to a select. */
    public Iterable<Object> rows(Member member, String select) throws IOException {
        try (Client client = member.connect()) {
            Object result = client.call("transact", "['" + name + "'," + select + "]", LIMIT);
            Object rows = Json.map(Json.list(result).getFirst()).get("rows");
            if (rows == null) {
                throw new IOException("select: " + result);
            }
            return Json.list(rows);
        }
    }

    /** Operations that have to succeed. */
    public void transact(Member member, String operations) throws IOException {
        try (Client client = member.connect()) {
            client.send("transact", "['" + name + "'," + operations + "]");
            Client.Reply reply = client.reply(LIMIT);
            if (!reply.committed()) {
                throw new IOException(member.name() + " refused " + operations + ": " + reply);
            }
        }
    }
}
