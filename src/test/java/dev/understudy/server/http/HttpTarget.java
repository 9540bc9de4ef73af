package dev.understudy.server.http;

import dev.understudy.base.replay.Tape;
import dev.understudy.base.vlog.CoverageRates;
import dev.understudy.fuzz.FuzzTarget;
import dev.understudy.fuzz.Inputs;
import dev.understudy.serve.configuration.ArchiveSettings;
import dev.understudy.serve.configuration.Durability;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.ServerOptions;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.server.assembly.Server;
import dev.understudy.server.metrics.ProgramFacts;
import dev.understudy.store.archive.ArchiveLimits;
import dev.understudy.store.record.FileKind;
import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What an HTTP client sends to a server in this process, which has a database with rows and an archive. No answer may be an internal error. */
public final class HttpTarget implements FuzzTarget {
    private static final String TOKEN = "0123456789abcdef0123";
    private static final String ROW = "00000000-0000-4000-8000-000000000001";

    private final Server server;
    private final HttpEndpoint endpoint;

    public HttpTarget(Path directory) throws IOException {
        server = new Server(new ServerOptions(directory, Durability.PEER, TlsNames.NONE, true, 1, Tape.NONE, FailoverSettings.DEFAULT, null, true,
                new ArchiveSettings(null, ArchiveLimits.DEFAULT)));
        server.addDatabase(Files.write(directory.resolve("T.db"), Inputs.records(FileKind.STANDALONE, Inputs.json(ObservedServer.SCHEMA))).toString());
        server.addRemote("punix:" + directory.resolve("sock"));
        try (JsonRpcClient client = JsonRpcClient.connect(directory.resolve("sock"))) {
            client.transact("['T',{'op':'insert','table':'a','uuid':'" + ROW + "','row':{'n':'text'}},{'op':'insert','table':'a','row':{}}]");
            client.transact("['T',{'op':'update','table':'a','where':[],'row':{'k':1}},{'op':'comment','comment':'why'}]");
        }
        HttpSettings settings = new HttpSettings(HttpSettings.address("0"), Files.writeString(directory.resolve("token"), TOKEN), Set.of());
        endpoint = HttpEndpoint.open(settings, server, new ProgramFacts("1.0.0", directory, CoverageRates.start()));
        endpoint.started(() -> "{}");
        endpoint.awaitListening();
    }

    @Override
    public List<byte[]> seeds() {
        String basic = "Basic " + Base64.getEncoder().encodeToString(("user:" + TOKEN).getBytes(StandardCharsets.UTF_8));
        return Stream.concat(Stream.of("/?part=1", "/livez", "/metrics", "/tables?db=T", "/rows?db=T&table=a&find=%22t&in=n&from=1&column=k",
                "/rows?db=T&table=a&row=" + ROW, "/history?db=T&table=a&client=c&all=on", "/history?db=T&since=10m&until=now",
                "/history?db=T&since=2026-01-02+03:04:05&until=7am", "/history?db=T&since=2026-01-02T03:04:05Z&until=0123abcd%5E", "/history?db=T&id=0123abcd",
                "/history?db=T&name=t&table=a")
                .map(uri -> request(uri, "Bearer " + TOKEN)), Stream.of(request("/status", basic))).toList();
    }

    private static byte[] request(String uri, String authorization) {
        return ("GET " + uri + " HTTP/1.1\r\nhost: localhost\r\nauthorization: " + authorization + "\r\n\r\n").getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        String answers;
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.port())) {
            // Closed connections would otherwise use up the ports.
            socket.setSoLinger(true, 0);
            answers = exchange(socket, input);
        }
        FuzzTarget.check(!answers.contains("HTTP/1.1 500 Internal Server Error\r\n"), "the server has no internal error");
        return answers.startsWith("HTTP/1.1 200");
    }

    /** Empty if the server resets the connection, as it does when it closes one with unread input. */
    private static String exchange(Socket socket, byte[] input) {
        try {
            socket.getOutputStream().write(input);
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException reset) {
            return "";
        }
    }

    @Override
    public void close() {
        endpoint.close();
        server.close();
    }
}
