package dev.understudy.pair.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.pair.protocol.Participant;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shows that the simulator bites: each safety check of the protocol is switched off in turn, in a copy of its source, and some story must end
 * badly then. A mutant that cannot be made any more, because the source has changed, fails too.
 */
@Tag("release")
class MutantsTest {
    private static final Path SOURCES = Path.of(System.getProperty("basedir", System.getProperty("user.dir")))
            .resolve("appliance/java/dev/understudy/pair/protocol");
    /** Within so many stories each mutant must be found. */
    private static final long STORIES = 10_000;
    /** How much is printed of what a mutant did. */
    private static final int FOUND_SHOWN = 200;

    @TempDir
    Path directory;

    /** A change of a source file at the one place where a text stands. */
    private record Edit(String file, String right, String wrong) {}

    /**
     * A protocol with a mistake.
     *
     * @param seed a story that finds it, tried first. If a change outdates a seed above {@link #STORIES}, search further for a new one.
     * @param name what it does wrong, after the number of the rule that it breaks
     */
    private record Mutant(long seed, String name, List<Edit> edits) {
        Mutant(long seed, String name, String file, String right, String wrong) {
            this(seed, name, List.of(new Edit(file, right, wrong)));
        }

        Mutant(long seed, String name, String file, String right, String wrong, String otherRight, String otherWrong) {
            this(seed, name, List.of(new Edit(file, right, wrong), new Edit(file, otherRight, otherWrong)));
        }

        Wiring wiring() {
            return name.startsWith("peering:") ? Wiring.PEERING : name.startsWith("resignation:") ? Wiring.UNFORCED : Wiring.PROTOCOL;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static List<Mutant> mutants() {
        return List.of(
                new Mutant(68, "1: backups in sync are not waited for", "Followers", "follower == null ? 0 : follower.held", "Long.MAX_VALUE"),
                new Mutant(604, "1: the own disk is not waited for", "ActiveRole", ": leastHeld(self.durable());", ": leastHeld(self.log.last().index());"),
                new Mutant(42, "1: async without a bound", "ActiveRole", ") + maximumLag);", ") + Integer.MAX_VALUE);"),
                new Mutant(68, "2: the active server shows what is not committed", "ActiveRole", "self.release(committable);",
                        "self.release(self.log.last().index());"),
                new Mutant(14, "2: a backup shows what is not committed", "FollowerReports", "self.release(committed);",
                        "self.release(self.log.last().index());"),
                new Mutant(1, "2: a restart shows what is not committed", "ParticipantState",
                        "Math.clamp(facts.committedIndex(), log.first().index(), log.last().index())", "log.last().index()"),
                new Mutant(1, "3: a backup is left out before the register says so", "ActiveRole", "propose(holding(register.without(late)), nowMs);",
                        "propose(holding(register.without(late)), nowMs); register = proposed; proposed = null;"),
                new Mutant(8, "4: only the old value counts while one is proposed", "ActiveRole",
                        "return proposed == null ? least : followers.leastHeld(proposed, least);", "return least;"),
                new Mutant(22, "4: only the new value counts while one is proposed", "ActiveRole", "long least = followers.leastHeld(register, ownIndex);",
                        "long least = proposed == null ? followers.leastHeld(register, ownIndex) : ownIndex;"),
                new Mutant(86, "4: a backup counts before it has caught up", "ActiveRole", "follower.held >= Math.max(self.released(), begin)", "true"),
                new Mutant(68, "5: a server that is not in sync is promoted", "PromotingRole", "!mayPropose(latest)", "false"),
                new Mutant(68, "5: a promotion does not ask the register", "PromotingRole",
                        "self.add(new Effect.Propose(value));", "accepted(value, nowMs);"),
                new Mutant(21, "5: a proposal that was refused counts as accepted", "PromotingRole", "if (current.equals(next)) {",
                        "if (current.version() >= next.version()) {"),
                new Mutant(175, "5: a server that makes its copy equal is promoted", "FollowingRole", "phase == FollowerPhase.BUSY ?", "false ?"),
                new Mutant(8, "5: a server that has lost its disk is promoted", "PromotingRole", "contains(self.id) && !self.hasLost();",
                        "contains(self.id);"),
                new Mutant(825, "5: a server with an older log believes that it is whole", "ParticipantState", "lacks(facts.committed()) ?", "false ?"),
                new Mutant(27, "5: a server with an older disk believes that it is whole", "ParticipantState",
                        "return counted.inSync().contains(id) ? counted.held() : null;", "return null;"),
                new Mutant(771, "5: a server believes that it is whole after a copy of less than it had", "ParticipantState",
                        "lose(hasLost() || log.last().lineage().equals(end.lineage()) && log.last().index() > end.index());", ""),
                new Mutant(1, "7: what a conversion made of a log counts as committed", "ParticipantState",
                        "facts.committedIndex() < log.first().index() ? Epoch.NONE : facts.committedIn()", "facts.committedIn()"),
                new Mutant(22, "1: sync-strict acknowledges what was written when its backup had lost its disk", "ActiveRole", "return isWaiting ?",
                        "return false ?"),
                new Mutant(2_205, "6: earlier epochs are listened to", List.of(
                        new Edit("Participant", "message) && self.seen().isAfter(epoch)", "message) && epoch.number() < 0"),
                        new Edit("FollowingRole", "if (from.equals(source)) {", "if (from != null) {"))),
                new Mutant(2, "6: a later epoch does not depose", "Participant", "giveWay(epoch, nowMs);", ""),
                new Mutant(1, "7: the surplus stays", "FollowingRole", "found.index() < self.log.last().index()", "false"),
                new Mutant(270, "7: a late answer decides where to cut", "DivergenceSearch", "number == question", "true"),
                new Mutant(5, "8: an error promotes", "FollowingRole", "case Event.Failed(String reason) -> breakDown(reason);",
                        "case Event.Failed(String reason) -> { return PromotingRole.begin(self, connected, Warrant.FORCE, reason, nowMs); }"),
                new Mutant(68, "a report before the disk has it", "ParticipantState", "log.at(Math.max(durable, log.first().index()))", "log.last()"),
                new Mutant(1, "what was cut counts as on disk", "ParticipantState", "durable = Math.min(durable, index);", ""),
                new Mutant(15, "5: a promotion in an epoch of which nothing is known", "PromotingRole",
                        "boolean isLatest = !self.seen().isAfter(current.epoch()) || self.seen().active().equals(self.id);", "boolean isLatest = true;"),
                new Mutant(202, "8: a restart continues an epoch though another may have begun", "ParticipantState",
                        "return missing(agreeing);", "return new TreeSet<>();"),
                new Mutant(9, "8: a restart continues an epoch with an older log", List.of(
                        new Edit("Participant", "String obstacle = self.hasLost() ?", "String obstacle = false ?"),
                        new Edit("PromotingRole", "if (self.hasLost()) {", "if (false) {"),
                        new Edit("ParticipantState", "!hasCaughtUp && !hasLost() &&", "!hasCaughtUp &&"))),
                new Mutant(12, "8: a server that is told to be active takes over from another, as with a launcher that says so at every start", "Participant",
                        ": !isFirst && !isLast ?", ": false ?", "} else if (isFirst && told.begins()) {", "} else if (!isLast && told.begins()) {"),
                new Mutant(640, "8: a demotion is forgotten at a restart", "Participant", ": self.isDemoted() ?", ": false ?"),
                new Mutant(39, "8: a restart continues an epoch that is over", "ParticipantState",
                        "return facts.seen().active().equals(id) && facts.register().epoch().equals(facts.seen());",
                        "return facts.begun().active().equals(id) && facts.register().inSync().contains(id);"),
                new Mutant(19, "5: a restart continues an epoch whose fork was lost", "PromotingRole", "} else if (self.hasBegun()) {", "} else if (true) {"),
                new Mutant(202, "8: silence is consent", "PromotingRole", "!self.unheard().isEmpty()",
                        "!self.unheard().isEmpty() && nowMs - beganMs < ASKING_LIMIT_MS"),
                new Mutant(209, "5: a lost connection is evidence", "PromotingRole", "(!self.isAlone() || self.seen().active().equals(self.id))", "true"),
                new Mutant(7_565, "resignation: a late one counts", "Resignations", " && resigned.question() == confirmation", ""),
                new Mutant(1_255, "resignation: one counts repeatedly, also after its server has resumed", "Resignations", "received = null;", ""),
                new Mutant(40, "resignation: a late confirmation cancels it", "Resignations", "!challenges.containsKey(from) ||", "true ||"),
                new Mutant(40, "resignation: it is sent too early, by a server that still acknowledges", "ActiveRole",
                        "yield new FollowingRole(self, null, connected, nowMs);", "yield this;"),
                new Mutant(202, "5: a force does not overtake servers that are away", "PromotingRole", "Math.max(after.number(), seconds)", "after.number()"),
                new Mutant(8_523, "7: committed records give way to any history", "Divergence", ": Verdict.KEEP;", ": Verdict.DISCARD_WRITES;"),
                new Mutant(54, "7: a full copy ignores the ancestry", "Divergence", "Math.min(parent(own), parent(foreign))", "Long.MAX_VALUE"),
                new Mutant(11, "7: lost writes are not reported", "Divergence", "isAccepted ? Verdict.DISCARD_WRITES", "isAccepted ? Verdict.DISCARD"),
                new Mutant(1, "7: any discarded tail needs a person", "Divergence", "first != null && (first.basis()",
                        "first != null && (true || first.basis()"),
                new Mutant(22, "a switchover does not wait for writes under way", "ActiveRole", "!isDrained || ", ""),
                new Mutant(5, "7: a replica puts aside what its source does not have yet", "Followers",
                        "!isActive && (!isSure || reached >= self.released())", "false"),
                new Mutant(2_326, "7: what a source lacked a moment ago is not asked for again", "DivergenceSearch",
                        "Between(common.index(), probes.get(place + 1).index())", "Between(common.index(), probes.get(place + 1).index() - 1)",
                        " || isLast && !common.equals(self.log.last())) {", ") {"),
                new Mutant(68, "2: a replica is sent what is not committed", "Followers",
                        "return follower.isReplica ? self.released() : self.log.last().index();",
                        "return self.log.last().index();"),
                new Mutant(77, "the window is never full", "Follower", "underwayBytes += bytes;", ""),
                new Mutant(77, "the window never opens again", "Follower", "underwayBytes -= underway.poll().bytes();", "underway.poll();"),
                new Mutant(10, "forwarding: a term that is not settled is sent again", "../forward/RequestedTerm", "state == TermState.SETTLED &&", ""),
                new Mutant(70, "forwarding: an answered write is sent again", "../forward/RequestedTerm", " && answers.isEmpty()", ""),
                new Mutant(90, "forwarding: a term settles before its answers arrive", "../forward/GrantedTerm", " && incoming.isSettled()", ""),
                new Mutant(10, "forwarding: a reply comes before its write", "../forward/Forwarder", "term.answers().whenAt(index, action)", "action.run()"),
                new Mutant(9, "peering: a clone is admitted", "../peering/Twins", "if (isRunning) {", "if (false) {"),
                new Mutant(569, "peering: a replacement outlives its command", "../peering/Peers", "participation.tell(new Event.Rejoin(false));", ""),
                new Mutant(169, "peering: a replacement that a promotion has canceled counts as done", "../peering/OperatorRequest",
                        "lacksCopy.getAsBoolean()", "false"),
                new Mutant(7, "peering: a half-open connection brings back the key of a lost disk", "../peering/Peers", "trust.recognize(link);",
                        "trust.meet(link);"),
                new Mutant(1, "peering: an announcement during the handshake is lost", "../peering/PeerLink", "toldAnnouncements != peers.announcements() ||",
                        ""),
                new Mutant(7, "peering: each server prefers the connection that it has made", "../peering/Routes",
                        "one.link().dialler().compareTo(other.link().dialler())", "Boolean.compare(other.link().isDialled(), one.link().isDialled())"),
                new Mutant(1, "peering: a change of connections is not reported", "../peering/Routes",
                        "sharing.participation().tell(new Event.Disconnected(key.server()));", ""));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void isFound(Mutant mutant) throws IOException, ReflectiveOperationException {
        Path classes = compile(mutant);
        try (URLClassLoader loader = new Own(classes)) {
            Class<?> wirings = loader.loadClass(Wiring.class.getName());
            Object wiring = wirings.getEnumConstants()[mutant.wiring().ordinal()];
            Method play = loader.loadClass(Simulation.class.getName()).getMethod("play", wirings, long.class, long.class);
            String found = "";
            try {
                play.invoke(null, wiring, mutant.seed(), 1L);
                play.invoke(null, wiring, 1L, STORIES);
            } catch (InvocationTargetException e) {
                found = String.valueOf(e.getCause().getMessage());
            }
            assertTrue(found.startsWith("seed "), STORIES + " stories ended well although: " + mutant);
            System.out.println(mutant + ": " + found.substring(0, Math.min(found.length(), FOUND_SHOWN)));
        }
    }

    private Path compile(Mutant mutant) throws IOException {
        Path sources = Files.createDirectories(directory.resolve("source"));
        List<String> arguments = new ArrayList<>(List.of("-nowarn", "-proc:none", "-d", directory.resolve("classes").toString(),
                "-cp", System.getProperty("java.class.path")));
        for (Edit edit : mutant.edits()) {
            Path original = SOURCES.resolve(edit.file() + ".java");
            Path copy = sources.resolve(original.getFileName());
            if (Files.notExists(copy)) {
                arguments.add(Files.copy(original, copy).toString());
            }
            String text = Files.readString(copy);
            assertEquals(2, text.split(Pattern.quote(edit.right()), -1).length, "places for: " + mutant);
            Files.writeString(copy, text.replace(edit.right(), edit.wrong()));
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        assertEquals(0, compiler.run(null, null, null, arguments.toArray(String[]::new)), "compiling: " + mutant);
        return directory.resolve("classes");
    }

    /** Reloads the protocol and the simulator, with the mutated classes in place of the originals. */
    private static final class Own extends URLClassLoader {
        Own(Path mutated) throws MalformedURLException {
            super(new URL[] {mutated.toUri().toURL(), location(Participant.class), location(Simulation.class)}, MutantsTest.class.getClassLoader());
        }

        private static URL location(Class<?> type) {
            return type.getProtectionDomain().getCodeSource().getLocation();
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("dev.understudy.pair.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : findClass(name);
            }
        }
    }
}
