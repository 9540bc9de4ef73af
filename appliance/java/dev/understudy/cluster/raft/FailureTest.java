package dev.understudy.cluster.raft;

import dev.understudy.net.rpc.Call;
import dev.understudy.net.socket.OwnFiles;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What can be made to fail in the clusters of this process, to see that they bear it: the scenarios of {@code cluster/failure-test}. One is engaged at a time.
 * Where it may happen the program says so by {@link #strike}, and what members say to each other comes by here. Any thread may call.
 */
public enum FailureTest {
    CRASH_BEFORE_SENDING_APPEND_REQUEST, CRASH_AFTER_SENDING_APPEND_REQUEST,
    CRASH_BEFORE_SENDING_EXECUTE_COMMAND_REPLY, CRASH_AFTER_SENDING_EXECUTE_COMMAND_REPLY,
    CRASH_BEFORE_SENDING_EXECUTE_COMMAND_REQUEST, CRASH_AFTER_SENDING_EXECUTE_COMMAND_REQUEST,
    CRASH_AFTER_RECEIVING_APPEND_REQUEST_UPDATE, CRASH_BEFORE_SENDING_INSTALL_SNAPSHOT_REPLY,
    DELAY_ELECTION, DONT_SEND_VOTE_REQUEST, FORCE_ELECTION, STOP_RAFT_RPC,
    TRANSFER_LEADERSHIP, TRANSFER_LEADERSHIP_AFTER_SENDING_APPEND_REQUEST, TRANSFER_LEADERSHIP_AFTER_STARTING_TO_ADD,
    CLEAR;

    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private static volatile FailureTest engaged = CLEAR;
    private static volatile Means means;
    /** When this process began to ask for votes, and when it did so last, in ms; by {@link #isEarly}. */
    private static long firstVoteMs;
    private static long lastVoteMs;

    /**
     * What a test takes.
     *
     * @param electionTimerMs the longest of this process' clusters
     * @param transfer has others lead wherever this process does
     */
    public record Means(long electionTimerMs, Runnable transfer) {}

    /** The one with a name, or null. */
    public static FailureTest of(String name) {
        return Stream.of(values()).filter(test -> test.toString().equals(name)).findFirst().orElse(null);
    }

    /** Its name for operators. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Has it happen from now on, in place of any other. */
    public void engage(Means itsMeans) {
        means = itsMeans;
        synchronized (FailureTest.class) {
            engaged = this;
            FailureTest.class.notifyAll();
        }
    }

    /** This is when it happens, if it is engaged. A crash does not return. */
    public void strike() {
        if (engaged != this) {
            return;
        }
        LOG.info("failure test: {}", this);
        switch (this) {
            case TRANSFER_LEADERSHIP_AFTER_SENDING_APPEND_REQUEST -> {
                CLEAR.engage(means);
                Thread.ofVirtual().start(means.transfer);
            }
            case TRANSFER_LEADERSHIP_AFTER_STARTING_TO_ADD -> {
                CLEAR.engage(means);
                means.transfer.run();
            }
            default -> OwnFiles.crash();
        }
    }

    /** Before a member says something to another one. */
    static void speaks(Call call) throws IOException {
        FailureTest test = engaged;
        boolean isElection = call == Call.VOTE || call == Call.ELECTION;
        if (test == STOP_RAFT_RPC || isElection && (test == DONT_SEND_VOTE_REQUEST || test == DELAY_ELECTION && isEarly())) {
            hold(test, call);
        }
    }

    /** Before a member takes notice of what another one says. */
    static void hears(Call call) throws IOException {
        if (call == Call.SNAPSHOT) {
            CRASH_BEFORE_SENDING_INSTALL_SNAPSHOT_REPLY.strike();
        }
        if (engaged == STOP_RAFT_RPC && call != Call.MESSAGE && call != Call.CLUSTER) {
            hold(STOP_RAFT_RPC, call);
        }
    }

    /** Whether an election began less than an election timer ago. One that was not asked for during two of these is over. */
    private static synchronized boolean isEarly() {
        long now = System.nanoTime() / 1_000_000;
        if (firstVoteMs == 0 || now - lastVoteMs > 2 * means.electionTimerMs) {
            firstVoteMs = now;
        }
        lastVoteMs = now;
        return now - firstVoteMs < means.electionTimerMs;
    }

    /** Keeps a call for as long as a test is engaged. It is lost when nobody waits for the answer any more. */
    private static synchronized void hold(FailureTest test, Call call) throws IOException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(call.silenceLimitMs());
        try {
            while (engaged == test && endNs - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(FailureTest.class, endNs - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (engaged == test) {
            throw new IOException(test + ": message dropped on purpose; to end the test, use the control command cluster/failure-test clear");
        }
    }
}
