package dev.understudy.support.pair;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Server processes that keep one database and archive it, as a standalone server, a manual pair or a cluster of three. They are called by numbers from 0. */
public final class Servers implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** No election is to happen unless a test asks for it. */
    private static final int ELECTION_TIMER_MS = 5_000;

    private final Model model;
    private final Path directory;
    private final String database;
    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<Integer> ports;

    public enum Model {
        STANDALONE(1), PAIR(2), CLUSTER(3);

        private final int count;

        Model(int count) {
            this.count = count;
        }
    }

    /** @param contents a standalone database file that the first server starts with */
    public Servers(Model model, Path directory, String database, Path contents, String... options) throws IOException {
        this(model, directory, database, contents, Map.of(), options);
    }

    public Servers(Model model, Path directory, String database, Path contents, Map<String, String> environment, String... options) throws IOException {
        this.model = model;
        this.directory = directory;
        this.database = database;
        this.ports = IntStream.range(0, model.count).mapToObj(i -> Ports.free()).toList();
        List<String> addresses = ports.stream().map(port -> "tcp:127.0.0.1:" + Ports.free()).toList();
        try {
            for (int i = 0; i < model.count; i++) {
                ServerProcess.Plan plan = ServerProcess.plan(ServerKind.OURS, directory).name("s" + i).database(file(i)).listen(new Endpoint.Tcp(ports.get(i)))
                        .option("--archive").environment(environment).options(List.of(options));
                if (model == Model.CLUSTER) {
                    Program.of(ServerKind.OURS.tool()).with(i == 0
                            ? List.of("--election-timer=" + ELECTION_TIMER_MS, "create-cluster", file(i).toString(), contents.toString(), addresses.get(i))
                            : List.of("join-cluster", file(i).toString(), database, addresses.get(i), addresses.getFirst())).output();
                } else {
                    Files.copy(contents, file(i));
                }
                if (model == Model.PAIR) {
                    plan.options(List.of("--server-name=s" + i, "--sync-from=" + remote(1 - i), "--pair-model=clustered"));
                    plan.options(i == 0 ? List.of("--active") : List.of());
                }
                servers.add(plan.start());
            }
            awaitOk();
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    public int count() {
        return model.count;
    }

    public ServerProcess server(int number) {
        return servers.get(number);
    }

    public Path file(int number) {
        return directory.resolve("s" + number + ".db");
    }

    public Path archive(int number) {
        return directory.resolve("s" + number + ".db.archive");
    }

    public String remote(int number) {
        return "tcp:127.0.0.1:" + ports.get(number);
    }

    public List<InetSocketAddress> addresses() {
        return ports.stream().map(port -> new InetSocketAddress("127.0.0.1", port)).toList();
    }

    /** The answer to a control command, or its error. */
    public static String control(ServerProcess server, String command, String... arguments) {
        try (JsonRpcClient client = JsonRpcClient.connect(server.control())) {
            JsonRpcClient.Reply reply = client.call(command, Json.array(Stream.of(arguments).map(Json::text).toArray(JsonNode[]::new)));
            return reply.error() != null && reply.error().isTextual() ? reply.error().asText() : reply.result().asText();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String control(int number, String command, String... arguments) {
        return control(server(number), command, arguments);
    }

    /** The command line of a user. */
    public Program understudy(int number, String... words) {
        return Program.of(Product.OURS.server().resolveSibling("understudy").toString()).with(words).with("-t", server(number).control().toString());
    }

    /** Returns when all servers are ok. */
    public void awaitOk() {
        for (int i = 0; i < servers.size(); i++) {
            awaitStatus(i, "ok\n");
        }
    }

    public void awaitStatus(int number, String text) {
        Waiting.until(LIMIT, () -> control(number, "understudy/status", "--check").contains(text),
                () -> control(number, "understudy/status", "--check") + server(number).tail());
    }

    /** The server that decides on writes, as soon as there is one. */
    public int leader() {
        int[] leader = {-1};
        Waiting.until(LIMIT, () -> (leader[0] = IntStream.range(0, count()).filter(this::leads).findFirst().orElse(-1)) >= 0, () -> "nobody leads");
        return leader[0];
    }

    private boolean leads(int number) {
        if (!server(number).isAlive()) {
            return false;
        }
        try (JsonRpcClient client = server(number).connect()) {
            JsonNode row = client.transact("['_Server',{'op':'select','table':'Database','where':[['name','==','" + database + "']]}]").at("/0/rows/0");
            return row.path("leader").asBoolean() && row.path("connected").asBoolean();
        }
    }

    /** Kills the leader, has another server take over if there is one, and starts the first again. */
    public void failOver() {
        int killed = leader();
        server(killed).kill();
        if (model == Model.PAIR) {
            Waiting.until(LIMIT, () -> control(1 - killed, "understudy/promote", "--force").contains("active in epoch"),
                    () -> server(1 - killed).tail());
        } else if (model == Model.CLUSTER) {
            leader();
        }
        server(killed).start();
        awaitOk();
    }

    /** Executes operations, in the notation of {@link Json#of}, which must succeed. */
    public JsonNode transact(int number, String operations) {
        try (JsonRpcClient client = server(number).connect()) {
            JsonNode results = client.transact("['" + database + "'," + operations + "]");
            results.forEach(result -> assertFalse(result.has("error"), results::toString));
            return results;
        }
    }

    /** The id of the last transaction with a comment, as soon as a server has it. */
    public String idOf(int number, String comment) {
        String[] id = {null};
        Waiting.until(LIMIT, () -> {
            Json.parse(control(number, "understudy/log", "--json", "--limit=1000")).get("entries")
                    .forEach(entry -> id[0] = entry.path("comment").asText().contains(comment) ? entry.get("id").asText() : id[0]);
            return id[0] != null;
        }, () -> "no '" + comment + "' in " + control(number, "understudy/log"));
        return id[0];
    }

    @Override
    public void close() {
        servers.forEach(ServerProcess::close);
    }
}
