package dev.understudy.endtoend.drill;

import dev.understudy.support.Json;
import dev.understudy.support.pair.Client;
import dev.understudy.support.pair.Ledger;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What writers write: address sets of OVN's northbound database, whose names say who wrote them and as what. */
final class Book {
    static final Path SCHEMA = Path.of("/usr/share/ovn/ovn-nb.ovsschema");
    static final String DATABASE = "OVN_Northbound";
    /** The number of the writer that the judge is. */
    static final int JUDGE = 0;
    private static final Pattern NAME = Pattern.compile("\\bw(\\d+)s(\\d+)\\b");
    private static final Duration CONNECT_LIMIT = Duration.ofMillis(500);
    /** A write may have to wait until a backup that is gone is given up. */
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

    private Book() {
    }

    static String insert(int writer, int serial) {
        return "['" + DATABASE + "',{'op':'insert','table':'Address_Set','row':{'name':'" + name(writer, serial) + "'}}]";
    }

    private static String name(long writer, long serial) {
        return "w" + writer + "s" + serial;
    }

    /** Writes; returns null if that was acknowledged, else what came instead. */
    static String write(InetSocketAddress server, int serial) {
        try (Client client = Client.open(server, CONNECT_LIMIT)) {
            client.send("transact", insert(JUDGE, serial));
            Client.Reply reply = client.reply(ANSWER_LIMIT);
            return reply.committed() ? null : String.valueOf(reply.error() == null ? reply.result() : reply.error());
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Whether a server shows what the judge wrote. */
    static boolean shows(InetSocketAddress server, int serial) throws IOException {
        return !select(server, "[['name','==','" + name(JUDGE, serial) + "']]").isEmpty();
    }

    /** All that a server shows. */
    static Set<Ledger.Entry> entries(InetSocketAddress server) throws IOException {
        return select(server, "[]");
    }

    private static Set<Ledger.Entry> select(InetSocketAddress server, String where) throws IOException {
        try (Client client = Client.open(server, CONNECT_LIMIT)) {
            Object result = client.call("transact", "['" + DATABASE + "',{'op':'select','table':'Address_Set','columns':['name'],'where':" + where + "}]",
                    ANSWER_LIMIT);
            if (!(Json.list(result).getFirst() instanceof java.util.Map<?, ?> answer) || !answer.containsKey("rows")) {
                throw new IOException("select: " + result);
            }
            return in(answer.get("rows").toString());
        }
    }

    /** All that is mentioned in a text. */
    private static Set<Ledger.Entry> in(String text) {
        Set<Ledger.Entry> entries = new HashSet<>();
        for (Matcher matcher = NAME.matcher(text); matcher.find();) {
            entries.add(new Ledger.Entry(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2))));
        }
        return entries;
    }

    /** All that a file holds, whatever its form. */
    static Set<Ledger.Entry> in(Path file) throws IOException {
        return in(Files.readString(file, StandardCharsets.ISO_8859_1));
    }
}
