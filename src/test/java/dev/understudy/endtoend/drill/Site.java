package dev.understudy.endtoend.drill;

import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** The machines with the servers of one database, and which of them was seen to take writes last. */
final class Site {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);

    private final Way way;
    private final List<Machine> machines = new ArrayList<>();
    private final String nowhere = "tcp:127.0.0.9:" + Ports.free();
    private Set<Machine> toBeActive;
    private boolean isMisled;
    private Machine active;

    /**
     * Makes the machines, the databases and their configuration; no server runs yet.
     *
     * @param programs the directory of the programs that all have at first
     * @param spare that of another build
     */
    Site(Path directory, Way way, Path programs, Path spare) throws IOException {
        this.way = way;
        try {
            for (String name : way.machines()) {
                machines.add(new Machine(directory, name, machines.size() + 1, programs, spare));
            }
            active = machines.getFirst();
            toBeActive = Set.of(active);
            way.prepare(this);
        } catch (IOException | RuntimeException e) {
            close(true);
            throw e;
        }
    }

    Way way() {
        return way;
    }

    List<Machine> machines() {
        return machines;
    }

    List<Machine> running() {
        return machines.stream().filter(Machine::isRunning).toList();
    }

    Machine active() {
        return active;
    }

    /** One that is not active. */
    Machine backup() {
        return machines.stream().filter(machine -> machine != active).findFirst().orElseThrow();
    }

    /** The other one of two. */
    Machine partner(Machine machine) {
        return machine == machines.getFirst() ? machines.getLast() : machines.getFirst();
    }

    void takesWrites(Machine machine) {
        active = machine;
    }

    /** Whether a server's options say that it is to be active. */
    boolean isToBeActive(Machine machine) {
        return toBeActive.contains(machine);
    }

    /** Where a server is told that the other one of two is. */
    String source(Machine machine) {
        return isMisled ? nowhere : partner(machine).remote();
    }

    /** Whether the servers are told to follow an address where nobody listens. */
    boolean isMisled() {
        return isMisled;
    }

    /** Changes what the servers are told at their next start. */
    void tell(Collection<Machine> active, boolean misleads) throws IOException {
        toBeActive = Set.copyOf(active);
        isMisled = misleads;
        configure();
    }

    /** Writes down where each server is now, and what it is told. */
    void configure() throws IOException {
        for (Machine machine : machines) {
            way.configure(machine, this);
        }
    }

    /** Starts a server, and returns when it answers. */
    void start(Machine machine) throws IOException {
        begin(machine);
        awaitAnswer(machine);
    }

    void startAll() throws IOException {
        List<Machine> missing = machines.stream().filter(machine -> !machine.isRunning()).toList();
        for (Machine machine : missing) {
            begin(machine);
        }
        missing.forEach(this::awaitAnswer);
    }

    private void begin(Machine machine) throws IOException {
        machine.runs(way.start(machine, this));
    }

    private void awaitAnswer(Machine machine) {
        Waiting.until(START_LIMIT, () -> {
            if (!machine.isRunning()) {
                throw new Trouble("the server has ended at its start on " + machine);
            }
            return !control(machine, "version").isEmpty();
        }, () -> "the server does not answer after its start on " + machine);
    }

    /** Gives a server a control command. */
    String control(Machine machine, String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of("/usr/bin/ovs-appctl", "--timeout=30", "-t", way.target(machine)));
        words.addAll(List.of(command));
        return machine.command(words);
    }

    /** The exit status of {@code understudy status --check}. */
    int check(Machine machine) throws IOException {
        return machine.run(List.of("understudy", "status", "--check", "-t", way.target(machine))).status();
    }

    /** Whether a page of a server says yes. */
    static boolean saysYes(Machine machine, String page) throws IOException {
        return ((HttpURLConnection) machine.page(page).toURL().openConnection()).getResponseCode() == HttpURLConnection.HTTP_OK;
    }

    /** Runs {@code understudy COMMAND} for a server, as a person does. */
    String understudy(Machine machine, String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of("understudy"));
        words.addAll(List.of(command));
        words.addAll(List.of("-t", way.target(machine)));
        return machine.command(words);
    }

    /** Ends all servers and takes the machines away; what they leave is kept if asked for. */
    synchronized void close(boolean keep) throws IOException {
        for (Machine machine : machines) {
            if (machine.isRunning()) {
                way.kill(machine);
            }
            machine.close(keep);
        }
        machines.clear();
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(way.sentence());
        machines.forEach(machine -> text.append('\n').append(machine));
        return text.toString();
    }
}
