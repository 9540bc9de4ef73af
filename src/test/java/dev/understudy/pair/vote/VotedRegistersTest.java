package dev.understudy.pair.vote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.understudy.cluster.raft.EmptyMember;
import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.cluster.raft.MemberSettings;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.Remedy;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.role.VoterTrouble;
import dev.understudy.store.disk.Quarantine;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three voters in one process. */
@Timeout(120)
@Tag("long")
class VotedRegistersTest {
    @TempDir
    Path directory;

    private static Register first(String active, String... others) {
        TreeSet<ServerId> inSync = new TreeSet<>(Set.of(new ServerId(active)));
        for (String other : others) {
            inSync.add(new ServerId(other));
        }
        return new Register(1, Epoch.NONE.next(new ServerId(active)), inSync, null);
    }

    private static Register after(Register register) {
        return new Register(register.version() + 1, register.epoch(), register.inSync(), null);
    }

    @Test
    void aRegisterIsChangedByWhoKnowsItsVersionOnly() throws Exception {
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            assertEquals(Register.NONE, trio.read("a", "nb"));
            Register one = first("a", "b");
            assertEquals(one, trio.propose("b", "nb", one));
            assertEquals(one, trio.propose("c", "nb", first("c")));
            assertEquals(one, trio.read("c", "nb"));
            assertEquals(Register.NONE, trio.read("c", "sb"));
            assertEquals(after(one), trio.propose("c", "nb", after(one)));
            assertEquals(after(one), trio.propose("c", "nb", after(one)), "proposed again");
            for (int i = 0; i < 3; i++) {
                trio.time("read by a follower or the leader", () -> trio.read("a", "nb"));
                trio.time("read by another", () -> trio.read("b", "nb"));
                trio.time("read by the third", () -> trio.read("c", "nb"));
            }
        }
    }

    @Test
    void ofManyWhoProposeTheSameVersionOneWins() throws Exception {
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            List<String> names = List.of("a", "b", "c");
            Register last = Register.NONE;
            for (int round = 0; round < 20; round++) {
                List<Asked> asked = new ArrayList<>();
                for (String name : names) {
                    Epoch epoch = last.epoch().next(new ServerId(name));
                    Register next = new Register(last.version() + 1, epoch, new TreeSet<>(Set.of(new ServerId(name))), null);
                    asked.add(new Asked(next, trio.proposing(name, "nb", next)));
                }
                int winners = 0;
                for (Asked each : asked) {
                    // A change of the leader can leave a proposal unanswered. Repeating it has the same outcome.
                    Register answer = trio.answerWithin(6_000, each.answer());
                    winners += each.proposed().equals(answer != null ? answer : trio.propose("a", "nb", each.proposed())) ? 1 : 0;
                }
                assertEquals(1, winners);
                last = trio.read("a", "nb");
                assertEquals(round + 1, last.version());
            }
        }
    }

    private record Asked(Register proposed, java.util.concurrent.CompletableFuture<Register> answer) {}

    @Test
    void whatWasAgreedOnOutlivesTheLeaderAndAllOfThem() throws Exception {
        Register one = first("a", "b");
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            assertEquals(one, trio.propose("a", "nb", one));
            String leader = trio.leader();
            trio.close(leader);
            String other = leader.equals("a") ? "b" : "a";
            trio.time("first answer without the leader", () -> assertEquals(one, trio.read(other, "nb")));
            trio.open(leader);
            trio.time("first answer of the one that came back", () -> assertEquals(one, trio.read(leader, "nb")));
        }
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            assertEquals(one, trio.read("c", "nb"));
        }
    }

    @Test
    void aVoterThatHasForgottenEverythingIsGivenItBeforeItVotes() throws Exception {
        Register one = first("a", "b");
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            trio.propose("a", "nb", one);
            String leader = trio.leader();
            List<String> others = trio.voters().stream().map(Voter::name).filter(name -> !name.equals(leader)).toList();
            String wiped = others.get(0);
            trio.close(wiped);
            Trio.wipe(directory.resolve(wiped));
            trio.close(others.get(1));
            trio.open(wiped);
            assertNull(trio.answerWithin(3_000, trio.proposing(leader, "nb", after(one))), "two of three, of whom one has forgotten everything");
            assertEquals(VoteStatus.State.JOINING, trio.get(wiped).status().state());
            trio.open(others.get(1));
            trio.time("the wiped voter takes part", () -> Waiting.until("it votes", () -> trio.get(wiped).status().state() == VoteStatus.State.VOTING
                    && trio.get(wiped).status().registers().containsKey("nb")));
            trio.close(others.get(1));
            assertEquals(after(one), trio.propose(wiped, "nb", after(one)));
        }
    }

    @Test
    void aVoterWhoseLogIsGoneDoesNotVoteAsIfItHadNeverHadOne() throws Exception {
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            trio.propose("a", "nb", first("a"));
            List.of("a", "b", "c").forEach(trio::close);
            Trio.wipe(trio.settings("b").logDirectory());
            trio.open("b");
            assertEquals(VoteStatus.State.JOINING, trio.get("b").status().state());
            assertEquals("if this persists, run: understudy check", trio.get("b").trouble().remedy().toString());
        }
    }

    @Test
    void theLastFounderStaysAVoterAlthoughTheOthersHaveBegun() throws Exception {
        try (Trio trio = new Trio(directory)) {
            VoteSettings last = trio.settings("c");
            MemberSettings empty = last.member(false, false);
            try (EmptyMember standIn = new EmptyMember(empty); MemberClient others = new MemberClient(empty)) {
                trio.open("a");
                trio.open("b");
                trio.propose("a", "nb", first("a"));
                assertEquals(VoterJoining.Way.FOUND, new VoterJoining(last, others).findWay(standIn::wasAskedBy));
            }
        }
    }

    @Test
    void aFounderThatHasReceivedNoEntryYetHelpsToElectALeader() throws Exception {
        try (Trio trio = new Trio(directory)) {
            foundBeside(trio, List.of("a", "b"), () -> {
                trio.open("c");
                Waiting.until("c has begun", () -> trio.get("c").status().state() == VoteStatus.State.SEEKING);
                trio.close("c");
            });
            foundBeside(trio, List.of("c"), () -> {
                trio.open("a");
                trio.open("b");
                trio.propose("a", "nb", first("a"));
            });
            String leader = trio.leader();
            String other = leader.equals("a") ? "b" : "a";
            Waiting.until("both know of the commit", () -> trio.get(other).status().registers().containsKey("nb"));
            trio.close(leader);
            trio.open("c");
            assertEquals(first("a"), trio.read("c", "nb"));
        }
    }

    /** Runs an action while some voters only say that they have no log. */
    private static void foundBeside(Trio trio, List<String> empty, Trio.Action action) throws Exception {
        List<EmptyMember> standIns = new ArrayList<>();
        try {
            for (String name : empty) {
                VoteSettings settings = trio.settings(name);
                standIns.add(new EmptyMember(settings.member(false, false)));
            }
            action.run();
        } finally {
            standIns.forEach(EmptyMember::close);
        }
    }

    @Test
    void theOthersReportAVoterThatHasLeftToJoinAgain() throws Exception {
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            Waiting.until("all vote", () -> Stream.of("a", "b", "c").allMatch(name -> trio.get(name).trouble() == null));
            trio.close("c");
            Trio.wipe(directory.resolve("c"));
            VoteSettings wiped = trio.settings("c");
            try (MemberClient others = new MemberClient(wiped.member(false, false))) {
                Waiting.until("c is removed", () -> new VoterJoining(wiped, others).findWay(_ -> false) == VoterJoining.Way.RETURN);
            }
            VoterTrouble expected = new VoterTrouble("c has not joined the voters yet", Remedy.of("if this persists, run", "understudy", "check"));
            Waiting.until("a and b say so", () -> Stream.of("a", "b").allMatch(name -> expected.equals(trio.get(name).trouble())));
            trio.open("c");
            Waiting.until("all vote again", () -> Stream.of("a", "b", "c").allMatch(name -> trio.get(name).trouble() == null));
        }
    }

    @Test
    void aVoterWithADamagedLogKeepsItAsideAndJoinsAgain() throws Exception {
        Register one = first("a", "b");
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            trio.propose("a", "nb", one);
            Waiting.until("b has the register", () -> trio.get("b").status().registers().containsKey("nb"));
            trio.close("b");
            Path current = trio.settings("b").logDirectory().resolve("current");
            try (Stream<Path> files = Files.list(current)) {
                Files.writeString(files.filter(file -> file.getFileName().toString().startsWith("log_")).findFirst().orElseThrow(), "damaged");
            }
            trio.close("c");
            trio.open("b");
            assertEquals(List.of(), Quarantine.list(directory.resolve("b"), ""), "the others have no majority");
            trio.open("c");
            Waiting.until("b takes part", () -> trio.get("b").status().state() != VoteStatus.State.JOINING);
            assertEquals(1, Quarantine.list(directory.resolve("b"), "").size());
            trio.close("c");
            assertEquals(after(one), trio.propose("b", "nb", after(one)));
        }
    }

    @Test
    void aMinorityIsNotAnswered() throws Exception {
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            assertEquals(Register.NONE, trio.read("a", "nb"));
            trio.close("b");
            trio.close("c");
            assertNull(trio.answerWithin(2_000, trio.proposing("a", "nb", first("a"))));
            trio.open("b");
            assertEquals(Register.NONE.version() + 1, trio.propose("a", "nb", first("a")).version());
        }
    }

    @Test
    void theLeadGoesToWhoHasLeastToLose() throws Exception {
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            String leader = trio.leader();
            List<String> others = trio.voters().stream().map(Voter::name).filter(name -> !name.equals(leader)).toList();
            trio.propose(leader, "nb", first(leader, others.get(0)));
            Waiting.until("it has the lead", () -> others.get(1).equals(trio.get(others.get(1)).status().leader()));
            assertEquals(1, trio.read("b", "nb").version());
        }
    }

    @Test
    void whenTheLeaderIsSaidToBeLostThereIsAnElectionAtOnce() throws Exception {
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            String leader = trio.leader();
            List<String> others = trio.voters().stream().map(Voter::name).filter(name -> !name.equals(leader)).toList();
            trio.propose(leader, "nb", first(others.get(0), others.get(1)));
            Waiting.until("all know the leader", () -> others.stream().allMatch(other -> leader.equals(trio.get(other).status().leader())));
            long term = trio.get(leader).status().term();
            others.forEach(other -> trio.get(other).lost(leader));
            Waiting.until("an election", () -> trio.get(leader).status().term() > term);
            assertEquals(1, trio.read(leader, "nb").version());
        }
    }

    /** A voter that is taken out of {@code --group} is asked at the address in the log before it is removed. */
    @Test
    void theLogLearnsTheConfiguredPorts() throws Exception {
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            assertEquals(first("a"), trio.propose("a", "nb", first("a")));
            List.of("a", "b", "c").forEach(trio::close);
            trio.move();
            trio.openAll();
            Waiting.until("all logs have the new ports", () -> Stream.of("a", "b", "c")
                    .allMatch(name -> trio.get(name).voter().voters().equals(trio.settings(name).addresses())));
            List.of("a", "b", "c").forEach(trio::close);
            trio.openAll();
            assertEquals(first("a"), trio.read("b", "nb"));
        }
    }

    @Test
    void aStrangerIsNotAnswered() throws Exception {
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            assertEquals(first("a"), trio.propose("a", "nb", first("a")));
            try (VotedRegisters stranger = trio.openStranger("another secret".getBytes())) {
                assertNull(trio.answerWithin(2_000, Trio.proposing(stranger.store("nb"), after(first("a")))));
            }
            assertEquals(first("a"), trio.read("b", "nb"));
        }
    }

    @Test
    void anAnswerThatTakesLongerThanUsualIsWaitedFor() throws Exception {
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            assertEquals(first("a"), trio.propose("a", "nb", first("a")));
            List<Voter> far = new ArrayList<>();
            List<SlowLink> links = new ArrayList<>();
            for (Voter voter : trio.voters()) {
                links.add(new SlowLink(voter.port(), 250));
                far.add(new Voter(voter.name(), voter.host(), links.getLast().port()));
            }
            try (VotedRegisters asking = trio.openStranger(Trio.SECRET, far)) {
                assertEquals(after(first("a")), trio.answerWithin(20_000, Trio.proposing(asking.store("nb"), after(first("a")))));
            }
            for (SlowLink link : links) {
                link.close();
            }
        }
    }

    /** The logs of release 1.1.0 name other ports than {@code --group} does. */
    @Test
    void votersFindEachOtherByNameWhateverPortsTheirLogsHave() throws Exception {
        try (Trio trio = new Trio(directory)) {
            trio.openAll();
            assertEquals(first("a"), trio.propose("a", "nb", first("a")));
            List.of("a", "b", "c").forEach(trio::close);
            trio.move();
            Trio.wipe(directory.resolve("c"));
            trio.openAll();
            Waiting.until("c has the register", () -> trio.get("c").status().registers().containsKey("nb"));
            trio.close("a");
            assertEquals(after(first("a")), trio.propose("c", "nb", after(first("a"))));
        }
    }
}
