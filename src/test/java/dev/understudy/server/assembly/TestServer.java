package dev.understudy.server.assembly;

import dev.understudy.base.replay.Tape;
import dev.understudy.base.vlog.Vlog;
import dev.understudy.pair.peering.LocalServer;
import dev.understudy.serve.configuration.Durability;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.ServerOptions;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A server of ours inside this process, on a unix socket in a directory, and clients of it. */
public final class TestServer implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(30);
    public static final String SCHEMA = """
            {"name":"T","version":"1.0.0","tables":{
            "a":{"isRoot":true,"columns":{"k":{"type":"integer"},"n":{"type":"string"}},"indexes":[["k"]]},
            "b":{"isRoot":true,"columns":{"v":{"type":{"key":"integer","min":0,"max":"unlimited"}}}}}}
            """;

    public final Server server;
    private final Path directory;

    private TestServer(ServerOptions options) {
        this.directory = options.runDirectory();
        Vlog.system().set("console:off");
        String problem = Vlog.system().openFile(directory.resolve("ours.log"));
        if (problem != null) {
            throw new IllegalStateException(problem);
        }
        server = new Server(options);
        server.addRemote("punix:" + socket());
        server.takePart();
    }

    public static TestServer start(Path directory, int ioLoops) {
        return start(directory, TlsNames.NONE, ioLoops);
    }

    public static TestServer start(Path directory, TlsNames tls, int ioLoops) {
        return new TestServer(new ServerOptions(directory, Durability.PEER, tls, true, ioLoops));
    }

    public static TestServer start(Path directory, FailoverSettings failover) {
        return new TestServer(new ServerOptions(directory, Durability.PEER, TlsNames.NONE, true, 1, Tape.NONE, failover, null, true, null));
    }

    /** Closes any server so that the others see a crash. Its files are closed in order. */
    public static void vanish(Server server) {
        server.vanish();
    }

    /** This server as its connections to other servers see it. */
    public LocalServer home() {
        return server.participations();
    }

    public Path socket() {
        return directory.resolve("ours.sock");
    }

    /** Makes a database file with the schema and serves it. */
    public Path serve(String name, String schema) {
        Path file = DatabaseFile.create(ServerKind.PEER, directory, name, schema);
        server.addDatabase(file.toString());
        return file;
    }

    public ServedDatabase served(String name) {
        return server.databases().get(name);
    }

    /** Lets a database take part in replication, as when another server asks for that. */
    public void takePart(String name) {
        server.participations().participation(name, false);
    }

    public JsonRpcClient connect() {
        try {
            return JsonRpcClient.connect(socket());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String log() {
        try {
            return Files.readString(directory.resolve("ours.log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
