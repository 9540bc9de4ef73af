package dev.understudy.pair.host;

import dev.understudy.pair.protocol.Ancestry;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;

/** {@link PersistentFacts} as a {@link FactsFile} stores them. A missing member is as in {@link PersistentFacts#NONE}. */
record StoredFacts(Epoch seen, Register register, Epoch begun, SortedSet<ServerId> members, Position committed, Epoch committedIn, int lives,
        boolean demoted, boolean hasLost, SortedSet<String> reached, List<Ancestry.Branch> branches, SortedSet<ServerId> holders, boolean losesWrites) {
    static StoredFacts of(PersistentFacts facts) {
        return new StoredFacts(facts.seen(), facts.register(), facts.begun(), facts.members(), facts.committed(), facts.committedIn(), facts.lives(),
                facts.demoted(), facts.hasLost(), facts.reached(), facts.ancestry().branches(), facts.ancestry().holders(), facts.ancestry().losesWrites());
    }

    PersistentFacts toFacts() {
        return new PersistentFacts(orNone(seen), Objects.requireNonNullElse(register, Register.NONE), orNone(begun), members, committed, orNone(committedIn),
                lives, demoted, hasLost, reached, new Ancestry(branches, holders, losesWrites));
    }

    private static Epoch orNone(Epoch epoch) {
        return Objects.requireNonNullElse(epoch, Epoch.NONE);
    }
}
