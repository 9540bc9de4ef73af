package dev.understudy.cluster.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cluster.raft.MemberSet;
import dev.understudy.support.Seed;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Random requests to a leader whose members fail and recover. No change that it accepts leaves the cluster unable to commit. */
class MemberChangesTest {
    private static final int CLUSTERS = 300;
    private static final int REQUESTS = 40;
    private static final int ADDRESSES = 6;

    /** A cluster in which only the members that are up confirm entries. */
    private static class SimulatedLeader implements MemberChanges.Leader {
        private final Set<String> up = new TreeSet<>(Set.of("s0"));
        private MemberSet members = new MemberSet(new TreeMap<>(Map.of("s0", address(0))), new TreeMap<>());
        private String self = "s0";
        private int changes;

        @Override
        public String self() {
            return self;
        }

        @Override
        public MemberSet members() {
            return members;
        }

        @Override
        public Set<String> confirm(Predicate<Set<String>> isEnough) {
            return up.stream().filter(server -> members.address(server) != null).collect(Collectors.toSet());
        }

        @Override
        public boolean reaches(String server, String address) {
            return members.isAt(server, address);
        }

        @Override
        public void change(MemberSet next) {
            assertTrue(next.voters().containsKey(self), "the leader removes itself");
            assertTrue(next.equals(members) || members.isMajority(up) && next.isMajority(up), () -> members + " to " + next + " cannot be committed by " + up);
            members = next;
            changes++;
        }

        @Override
        public void leave() {
            String leaving = self;
            self = members.voters().keySet().stream().filter(voter -> up.contains(voter) && !voter.equals(leaving)).findFirst().orElseThrow();
            change(members.without(leaving));
        }

        @Override
        public String obstacle(String server) {
            return null;
        }
    }

    private static String address(int number) {
        return "tcp:192.0.2." + number + ":6643";
    }

    private static MemberChange request(Random random, SimulatedLeader leader, String newServer) {
        List<String> members = Stream.concat(leader.members.voters().keySet().stream(), leader.members.listeners().keySet().stream()).toList();
        String member = members.get(random.nextInt(members.size()));
        if (random.nextBoolean() && !member.equals(leader.self) && !leader.up.remove(member)) {
            leader.up.add(member);
        }
        if (random.nextBoolean()) {
            leader.up.add(newServer);
            return new MemberChange(ClusterMessage.JOIN, newServer, address(random.nextInt(ADDRESSES)));
        }
        String target = members.get(random.nextInt(members.size()));
        return new MemberChange(random.nextBoolean() ? ClusterMessage.REMOVE : ClusterMessage.LISTEN, target, leader.members.address(target));
    }

    @Test
    void aKickIsNotRefusedForTheSilenceOfAMemberThatWasRemovedMeanwhile() {
        MemberSet two = new MemberSet(new TreeMap<>(Map.of("s0", address(0), "s2", address(2))), new TreeMap<>());
        SimulatedLeader leader = new SimulatedLeader() {
            @Override
            public Set<String> confirm(Predicate<Set<String>> isEnough) {
                change(two);
                return super.confirm(isEnough);
            }
        };
        leader.members = two.with("s1", address(1), true);
        leader.up.addAll(leader.members.voters().keySet());
        MemberChange kick = new MemberChange(ClusterMessage.REMOVE, "s2", address(2));
        assertNull(ClusterMessage.refusal(new MemberChanges("T", leader, Runnable::run).take(kick).join()));
        assertEquals(Set.of("s0"), leader.members.voters().keySet());
    }

    @Test
    void aChangeIsCommittedOrRefusedWithAReason() {
        Random random = new Random(Seed.of(getClass()));
        int accepted = 0;
        int refused = 0;
        for (int cluster = 0; cluster < CLUSTERS; cluster++) {
            SimulatedLeader leader = new SimulatedLeader();
            MemberChanges changes = new MemberChanges("T", leader, Runnable::run);
            for (int number = 1; number <= REQUESTS; number++) {
                MemberChange change = request(random, leader, "s" + number);
                MemberSet before = leader.members;
                boolean isHealthy = leader.up.containsAll(before.voters().keySet());
                String refusal = ClusterMessage.refusal(changes.take(change).join());
                assertEquals(refusal == null ? change.applyTo(before) : before, leader.members, change::toString);
                if (refusal != null) {
                    refused++;
                    assertTrue(refusal.matches(isHealthy ? ".* is the (leader|only server).*" : ".*(no majority: .*| is the (leader|only server).*)")
                            || change.message() == ClusterMessage.JOIN && before.voters().containsValue(change.address()), refusal);
                }
            }
            accepted += leader.changes;
        }
        assertTrue(accepted > CLUSTERS && refused > CLUSTERS, accepted + " accepted, " + refused + " refused");
    }
}
