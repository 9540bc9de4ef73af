import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the programs as a user would, on a copy of the sample database, and lists the classes that they load. The class archives are made from these lists.
 * {@code make class-lists} calls it: {@code java Rehearsal.java CHECKOUT DIRECTORY}.
 */
public final class Rehearsal {
    /** How many actors are in the file that the server loads, so that loading is part of what is learnt. */
    private static final int LOADED_ROWS = 20_000;

    /** How many of them are in one record of that file. */
    private static final int ROWS_A_RECORD = 250;

    /** How often each kind of transaction is sent by one client. */
    private static final int ROUNDS = 20;

    /** How often the lead of a cluster is handed over. */
    private static final int TERMS = 2;

    private static final int WRITES_A_TERM = 20;

    /** How many turns of a pair are repeated. On a busy machine its servers may take each other for dead, and change roles. */
    private static final int FAILED_TURNS_LIMIT = 3;

    /** After what time a server that would not hand over is asked again. */
    private static final int PAUSE_MS = 20;

    /** How the log names the port of the one remote that is not a unix socket. */
    private static final Pattern LISTENING = Pattern.compile("listening on port (\\d+)");

    private final Stage stage;

    private Rehearsal(Stage stage) {
        this.stage = stage;
    }

    public static void main(String[] arguments) throws Exception {
        try (Stage stage = new Stage(Path.of(arguments[0]).toAbsolutePath())) {
            Rehearsal rehearsal = new Rehearsal(stage);
            rehearsal.tool();
            rehearsal.server();
            rehearsal.group();
            rehearsal.cluster();
            Path lists = Path.of(arguments[1]);
            ClassList.merge(stage.resolve(""), List.of("tool", "client", "appctl", "understudy"), lists.resolve("tool.classes"));
            ClassList.merge(stage.resolve(""), List.of("client", "client-tls"), lists.resolve("client.classes"));
            ClassList.merge(stage.resolve(""), List.of("server", "member", "cluster", "witness"), lists.resolve("server.classes"));
        }
    }

    /** Makes a CA and a certificate with the keys that ovs-pki would choose; returns the options that name them. */
    private List<String> certificates() throws Exception {
        String request = "openssl req -x509 -newkey rsa:2048 -nodes ";
        if (new ProcessBuilder("sh", "-c", request + "-subj /CN=ca -keyout ca.key -out ca.pem && " + request
                + "-subj /CN=host -addext subjectAltName=DNS:host -CA ca.pem -CAkey ca.key -keyout host.key -out host.pem")
                .directory(stage.resolve("").toFile()).redirectError(ProcessBuilder.Redirect.DISCARD).start().waitFor() != 0) {
            throw new IOException("openssl cannot make certificates");
        }
        return List.of("-p" + stage.resolve("host.key"), "-c" + stage.resolve("host.pem"), "-C" + stage.resolve("ca.pem"));
    }

    /** ovsdb-tool with what service scripts ask at each start; it reads a database and a schema. */
    private void tool() throws Exception {
        Path list = stage.list("tool");
        stage.run(list, "ovsdb-tool", "needs-conversion", stage.database().toString(), stage.schema().toString());
    }

    /** A server by itself, which at last gets a backup and changes places with it. */
    private void server() throws Exception {
        List<String> tls = certificates();
        try (Daemon server = new Daemon(stage, "server", stage.list("server")); Daemon backup = new Daemon(stage, "backup", null)) {
            server.start("ovsdb-server", List.of(writeCompactedDatabase("server.db").toString(), "--remote=punix:" + server.socket(),
                    "--remote=pssl:0:127.0.0.1", tls.get(0), tls.get(1), tls.get(2)));
            try (Client client = Client.overUnixSocket(server.socket()); Client watcher = Client.overUnixSocket(server.socket())) {
                new Conversation(client).methods(watcher, ROUNDS);
            }
            Matcher listening = LISTENING.matcher(server.log());
            if (!listening.find()) {
                throw new IOException("the log does not say on which port the server listens: " + server.log());
            }
            client(server);
            clientOverTls(tls, listening.group(1));
            appctl(server);
            backup.start("ovsdb-server", List.of(writeDatabase("backup.db").toString(), "--remote=punix:" + backup.socket(),
                    "--sync-from=unix:" + server.socket()));
            changePlaces(server, backup);
            control(server);
            server.exit();
            backup.exit();
        }
    }

    /** A server and a witness of a group that decides by vote. */
    private void group() throws Exception {
        Group group = new Group(stage, "witness", "member", "other");
        try (Daemon witness = new Daemon(stage, "witness", stage.list("witness"));
                Daemon member = new Daemon(stage, "member", stage.list("member")); Daemon other = new Daemon(stage, "other", null)) {
            witness.start("understudy-witness", group.options("witness"));
            for (Daemon server : List.of(member, other)) {
                List<String> arguments = new ArrayList<>(group.options(server.name()));
                arguments.addAll(List.of(writeDatabase(server.name() + ".db").toString(), "--remote=punix:" + server.socket(),
                        "--remote=ptcp:" + Group.freePort() + ":127.0.0.1", "--failover=vote", "--sync-from=group",
                        "--pair-model=clustered", "--forward-writes", "--archive"));
                server.start("ovsdb-server", arguments);
            }
            changePlaces(member, other);
            member.exit();
            other.exit();
            witness.exit();
        }
    }

    /** A cluster of two servers. */
    private void cluster() throws Exception {
        try (Daemon founder = new Daemon(stage, "cluster", stage.list("cluster")); Daemon joiner = new Daemon(stage, "joiner", null)) {
            Path schema = Files.writeString(stage.resolve("ensemble.ovsschema"), Files.readString(stage.schema()).replaceFirst("Theatre", "Ensemble"));
            String address = "tcp:127.0.0.1:" + Group.freePort();
            for (Daemon server : List.of(founder, joiner)) {
                String file = stage.resolve(server.name() + ".db").toString();
                if (server == founder) {
                    stage.run(null, "ovsdb-tool", "create-cluster", file, schema.toString(), address);
                } else {
                    stage.run(null, "ovsdb-tool", "join-cluster", file, "Ensemble", "tcp:127.0.0.1:" + Group.freePort(), address);
                }
                server.start("ovsdb-server", List.of(file, "--remote=punix:" + server.socket(), "--remote=ptcp:" + Group.freePort() + ":127.0.0.1"));
            }
            writeThrough(founder, joiner);
            founder.exit();
            joiner.exit();
        }
    }

    /** Waits until a server has the database of the cluster: it closes connections at that moment. */
    private static void awaitEnsemble(Daemon server) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(Stage.STEP_LIMIT_SECONDS);
        while (System.nanoTime() < deadline) {
            try (Client client = Client.overUnixSocket(server.socket())) {
                if (client.call("get_schema", "\"Ensemble\"").contains("\"error\":null")) {
                    return;
                }
            } catch (IOException closed) {
                // That was the moment.
            }
            Thread.sleep(PAUSE_MS);
        }
        throw new IOException(server.name() + " does not get the database of the cluster");
    }

    /** Writes through both members of a cluster of two, while they hand the lead to each other. */
    private void writeThrough(Daemon one, Daemon other) throws Exception {
        awaitEnsemble(one);
        awaitEnsemble(other);
        try (Client first = Client.overUnixSocket(one.socket()); Client second = Client.overUnixSocket(other.socket())) {
            first.call("monitor_cond_since", "\"Ensemble\",\"since\",{\"Actor\":[{}]},\"00000000-0000-0000-0000-000000000000\"");
            for (int term = 0; term < TERMS; term++) {
                // Beside the writes: what becomes of those that are under way is what writers wait for.
                FutureTask<Daemon> transfer = new FutureTask<>(() -> handOver(one, other, "cluster/transfer-leadership", "\"Ensemble\""));
                Thread.startVirtualThread(transfer);
                for (int write = 0; write < WRITES_A_TERM || !transfer.isDone(); write++) {
                    first.send("transact", insert("Chorus " + term + "." + write));
                    second.send("transact", insert("Crowd " + term + "." + write));
                    first.awaitSuccess();
                    second.awaitSuccess();
                }
                transfer.get();
            }
        }
    }

    private static String insert(String actor) {
        return "\"Ensemble\",{\"op\":\"insert\",\"table\":\"Actor\",\"row\":{\"name\":\"" + actor + "\"}}";
    }

    /** Has each of two servers be active for a while, and the other one follow. */
    private void changePlaces(Daemon one, Daemon other) throws Exception {
        int failures = 0;
        for (int turn = 0; turn < 2 + failures; turn++) {
            try (Client client = Client.overUnixSocket(handOver(one, other, "understudy/switchover", "").socket())) {
                Conversation conversation = new Conversation(client);
                for (int round = 0; round < ROUNDS; round++) {
                    conversation.transactions("Stand-in " + turn + "." + round);
                }
            } catch (IOException e) {
                if (++failures > FAILED_TURNS_LIMIT) {
                    throw e;
                }
            }
        }
    }

    /** Has the active one of two servers hand over as soon as it can; returns the other one. */
    private static Daemon handOver(Daemon one, Daemon other, String command, String arguments) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(Stage.STEP_LIMIT_SECONDS);
        for (Daemon active = one; System.nanoTime() < deadline; active = active == one ? other : one) {
            if (active.obeys(command, arguments)) {
                return active == one ? other : one;
            }
            Thread.sleep(PAUSE_MS);
        }
        throw new IOException("neither " + one.name() + " nor " + other.name() + " hands over");
    }

    /** ovsdb-client with a command that does much of what others do: it chooses the database, reads its schema, and prints tables. */
    private void client(Daemon server) throws Exception {
        Path list = stage.list("client");
        stage.run(list, "ovsdb-client", "--timeout=60", "dump", "unix:" + server.socket());
    }

    /** ovsdb-client as a probe runs it every few seconds. */
    private void clientOverTls(List<String> tls, String port) throws Exception {
        Path list = stage.list("client-tls");
        stage.run(list, "ovsdb-client", "--timeout=60", tls.get(0), tls.get(1), tls.get(2), "query", "ssl:127.0.0.1:" + port,
                "[\"_Server\",{\"op\":\"select\",\"table\":\"Database\",\"where\":[],\"columns\":[\"name\",\"leader\"]}]");
    }

    /** ovs-appctl with what its users give it: a pidfile, so that the search for its owner is learnt too, and a limit of time. */
    private void appctl(Daemon server) throws Exception {
        Path list = stage.list("appctl");
        Files.createSymbolicLink(stage.resolve("server." + Files.readString(server.pidfile()).strip() + ".ctl"), server.control());
        stage.run(list, "ovs-appctl", "-T", "60", "-t", "server", "list-commands");
        stage.run(stage.list("understudy"), "understudy", "status", "-t", "server");
    }

    private static void control(Daemon server) throws Exception {
        for (String command : List.of("list-commands", "version", "memory/show", "vlog/list", "ovsdb-server/list-dbs")) {
            if (!server.obeys(command, "")) {
                throw new IOException(command + " was refused");
            }
        }
    }

    /** The sample database with more rows, in a file of the stage. */
    private Path writeDatabase(String name) throws Exception {
        return appendActors(Files.copy(stage.database(), stage.resolve(name)), 0);
    }

    /** The same as files are after some time: one large record, which is read by other code, and small ones after it. */
    private Path writeCompactedDatabase(String name) throws Exception {
        Path database = writeDatabase(name);
        stage.run(null, "ovsdb-tool", "compact", database.toString());
        return appendActors(database, LOADED_ROWS);
    }

    private Path appendActors(Path database, int first) throws Exception {
        MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
        StringBuilder records = new StringBuilder();
        for (int from = first; from < first + LOADED_ROWS; from += ROWS_A_RECORD) {
            StringBuilder rows = new StringBuilder();
            for (int i = from; i < from + ROWS_A_RECORD; i++) {
                rows.append(i == from ? "" : ",").append(("'%08x-0000-4000-8000-000000000000':{'name':'Walk-on %d','languages':['set',['en','l%d']],"
                        + "'height_m':1.%d,'skills':['map',[['dance',%d],['song',1]]]}").formatted(i + 1, i, i % 50, i % 90 + 10, i % 5 + 1));
            }
            String text = "{'_date':%d,'_comment':'rehearsal','Actor':{%s}}\n".formatted(1_800_000_000_000L + from, rows).replace('\'', '"');
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            records.append("OVSDB JSON ").append(bytes.length).append(' ').append(HexFormat.of().formatHex(sha1.digest(bytes))).append('\n').append(text);
        }
        Files.writeString(database, records, StandardOpenOption.APPEND);
        return database;
    }
}
