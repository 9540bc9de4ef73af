package dev.understudy.pair.protocol;

import dev.understudy.pair.protocol.Ancestry.Basis;
import dev.understudy.pair.protocol.Ancestry.Branch;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import java.util.List;
import java.util.stream.IntStream;

/** Decides whether a follower gives up the records that its source's history lacks (rule 7), before a truncation and before a full copy. */
final class Divergence {
    enum Verdict {
        /** The records stay until a person decides. */
        KEEP,
        /** None of them was acknowledged. */
        DISCARD,
        /** An operator has accepted their loss, and should review them. */
        DISCARD_WRITES
    }

    private final ParticipantState self;
    /** The branches of the own log after the last that both have. */
    private final List<Branch> own;
    /** Those of the source. */
    private final List<Branch> foreign;

    Divergence(ParticipantState self, List<Branch> source) {
        this.self = self;
        List<Branch> here = self.ancestry().upTo(self.log.last().index());
        Branch shared = here.reversed().stream().filter(source::contains).findFirst().orElse(null);
        if (shared != null) {
            own = here.subList(here.indexOf(shared) + 1, here.size());
            foreign = source.subList(source.indexOf(shared) + 1, source.size());
        } else {
            // Neither list need reach back to the beginning. A branch is apart if the other list would have it, or if its epoch is news.
            Epoch known = self.committedIn();
            // A server that is forced just after a full copy does not know whose history it holds, so nothing shows that it contains this one.
            boolean isUnknown = !source.isEmpty() && source.getFirst().basis() == Basis.LOSSY;
            own = here.stream().filter(branch -> isUnknown || branch.parent() >= parent(source)).toList();
            foreign = source.stream().filter(branch -> branch.parent() >= parent(here) || !known.equals(Epoch.NONE) && branch.epoch().isAfter(known)).toList();
        }
    }

    /** @param end the index of the last record that both logs have */
    Verdict onCut(long end) {
        return self.isSetBack(end) ? Verdict.KEEP : judge(end);
    }

    /** @param end where the copy ends. The logs do not overlap, so only the branches show where they part. */
    Verdict onCopy(long end) {
        long common = Math.min(self.log.last().index(), Math.min(parent(own), parent(foreign)));
        return self.isSetBack(Math.min(common, end)) ? Verdict.KEEP : judge(common);
    }

    private static long parent(List<Branch> branches) {
        return branches.isEmpty() ? Long.MAX_VALUE : branches.getFirst().parent();
    }

    private Verdict judge(long common) {
        if (!hasWritesAfter(common)) {
            return Verdict.DISCARD;
        } else if (self.ancestry().losesWrites()) {
            return Verdict.DISCARD_WRITES;
        } else if (self.committedIn().equals(Epoch.NONE)) {
            return self.committedIndex() > common && !self.hasLost() ? Verdict.DISCARD_WRITES : Verdict.DISCARD;
        }
        Branch first = foreign.isEmpty() ? null : foreign.getFirst();
        boolean wasLeftOut = first != null && !self.ancestry().holders().contains(first.epoch().active());
        // The commit position is saved late, but a server that keeps its own register knows whether it went on without the other.
        if (self.committedIndex() > common || wasLeftOut && self.isAlone() && hasWrittenLast()) {
            boolean isAccepted = self.policy() instanceof CommitPolicy.Async || foreign.stream().anyMatch(branch -> branch.basis() != Basis.PROVEN);
            return isAccepted ? Verdict.DISCARD_WRITES : Verdict.KEEP;
        }
        return first != null && (first.basis() == Basis.LOSSY || first.basis() == Basis.ASSUMED && wasLeftOut) ? Verdict.DISCARD_WRITES : Verdict.DISCARD;
    }

    /** A fork is no write, and neither is the position that a file gets when it is rewritten while the server is down. */
    private boolean hasWritesAfter(long common) {
        long last = self.log.last().index();
        boolean isRewritten = self.log.first().index() == last && (self.hasLost() || self.isUnconfirmed() && self.committedIndex() <= common);
        List<Branch> here = self.ancestry().upTo(last);
        long forks = IntStream.range(1, here.size()).filter(i -> here.get(i).parent() >= common && !here.get(i).epoch().equals(here.get(i - 1).epoch()))
                .count();
        return last - common > forks + (isRewritten ? 1 : 0);
    }

    private boolean hasWrittenLast() {
        List<Branch> all = self.ancestry().branches();
        return !all.isEmpty() && all.getLast().epoch().active().equals(self.id);
    }
}
