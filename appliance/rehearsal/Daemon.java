import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A server, or a witness, that runs in the background of a {@link Stage} until it is told to exit. */
final class Daemon implements AutoCloseable {
    private final Stage stage;
    private final String name;
    private final Path list;
    private ProcessHandle process;

    /**
     * @param name what its files on the stage begin with
     * @param list where to list the loaded classes, or null
     */
    Daemon(Stage stage, String name, Path list) {
        this.stage = stage;
        this.name = name;
        this.list = list;
    }

    String name() {
        return name;
    }

    Path pidfile() {
        return stage.resolve(name + ".pid");
    }

    Path control() {
        return stage.resolve(name + ".ctl");
    }

    Path socket() {
        return stage.resolve(name + ".sock");
    }

    String log() throws IOException {
        return Files.readString(stage.resolve(name + ".log"));
    }

    void start(String program, List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(arguments);
        command.addAll(List.of("--unixctl=" + control(), "--pidfile=" + pidfile(), "--log-file=" + stage.resolve(name + ".log"), "--detach"));
        stage.run(list, command.toArray(String[]::new));
        process = ProcessHandle.of(Long.parseLong(Files.readString(pidfile()).strip())).orElseThrow();
        // It is detached, so an interrupt of the build does not reach it.
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** Sends a control command; returns whether it was carried out. */
    boolean obeys(String method, String parameters) throws IOException {
        try (Client client = Client.overUnixSocket(control())) {
            return client.call(method, parameters).contains("\"error\":null");
        }
    }

    /** Has it exit, and waits for that. */
    void exit() throws Exception {
        obeys("exit", "");
        process.onExit().get(Stage.STEP_LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
