package dev.understudy.endtoend.access;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.Certificates;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Endpoint;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Servers with certificates from one CA. Each serves the database {@code S}, which has RBAC tables, and {@code N}, which has none. Each has three TLS
 * remotes: one with a role, a read-only one, and one with neither.
 */
final class Deployment implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(2);
    static final List<String> BY_CERTIFICATE = List.of("--ssl-server-certificates=a,b,c", "--ssl-admin-certificates=control,relay");
    static final String SOUTH = """
            {'name':'S','version':'1.0.0','tables':{
            'Flow':{'isRoot':true,'columns':{'name':{'type':'string'}}},
            'Chassis':{'isRoot':true,'columns':{'name':{'type':'string'},'n':{'type':'integer'}}},
            'RBAC_Role':{'isRoot':true,'columns':{'name':{'type':'string'},
            'permissions':{'type':{'key':'string','value':{'type':'uuid','refTable':'RBAC_Permission'},'min':0,'max':'unlimited'}}}},
            'RBAC_Permission':{'isRoot':true,'columns':{'insert_delete':{'type':'boolean'},
            'authorization':{'type':{'key':'string','min':0,'max':'unlimited'}},'update':{'type':{'key':'string','min':0,'max':'unlimited'}}}}}}""";
    private static final String NORTH = "{'name':'N','version':'1.0.0','tables':{'Flow':{'isRoot':true,'columns':{'name':{'type':'string'}}}}}";
    /** A hypervisor may create, change and delete the chassis that has its certificate's name. */
    private static final String RULES = """
            ['S',{'op':'insert','table':'RBAC_Permission','uuid-name':'own','row':{'insert_delete':true,'authorization':'name','update':'n'}},
            {'op':'insert','table':'RBAC_Role','row':{'name':'agent','permissions':['map',[['Chassis',['named-uuid','own']]]]}}]""";

    private final Path directory;
    private final Certificates certificates;
    private final List<Host> hosts = new ArrayList<>();

    Deployment(Path directory) {
        this.directory = directory;
        this.certificates = Certificates.make(directory);
        Stream.of("control", "hv1", "hv2").forEach(certificates::sign);
    }

    Certificates certificates() {
        return certificates;
    }

    /** Starts a standalone server with the RBAC rules. It becomes active when a backup connects. */
    Host first(String name, List<String> options) {
        Host host = new Host(name, options, files(name, "null"));
        try (JsonRpcClient local = host.local()) {
            Waiting.until(LIMIT, () -> error(local, RULES) == null, host::log);
        }
        return host;
    }

    Host backup(String name, Endpoint source, List<String> options) {
        return new Host(name, options, files(name, following(source)));
    }

    Host replica(String name, Endpoint source) {
        String replicas = "'understudy':{'databases':{'%1$s/S.db':{'replica':true},'%1$s/N.db':{'replica':true}}}".formatted(home(name));
        return new Host(name, List.of(), files(name, following(source)) + "," + replicas);
    }

    private static String following(Endpoint source) {
        return "{'service-model':'active-backup','backup':true,'source':{'" + source.active() + "':null}}";
    }

    Host relay(Endpoint source, List<String> options) {
        String model = "{'service-model':'relay','source':{'" + source.active() + "':null}}";
        return new Host("relay", options, "'databases':{'S':" + model + ",'N':" + model + "}");
    }

    /** Starts a cluster of {@code a} and {@code b} for each database, and returns the follower. */
    Host follower(List<String> options) throws IOException {
        String databases = "'databases':{'%1$s/S.db':null,'%1$s/N.db':null}";
        for (String schema : List.of(SOUTH, NORTH)) {
            String name = Json.of(schema).get("name").asText();
            String founder = "unix:" + directory.resolve(name + "a.raft");
            Path file = Files.writeString(directory.resolve(name + ".ovsschema"), Json.of(schema).toString());
            Program.of(ServerKind.PEER.tool(), "create-cluster", home("a").resolve(name + ".db").toString(), file.toString(), founder).output();
            Program.of(ServerKind.PEER.tool(), "join-cluster", home("b").resolve(name + ".db").toString(), name,
                    "unix:" + directory.resolve(name + "b.raft"), founder).output();
        }
        Host leader = new Host("a", options, databases.formatted(home("a")));
        // A member closes its connections whenever a database becomes available.
        leader.await(": ok");
        try (JsonRpcClient local = leader.local()) {
            Waiting.until(LIMIT, () -> error(local, RULES) == null, leader::log);
        }
        return new Host("b", options, databases.formatted(home("b")));
    }

    private String files(String name, String model) {
        return "'databases':{'%s':%s,'%s':%2$s}".formatted(DatabaseFile.create(ServerKind.PEER, home(name), "S", Json.of(SOUTH).toString()), model,
                DatabaseFile.create(ServerKind.PEER, home(name), "N", Json.of(NORTH).toString()));
    }

    private Path home(String name) {
        try {
            return Files.createDirectories(directory.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The first error of a transaction, or null if it has committed. */
    static String error(JsonRpcClient client, String transaction) {
        JsonRpcClient.Reply reply = client.call("transact", Json.of(transaction));
        JsonNode error = reply.error() != null ? reply.error() : reply.result().findValue("error");
        return error == null ? null : error.isTextual() ? error.asText() : error.get("error").asText();
    }

    static String insert(String database, String table, String name) {
        return "['%s',{'op':'insert','table':'%s','row':{'name':'%s'}}]".formatted(database, table, name);
    }

    /** One server process. */
    final class Host {
        final Endpoint.Tls role = new Endpoint.Tls(Ports.free(), certificates);
        final Endpoint.Tls readOnly = new Endpoint.Tls(Ports.free(), certificates);
        final Endpoint.Tls plain = new Endpoint.Tls(Ports.free(), certificates);
        final Endpoint.Unix socket;
        final Path files;
        private final Path configuration;
        private final Path control;
        private final Path log;
        private final Program program;
        private Program.Running running;

        /** @param databases the members of its configuration beside the remotes */
        private Host(String name, List<String> options, String databases) {
            certificates.sign(name);
            files = home(name);
            socket = new Endpoint.Unix(directory.resolve(name + ".sock"));
            control = directory.resolve(name + ".ctl");
            log = directory.resolve(name + ".log");
            configuration = directory.resolve(name + ".json");
            try {
                Files.writeString(configuration, Json.of("{'remotes':{'%s':null,'%s':{'role':'agent'},'%s':{'read-only':true},'%s':null},%s}"
                        .formatted(socket.passive(), role.passive(), readOnly.passive(), plain.passive(), databases)).toString());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            program = Program.of(ServerKind.OURS.server(), "--config-file=" + configuration, "--server-name=" + name, "--unixctl=" + control,
                    "--log-file=" + log, "-vconsole:off").with(certificates.options(name)).with(options).environment("OVS_RUNDIR", directory.toString());
            hosts.add(this);
            start();
        }

        void start() {
            running = program.start();
            Waiting.until(LIMIT, () -> {
                try (JsonRpcClient local = JsonRpcClient.connect(socket); JsonRpcClient _ = JsonRpcClient.connect(control)) {
                    JsonRpcClient.Reply databases = local.replyUnlessClosed(local.request("list_dbs", Json.array()));
                    return databases != null && databases.result().size() == 3;
                } catch (IOException | UncheckedIOException notYet) {
                    return false;
                }
            }, () -> running.errSoFar() + log());
        }

        void kill() {
            running.close();
        }

        JsonRpcClient local() {
            try {
                return JsonRpcClient.connect(socket);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        String command(String command, String... arguments) {
            try (JsonRpcClient client = JsonRpcClient.connect(control)) {
                return client.call(command, Json.MAPPER.valueToTree(arguments)).expectResult().asText();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Edits the configuration file, and checks that a reload reports an error. */
        void misconfigure(String text, String replacement) {
            try (JsonRpcClient client = JsonRpcClient.connect(control)) {
                Files.writeString(configuration, Files.readString(configuration).replace(text, replacement));
                assertNotNull(client.call("ovsdb-server/reload", Json.array()).error());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        String status() {
            return command("understudy/status");
        }

        /** Waits until the status of both databases has a text. */
        void await(String text) {
            Waiting.until(LIMIT, () -> Stream.of("S", "N").allMatch(database -> command("understudy/status", database).contains(text)),
                    () -> text + " in:\n" + status() + log());
        }

        /** Waits until a database has a row. */
        void awaitRow(String database, String table, String name) {
            Waiting.until(LIMIT, () -> {
                try (JsonRpcClient local = local()) {
                    JsonRpcClient.Reply reply = local.replyUnlessClosed(local.request("transact",
                            Json.of("['%s',{'op':'select','table':'%s','where':[['name','==','%s']]}]".formatted(database, table, name))));
                    return reply != null && reply.result() != null && !reply.result().get(0).path("rows").isEmpty();
                }
            }, () -> name + " in " + table + "\n" + log());
        }

        String log() {
            try {
                return Files.exists(log) ? Files.readString(log) : "";
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() {
        hosts.forEach(Host::kill);
    }
}
