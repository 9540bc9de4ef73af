package dev.understudy.pair.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Who wrote which part of a log. Unlike the records, this outlasts compaction, so two servers can always tell where their histories part, and whether an
 * operator accepted that.
 *
 * @param branches oldest first; a follower also has those of its source whose records it lacks so far
 * @param holders the servers last known to be in sync in the epoch of the last branch
 * @param losesWrites whether records that the source lacks may have been acknowledged, although the commit position was lost or given up
 */
public record Ancestry(List<Branch> branches, SortedSet<ServerId> holders, boolean losesWrites) {
    /** How many branches are remembered. */
    public static final int LIMIT = 100;
    public static final Ancestry NONE = new Ancestry(List.of());

    /** What a server knew about earlier writes when it became active. */
    public enum Basis {
        /** It had evidence that it held every acknowledged write. */
        PROVEN,
        /** An operator or a cluster manager promoted it. It was in sync as far as it knew. */
        ASSUMED,
        /** An operator accepted that it may lack acknowledged writes, by force or by the policy async. */
        LOSSY;

        /** For files and messages. */
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** An unknown word overrides nothing. */
        @JsonCreator
        public static Basis of(String word) {
            return ASSUMED.word().equals(word) ? ASSUMED : LOSSY.word().equals(word) ? LOSSY : PROVEN;
        }
    }

    /**
     * The records that one process wrote between becoming active and ceasing to be.
     *
     * @param parent the index of the record before the first
     * @param beganMs the date, which tells a restored server's branch from the one that it has forgotten; 0 after a switchover
     */
    public record Branch(@JsonSetter(nulls = Nulls.FAIL) Epoch epoch, long parent, @JsonProperty("began") long beganMs,
            @JsonSetter(nulls = Nulls.FAIL) Basis basis) {}

    public Ancestry {
        branches = List.copyOf(branches);
        holders = Collections.unmodifiableSortedSet(new TreeSet<>(holders));
    }

    /** As it is sent to other servers, which learn the holders from the register. */
    public Ancestry(List<Branch> branches) {
        this(branches, Collections.emptySortedSet(), false);
    }

    /** The branches that have records in a log that ends at an index. */
    List<Branch> upTo(long last) {
        return branches.stream().filter(branch -> branch.parent() < last).toList();
    }

    /** With one more branch. It takes the place of those without records, and inherits the basis of its server's own interrupted promotion. */
    Ancestry with(Branch next) {
        Basis basis = next.basis();
        for (Branch branch : branches) {
            if (branch.parent() >= next.parent() && branch.epoch().active().equals(next.epoch().active()) && branch.basis().compareTo(basis) > 0) {
                basis = branch.basis();
            }
        }
        List<Branch> all = new ArrayList<>(upTo(next.parent()));
        all.add(new Branch(next.epoch(), next.parent(), next.beganMs(), basis));
        return new Ancestry(all.subList(Math.max(0, all.size() - LIMIT), all.size()));
    }

    /** With the holders that a value of the register names, if that is of the last branch's epoch. */
    Ancestry heldBy(Register register) {
        boolean isNews = !branches.isEmpty() && branches.getLast().epoch().equals(register.epoch()) && !holders.equals(register.inSync());
        return isNews ? new Ancestry(branches, register.inSync(), losesWrites) : this;
    }

    Ancestry losingWrites(boolean loses) {
        return new Ancestry(branches, holders, loses);
    }
}
