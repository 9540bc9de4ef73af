package dev.understudy.endtoend;

import com.fasterxml.jackson.databind.JsonNode;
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
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What a file in /etc/understudy describes, with directories of its own. */
final class Instance {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String SCHEMA = "{'name':'D','version':'1.0.0','tables':{'T':{'isRoot':true,'columns':{'serial':{'type':'integer'}}}}}";

    private final Path home;
    private final int port = Ports.free();
    private Program.Running running;

    /** One whose database is new, and who is configured by {@link #configure}. */
    Instance(Path directory, String name) throws IOException {
        home = Files.createDirectories(directory.resolve(name));
        Path schema = Files.writeString(home.resolve("schema"), SCHEMA.replace('\'', '"'));
        Program.of(ServerKind.OURS.tool(), "create", home.resolve("pair.db").toString(), schema.toString()).output();
    }

    void configure(String... lines) throws IOException {
        Files.writeString(home.resolve("pair.conf"), "--remote=ptcp:" + port + ":127.0.0.1\n" + String.join("\n", lines) + "\n");
    }

    String remote() {
        return "tcp:127.0.0.1:" + port;
    }

    void launch() {
        running = program("instance.sh", "pair").start();
    }

    /** One of our programs, on the machine of this instance. */
    Program program(String name, String... arguments) {
        Program program = Program.of(Path.of(ServerKind.OURS.server()).resolveSibling(name).toString()).with(arguments).in(home);
        for (String variable : List.of("UNDERSTUDY_CONFDIR", "OVS_RUNDIR", "OVS_LOGDIR", "OVS_DBDIR")) {
            program.environment(variable, home.toString());
        }
        return program;
    }

    void stop() {
        if (running != null) {
            running.process().destroy();
            running.await(LIMIT);
            running.close();
            running = null;
        }
    }

    JsonNode transact(String operation) {
        try (JsonRpcClient client = JsonRpcClient.connect(home.resolve("pair.sock"))) {
            return client.transact("['D'," + operation + "]").get(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes until it is accepted, as a client does. */
    void write(int first, int last) {
        for (int serial = first; serial <= last; serial++) {
            String insert = "{'op':'insert','table':'T','row':{'serial':" + serial + "}}";
            Waiting.until(LIMIT, () -> isUp() && transact(insert).has("uuid"), () -> "no write: " + this);
        }
    }

    boolean isUp() {
        return Files.exists(home.resolve("pair.sock")) && !status().isEmpty();
    }

    /** What it says of itself; empty as long as it says nothing. */
    String status() {
        return Program.of("/usr/bin/ovs-appctl", "--timeout=20", "-t", control(), "understudy/status").run().out();
    }

    String control() {
        try (Stream<Path> files = Files.list(home)) {
            return files.map(Path::toString).filter(name -> name.endsWith(".ctl")).findFirst().orElse("/nobody");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String tell(String... command) {
        return Program.of("/usr/bin/ovs-appctl", "--timeout=20", "-t", control()).with(command).output();
    }

    TreeSet<Integer> serials() {
        TreeSet<Integer> serials = new TreeSet<>();
        transact("{'op':'select','table':'T','where':[],'columns':['serial']}").get("rows").forEach(row -> serials.add(row.get("serial").asInt()));
        return serials;
    }

    void awaitSerials(TreeSet<Integer> wanted) {
        Waiting.until(LIMIT, () -> isUp() && serials().equals(wanted), () -> "not what was written: " + this);
    }

    /** What was put aside here. */
    List<String> putAside() throws IOException {
        try (Stream<Path> files = Files.list(home)) {
            return files.map(Path::toString).filter(name -> name.contains(".discarded-")).toList();
        }
    }

    @Override
    public String toString() {
        try {
            return status() + Files.readString(home.resolve("pair.log"));
        } catch (IOException e) {
            return e.toString();
        }
    }
}
