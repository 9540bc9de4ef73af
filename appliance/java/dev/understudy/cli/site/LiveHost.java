package dev.understudy.cli.site;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.base.replay.Tape;
import dev.understudy.cli.ControlClient;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.Instances;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.cli.understudy.ListenAddress;
import dev.understudy.cli.understudy.StartTrial;
import dev.understudy.cli.understudy.ThisHost;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.client.Dialer;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.socket.Remote;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsSettings;
import dev.understudy.serve.health.Finding;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The real host. */
record LiveHost(DefaultDirectories directories) implements Host {
    private static final Duration CONTROL_LIMIT = Duration.ofSeconds(60);
    /** An overloaded server drains about 1,000 clients a minute. */
    private static final Duration DRAIN_LIMIT = Duration.ofMinutes(30);
    private static final int ANSWER_LIMIT_SECONDS = 20;

    @Override
    public List<String> run(String... command) {
        return new ProgramRunner().ask(List.of(command));
    }

    @Override
    public List<String> control(String target, String command, String... arguments) {
        return new ControlClient(target, directories.ofInstances(), command.endsWith("/drain") ? DRAIN_LIMIT : CONTROL_LIMIT).ask(command, arguments);
    }

    @Override
    public boolean isRunning(String instance) {
        return new Instances(directories).process(instance) != 0;
    }

    @Override
    public Set<String> resolve(String name) {
        try {
            return Stream.of(InetAddress.getAllByName(name)).map(InetAddress::getHostAddress).collect(Collectors.toSet());
        } catch (UnknownHostException e) {
            return Set.of();
        }
    }

    @Override
    public boolean isOwn(String address) {
        return ThisHost.isOwn(new ListenAddress(address, 0));
    }

    @Override
    public String unreachable(ListenAddress place) {
        return ThisHost.unreachable(place);
    }

    @Override
    public Contents contents(String remote, String database, Map<String, Path> tlsFiles) {
        TlsSettings tls = tlsFiles.isEmpty() ? TlsSettings.NONE
                : TlsSettings.of(tlsFiles.get("private-key"), tlsFiles.get("certificate"), new TlsSettings.TrustFile(tlsFiles.get("ca-cert")));
        return CompletableFuture.supplyAsync(() -> {
            try (RpcConnection server = new Dialer(tls, Tape.NONE).connect(Remote.parse(remote, directories.instancesRun()))) {
                return contents(server, database);
            } catch (IOException e) {
                return Contents.OTHER;
            }
        }, Thread.ofPlatform().daemon()::start).completeOnTimeout(Contents.OTHER, ANSWER_LIMIT_SECONDS, TimeUnit.SECONDS).join();
    }

    private static Contents contents(RpcConnection server, String database) throws IOException {
        JsonNode row = transact(server, List.of("_Server",
                Map.of("op", "select", "table", "Database", "where", List.of(List.of("name", "==", database))))).at("/0/rows/0");
        if (!row.path("model").asText().equals("clustered") || row.path("leader").asBoolean()) {
            return Contents.OTHER;
        } else if (!row.path("schema").isTextual()) {
            return row.at("/cid/1").asText().equals(UuidAtom.ZERO.toString()) ? Contents.UNJOINED : Contents.OTHER;
        } else if (row.at("/cid/0").asText().equals("uuid")) {
            return Contents.OTHER;
        }
        // These operations succeed on empty tables, and transfer no rows.
        List<Object> transaction = new ArrayList<>(List.of(database));
        ServerStatus.JSON.readTree(row.path("schema").asText()).path("tables").fieldNames().forEachRemaining(table -> transaction.add(
                Map.of("op", "wait", "table", table, "timeout", 0, "where", List.of(), "columns", List.of(), "until", "==", "rows", List.of())));
        JsonNode results = transact(server, transaction);
        return results.isArray() && results.findValue("error") == null ? Contents.EMPTY : Contents.OTHER;
    }

    private static JsonNode transact(RpcConnection server, List<Object> parameters) throws IOException {
        byte[] reply = server.call("transact", new JsonWriter().raw(ServerStatus.JSON.writeValueAsBytes(parameters))).text();
        return ServerStatus.JSON.readTree(reply).path("result");
    }

    @Override
    public List<Finding> tryStart(Instance instance, ServiceAccount account, long process) {
        List<Finding> findings = new ArrayList<>();
        StartTrial trial = new StartTrial(instance, directories.ofInstances(), account, process, new Tls(Runnable::run), findings::add);
        if (instance.kind().equals(Instance.WITNESS)) {
            trial.ofWitness();
        } else {
            trial.ofServer();
        }
        return findings;
    }

    @Override
    public void pause(Duration time) {
        new CompletableFuture<Void>().completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS).join();
    }
}
