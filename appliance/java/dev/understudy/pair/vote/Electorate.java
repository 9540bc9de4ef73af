package dev.understudy.pair.vote;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Those who vote, and who of them is asking: checked as a whole, since a wrong count makes a vote worthless. */
public final class Electorate {
    /** With two, none may fail; with one there is nothing to agree on. */
    public static final int VOTERS_MIN = 3;

    public static final int VOTERS_MAX = 9;

    private final String self;
    private final List<Voter> voters;

    private Electorate(String self, List<Voter> voters) {
        this.self = self;
        this.voters = voters;
    }

    /**
     * Those of the members who are named as voters, in the order of the members.
     *
     * @param self this process's name; need not be a voter
     * @param members all of the group, each with where it would listen as a voter
     * @param names who votes; empty for all
     * @throws IllegalArgumentException with one line that says what is wrong
     */
    public static Electorate of(String self, List<Voter> members, List<String> names) {
        Set<String> known = new HashSet<>();
        Set<String> addresses = new HashSet<>();
        for (Voter member : members) {
            if (!known.add(member.name())) {
                throw new IllegalArgumentException("member " + member.name() + " is named twice");
            }
            if (!addresses.add(member.address())) {
                throw new IllegalArgumentException("two members have the address " + member.address());
            }
        }
        if (!known.contains(self)) {
            throw new IllegalArgumentException(self + " is not a member of its group: " + sorted(known));
        }
        Set<String> chosen = new HashSet<>();
        for (String name : names) {
            if (!chosen.add(name)) {
                throw new IllegalArgumentException("voter " + name + " is named twice");
            }
            if (!known.contains(name)) {
                throw new IllegalArgumentException("voter " + name + " is not a member of the group: " + sorted(known));
            }
        }
        List<Voter> voters = members.stream().filter(member -> names.isEmpty() || chosen.contains(member.name())).toList();
        if (voters.size() < VOTERS_MIN) {
            throw new IllegalArgumentException(voters.size() + (voters.size() == 1 ? " voter is" : " voters are") + " not enough, " + VOTERS_MIN
                    + " are needed: " + (voters.size() == 2 ? "two lose their majority if either fails; list two servers and a witness"
                    : "a majority must be left when one fails"));
        }
        if (voters.size() > VOTERS_MAX) {
            throw new IllegalArgumentException(voters.size() + " voters are too many: at most " + VOTERS_MAX + "; choose fewer with --voters");
        }
        return new Electorate(self, voters);
    }

    private static List<String> sorted(Set<String> names) {
        return names.stream().sorted().toList();
    }

    public String self() {
        return self;
    }

    public List<Voter> voters() {
        return voters;
    }

    /** Whether this process votes. */
    public boolean isVoter() {
        return voters.stream().anyMatch(voter -> voter.name().equals(self));
    }

    /** How many are a majority. */
    public int majority() {
        return voters.size() / 2 + 1;
    }

    /** Whether one more voter would let one more fail; two of four may not fail, as two of three may not. */
    public boolean isEven() {
        return voters.size() % 2 == 0;
    }
}
