package dev.understudy.net.group;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Asks a member directly, on a connection of its own, whether it lives or what it thinks of another. Blocks; any thread may use it. */
final class LivenessProbe {
    private static final String REFUSED = "Connection refused";

    private final Links links;
    private final HostAddresses places;
    private final InetAddress local;
    private final Greeting greeting;

    /**
     * @param local the address that connections are made from
     * @param greeting what this member says of itself
     */
    LivenessProbe(Links links, HostAddresses places, InetAddress local, Greeting greeting) {
        this.links = links;
        this.places = places;
        this.local = local;
        this.greeting = greeting;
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

    /** Whether a member lives. */
    Outcome reach(MemberAddress member, int limitMs) {
        return dial(member, greeting.with(Greeting.Purpose.PROBE, ""), limitMs);
    }

    /** Tells a member that this one is leaving. Returns when the member knows, or after the limit. */
    void sayGoodbye(MemberAddress member, int limitMs) {
        dial(member, greeting.with(Greeting.Purpose.PROBE, greeting.name()), limitMs);
    }

    /** Whether a member cannot reach another one. */
    Outcome ask(MemberAddress member, String subject, int limitMs) {
        return dial(member, greeting.with(Greeting.Purpose.QUESTION, subject), limitMs);
    }

    private Outcome dial(MemberAddress member, Greeting said, int limitMs) {
        Socket plain = new Socket();
        try (plain) {
            plain.bind(new InetSocketAddress(local, 0));
            GreetingAnswer answer = links.dial(plain, places.of(member), said, limitMs, limitMs).answer();
            boolean isMember = answer.name().equals(member.name()) && !answer.isRefusal();
            return isMember ? new Outcome.Reached(answer) : new Outcome.Silence();
        } catch (ConnectException refused) {
            return REFUSED.equals(refused.getMessage()) ? new Outcome.NobodyThere() : new Outcome.Silence();
        } catch (IOException | RuntimeException silence) {
            return new Outcome.Silence();
        }
    }
}
