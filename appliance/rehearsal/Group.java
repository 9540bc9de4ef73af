import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;

/** The members of a group on this machine, and what each is told of it. */
final class Group {
    private static final int PORT_SEARCH_LIMIT = 1_000;
    private static final int FIRST_PORT = 20_000;
    /** Linux gives higher ports to connections, and so may take one away before the server listens there. */
    private static final int END_PORT = 32_768;

    /** The next port to try. None is given twice, and builds that run side by side begin at different places. */
    private static int next = ThreadLocalRandom.current().nextInt(FIRST_PORT, END_PORT - PORT_SEARCH_LIMIT);

    private final String members;
    private final Path secret;

    /** Looks for ports, and writes the secret. */
    Group(Stage stage, String... names) throws IOException {
        StringJoiner list = new StringJoiner(",");
        for (String name : names) {
            list.add(name + "=127.0.0.1:" + freePort());
        }
        members = list.toString();
        secret = Files.writeString(stage.resolve("secret"), "known to the whole company");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
    }

    static synchronized int freePort() throws IOException {
        for (int attempt = 0; attempt < PORT_SEARCH_LIMIT; attempt++) {
            int port = next++;
            try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return port;
            } catch (IOException taken) {
                // Look further.
            }
        }
        throw new IOException("no port is free");
    }

    List<String> options(String name) {
        return List.of("--server-name=" + name, "--group=" + members, "--group-secret=" + secret);
    }
}
