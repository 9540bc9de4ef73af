package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Seed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Those who can reach the port but do not know the secret neither join, read, inject nor crash; two members go on beside them. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("long")
class StrangersTest {
    private static final int KNOCKERS = 200;

    @TempDir
    private Path directory;

    private final List<AutoCloseable> open = new ArrayList<>();
    private Lab lab;
    private Group a;
    private Group b;

    @BeforeEach
    void twoMembers() throws Exception {
        lab = Lab.of(directory, "a", "b", "c");
        lab.keepLog();
        a = lab.open("a");
        b = lab.open("b");
        open.add(a);
        open.add(b);
        Lab.awaitAll(List.of(a, b));
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
    }

    private InetSocketAddress door() throws GroupException {
        return new InetSocketAddress("127.0.0.1", lab.address("a").port());
    }

    private void assertUndisturbed() throws Exception {
        Lab.awaitAll(List.of(a, b));
        assertEquals(Presence.UNSEEN, a.member("c").presence());
        assertEquals(Presence.UNSEEN, b.member("c").presence());
        assertEquals(Publication.NONE, a.member("c").publication());
    }

    @Test
    void aServerWithAnotherSecretStaysOutside() throws Exception {
        Path other = Files.writeString(directory.resolve("other"), "some other secret, long enough");
        Group c = Group.open(GroupSettings.of("c", lab.list, other), () -> Lab.publication("c", 9, "c", 9));
        open.add(c);
        lab.awaitRefusal("a", "failed: it does not accept this server's secret");
        lab.awaitRefusal("b", "failed: it does not accept this server's secret");
        assertUndisturbed();
        assertEquals(Presence.UNSEEN, c.member("a").presence());
        assertEquals(Publication.NONE, c.member("a").publication());
        assertNull(a.active("db"));
    }

    @Test
    void noiseIsTurnedAway() throws Exception {
        Random random = new Random(Seed.of(StrangersTest.class));
        for (int round = 0; round < 40; round++) {
            try (Socket socket = new Socket()) {
                socket.connect(door());
                byte[] noise = new byte[random.nextInt(1, 20_000)];
                random.nextBytes(noise);
                if (round % 2 == 0) {
                    // A greeting and the beginning of a TLS handshake record, whose lengths are as large as they can be.
                    byte[] start = {'U', 1, 1, 0, 0, 0, 0, 0, 22, 3, -1, -1, -1, -1, -1, -1, -1};
                    System.arraycopy(start, 0, noise, 0, Math.min(start.length, noise.length));
                }
                socket.getOutputStream().write(noise);
                socket.shutdownOutput();
                socket.setSoTimeout(10_000);
                drain(socket);
            }
        }
        assertUndisturbed();
    }

    private static void drain(Socket socket) {
        try {
            socket.getInputStream().readAllBytes();
        } catch (IOException reset) {
            assertTrue(reset.getMessage().contains("reset"), reset.getMessage());
        }
    }

    @Test
    void thoseWhoKeepSilentKeepNoMemberOut() throws Exception {
        for (int i = 0; i < KNOCKERS; i++) {
            Socket socket = new Socket();
            socket.connect(door());
            open.add(socket);
        }
        assertUndisturbed();
        Group c = lab.open("c");
        open.add(c);
        Lab.awaitAll(List.of(a, b, c));
    }

    @Test
    void aClosedConnectionIsNotTakenForAWrongSecret() throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofPlatform().daemon().start(new FutureTask<>(() -> {
                try (Socket socket = port.accept()) {
                    socket.getOutputStream().write(socket.getInputStream().readNBytes(8));
                    return socket.getInputStream().read();
                }
            }));
            String reason = assertThrows(IOException.class, () -> a.inquire(new MemberAddress("c", "127.0.0.1", port.getLocalPort()))).toString();
            assertFalse(reason.contains("secret"), reason);
        }
    }

    @Test
    void aMemberUnderATakenNameIsRefused() throws Exception {
        String elsewhere = lab.list.replace("b=127.0.0.1", "b=127.0.0.2");
        Group second = Group.open(GroupSettings.of("b", elsewhere, lab.secret), () -> Lab.publication("b", 9, "b", 9));
        open.add(second);
        lab.awaitRefusal("a", "refuses this server: another process is already running as member b");
        assertUndisturbed();
        assertEquals(Lab.publication("b", 1, "", 0), a.member("b").publication());
        assertEquals(0, second.member("a").publishedMs());
    }
}
