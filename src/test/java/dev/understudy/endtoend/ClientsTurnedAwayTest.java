package dev.understudy.endtoend;

import dev.understudy.support.Certificates;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that listens and takes no new client is degraded. It has not failed, though it has no other remote: it serves those that it has. */
class ClientsTurnedAwayTest {
    private static final int FILES_LIMIT = 300;

    @TempDir
    Path directory;

    @Test
    void aCertificateThatHasExpiredIsNamedUntilItIsRenewed() throws IOException {
        Certificates certificates = Certificates.make(directory);
        certificates.expire("server");
        try (Program.Running _ = serverWithOneRemote("--remote=pssl:0:127.0.0.1").with(certificates.options("server")).start()) {
            awaitStatus("database Ledger: degraded", "clients cannot connect to pssl:0:127.0.0.1: this server's certificate expired at 2");
            certificates.sign("server");
            awaitStatus("database Ledger: ok");
        }
    }

    @Test
    void theLimitOnConnectionsIsNamedWhileItIsReached() throws IOException {
        Path socket = directory.resolve("db.sock");
        try (Program.Running _ = serverWithOneRemote("--remote=punix:" + socket).start()) {
            awaitStatus("database Ledger: ok");
            List<SocketChannel> clients = new ArrayList<>();
            while (clients.size() < FILES_LIMIT) {
                clients.add(SocketChannel.open(UnixDomainSocketAddress.of(socket)));
            }
            awaitStatus("database Ledger: degraded", "db.sock: the server has reached its limit on connections");
            for (SocketChannel client : clients) {
                client.close();
            }
            awaitStatus("database Ledger: ok");
        }
    }

    private Program serverWithOneRemote(String remote) throws IOException {
        Path database = DatabaseFile.create(ServerKind.OURS, directory, "Ledger", "{\"name\":\"Ledger\",\"tables\":{}}");
        return Program.of("prlimit", "--nofile=" + FILES_LIMIT, ServerKind.OURS.server(), database.toString(), remote,
                "--unixctl=" + directory.resolve("ctl"));
    }

    private void awaitStatus(String... texts) {
        Supplier<String> status = () -> Program.of(ServerKind.PEER.appctl(), "-t", directory + "/ctl", "understudy/status").run().out();
        Waiting.until(PairStage.LIMIT, () -> Stream.of(texts).allMatch(status.get()::contains), status);
    }
}
