package dev.understudy.serve.role;

import dev.understudy.store.record.Position;
import java.util.Collection;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Who is active, and who holds every acknowledged write: the one fact on which all servers must agree. It is changed only by compare-and-set: a
 * value takes the place of the one whose version is lower by one, or is refused.
 *
 * @param version counts the values, from 1
 * @param epoch the present epoch; its active server is always in sync
 * @param inSync the servers that hold every acknowledged write
 * @param held up to where all of these had everything on disk when the value was proposed, at least; null when nothing is known. Who is in sync and has not
 *     that position has lost it since
 */
public record Register(long version, Epoch epoch, SortedSet<ServerId> inSync, Position held) {
    /** Before the first promotion. */
    public static final Register NONE = new Register(0, Epoch.NONE, Collections.emptySortedSet(), null);

    public Register {
        epoch = Objects.requireNonNullElse(epoch, Epoch.NONE);
        inSync = Collections.unmodifiableSortedSet(new TreeSet<>(inSync));
        if (version > 0 && !inSync.contains(epoch.active())) {
            throw new IllegalArgumentException("the active server of epoch " + epoch + " is missing from the recorded list of in-sync servers, " + inSync);
        }
    }

    /** The value after a server was added to those in sync. */
    public Register with(ServerId server) {
        TreeSet<ServerId> servers = new TreeSet<>(inSync);
        servers.add(server);
        return new Register(version + 1, epoch, servers, held);
    }

    /** The value after servers were removed from those in sync. */
    public Register without(Collection<ServerId> servers) {
        TreeSet<ServerId> rest = new TreeSet<>(inSync);
        rest.removeAll(servers);
        return new Register(version + 1, epoch, rest, held);
    }

    /** This value if it is proposed at a moment when all in sync have everything up to a position on disk. */
    public Register holding(Position position) {
        return new Register(version, epoch, inSync, position);
    }

    /**
     * The value after a promotion.
     *
     * @param seen an epoch that the new one shall come after, too
     * @param end up to where the holders have everything on disk
     */
    public Register promoting(ServerId server, SortedSet<ServerId> holders, Epoch seen, Position end) {
        return new Register(version + 1, (seen.isAfter(epoch) ? seen : epoch).next(server), holders, end);
    }

    /** Whether this value is later than another one: in a later epoch, or in the same one a later version. */
    public boolean isAfter(Register other) {
        int order = epoch.compareTo(other.epoch);
        return order != 0 ? order > 0 : version > other.version;
    }

    /** How many backups hold every acknowledged write. */
    public int backups() {
        return inSync.size() - 1;
    }
}
