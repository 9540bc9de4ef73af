package dev.understudy.cli;

import dev.understudy.base.vlog.PlainText;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd, or whoever else gives this process a notify socket, how it is doing: sd_notify(3). Without such a socket nothing happens.
 *
 * <p>The status is asked for by the same thread that says that all is well, so that a server which cannot answer is silent, and is started again when
 * its unit has a watchdog. Any thread may call.
 */
public final class ServiceManager implements AutoCloseable {
    /** How often the status is looked at, in milliseconds, unless the watchdog wants to hear more often. */
    static final long LOOK_INTERVAL_MS = 5_000;
    /** After what time a message is sent again that did not arrive, in milliseconds; each further time twice as late. */
    private static final long RETRY_MIN_MS = 50;
    /** A longer status is cut. systemd drops a message of more than 4,096 bytes, and the watchdog's keep-alive with it. */
    private static final int STATUS_LIMIT_CHARACTERS = 1_024;
    private static final Logger LOG = LoggerFactory.getLogger("systemd");

    private static final String READY = "READY=1\nMAINPID=" + ProcessHandle.current().pid();

    private final String socket;
    private final long intervalMs;
    private final boolean watched;
    private String told = "";
    /** Whether this program serves, as it must be known for the unit to go on; null when that has arrived. */
    private String untold;
    private boolean isHeard = true;
    private Thread thread;

    private ServiceManager(String socket, long watchdogMs) {
        this.socket = socket;
        this.watched = watchdogMs > 0;
        // Twice within the time, as sd_watchdog_enabled(3) advises.
        this.intervalMs = watched ? Math.min(LOOK_INTERVAL_MS, Math.max(1, watchdogMs / 2)) : LOOK_INTERVAL_MS;
    }

    /** The one that the environment names, with the watchdog that it sets for this process. */
    public static ServiceManager of(DefaultDirectories directories) {
        String watchdog = directories.variable("WATCHDOG_USEC");
        String watched = directories.variable("WATCHDOG_PID");
        boolean ours = watchdog != null && (watched == null || watched.equals(Long.toString(ProcessHandle.current().pid())));
        return new ServiceManager(directories.variable("NOTIFY_SOCKET"), ours ? TimeUnit.MICROSECONDS.toMillis(Long.parseLong(watchdog)) : 0);
    }

    /**
     * Says that the program serves, and from now on how it is doing.
     *
     * @param status what to show, in one line; asked again and again, on a thread of its own
     */
    public void ready(Supplier<String> status) {
        if (socket != null) {
            insist(READY);
            thread = Thread.ofPlatform().daemon().name("systemd").start(() -> report(status));
        }
    }

    private void report(Supplier<String> status) {
        long retryMs = RETRY_MIN_MS;
        try {
            while (true) {
                boolean arrived = insist() && tell(status);
                TimeUnit.MILLISECONDS.sleep(arrived ? intervalMs : Math.min(retryMs, intervalMs));
                retryMs = arrived ? RETRY_MIN_MS : Math.min(2 * retryMs, intervalMs);
            }
        } catch (InterruptedException e) {
            LOG.debug("stopped sending notifications to systemd");
        }
    }

    /** Says how the program is doing, if that is news; returns whether it is known now. */
    private boolean tell(Supplier<String> status) {
        String now = PlainText.line(line(status), STATUS_LIMIT_CHARACTERS);
        String message = (watched ? "WATCHDOG=1\n" : "") + (now.equals(told) ? "" : "STATUS=" + now);
        if (!message.isEmpty() && !send(message)) {
            return false;
        }
        told = now;
        return true;
    }

    /** Says whether the program serves, without waiting. What does not arrive is sent again until it does, or until there is something newer to say. */
    private synchronized void insist(String state) {
        untold = state;
        insist();
    }

    private synchronized boolean insist() {
        if (untold != null && send(untold)) {
            untold = null;
        }
        return untold == null;
    }

    /** A status that fails is told as such: that is no reason to start a server again that answers. */
    private static String line(Supplier<String> status) {
        try {
            return status.get();
        } catch (RuntimeException e) {
            LOG.warn("cannot determine the status to report to systemd; will retry", e);
            return "status not known: " + e;
        }
    }

    /** Does what reads the configuration anew, and says when it begins and when it is done. */
    public <T> T reloading(Supplier<T> reload) {
        insist("RELOADING=1\nMONOTONIC_USEC=" + TimeUnit.NANOSECONDS.toMicros(System.nanoTime()));
        try {
            return reload.get();
        } finally {
            insist(READY);
        }
    }

    /** Returns whether the message is there, or nobody wants one. The socket may be full for a while when many services talk at once. */
    private synchronized boolean send(String message) {
        boolean arrives = socket == null || Posix.sendDatagram(socket, message.getBytes(StandardCharsets.UTF_8));
        if (isHeard && !arrives) {
            LOG.warn("{}: cannot notify systemd of {}; if this lasts, systemd may restart this server; check that this socket exists and is writable",
                    socket, message.lines().findFirst().orElse(""));
        } else if (arrives && !isHeard) {
            LOG.info("{}: systemd is receiving notifications again", socket);
        }
        isHeard = arrives;
        return arrives;
    }

    /** Says that the program is ending. */
    @Override
    public void close() {
        if (thread != null) {
            thread.interrupt();
            send("STOPPING=1");
        }
    }
}
