package dev.understudy.cluster.host;

import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.cluster.raft.Obstacles;
import dev.understudy.data.value.UuidAtom;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes a new server into a cluster: finds the cluster, and asks its members until the log names this server. Reports why that makes no progress. */
final class ClusterJoin {
    private static final int RETRY_MS = 500;
    private static final String SUBJECT = "join";
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    private final ClusterIdentity self;
    private final Obstacles obstacles = new Obstacles();

    ClusterJoin(ClusterIdentity self) {
        this.self = self;
    }

    /** Why the join makes no progress; or null. Thread-safe. */
    String obstacle() {
        return obstacles.all();
    }

    /**
     * Returns the id of the cluster, as soon as one of its members answers.
     *
     * @param wanted the id of the cluster, or null when any will do
     */
    UuidAtom find(MemberClient members, List<String> addresses, UuidAtom wanted) throws InterruptedException {
        while (true) {
            List<String> reasons = new ArrayList<>();
            for (String address : addresses) {
                try {
                    UuidAtom found = members.cluster(address);
                    if (found != null && (wanted == null || wanted.equals(found))) {
                        obstacles.clear(SUBJECT);
                        return found;
                    }
                    reasons.add(address + (found == null ? " is not a cluster member" : " belongs to cluster " + found + " instead of " + wanted));
                } catch (IOException e) {
                    LOG.debug("cannot get the cluster id from {}: {}", address, e.getMessage());
                    reasons.add(address + ": " + e.getMessage());
                }
            }
            obstacles.failed(SUBJECT, self.database() + ": cannot find the cluster to join: " + String.join(", ", reasons)
                    + "; retrying; check that a member of that cluster is running and reachable there");
            Thread.sleep(RETRY_MS);
        }
    }

    /** Returns when this server may join under its id. */
    void checkId(MemberRepair repair) throws InterruptedException {
        while (true) {
            try {
                if (repair.ensureUnusedId()) {
                    return;
                }
                obstacles.failed(SUBJECT, self.database() + ": cannot join the cluster: no leader with a majority has answered"
                        + "; retrying; check that its members are running and reachable");
            } catch (MemberRepair.MovedException e) {
                obstacles.failed(SUBJECT, self.database() + ": cannot join the cluster: " + e.getMessage());
            } catch (IOException e) {
                obstacles.failed(SUBJECT, self.database() + ": cannot save a new server id for joining the cluster: " + Member.rootMessage(e)
                        + "; retrying; check the disk and its free space");
            }
            Thread.sleep(RETRY_MS);
        }
    }

    /**
     * Asks to be added, until this server is a member.
     *
     * @param predecessor as in {@link MemberChange}
     */
    void request(MemberClient members, Supplier<List<String>> addresses, String predecessor, BooleanSupplier hasJoined) throws InterruptedException {
        byte[] request = ClusterMessage.JOIN.with(Stream.of(self.id(), self.address(), self.database(), predecessor).filter(Objects::nonNull)
                .toArray(String[]::new));
        while (!hasJoined.getAsBoolean()) {
            String obstacle = request(members, addresses.get(), request);
            if (obstacle == null) {
                obstacles.clear(SUBJECT);
            } else {
                obstacles.failed(SUBJECT, self.database() + ": " + obstacle);
            }
            Thread.sleep(RETRY_MS);
        }
        obstacles.clear(SUBJECT);
    }

    /** Returns null when the leader has accepted. */
    private String request(MemberClient members, List<String> addresses, byte[] request) {
        List<String> reasons = new ArrayList<>();
        for (String address : addresses) {
            try {
                byte[] answer = members.ask(address, request);
                String refusal = ClusterMessage.refusal(answer);
                if (Arrays.equals(answer, ClusterMessage.YES)) {
                    return null;
                } else if (refusal != null) {
                    return address + " refused to add this server to the cluster: " + refusal;
                }
                reasons.add(address + " has no working leader");
            } catch (IOException e) {
                reasons.add(address + ": " + e.getMessage());
            }
        }
        return "cannot join the cluster: " + String.join(", ", reasons) + "; retrying; check that a majority of its members is running and reachable";
    }
}
