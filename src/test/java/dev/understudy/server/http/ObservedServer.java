package dev.understudy.server.http;

import dev.understudy.base.vlog.CoverageRates;
import dev.understudy.net.wire.DeserializationGuard;
import dev.understudy.serve.configuration.Durability;
import dev.understudy.serve.configuration.ServerOptions;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.server.assembly.Server;
import dev.understudy.server.metrics.ProgramFacts;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/** A server inside this process with a database "T", its endpoint on a free port of the loopback, and a client of that. */
final class ObservedServer implements AutoCloseable {
    static final String SCHEMA = """
            {"name":"T","version":"1.2.3","tables":{"a":{"isRoot":true,"columns":{"k":{"type":"integer"},"n":{"type":"string"}}}}}
            """;

    static final Duration LIMIT = Duration.ofSeconds(30);

    final Server server;
    private final Path directory;
    private final HttpClient client = HttpClient.newHttpClient();
    private final HttpEndpoint endpoint;

    ObservedServer(Path directory, Path token) {
        this(directory, new HttpSettings(HttpSettings.address("0"), token, Set.of()), TlsNames.NONE);
    }

    ObservedServer(Path directory, HttpSettings settings, TlsNames tls) {
        this.directory = directory;
        DeserializationGuard.enforce(); // As servers in a group do.
        server = new Server(new ServerOptions(directory, Durability.PEER, tls, true, 1));
        endpoint = HttpEndpoint.open(settings, server, new ProgramFacts("3.7.1", directory, CoverageRates.start()));
    }

    /** Says that the databases are there that shall be. */
    ObservedServer started() {
        endpoint.started(() -> "{}");
        endpoint.awaitListening();
        return this;
    }

    /** Serves a new database with the schema of that name, and returns when the endpoint knows it. */
    void serve(String name) {
        server.addDatabase(DatabaseFile.create(ServerKind.PEER, directory, name, SCHEMA.replace("\"T\"", "\"" + name + "\"")).toString());
        awaitStatus("/health?db=" + name, HttpAnswer.OK);
    }

    boolean isListening() {
        return endpoint.port() != 0;
    }

    /** The port, as soon as there is one. */
    int port() {
        Waiting.until(LIMIT, this::isListening, () -> "it does not listen");
        return endpoint.port();
    }

    /** The endpoint learns a little later how the server fares. */
    void awaitStatus(String path, int status) {
        Waiting.until(LIMIT, () -> status(path) == status, () -> path + " is not " + status);
    }

    /** Asks, with headers given as names and values in turn. */
    HttpResponse<String> ask(String method, String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + path)).method(method,
                HttpRequest.BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    int status(String path, String... headers) {
        return ask("GET", path, headers).statusCode();
    }

    /** Sends these very bytes, and returns what comes until the other side closes. */
    String raw(String bytes) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port()));
            socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Override
    public void close() {
        client.close();
        endpoint.close();
        server.close();
    }
}
