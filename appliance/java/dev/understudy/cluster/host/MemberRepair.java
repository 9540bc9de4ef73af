package dev.understudy.cluster.host;

import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.raft.DirectoryExport;
import dev.understudy.cluster.raft.MemberClient;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.Quarantine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Replaces a member whose files are damaged by a new member at the same address. The old identity may have promised what the files no longer hold, so it never
 * votes again. The files are left alone until the other members have shown that they have a leader without this one: until then they may be the best copy.
 */
final class MemberRepair {
    /** With fewer members, the others cannot be a majority. */
    private static final int MEMBERS_MIN = 3;

    private final ClusterFile file;
    private final UuidSource uuids;

    /** What came of an attempt. */
    enum Outcome {
        /** The file names a new server, which has to join. */
        REPLACED,
        /** The cluster has removed this server meanwhile. */
        REMOVED,
        /** No other member leads. */
        NO_LEADER
    }

    MemberRepair(ClusterFile file, UuidSource uuids) {
        this.file = file;
        this.uuids = uuids;
    }

    /** Whether the other members could make a majority. */
    boolean isPossible() {
        return file.header().origin() instanceof ClusterHeader.Joining || others().size() + 1 >= MEMBERS_MIN;
    }

    private List<String> others() {
        ClusterHeader header = file.header();
        return header.origin() instanceof ClusterHeader.Member member
                ? member.servers().values().stream().filter(address -> !address.equals(header.localAddress())).toList()
                : ((ClusterHeader.Joining) header.origin()).remoteAddresses();
    }

    /** Blocks while it asks the other members. */
    Outcome attempt(MemberClient members, UuidAtom cluster, String damage, long dateMs) throws IOException {
        String leader = others().stream().filter(address -> leads(members, address)).findFirst().orElse(null);
        if (leader == null) {
            return Outcome.NO_LEADER;
        }
        UuidAtom old = file.header().serverId();
        if (file.header().origin() instanceof ClusterHeader.Member
                && Arrays.equals(members.ask(leader, ClusterMessage.greeting(old.toString(), 0)), ClusterMessage.NO)) {
            return Outcome.REMOVED;
        }
        UuidAtom next = UuidAtom.of(uuids.nextHigh(), uuids.nextLow());
        Path kept = file.rejoin(cluster, next, others(), dateMs);
        Quarantine.report(file.header().name(), damage, kept, "joining the cluster as server " + next + " in place of " + old);
        return Outcome.REPLACED;
    }

    /**
     * Gives a server that is about to join a new id, if it has no data and the cluster counts it as a member: its file was made with the id of a lost one.
     * Blocks while it asks the other members.
     */
    void renewIfListed(MemberClient members, UuidAtom cluster, long dateMs) throws IOException {
        UuidAtom old = file.header().serverId();
        if (!DirectoryExport.hasSnapshot(file.path(), file.header()) && others().stream().anyMatch(address -> lists(members, address, old))) {
            UuidAtom next = UuidAtom.of(uuids.nextHigh(), uuids.nextLow());
            Path kept = file.rejoin(cluster, next, others(), dateMs);
            Quarantine.report(file.header().name(), file.path() + ": names a member, but has none of its data", kept,
                    "joining the cluster as server " + next + " in place of " + old);
        }
    }

    private static boolean lists(MemberClient members, String address, UuidAtom server) {
        try {
            return Arrays.equals(members.ask(address, ClusterMessage.inquiry(server.toString())), ClusterMessage.LISTED);
        } catch (IOException unreachable) {
            return false;
        }
    }

    private static boolean leads(MemberClient members, String address) {
        try {
            return !Arrays.equals(members.ask(address, ClusterMessage.POSITION.alone()), ClusterMessage.NO);
        } catch (IOException unreachable) {
            return false;
        }
    }
}
