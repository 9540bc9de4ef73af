package dev.understudy.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Ratis has a member do with the databases that it is sent. */
class RatisStateMachineTest {
    @TempDir
    Path directory;

    private final List<String> told = new ArrayList<>();

    /** Begins without a database and can read none. */
    private final LogListener listener = made(LogListener.class, (proxy, method, arguments) -> switch (method.getName()) {
        case "begin" -> false;
        case "restored" -> throw new IOException("damaged");
        default -> {
            told.add(method.getName() + " " + arguments[0]);
            yield null;
        }
    });

    /** Is asked for nothing but its name. */
    private final RaftServer server = made(RaftServer.class, (proxy, method, arguments) ->
            method.getName().equals("getId") ? RaftPeerId.valueOf("one") : null);

    private static <T> T made(Class<T> kind, InvocationHandler handler) {
        return kind.cast(Proxy.newProxyInstance(kind.getClassLoader(), new Class<?>[] {kind}, handler));
    }

    @Test
    void aDatabaseThatCannotBeReadIsTold() throws IOException {
        try (RaftStorage storage = RaftStorage.newBuilder().setDirectory(directory.toFile()).setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.ONE_MB).build()) {
            storage.initialize();
            MemberSettings settings = new MemberSettings(UuidAtom.ZERO, UuidAtom.ZERO, "unix:one", directory, directory, false, false, 1_000, null);
            LogDelivery delivery = new LogDelivery(LogKind.DATABASE, null, listener, 0, first -> false);
            RatisStateMachine machine = new RatisStateMachine(settings, listener, delivery, new SnapshotStore(directory), null);
            machine.initialize(server, RaftGroupId.randomId(), storage);
            assertEquals(List.of(), told);
            Path received = storage.getStorageDir().getStateMachineDir().toPath().resolve("snapshot.1_7");
            Files.writeString(received, "something else");
            MD5FileUtil.computeAndSaveMd5ForFile(received.toFile());
            machine.reinitialize();
            assertEquals(List.of("failed cannot load the snapshot received from the leader: damaged"), told);
        }
    }
}
