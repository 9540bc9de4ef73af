package dev.understudy.bench;

import static dev.understudy.bench.Northbound.PORT;

import dev.understudy.bench.WidthRow.Call;
import dev.understudy.bench.WidthRow.Subject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/** The rows of {@link WidthBench} that are commands and HTTP pages. {@link #expand} defines the words in capitals. */
final class WidthCommands {
    private static final String READ_ONE = "['" + Northbound.NAME + "'," + WidthRequests.select(PORT, "['name','==','port-7']", null) + "]";
    private static final String READ_ALL = "['" + Northbound.NAME + "'," + WidthRequests.select(PORT, "", null) + "]";
    private static final String WRITE = "['" + Northbound.NAME + "'," + WidthRequests.updatePorts(1, "'up':false") + "]";
    /** A record without which check-cluster refuses a new member's file. */
    private static final String FIRST_TERM = "OVSDB CLUSTER 11 db343f7def6f60db6b1f08de5739a4c39e9b8bc7\n{\"term\":2}\n";
    /** The exit status of a question whose answer is no. */
    private static final int NO = 2;

    private final List<WidthRow> rows = new ArrayList<>();

    private WidthCommands() {
    }

    static List<WidthRow> rows() {
        WidthCommands table = new WidthCommands();
        table.controls();
        table.client();
        table.pages();
        table.understudy();
        table.tool();
        return table.rows;
    }

    private void controls() {
        for (String command : List.of("memory/show", "ovsdb-server/get-db-storage-status " + Northbound.NAME, "ovsdb-server/sync-status",
                "ovsdb-server/tlog-list", "ovsdb-server/compact", "understudy/figures", "understudy/health")) {
            List<String> words = List.of(command.split(" "));
            String request = WidthRequests.request(words.getFirst(), Northbound.list(words.size() - 1, i -> "'" + words.get(i + 1) + "'"));
            rows.add(new WidthRow("appctl-" + words.getFirst().replaceAll("(ovsdb-server|understudy)/", "").replace('/', '-'),
                    command.startsWith("understudy") ? Subject.OWN_SERVER : Subject.SERVER,
                    site -> WidthRequests.exchange(site.connect(site.controlSocket()), request)));
        }
    }

    private void client() {
        for (String command : List.of("list-dbs SERVER", "get-schema SERVER", "get-schema-version SERVER", "get-schema-cksum SERVER", "list-tables SERVER",
                "list-columns SERVER", "wait SERVER " + Northbound.NAME + " connected", "needs-conversion SERVER SCHEMA", "transact SERVER " + WRITE,
                "query SERVER " + READ_ONE, "query-all: query SERVER " + READ_ALL, "query-pretty: --pretty query SERVER " + READ_ALL, "dump SERVER",
                "dump-json: -f json -d json dump SERVER", "dump-csv: -f csv -d bare dump SERVER", "backup SERVER")) {
            add("ovsdb-client", Subject.COMMAND, command, _ -> Integer.MAX_VALUE);
        }
        for (String command : List.of("monitor SERVER " + PORT, "monitor-cond SERVER [] " + PORT, "monitor-cond-since SERVER [] " + PORT)) {
            add("ovsdb-client", Subject.COMMAND, command, Northbound::ports);
        }
        for (String command : List.of("lock SERVER northd", "steal SERVER northd")) {
            add("ovsdb-client", Subject.COMMAND, command, _ -> 1);
        }
        rows.add(new WidthRow("rpc-convert", Subject.SERVER, site -> WidthRequests.exchange(site.connect(), WidthRequests.CHANGE_AWARE,
                WidthRequests.request("convert", "'" + Northbound.NAME + "'," + Files.readString(site.data().schema())))));
        // A restore changes all UUIDs, so it is the last row on its server.
        for (String command : List.of("convert SERVER SCHEMA", "restore SERVER")) {
            add("ovsdb-client", Subject.COMMAND, command, _ -> Integer.MAX_VALUE);
        }
    }

    private void pages() {
        String database = "?db=" + Northbound.NAME;
        String ports = "/rows" + database + "&table=" + PORT;
        for (String page : List.of("/livez", "/readyz", "/health", "/primary", "/replica", "/sync", "/status", "/metrics", "overview: /", "/page.css",
                "/page.js", "/tables" + database, ports, "search: " + ports + "&find=no-such-port", "row: " + ports + "&row=" + Northbound.uuid(PORT, 7),
                "large-rows: /rows" + database + "&table=Port_Group", "/history" + database, "transaction: /history" + database + "&id=CHANGE")) {
            rows.add(new WidthRow("http-" + name(page).replace("/", ""), Subject.OWN_SERVER, site -> {
                URI address = URI.create("http://127.0.0.1:" + site.httpPort() + body(page).replace("CHANGE", site.archivedChange()));
                // The server is no backup, so those probes fail.
                return () -> get(address, page.equals("/replica") || page.equals("/sync") ? HttpURLConnection.HTTP_UNAVAILABLE : HttpURLConnection.HTTP_OK);
            }));
        }
    }

    private void understudy() {
        for (String command : List.of("status", "check", "history", "top", "clients", "log", "log-row: log " + PORT + "/port-7", "show CHANGE", "diff BEFORE",
                "undo CHANGE --dry-run", "restore --to=BEFORE --dry-run", "restore-output: restore --to=BEFORE --output=NEW", "backup NEW", "verify")) {
            add("understudy", Subject.OWN_COMMAND_AND_SERVER, command + " -t CONTROL", _ -> Integer.MAX_VALUE);
        }
        add("understudy", Subject.OWN_COMMAND_AND_SERVER, "verify-archive: verify --archive=ARCHIVE", _ -> Integer.MAX_VALUE);
    }

    private void tool() {
        for (String command : List.of("create NEW SCHEMA", "compact LOG NEW", "convert FILE SCHEMA NEW", "transact COPY " + WRITE,
                "query-all: query FILE " + READ_ALL, "show-log LOG", "show-log-m: -m show-log LOG", "show-log-mm: -mm show-log LOG",
                "show-log-compacted: -mm show-log FILE",
                "needs-conversion FILE SCHEMA", "db-name FILE", "db-version FILE", "db-cksum FILE", "db-is-standalone FILE", "db-is-clustered FILE",
                "schema-name SCHEMA", "schema-version SCHEMA", "schema-cksum SCHEMA", "compare-versions 1.0.0 < 2.0.0",
                "create-cluster NEW FILE unix:raft", "join-cluster NEW " + Northbound.NAME + " unix:raft unix:other", "cluster-to-standalone NEW MEMBER",
                "check-cluster MEMBER", "show-log-member: show-log MEMBER", "db-name-member: db-name MEMBER", "db-cid MEMBER", "db-sid MEMBER",
                "db-local-address MEMBER")) {
            add("ovsdb-tool", Subject.COMMAND, command, _ -> Integer.MAX_VALUE);
        }
        for (String command : List.of("db-raft-header MEMBER", "recover-cluster MEMBER_COPY", "change-cluster-address MEMBER_COPY unix:raft unix:other")) {
            add("ovsdb-tool", Subject.OWN_COMMAND, command, _ -> Integer.MAX_VALUE);
        }
    }

    /** The label before ": ", or else the first word. */
    private static String name(String entry) {
        return entry.split("[: ?]")[0];
    }

    private static String body(String entry) {
        return entry.replaceFirst("^[a-z-]+: ", "");
    }

    /** @param lines how many lines of output to wait for, before a command that does not end by itself is stopped */
    private void add(String program, Subject subject, String entry, ToIntFunction<Northbound> lines) {
        rows.add(new WidthRow(program.replace("ovsdb-", "") + "-" + name(entry), subject,
                site -> command(site, program, body(entry), lines.applyAsInt(site.data()))));
    }

    private static Call command(WidthSite site, String program, String arguments, int lines) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(site.program(program).toString()).redirectError(site.file("errors").toFile());
        for (String word : arguments.split(" ")) {
            int value = word.indexOf('=') + 1;
            builder.command().add((word.substring(0, value) + expand(site, word.substring(value))).replace('\'', '"'));
        }
        builder.redirectInput(site.seed(true).toFile());
        Path original = arguments.contains("MEMBER_COPY") ? member(site) : arguments.contains("COPY") ? site.seed(true) : null;
        return () -> {
            Tree.delete(site.file("new"));
            Files.deleteIfExists(site.file("new.lost"));
            if (original != null) {
                Files.copy(original, site.file("new"));
            }
            Process process = builder.start();
            boolean stopped = awaitLines(process.getInputStream(), lines);
            if (stopped) {
                process.destroy();
            }
            int status = process.onExit().join().exitValue();
            if (!stopped && status != 0 && status != NO) {
                throw new IOException("exit status " + status + ": " + Files.readString(site.file("errors")).strip());
            }
        };
    }

    private static String expand(WidthSite site, String word) throws IOException {
        return switch (word) {
            case "SERVER" -> "unix:" + site.server().socket();
            case "SCHEMA" -> site.data().schema().toString();
            case "FILE", "LOG" -> site.seed(word.equals("FILE")).toString();
            case "NEW", "COPY", "MEMBER_COPY" -> site.file("new").toString();
            case "MEMBER" -> member(site).toString();
            case "CHANGE" -> site.archivedChange();
            case "BEFORE" -> site.archivedChange() + "^";
            case "CONTROL", "ARCHIVE" -> {
                site.archivedChange();
                yield site.controlSocket().resolveSibling(word.equals("CONTROL") ? "ctl" : "db.archive").toString();
            }
            default -> word;
        };
    }

    private static Path member(WidthSite site) throws IOException {
        Path file = site.file("member");
        if (!Files.exists(file)) {
            command(site, "ovsdb-tool", "create-cluster " + file + " FILE unix:raft", Integer.MAX_VALUE).run();
            Files.writeString(file, FIRST_TERM, StandardOpenOption.APPEND);
        }
        return file;
    }

    /** Returns false if the output ends first. */
    private static boolean awaitLines(InputStream output, int lines) throws IOException {
        byte[] buffer = new byte[1 << 16];
        int seen = 0;
        for (int count = output.read(buffer); count >= 0; count = output.read(buffer)) {
            for (int i = 0; i < count; i++) {
                if (buffer[i] == '\n' && ++seen == lines) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void get(URI address, int expectedStatus) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestProperty("Authorization", "Bearer " + WidthSite.HTTP_TOKEN);
        if (connection.getResponseCode() != expectedStatus) {
            throw new IOException("HTTP status " + connection.getResponseCode());
        }
        try (InputStream body = expectedStatus == HttpURLConnection.HTTP_OK ? connection.getInputStream() : connection.getErrorStream()) {
            body.transferTo(OutputStream.nullOutputStream());
        }
    }
}
