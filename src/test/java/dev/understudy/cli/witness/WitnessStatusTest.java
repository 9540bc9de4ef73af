package dev.understudy.cli.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.net.group.ActiveServer;
import dev.understudy.net.group.GroupListener;
import dev.understudy.net.group.GroupView;
import dev.understudy.net.group.Member;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.net.group.Presence;
import dev.understudy.net.group.Publication;
import dev.understudy.pair.vote.VoteStatus;
import dev.understudy.pair.vote.Voter;
import dev.understudy.server.control.ReplyOptions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a witness judges itself, for those who ask with --check. */
class WitnessStatusTest {
    /** A witness w and two servers; of b it knows this. */
    private record Seen(Presence b) implements GroupView {
        @Override
        public String self() {
            return "w";
        }

        @Override
        public List<Member> members() {
            return List.of(member("a", Presence.PRESENT), member("b", b), member("w", Presence.PRESENT));
        }

        private Member member(String name, Presence presence) {
            return new Member(new MemberAddress(name, "192.0.2.1", 6651), name.equals(self()), presence, 0, Publication.NONE, 0);
        }

        @Override
        public Member member(String name) {
            return members().stream().filter(member -> member.name().equals(name)).findFirst().orElse(null);
        }

        @Override
        public ActiveServer active(String database) {
            return null;
        }

        @Override
        public void listen(GroupListener listener) {}
    }

    private static String ask(VoteStatus.State state, Presence b, List<String> voters, String... arguments) {
        VoteStatus vote = new VoteStatus(state, "a", 3, voters.stream().map(name -> new Voter(name, "192.0.2.1", 6652)).toList(), Map.of(), null);
        return new WitnessStatus(new Seen(b), () -> vote, List::of).reply(new ReplyOptions(), List.of(arguments)).text();
    }

    @ParameterizedTest
    @CsvSource({
        "VOTING, PRESENT, ok",
        "LEADING, PRESENT, ok",
        "VOTING, SUSPECTED, degraded",
        "LEADING, LEFT, degraded",
        "JOINING, PRESENT, degraded",
        "SEEKING, SUSPECTED, failed",
        "FAILED, PRESENT, failed",
    })
    void theFirstWordIsTheJudgement(VoteStatus.State state, Presence b, String word) {
        String text = ask(state, b, List.of("a", "b", "w"), "--check");
        assertEquals(word, text.lines().findFirst().orElse(""), text);
        assertTrue(text.startsWith(word + "\nwitness: w\n") && text.contains("\nhealth: " + word), text);
        String json = ask(state, b, List.of("a", "b", "w"), "--check", "--json");
        assertTrue(json.startsWith(word + "\n{\"name\":\"w\",\"role\":\"witness\",\"health\":\"" + word + "\","), json);
    }

    @Test
    void whoDoesNotVoteIsNotMissed() {
        assertTrue(ask(VoteStatus.State.VOTING, Presence.SUSPECTED, List.of("a", "w", "x"), "--check").startsWith("ok\n"));
        assertTrue(ask(VoteStatus.State.VOTING, Presence.SUSPECTED, List.of("a", "b", "w"))
                .contains("\nhealth: degraded, without the vote of b\n    code: VOTER_UNREACHABLE\n"));
    }
}
