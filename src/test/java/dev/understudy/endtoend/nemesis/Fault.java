package dev.understudy.endtoend.nemesis;

import dev.understudy.support.pair.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.EnumSet;

/** What goes wrong in a step. */
enum Fault {
    /** Nothing: the action is alone. */
    NONE,
    /** SIGKILL. */
    KILL,
    /** SIGTERM, or the stop command of the script that started the server. */
    STOP,
    /** SIGSTOP, and later SIGCONT. */
    PAUSE,
    /** All packets to and from the other nodes are dropped. */
    PARTITION,
    /** Packets from the other nodes are dropped. */
    PARTITION_IN,
    /** Packets to the other nodes are dropped. */
    PARTITION_OUT,
    /** Each sync takes as long as on a busy hard disk. */
    SLOW,
    /** Each sync takes longer than a server waits before it calls its disk stalled. */
    VERY_SLOW,
    /** Syncs do not return. */
    HANG,
    /** The disk has no free space. */
    FULL,
    /** Every sync fails. */
    FAIL,
    /** One sync fails. */
    FAIL_ONCE,
    /** The host loses power, and all data that was not synced. */
    POWER_CUT,
    /** A follower or backup is stopped, one of its files is damaged, and it is started again. */
    DAMAGE,
    /** A cluster member is killed, and its file is emptied at once. */
    ERASE,
    /** The operator skips a step of a procedure, and completes it later. {@link Maintenance} does both. */
    SKIP;

    private static final Duration SLOW_SYNC = Duration.ofMillis(20);
    private static final Duration VERY_SLOW_SYNC = Duration.ofMillis(2_500);

    boolean isDiskFault() {
        return EnumSet.of(SLOW, VERY_SLOW, HANG, FULL, FAIL, FAIL_ONCE, DAMAGE, ERASE).contains(this);
    }

    /** Whether random steps may apply this fault to all nodes at once. */
    boolean mayHitAll() {
        return this == SLOW || this == VERY_SLOW || this == POWER_CUT;
    }

    /** For {@link #DAMAGE} this only stops the server. The caller damages the files once that is safe. */
    void inject(Node node) throws IOException {
        switch (this) {
            case NONE, SKIP -> { }
            case KILL -> node.kill();
            case STOP -> node.terminate();
            case PAUSE -> node.pause();
            case PARTITION -> node.partition(Node.Direction.BOTH);
            case PARTITION_IN -> node.partition(Node.Direction.INBOUND);
            case PARTITION_OUT -> node.partition(Node.Direction.OUTBOUND);
            case SLOW -> node.disk().slow(SLOW_SYNC);
            case VERY_SLOW -> node.disk().slow(VERY_SLOW_SYNC);
            case HANG -> node.disk().hang();
            case FULL -> Disk.fill(node.database().getParent());
            case FAIL -> node.disk().fail();
            case FAIL_ONCE -> node.disk().failOnce();
            case POWER_CUT -> node.cutPower();
            case DAMAGE -> node.takeDown();
            case ERASE -> {
                node.takeDown();
                Files.write(node.database(), new byte[0]);
            }
        }
    }

    void heal(Node node) throws IOException {
        switch (this) {
            case NONE, SKIP -> { }
            case KILL, STOP, POWER_CUT, DAMAGE, ERASE -> node.revive();
            case PAUSE -> node.resume();
            case PARTITION, PARTITION_IN, PARTITION_OUT -> node.reconnect();
            case SLOW, VERY_SLOW, HANG, FAIL, FAIL_ONCE -> node.disk().heal();
            case FULL -> Disk.free(node.database().getParent());
        }
    }
}
