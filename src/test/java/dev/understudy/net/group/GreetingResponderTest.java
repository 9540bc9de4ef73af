package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which process gets a member's name while JGroups has no link to that member. */
class GreetingResponderTest {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final String LIST = "a=h1:1,b=h2:1";

    private final Incarnation a = Incarnation.of("a", RANDOM);
    private final Incarnation b = Incarnation.of("b", RANDOM);
    private final Incarnation secondB = Incarnation.of("b", RANDOM);
    private Roster roster;
    private GreetingResponder responder;

    @BeforeEach
    void twoMembers() throws GroupException {
        GroupSettings settings = GroupSettings.of("a", LIST, Path.of("secret"));
        roster = new Roster(settings, a, () -> 1);
        roster.viewed(Set.of(a, b));
        RepeatedWarnings warnings = new RepeatedWarnings();
        responder = new GreetingResponder(settings, a, new Links(null, null, 0, null, warnings, _ -> { }), roster, _ -> false, warnings);
    }

    private boolean admits(String name, Incarnation run) {
        Greeting greeting = new Greeting(Greeting.Purpose.CHANNEL, name, run, LIST, "");
        return !responder.answer(greeting, new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), () -> "", new byte[0]).isRefusal();
    }

    @Test
    void aPresentMemberKeepsItsName() {
        assertTrue(admits("b", b));
        assertFalse(admits("b", secondB));
        assertFalse(admits("a", Incarnation.of("a", RANDOM)));
    }

    @Test
    void aProcessThatAnswersAtTheMembersAddressTakesTheName() {
        roster.answered(secondB);
        assertTrue(admits("b", secondB));
        assertFalse(admits("b", b));
    }

    @Test
    void aSuspectedMembersNameIsFree() {
        roster.suspected(b, new Suspicion("b", Suspicion.Cause.CLOSED, 0));
        assertTrue(admits("b", secondB));
    }
}
