package dev.understudy.net.group;

import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers those who have proved that they know the secret. Any thread may ask; a question about a third member takes as long as asking that one. */
final class GreetingResponder {
    private static final Logger LOG = LoggerFactory.getLogger("group");

    private final GroupSettings settings;
    private final Incarnation self;
    private final Links links;
    private final Roster roster;
    private final Predicate<String> suspicion;
    private final RepeatedWarnings complaints;

    /** @param suspicion says whether this member cannot reach another one of the list; may take as long as asking that one */
    GreetingResponder(GroupSettings settings, Incarnation self, Links links, Roster roster, Predicate<String> suspicion, RepeatedWarnings complaints) {
        this.settings = settings;
        this.self = self;
        this.links = links;
        this.roster = roster;
        this.suspicion = suspicion;
        this.complaints = complaints;
    }

    GreetingAnswer answer(Greeting greeting, InetSocketAddress from, Supplier<String> profile, byte[] publication) {
        String refusal = refusal(greeting);
        if (!refusal.isEmpty()) {
            complaints.about("refused " + greeting.name(), "refused group member " + greeting.name() + " at " + from.getAddress().getHostAddress()
                    + ": " + refusal);
            return new GreetingAnswer(settings.name(), self, false, refusal, "");
        }
        complaints.settle("refused " + greeting.name());
        compareLists(greeting);
        boolean isSuspected = greeting.purpose() == Greeting.Purpose.QUESTION && suspicion.test(greeting.subject());
        return new GreetingAnswer(settings.name(), self, isSuspected, "", switch (greeting.subject()) {
            case Greeting.PROFILE -> profile.get();
            case Greeting.PUBLICATION -> PublicationPoll.reply(publication);
            default -> "";
        });
    }

    private String refusal(Greeting greeting) {
        String name = greeting.name();
        if (settings.members().stream().noneMatch(member -> member.name().equals(name))) {
            return name + " is not in the --group of " + settings.name() + "; give all members the same --group";
        }
        if (!greeting.incarnation().isOf(name)) {
            return "member " + name + " sent an internal ID that belongs to another name; please report this bug";
        }
        if (greeting.purpose() != Greeting.Purpose.CHANNEL && !greeting.subject().equals(Greeting.PUBLICATION)) {
            return "";
        }
        // JGroups closes links when its view changes, so a member may be present without one. A probe of its address then reveals a restart.
        boolean isTaken = Stream.of(links.linked(name), roster.presentRun(name))
                .anyMatch(run -> !run.equals(Incarnation.NONE) && !run.equals(greeting.incarnation()));
        return isTaken ? "another process is already running as member " + name + "; if this persists, give each member its own --server-name" : "";
    }

    private void compareLists(Greeting greeting) {
        if (greeting.members().equals(settings.list())) {
            complaints.settle("list of " + greeting.name());
            return;
        }
        Set<String> own = new LinkedHashSet<>(List.of(settings.list().split(",")));
        Set<String> others = new LinkedHashSet<>(List.of(greeting.members().split(",")));
        Set<String> lacking = new LinkedHashSet<>(own);
        lacking.removeAll(others);
        others.removeAll(own);
        if (lacking.isEmpty() && others.isEmpty()) {
            LOG.debug("member {} has the same --group in a different order", greeting.name());
            return;
        }
        complaints.about("list of " + greeting.name(), "member " + greeting.name() + " has a different --group:"
                + (lacking.isEmpty() ? "" : " it lacks " + String.join(",", lacking))
                + (lacking.isEmpty() || others.isEmpty() ? "" : " and")
                + (others.isEmpty() ? "" : " it has " + String.join(",", others)) + "; give all members the same --group");
    }
}
