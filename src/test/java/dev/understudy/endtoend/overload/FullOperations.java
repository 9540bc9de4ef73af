package dev.understudy.endtoend.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.endtoend.overload.FullServers.Model;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** What {@link FullDatabaseTest} does to servers. Each operation works after any other, and leaves the check of the contents to its caller. */
final class FullOperations {
    private static final Pattern LACK_OF_MEMORY = Pattern.compile("memory|resources exhausted");
    private static final int FULL_PERCENT = 93;
    private static final int WRITERS = 12;
    /** Each writer's transaction changes this fraction of the ports, and is 1 MB long with the default heap. */
    private static final int WRITTEN_DIVISOR = 6;
    private static final int SLOW_READERS = 8;
    private static final List<String> PAGES = List.of("/metrics", "/rows?table=Logical_Switch&db=" + Switches.NAME,
            "/rows?table=Logical_Switch_Port&find=zone&db=" + Switches.NAME, "/history?all=on&db=" + Switches.NAME);
    /** Makes every port half as large again. */
    private static final int EXCESSIVE_COLUMNS = 100;

    private final FullServers servers;
    /** The last change of all ports, if nothing has changed them since. */
    private Change change;

    /** From the transaction before a change to its last one. */
    private record Change(Switches before, Switches after, String fromId, String toId) {}

    FullOperations(FullServers servers) {
        this.servers = servers;
    }

    void requireFull() {
        for (ServerProcess server : servers.all().stream().filter(one -> one.kind() == ServerKind.OURS).toList()) {
            servers.await(server.log() + " is not full",
                    () -> FullServers.kilobytes(server, "data") * 100 >= FullServers.kilobytes(server, "data-limit") * FULL_PERCENT);
        }
    }

    // ---- operations that must succeed ----

    void crash() {
        ServerProcess server = servers.all().getLast();
        servers.kill(server);
        servers.restart(server);
    }

    void compact() {
        servers.all().forEach(FullOperations::compact);
    }

    private static void compact(ServerProcess server) {
        Program.of(ServerKind.PEER.appctl(), "-t", server.control().toString(), "ovsdb-server/compact").limit(FullServers.LIMIT).output();
    }

    /** The command reports that it could not compare while a file is being rewritten. */
    void verify() {
        Program verify = FullServers.understudy("verify", "-t", servers.entry().control().toString());
        servers.await("the copies cannot be compared", () -> {
            Program.Outcome outcome = verify.run();
            if (outcome.status() != 0 && outcome.status() != 3) {
                throw new IllegalStateException(outcome.toString());
            }
            outcome.expectSuccess();
            return true;
        });
    }

    void download() throws IOException {
        try (RawClient client = beginDownload(servers.entry())) {
            client.expectFlows(servers.contents().portCount());
        }
    }

    private static RawClient beginDownload(ServerProcess server) throws IOException {
        RawClient client = new RawClient(server);
        client.send("monitor_cond_since", "'" + Switches.NAME + "',0,{'Logical_Switch_Port':[{}]},'" + Flows.NO_ID + "'");
        return client;
    }

    void mirror() throws IOException {
        try (ServerProcess target = servers.plan("mirror").database(servers.empty("mirror")).start()) {
            FullServers.understudy("mirror", servers.entry().remote(), target.remote(), Switches.NAME).input(Path.of("/dev/null"))
                    .environment("UNDERSTUDY_JVM_OPTIONS", FullServers.HEAP).output();
            try (JsonRpcClient client = target.connect()) {
                assertNull(servers.contents().difference(client));
            }
        }
    }

    void replaceBySimilar() throws IOException {
        Switches before = servers.contents();
        replace(before.withLevels(before.level(), before.firstLevel() + 1), () -> {
            // The compacted file of a pair keeps the last transactions, so there must be more than it keeps.
            if (servers.model() == Model.PAIR) {
                servers.setLevels(before.level() + 1, before.firstLevel());
            }
            servers.setLevels(before.level(), before.firstLevel() + 1);
        });
    }

    void replaceByDifferent() throws IOException {
        replace(servers.contents().nextGeneration(), servers::rewrite);
    }

    /** Changes the contents so that the other servers need a full copy while they have the old ones in memory. */
    private void replace(Switches next, Runnable writes) throws IOException {
        if (servers.model() == Model.RELAY || servers.model() == Model.BACKUP_OF_OPEN_VSWITCH) {
            servers.replaceFile(next);
        } else {
            whileOthersAreDown(writes);
        }
    }

    private void whileOthersAreDown(Runnable writes) {
        servers.dispensable().forEach(servers::stop);
        writes.run();
        compact(servers.leader());
        servers.dispensable().forEach(servers::restart);
    }

    /** A client that has stopped reading its download holds all old rows meanwhile. */
    void convert() throws IOException {
        try (RawClient client = beginDownload(servers.leader())) {
            client.refill();
            upgrade();
        }
    }

    private void upgrade() {
        Switches next = servers.contents().upgraded();
        convert(next.schema()).expectSuccess();
        servers.expect(next);
    }

    /** A cluster's follower passes the request on. */
    private Program.Outcome convert(String schema) {
        ServerProcess server = servers.model() == Model.CLUSTER ? servers.entry() : servers.leader();
        try {
            Path file = Files.writeString(server.directory().resolve("next.ovsschema"), schema.replace('\'', '"'));
            return Program.of(ServerKind.PEER.client(), "--no-leader-only", "convert", server.remote(), file.toString()).limit(FullServers.LIMIT).run();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    void convertWhileOthersAreDown() {
        whileOthersAreDown(this::upgrade);
    }

    /** The member has had no time to compact, so it replays the conversion. */
    void convertAndCrash() {
        upgrade();
        servers.kill(servers.entry());
        servers.restart(servers.entry());
    }

    // ---- operations that may be refused ----

    void convertBeyondLimit() {
        Program.Outcome outcome = convert(servers.contents().upgraded().schema(EXCESSIVE_COLUMNS));
        assertTrue(outcome.status() != 0 && outcome.err().contains("exceed their limit"), outcome::toString);
    }

    void diff() {
        Change all = change();
        succeeds("diff", all.fromId, all.toId);
    }

    void undo() {
        Change all = change();
        succeeds("undo", all.fromId + ".." + all.toId, "--dry-run");
    }

    void restore() {
        Change all = change();
        if (succeeds("restore", "--to=" + all.fromId, "--yes")) {
            servers.expect(all.before);
        }
    }

    private Change change() {
        Switches before = servers.contents();
        if (change == null || !change.after.equals(before)) {
            awaitArchive();
            String fromId = lastId();
            servers.setLevels(before.level() + 1, before.firstLevel() + 1);
            change = new Change(before, servers.contents(), fromId, lastId());
            awaitArchive();
        }
        return change;
    }

    /** A second line of the reply reports a lag. */
    private void awaitArchive() {
        servers.await("the archive lags", () -> Servers.control(servers.leader(), "understudy/archive").lines().allMatch(line -> line.startsWith("/")));
    }

    /** The id of a new transaction. */
    private String lastId() {
        servers.await("no write", () -> servers.takesWrite(servers.leader()));
        try (JsonRpcClient client = servers.leader().connect()) {
            return client.call("monitor_cond_since", Json.of(Switches.params("0,{'Global':[{}]},'" + Flows.NO_ID + "'"))).expectResult().get(1).asText();
        }
    }

    /** Returns false if the command is refused for lack of memory. */
    private boolean succeeds(String... command) {
        Program.Outcome outcome = FullServers.understudy(command).with("-t", servers.leader().control().toString()).run();
        assertTrue(outcome.status() == 0 ? outcome.out().contains("Logical_Switch_Port") : LACK_OF_MEMORY.matcher(outcome.err()).find(), outcome::toString);
        return outcome.status() == 0;
    }

    void writeMuch() throws Exception {
        List<Callable<Void>> writers = IntStream.range(0, WRITERS).<Callable<Void>>mapToObj(number -> () -> {
            writeMuch(number % 2 == 0);
            return null;
        }).toList();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Void> writer : threads.invokeAll(writers)) {
                writer.get();
            }
        }
        servers.await("a small write is refused", () -> servers.takesWrite(servers.entry()));
    }

    private void writeMuch(boolean isEnabled) {
        Switches contents = servers.contents();
        String operations = Flows.join(contents.portLimit() / WRITTEN_DIVISOR, port -> contents.update(port, "'enabled':" + isEnabled));
        JsonRpcClient.Reply reply;
        try (JsonRpcClient client = servers.entry().connect()) {
            client.sendText(("{'id':1,'method':'transact','params':" + Switches.params(operations) + "}").replace('\'', '"'));
            reply = client.replyUnlessClosed(Json.of("1"));
        } catch (IOException | UncheckedIOException e) {
            reply = null;
        }
        if (reply == null) {
            servers.await("a client was disconnected, and no log has the cause",
                    () -> servers.all().stream().anyMatch(server -> server.logText().contains("memory budget")));
        } else {
            JsonNode error = reply.error() != null ? reply.error() : reply.result().findParent("error");
            assertTrue(error == null || LACK_OF_MEMORY.matcher(error.toString()).find(), () -> error.toString());
        }
    }

    /** The leader's window for the frozen server fills up. */
    void writePastFrozenServer() {
        String pid = Long.toString(servers.all().getLast().pid());
        Program.of("kill", "-STOP", pid).output();
        try {
            servers.setLevels(servers.contents().level() + 1, servers.contents().firstLevel());
        } finally {
            Program.of("kill", "-CONT", pid).output();
        }
    }

    void readPagesSlowly() throws IOException {
        ServerProcess server = servers.model() == Model.RELAY ? servers.entry() : servers.leader();
        int port = Integer.parseInt(server.httpPort());
        List<Socket> readers = new ArrayList<>();
        try {
            for (String page : PAGES) {
                for (int i = 0; i < SLOW_READERS; i++) {
                    readers.add(get(port, page));
                    requirePageOrCause(readers.getLast());
                }
            }
        } finally {
            for (Socket reader : readers) {
                reader.close();
            }
        }
        servers.await("a scrape fails", () -> {
            try (Socket reader = get(port, "/metrics")) {
                return status(reader).equals("200") && reader.getInputStream().readAllBytes().length > 0;
            }
        });
    }

    private static Socket get(int port, String page) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4096);
        socket.setSoTimeout((int) FullServers.LIMIT.toMillis());
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        String request = "GET %s HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nAuthorization: Bearer %s\r\n\r\n".formatted(page, FullServers.TOKEN);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private static String status(Socket reader) throws IOException {
        return new String(reader.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.UTF_8).replace("HTTP/1.1 ", "");
    }

    /** Reads no more of a page than its status. */
    private static void requirePageOrCause(Socket reader) throws IOException {
        String status = status(reader);
        if (!status.equals("200")) {
            String rest = new String(reader.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals("503", status, rest);
            assertTrue(LACK_OF_MEMORY.matcher(rest).find(), rest);
        }
    }
}
