package dev.understudy.net.group;

import dev.understudy.net.socket.HostNames;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Asks a member directly, on a connection of its own, whether it lives or what it thinks of another. Blocks; any thread may use it. */
final class LivenessProbe {
    private static final String REFUSED = "Connection refused";
    /** If a probe overruns its time limit by more than this, this process has not been running. */
    private static final int OVERRUN_LIMIT_MS = 200;

    private final Links links;
    private final Supplier<InetAddress> local;
    private final Greeting greeting;
    private final int handshakeMs;

    /**
     * @param local the address that connections are made from; null for any
     * @param greeting what this member says of itself
     */
    LivenessProbe(Links links, Supplier<InetAddress> local, Greeting greeting, int handshakeMs) {
        this.links = links;
        this.local = local;
        this.greeting = greeting;
        this.handshakeMs = handshakeMs;
    }

    /** What came of asking. */
    sealed interface Outcome {
        /** It answered. */
        record Reached(GreetingAnswer answer) implements Outcome {
        }

        /** Its host says that nobody listens there. */
        record NobodyThere() implements Outcome {
        }

        /** There was no answer within the limit, or none of a member. */
        record Silence() implements Outcome {
        }
    }

    /** Whether a member lives. Silence during a pause of this process is no evidence, so the probe is then repeated. */
    Outcome reach(MemberAddress member, int limitMs) {
        Greeting probe = greeting.with(Greeting.Purpose.PROBE, "");
        long lateNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos((long) limitMs + OVERRUN_LIMIT_MS);
        Outcome outcome = dial(member, probe, limitMs);
        return outcome instanceof Outcome.Silence && System.nanoTime() - lateNs > 0 ? dial(member, probe, limitMs) : outcome;
    }

    /** Tells a member that this one is leaving. Returns when the member knows, or after the limit. */
    void sayGoodbye(MemberAddress member, int limitMs) {
        dial(member, greeting.with(Greeting.Purpose.PROBE, greeting.name()), limitMs);
    }

    /** Whether a member cannot reach another one. */
    Outcome ask(MemberAddress member, String subject, int limitMs) {
        return dial(member, greeting.with(Greeting.Purpose.QUESTION, subject), limitMs);
    }

    /** Requests a member's latest publication. */
    Outcome poll(MemberAddress member) {
        return dial(member, greeting.with(Greeting.Purpose.PROBE, Greeting.PUBLICATION), handshakeMs);
    }

    /** Resolves a member's name again, and returns its profile. */
    String inquire(MemberAddress member) throws IOException {
        HostNames.resolve(member.host());
        return exchange(member, greeting.with(Greeting.Purpose.PROBE, Greeting.PROFILE), handshakeMs).content();
    }

    /** Never waits for the name service: its outage must not make members look dead. */
    private GreetingAnswer exchange(MemberAddress member, Greeting said, int limitMs) throws IOException {
        try (Socket plain = new Socket()) {
            plain.bind(new InetSocketAddress(local.get(), 0));
            GreetingAnswer answer = links.dial(plain, member.lastKnown(), said, limitMs, limitMs).answer();
            if (answer.isRefusal() || !answer.name().equals(member.name())) {
                throw new IOException(answer.isRefusal() ? answer.refusal() : "member " + answer.name() + " answers at that address; check --group");
            }
            return answer;
        }
    }

    private Outcome dial(MemberAddress member, Greeting said, int limitMs) {
        try {
            return new Outcome.Reached(exchange(member, said, limitMs));
        } catch (ConnectException refused) {
            return REFUSED.equals(refused.getMessage()) ? new Outcome.NobodyThere() : new Outcome.Silence();
        } catch (IOException | RuntimeException silence) {
            return new Outcome.Silence();
        }
    }
}
