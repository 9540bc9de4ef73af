package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.fail;

import dev.understudy.support.pair.Shell;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Does what a page of the manual says, on the machines that it speaks of, which are on one network and know each other's names. */
final class Readers implements AutoCloseable {
    private static final Map<String, String> ADDRESSES = Map.of("nb1", "192.0.2.1", "nb2", "192.0.2.2", "nb3", "192.0.2.3", "witness", "192.0.2.9");
    private static final int STATUS_ATTEMPTS = 60;
    private static final long STATUS_PAUSE_MS = 500;

    private final Path packages;
    private final Map<String, String> environment;
    private final Map<String, Machine> machines = new LinkedHashMap<>();
    /** A process that does nothing, in whose network namespace the switch is. */
    private final Process cabinet;
    private final Thread end = new Thread(this::stop);

    /** Each machine is made with this environment, and has the directory as /packages. */
    Readers(Path packages, Map<String, String> environment) throws IOException {
        this.packages = packages;
        this.environment = environment;
        Runtime.getRuntime().addShutdownHook(end);
        cabinet = new ProcessBuilder("unshare", "--net", "sh", "-c", "ip link add switch type bridge && ip link set switch up && echo && exec sleep infinity")
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        cabinet.getInputStream().read();
    }

    /** Types the commands, one after the other; fails at the first whose end is not the one that the page speaks of. */
    void follow(List<Command> commands) throws IOException {
        for (Command command : commands) {
            Machine machine = machine(command.host());
            Machine.Answer answer = machine.type(command.text());
            // What a server says of itself may take a moment to be so.
            for (int i = 0; i < STATUS_ATTEMPTS && command.text().startsWith("understudy status") && !command.isDone(answer); i++) {
                Waiting.pause(STATUS_PAUSE_MS);
                answer = machine.type(command.text());
            }
            if (!command.isDone(answer)) {
                fail("%s: %s# %s%nprints, with status %d:%n%s".formatted(command.place(), command.host(), command.text(), answer.status(), answer.said()));
            }
        }
    }

    private Machine machine(String name) throws IOException {
        if (!machines.containsKey(name)) {
            Machine machine = new Machine(name, packages, environment);
            machines.put(name, machine);
            inCabinet("link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", Long.toString(machine.init()));
            inCabinet("link", "set", name, "up", "master", "switch");
            List<String> steps = new ArrayList<>(List.of("ip address add " + ADDRESSES.get(name) + "/24 dev eth0", "ip link set lo up", "ip link set eth0 up",
                    "echo 127.0.0.1 localhost > /etc/hosts", "mkdir /downloads", "cd /downloads", "ln -s /packages/* ."));
            ADDRESSES.forEach((host, address) -> steps.add("echo " + address + " " + host + " >> /etc/hosts"));
            Machine.Answer answer = machine.type(String.join(" && ", steps));
            if (answer.status() != 0) {
                throw new IOException(answer.said());
            }
        }
        return machines.get(name);
    }

    private void inCabinet(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("nsenter", "--net", "--target", Long.toString(cabinet.pid()), "ip"));
        command.addAll(List.of(words));
        Shell.run(command);
    }

    private void stop() {
        machines.values().forEach(Machine::close);
        cabinet.destroyForcibly();
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(end);
        stop();
    }
}
