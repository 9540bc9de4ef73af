package dev.understudy.pair.peering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.serve.role.ServerId;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two processes with one name and key. */
@Tag("long")
class TwinsTest {
    private static final String CAUSE = "another running server has the same name (b) and key";

    @TempDir
    Path directory;
    @TempDir
    Path copied;

    private static PeerLink linkToB(Site a) {
        return a.peers.routes().link(Site.DATABASE, new ServerId("b"));
    }

    private static void awaitRefusal(Site dialler) {
        Site.await("the twin is refused", () -> dialler.troubles.stream().anyMatch(trouble -> trouble.contains(CAUSE)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theFirstKeepsReplicating(boolean twinDials) throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b"); Site twin = Site.backup(copied, "b")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            PeerLink first = linkToB(a);
            Site dialler = twinDials ? twin : a;
            dialler.dial(twinDials ? a : twin);
            awaitRefusal(dialler);
            a.copy.write("{}");
            PeersTest.awaitEqual(a, b);
            assertSame(first, linkToB(a));
        }
    }

    @Test
    void theSecondGetsInWhenTheFirstHasGone() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b"); Site twin = Site.backup(copied, "b")) {
            AutoCloseable first = b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            twin.dial(a);
            awaitRefusal(twin);
            first.close();
            a.copy.write("{}");
            PeersTest.awaitEqual(a, twin);
        }
    }

    @Test
    void aServerReplacesItsOwnConnection() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b")) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            PeerLink first = linkToB(a);
            b.dial(a);
            Site.await("a uses the new connection", () -> linkToB(a) != null && linkToB(a) != first);
            assertFalse(b.troubles.toString().contains(CAUSE), b.troubles::toString);
        }
    }

    @Test
    void aRestartedServerGetsInBesideAHalfOpenConnection() throws Exception {
        try (Site a = Site.active(directory, "a"); Site b = Site.backup(directory, "b"); SocketChannel _ = earlierProcess(a, b)) {
            b.dial(a);
            Site.await("b in sync", () -> a.isActive() && a.hasInSync("b"));
            assertEquals(2, a.accepted.size(), "the first attempt has succeeded");
            assertFalse(a.accepted.getFirst().isClosed());
        }
    }

    @Test
    void aServerThatWasOnlyPausedGetsItsPlaceBack() throws Exception {
        try (Site a = Site.active(directory, "a"); Site twin = Site.backup(directory, "b"); SocketChannel paused = earlierProcess(a, twin)) {
            PeerLink first = linkToB(a);
            twin.dial(a);
            Site.await("the twin in sync", () -> a.isActive() && a.hasInSync("b"));
            paused.write(StandardCharsets.UTF_8.encode("{\"id\":\"echo\",\"result\":[],\"error\":null}"));
            awaitRefusal(twin);
            Site.await("a uses the first connection", () -> linkToB(a) == first);
        }
    }

    /** Says hello as another process of a backup, and then nothing. */
    private SocketChannel earlierProcess(Site a, Site backup) throws IOException {
        Hello own = backup.peers.describe(List.of(Site.DATABASE), true);
        JsonWriter hello = new JsonWriter().beginObject().name("id").value(1).name("method").value(PeerMethod.HELLO).name("params").beginArray();
        new Hello(own.protocol(), own.server(), "earlier", own.key(), null, Map.of(), own.databases()).write(hello);
        Site.await("a listens", directory.resolve(a.name).toFile()::exists);
        SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve(a.name)));
        channel.write(ByteBuffer.wrap(hello.endArray().endObject().toByteArray()));
        Site.await("the earlier process is connected", () -> linkToB(a) != null);
        return channel;
    }
}
