package dev.understudy.bench;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One product with a database of one size. A server starts when a row first needs it, and only one runs at a time. */
final class WidthSite implements AutoCloseable {
    static final String HTTP_TOKEN = "a token for the benchmark";
    private static final Pattern UUID = Pattern.compile("[0-9a-f-]{36}");

    private final ServerKind kind;
    private final Northbound data;
    private final Path directory;
    private final Path seeds;
    private final List<Connection> connections = new ArrayList<>();
    private MeasuredServer server;
    private String archivedChange;
    private int httpPort;

    /** @param seeds the directory of the database files that both products share */
    WidthSite(ServerKind kind, Northbound data, Path directory, Path seeds) {
        this.kind = kind;
        this.data = data;
        this.directory = directory;
        this.seeds = seeds;
    }

    Northbound data() {
        return data;
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    Path program(String name) {
        return kind.program().resolveSibling("../bin/" + name).normalize();
    }

    /** The database as a file, which must stay unchanged. */
    Path seed(boolean compacted) throws IOException {
        Path file = seeds.resolve(data.ports() + (compacted ? ".db" : ".log"));
        if (!Files.exists(file)) {
            data.write(file, compacted);
        }
        return file;
    }

    /** The running server, or else a new one with default options. */
    MeasuredServer server() throws IOException {
        return server == null ? start() : server;
    }

    private MeasuredServer start(String... options) throws IOException {
        close();
        Path home = Files.createTempDirectory(directory, "");
        Files.copy(seed(true), home.resolve("db"));
        server = MeasuredServer.start(kind, home, options);
        WidthRequests.exchange(connect(), WidthRequests.transact()).run();
        return server;
    }

    /** Changes to a server with an archive and HTTP. Returns the id of an archived transaction that changed every tenth port. */
    String archivedChange() throws IOException {
        if (archivedChange == null) {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                httpPort = free.getLocalPort();
            }
            start("--archive", "--http=" + httpPort, "--http-token=" + Files.writeString(file("token"), HTTP_TOKEN));
            Waiting.until(Duration.ofMinutes(2), () -> server.control("understudy/archive").lines().count() == 1, () -> "no first snapshot");
            WidthRequests.exchange(connect(), WidthRequests.transact(WidthRequests.updatePorts(data.ports() / 10, "'up':false"))).run();
            archivedChange = lastTransaction();
        }
        return archivedChange;
    }

    int httpPort() throws IOException {
        archivedChange();
        return httpPort;
    }

    String lastTransaction() throws IOException {
        Connection connection = connect();
        connection.send(new Template(WidthRequests.monitorSince("{'NB_Global':{'columns':['nb_cfg']}}", WidthRequests.NO_ID).replace('\'', '"')), 0, 0);
        connection.flush();
        ByteBuffer reply = ByteBuffer.allocate(4096);
        while (connection.channel().read(reply) > 0) {
            Matcher id = UUID.matcher(new String(reply.array(), 0, reply.position(), StandardCharsets.US_ASCII));
            if (id.find()) {
                connection.close();
                return id.group();
            }
        }
        throw new IOException("the server reported no transaction id");
    }

    /** A connection that lasts until {@link #disconnect}. */
    Connection connect() throws IOException {
        return connect(server().socket());
    }

    Connection connect(Path socket) throws IOException {
        connections.add(Connection.open(socket));
        return connections.getLast();
    }

    Path controlSocket() throws IOException {
        return server().socket().resolveSibling("ctl");
    }

    void disconnect() throws IOException {
        while (!connections.isEmpty()) {
            connections.removeLast().close();
        }
    }

    @Override
    public void close() throws IOException {
        disconnect();
        if (server != null) {
            server.close();
            server = null;
        }
    }
}
