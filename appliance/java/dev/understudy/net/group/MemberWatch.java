package dev.understudy.net.group;

import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.SharedConnection;
import dev.understudy.net.rpc.SharedLink;
import dev.understudy.net.tls.TlsErrors;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Requests another member's heartbeats on each new connection to it, and passes them on to the failure detector and the roster. Runs on the link's thread. */
final class MemberWatch implements SharedLink.Observer {
    /** A connection without heartbeats is replaced after this time, because TCP can take as long to resume as the network was cut. */
    private static final int REDIAL_AFTER_MS = 5_000;
    /** A refused request is repeated on the same connection, which the voters may be using. */
    private static final int REPEAT_AFTER_MS = 1_000;

    private final MemberAddress member;
    private final byte[] greeting;
    private final Roster roster;
    private final Executor rosterThread;
    private final FailureDetector detector;
    private final GroupLog log;
    private final Runnable onEnd;

    /** The last heartbeat; null if there was none since the address last refused a connection. */
    private byte[] last;

    /** @param onEnd run when the member's process seems to have ended */
    MemberWatch(MemberAddress member, Greeting greeting, Roster roster, Executor rosterThread, FailureDetector detector, GroupLog log,
            Runnable onEnd) {
        this.member = member;
        this.greeting = GroupCodec.encode(greeting);
        this.roster = roster;
        this.rosterThread = rosterThread;
        this.detector = detector;
        this.log = log;
        this.onEnd = onEnd;
    }

    @Override
    public void opened(SharedConnection connection) {
        connection.request(Call.HEARTBEATS, greeting).whenComplete((answer, failure) -> {
            if (failure == null) {
                answered(connection, new String(answer, StandardCharsets.UTF_8));
            } else if (connection.isOpen()) {
                warn(member.name() + " at " + member.place() + " refuses this server: " + failure.getMessage());
                CompletableFuture.delayedExecutor(REPEAT_AFTER_MS, TimeUnit.MILLISECONDS, rosterThread).execute(() -> opened(connection));
            }
        });
    }

    private void answered(SharedConnection connection, String name) {
        if (name.equals(member.name())) {
            log.settle(member.name());
            connection.limitSilence(REDIAL_AFTER_MS);
        } else {
            connection.close(new ProtocolException(GreetingResponder.wrongMember(name)));
        }
    }

    @Override
    public void noticed(byte[] notice) throws IOException {
        detector.heard(member.name());
        if (!Arrays.equals(notice, last) || roster.member(member.name()).presence() != Presence.PRESENT) {
            Heartbeat heartbeat = GroupCodec.heartbeat(notice);
            last = notice;
            rosterThread.execute(() -> roster.heard(member.name(), heartbeat));
        }
    }

    /** Logs only the faults that need a person. The roster logs that a member is missing. */
    @Override
    public void failed(IOException reason) {
        switch (explain(reason)) {
            case ConnectException _ -> refused();
            case UnknownHostException _ -> warn("the host name of member " + member + " is unknown; retrying (if this persists, check DNS and --group)");
            case ProtocolException fault -> warn("a connection to group member " + member.name() + " at " + member.place() + " failed: " + fault.getMessage());
            default -> { }
        }
    }

    private void refused() {
        rosterThread.execute(() -> roster.suspected(new Suspicion(member.name(), Suspicion.Cause.CLOSED)));
        if (last != null) {
            last = null;
            onEnd.run();
        }
    }

    /** Members derive their certificates from the secret, so one that either side refuses means that the secrets differ. */
    static IOException explain(IOException failure) {
        return !TlsErrors.isRefusedCertificate(failure) ? failure
                : new ProtocolException("it does not accept this server's secret, or has another; give all members the same --group-secret");
    }

    private void warn(String text) {
        log.about(member.name(), text);
    }
}
