package dev.understudy.cluster.host;

import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.LogMark;
import dev.understudy.cluster.raft.DirectoryExport;
import dev.understudy.cluster.raft.Member;
import dev.understudy.cluster.raft.MemberSupervisor;
import dev.understudy.cluster.raft.Obstacles;
import dev.understudy.data.engine.UuidSource;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Address;
import dev.understudy.serve.transact.RandomUuids;
import dev.understudy.store.disk.DamagedFileException;
import dev.understudy.store.disk.Quarantine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this server leaves its cluster, or gives up its file and joins as a new member. The old identity may have promised what the file no longer
 * holds, so it never votes again. Both steps need a confirmed {@link Standing}: until then the file may be the best copy. Thread-safe.
 */
final class MemberRepair {

    private static final int REVIEW_PAUSE_MS = 300;
    private static final String SUBJECT = "standing";
    private static final Logger LOG = LoggerFactory.getLogger("raft");

    /** Carries out the decisions. */
    interface Owner {
        boolean isLeaving();

        void handOver();

        void removed();

        /** The file names a new server, which has to join. */
        void replaced();
    }

    private final Owner owner;
    private final ClusterIdentity self;
    private final ClusterFile file;
    private final MemberSupervisor supervisor;
    private final StandingInquiry inquiry;
    private final boolean isAllowed;
    private final Obstacles obstacles = new Obstacles();
    private final AtomicBoolean isReviewing = new AtomicBoolean();
    /** Why the member must not run on its file, although that can be read; or null. */
    private volatile Condemnation condemnation;
    /** The id that the last repair has given up; or null. */
    private volatile String predecessor;

    /** The cluster lists this server's id at another address. A repair would add a member, where it should replace one. */
    static final class MovedException extends IOException {
        private static final long serialVersionUID = 1;

        MovedException(String message) {
            super(message);
        }
    }

    /** @param isLogIntact whether the member may resume if the cluster turns out to need its vote */
    private record Condemnation(DamagedFileException damage, boolean isLogIntact) {}

    /** @param isAllowed false for {@code --no-self-repair} */
    MemberRepair(Owner owner, ClusterIdentity self, MemberSupervisor supervisor, StandingInquiry inquiry, boolean isAllowed) {
        this.owner = owner;
        this.self = self;
        this.file = self.file();
        this.supervisor = supervisor;
        this.inquiry = inquiry;
        this.isAllowed = isAllowed;
    }

    /** What a person has to decide; or null. */
    String obstacle() {
        return obstacles.all();
    }

    String predecessor() {
        return predecessor;
    }

    /** The server at an address does not list this one, or has another history. Does not block. */
    void doubtedBy(String address) {
        inquiry.suggest(address);
        reviewSoon(null);
    }

    /** The contents differ from those of the majority. Does not block. */
    void outvoted(String reason) {
        reviewSoon(reason);
    }

    private void reviewSoon(String wrongContents) {
        Member member = supervisor.member();
        if (member == null || !isReviewing.compareAndSet(false, true)) {
            return;
        }
        Thread.ofPlatform().daemon().name("raft-review").start(() -> {
            try {
                review(member, wrongContents);
                Thread.sleep(REVIEW_PAUSE_MS);
            } catch (IOException | InterruptedException e) {
                LOG.debug("{}: cannot check this server's membership: {}", self.database(), e.toString());
            } finally {
                isReviewing.set(false);
            }
        });
    }

    private void review(Member member, String wrongContents) throws IOException {
        if (wrongContents != null) {
            owner.handOver();
        }
        String id = self.id();
        boolean hasJoined = hasJoined();
        boolean isSoleVoter = member.isSoleVoter();
        LogMark committed = member.mark(member.committedIndex());
        Standing standing = committed == null ? Standing.NONE : inquiry.ask(committed);
        if (!id.equals(self.id())) {
            return;
        }
        boolean isContradicted = standing.history() == Standing.History.CONTRADICTED || isSoleVoter && member.isSoleVoter();
        if (standing.listing() == Standing.Listing.LISTED && (isContradicted || wrongContents != null)) {
            DamagedFileException damage = new DamagedFileException(file.path(), isContradicted ? "its log contradicts that of the majority" : wrongContents);
            condemnation = new Condemnation(damage, !isContradicted);
            supervisor.failed(damage.getMessage() + (isAllowed ? "; this server will try to repair itself from the other members" : ""), true);
        } else if (standing.listing() == Standing.Listing.UNLISTED && hasJoined) {
            // One old file can start a cluster of its own, so the leader's word is not enough, unless the removal is known here too.
            if (!isContradicted && (standing.history() == Standing.History.CONTAINED || owner.isLeaving() || member.members().address(id) == null
                    || inquiry.isRemovalWitnessed(standing))) {
                owner.removed();
            } else {
                obstacles.failed(SUBJECT, self.database() + ": " + doubt(standing));
            }
        }
    }

    private String doubt(Standing standing) {
        return "the leader at " + standing.addresses().getFirst() + " does not list this server as a member, but may be running on an old file"
                + ", such as a restored copy of its database. If it is, stop that leader. If this server was removed on purpose, make it leave for good: "
                + "understudy appctl -t INSTANCE cluster/leave --force " + self.database();
    }

    private boolean hasJoined() {
        return file.header().origin() instanceof ClusterHeader.Member;
    }

    /** Throws if a review has stopped the member. */
    void requireUncondemned() throws DamagedFileException {
        Condemnation present = condemnation;
        if (present != null) {
            throw present.damage;
        }
    }

    /** Whether the other members could make a majority. Blocks if this server knows only one of them, which may know more. */
    boolean isPossible() {
        return isAllowed && (!hasJoined() || file.identity().otherAddresses().size() > 1 || inquiry.ask(null).listing() != Standing.Listing.UNCONFIRMED);
    }

    String awaiting(DamagedFileException damage) {
        return damage.getMessage() + "; this server repairs itself as soon as the other members (" + String.join(", ", file.identity().otherAddresses())
                + ") have a leader, so keep them running; if they are gone for good, see join-cluster and recover-cluster in ovsdb-tool(1)";
    }

    /** Replaces a stopped member, or throws why it cannot yet. Blocks. */
    void repair(DamagedFileException damage) throws IOException {
        if (!isAllowed) {
            throw new IOException(damage.withAdvice(), damage);
        }
        Standing standing = inquiry.ask(null);
        boolean isContradicted = condemnation != null && !condemnation.isLogIntact;
        // A member with an intact log resumes if this attempt fails.
        condemnation = isContradicted ? condemnation : null;
        if (standing.listing() == Standing.Listing.UNCONFIRMED) {
            inquiry.listenForSuggestion();
            throw new IOException(isPossible() ? awaiting(damage) : damage.withAdvice(), damage);
        } else if (standing.listing() == Standing.Listing.UNLISTED && hasJoined()) {
            if (!inquiry.isRemovalWitnessed(standing)) {
                throw new IOException(damage.getMessage() + "; " + doubt(standing), damage);
            }
            owner.removed();
        } else {
            renew(standing, damage.getMessage(), isContradicted);
            condemnation = null;
            owner.replaced();
        }
    }

    /**
     * Gives a server that is about to join a new id, if it has no data and its id has been used. Blocks.
     *
     * @return false if no leader has confirmed whether the id is in use
     */
    boolean ensureUnusedId() throws IOException {
        if (DirectoryExport.hasSnapshot(file.path(), file.header())) {
            return true;
        }
        Standing standing = inquiry.ask(null);
        if (standing.listing() == Standing.Listing.UNCONFIRMED) {
            return false;
        } else if (standing.listing() == Standing.Listing.LISTED || file.wasUsed()) {
            renew(standing, file.path() + ": has no data, but its server id has already been used in the cluster", false);
        }
        return true;
    }

    private void renew(Standing standing, String damage, boolean isLost) throws IOException {
        String old = self.id();
        String own = new Address(self.address()).target();
        if (standing.listing() == Standing.Listing.LISTED && standing.addresses().stream().noneMatch(address -> new Address(address).target().equals(own))) {
            throw new MovedException(damage + "; server " + Member.shortName(old) + " is a member at another address, so it is not repaired at "
                    + self.address() + "; if it has moved, stop this server; if it is gone, kick it, and join this server again with a new file");
        }
        UuidSource uuids = new RandomUuids();
        List<String> others = standing.addresses().stream().filter(address -> !address.equals(self.address())).toList();
        Path kept = file.rejoin(file.header().clusterId(), UuidAtom.of(uuids.nextHigh(), uuids.nextLow()), others, System.currentTimeMillis(), isLost);
        predecessor = old;
        Quarantine.report(self.database(), damage, kept, "joining the cluster as server " + self.id() + " in place of " + old);
    }
}
