package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.tls.TlsContext;
import dev.understudy.net.tls.TlsEngines;
import dev.understudy.support.Seed;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLSocket;
import org.jgroups.JChannel;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UNICAST4;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.util.Util;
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
        assertEquals(Presence.PRESENT, a.member("b").presence());
        assertEquals(Presence.PRESENT, b.member("a").presence());
        assertEquals(Presence.UNSEEN, a.member("c").presence());
        assertEquals(Presence.UNSEEN, b.member("c").presence());
        assertEquals(Publication.NONE, a.member("c").publication());
    }

    @Test
    void aServerWithAnotherSecretStaysOutside() throws Exception {
        Path other = Files.writeString(directory.resolve("other"), "some other secret, long enough");
        Group c = Group.open(GroupSettings.of("c", lab.list, other), null, () -> Lab.publication("c", 9, "c", 9));
        open.add(c);
        lab.awaitRefusal("a", "failed: it does not accept this server's secret");
        lab.awaitRefusal("b", "");
        assertUndisturbed();
        assertEquals(Presence.UNSEEN, c.member("a").presence());
        assertEquals(Publication.NONE, c.member("a").publication());
        assertNull(a.active("db"));
    }

    @Test
    void jgroupsWithoutTheSecretDoesNotJoin() throws Exception {
        JChannel stranger = new JChannel(new TCP().setBindAddress(InetAddress.getLoopbackAddress()).setBindPort(lab.address("c").port()),
                new TCPPING().setInitialHosts(List.of(door())), new NAKACK2(), new UNICAST4(), new GMS().printLocalAddress(false).joinTimeout(1_000));
        try (stranger) {
            stranger.connect("understudy");
            assertEquals(1, stranger.getView().size());
            assertUndisturbed();
        }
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
                    // The beginning of a TLS handshake record, and lengths as large as they can be.
                    noise[0] = 22;
                    for (int i = 1; i < Math.min(noise.length, 9); i++) {
                        noise[i] = (byte) (i == 1 ? 3 : 0xff);
                    }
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
    void thoseWhoKeepSilentAreClosedAndMembersGoOn() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < KNOCKERS; i++) {
            Socket socket = new Socket();
            socket.connect(door());
            sockets.add(socket);
            open.add(socket);
        }
        for (Socket socket : sockets) {
            socket.setSoTimeout(60_000);
            drain(socket);
        }
        assertUndisturbed();
        Group c = lab.open("c");
        open.add(c);
        Lab.awaitAll(List.of(a, b, c));
    }

    @Test
    void aProofIsGoodForOneSessionOnly() throws Exception {
        Secret secret = new Secret(() -> List.of(Lab.SECRET.strip().getBytes(StandardCharsets.UTF_8)));
        Greeting greeting = new Greeting(Greeting.Purpose.CHANNEL, "c", Incarnation.of("c", new SecureRandom()), lab.list, "");
        byte[] text = greeting.encode();
        byte[] stolen = secret.proof("understudy group greeting", new byte[32], text);
        assertEquals(0, knock(text, stolen), "a proof of another session");
        assertEquals(0, knock(text, new byte[32]), "no proof");
        assertUndisturbed();
    }

    @Test
    void aClosedConnectionIsNotTakenForAWrongSecret() throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofPlatform().daemon().start(new FutureTask<>(() -> {
                try (Socket socket = TlsContext.unnamed().handshake(port.accept(), null)) {
                    return socket.getInputStream().read(new byte[Greeting.LIMIT_BYTES]);
                }
            }));
            assertEquals("it closed the connection without an answer; if this repeats, compare the releases of both members",
                    assertThrows(IOException.class, () -> a.inquire(new MemberAddress("c", "127.0.0.1", port.getLocalPort()))).getMessage());
        }
    }

    /** Sends a greeting over TLS; returns the length of the answer, which is 0 for a refusal. */
    private int knock(byte[] text, byte[] proof) throws Exception {
        try (Socket socket = new Socket()) {
            socket.connect(door());
            SSLSocket secured = TlsContext.unnamed().handshake(socket, "127.0.0.1");
            DataOutputStream out = new DataOutputStream(secured.getOutputStream());
            out.writeShort(text.length);
            out.write(text);
            out.write(proof);
            out.flush();
            return new DataInputStream(secured.getInputStream()).readUnsignedShort();
        }
    }

    /** Somebody between two members, who holds a TLS session with each and passes on what he hears. */
    @Test
    void whoStandsBetweenTwoMembersIsNoticed() throws Exception {
        Secret secret = new Secret(() -> List.of("0123456789abcdef".getBytes(StandardCharsets.UTF_8)));
        TlsEngines context = TlsContext.unnamed();
        Handshake handshake = new Handshake(secret, () -> context);
        AtomicBoolean answered = new AtomicBoolean();
        try (ServerSocket real = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                ServerSocket between = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> {
                try (Socket socket = real.accept()) {
                    handshake.accept(socket, greeting -> {
                        answered.set(true);
                        return new GreetingAnswer("b", Incarnation.NONE, false, "", "");
                    });
                } catch (IOException expected) {
                    assertTrue(expected instanceof Handshake.StrangerException, expected.toString());
                }
            });
            Thread.ofVirtual().start(() -> {
                try (Socket in = between.accept(); Socket out = new Socket(real.getInetAddress(), real.getLocalPort())) {
                    SSLSocket hears = context.handshake(in, null);
                    SSLSocket says = context.handshake(out, "127.0.0.1");
                    byte[] heard = new byte[1_000];
                    int count = hears.getInputStream().read(heard);
                    says.getOutputStream().write(heard, 0, count);
                    says.getInputStream().transferTo(hears.getOutputStream());
                } catch (IOException closed) {
                    assertFalse(answered.get());
                }
            });
            try (Socket socket = new Socket(between.getInetAddress(), between.getLocalPort())) {
                Greeting greeting = new Greeting(Greeting.Purpose.PROBE, "a", Incarnation.of("a", new SecureRandom()), "", "");
                assertThrows(IOException.class, () -> handshake.dial(socket, greeting));
            }
            assertFalse(answered.get(), "the member took the proof that was passed on");
        }
    }

    /** An object that does something when it is deserialized. */
    static final class Bomb implements Serializable {
        private static final long serialVersionUID = 1L;
        static final AtomicBoolean EXPLODED = new AtomicBoolean();

        private void readObject(ObjectInputStream in) {
            EXPLODED.set(true);
        }
    }

    @Test
    void objectsAreNotDeserializedEvenForMembers() throws Exception {
        byte[] object = Util.objectToByteBuffer(new Bomb());
        assertThrows(Exception.class, () -> Util.objectFromByteBuffer(object));
        assertFalse(Bomb.EXPLODED.get());
        assertArrayEquals(new int[] {1}, (int[]) Util.objectFromByteBuffer(Util.objectToByteBuffer(new int[] {1})));
    }

    @Test
    void aMemberUnderATakenNameIsRefused() throws Exception {
        String elsewhere = lab.list.replace("b=127.0.0.1", "b=127.0.0.2");
        Group second = Group.open(GroupSettings.of("b", elsewhere, lab.secret), null, () -> Lab.publication("b", 9, "b", 9));
        open.add(second);
        lab.awaitRefusal("a", "refuses this server: another process is already running as member b");
        assertUndisturbed();
        assertEquals(Lab.publication("b", 1, "", 0), a.member("b").publication());
        assertEquals(0, second.member("a").publishedMs());
        Secret secret = new Secret(() -> List.of(Lab.SECRET.strip().getBytes(StandardCharsets.UTF_8)));
        Greeting poll = new Greeting(Greeting.Purpose.PROBE, "b", Incarnation.of("b", new SecureRandom()), lab.list, Greeting.PUBLICATION);
        try (Socket socket = new Socket(door().getAddress(), door().getPort())) {
            assertTrue(new Handshake(secret, TlsContext::unnamed).dial(socket, poll).answer().isRefusal(), "nor can it poll");
        }
    }
}
