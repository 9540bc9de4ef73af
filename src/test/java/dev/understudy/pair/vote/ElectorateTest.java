package dev.understudy.pair.vote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Wrong counts and names are refused before anything is started. */
class ElectorateTest {
    private static final List<Voter> MEMBERS = List.of(new Voter("a", "10.0.0.1", 1), new Voter("b", "10.0.0.2", 1), new Voter("c", "10.0.0.3", 1),
            new Voter("d", "10.0.0.4", 1));

    private static String refusal(String self, List<Voter> members, String... names) {
        return assertThrows(IllegalArgumentException.class, () -> Electorate.of(self, members, List.of(names))).getMessage();
    }

    @Test
    void fewerThanThreeAreRefused() {
        assertEquals("2 voters are not enough, 3 are needed: two lose their majority if either fails; list two servers and a witness",
                refusal("a", MEMBERS.subList(0, 2)));
        assertEquals("1 voter is not enough, 3 are needed: a majority must be left when one fails", refusal("a", MEMBERS, "a"));
        assertEquals("2 voters are not enough, 3 are needed: two lose their majority if either fails; list two servers and a witness",
                refusal("a", MEMBERS, "a", "c"));
    }

    @Test
    void wrongNamesAreNamed() {
        assertEquals("voter x is not a member of the group: [a, b, c, d]", refusal("a", MEMBERS, "a", "b", "x"));
        assertEquals("voter b is named twice", refusal("a", MEMBERS, "a", "b", "b"));
        assertEquals("x is not a member of its group: [a, b, c, d]", refusal("x", MEMBERS));
        assertEquals("member a is named twice", refusal("a", List.of(MEMBERS.get(0), new Voter("a", "10.0.0.9", 1))));
        assertEquals("two members have the address 10.0.0.1:1", refusal("a", List.of(MEMBERS.get(0), new Voter("z", "10.0.0.1", 1))));
    }

    @Test
    void aMajorityIsMoreThanHalf() {
        Electorate three = Electorate.of("d", MEMBERS, List.of("c", "a", "b"));
        assertEquals(2, three.majority());
        assertFalse(three.isVoter());
        assertEquals(List.of("a", "b", "c"), three.voters().stream().map(Voter::name).toList());
        Electorate four = Electorate.of("d", MEMBERS, List.of());
        assertEquals(3, four.majority());
        assertTrue(four.isVoter());
        assertTrue(four.isEven());
    }
}
