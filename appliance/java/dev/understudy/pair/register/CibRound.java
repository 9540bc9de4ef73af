package dev.understudy.pair.register;

import dev.understudy.pair.protocol.RegisterStore;
import dev.understudy.pair.register.RegisterBackend.Answer;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * One request to the registers in the CIB.
 *
 * <p>Compare-and-set is not enough there. A node that is being cut off still changes its own copy, believing that it has quorum, and when nodes meet again
 * the copy with the highest {@code admin_epoch} replaces all others. So a value is written in two steps, each of which raises {@code admin_epoch}: first
 * with a question mark, and, once a majority has that, without it. It counts when a majority has the second step.
 *
 * <p>A node takes no step before a majority has confirmed its last one. An isolated node is therefore at most one step ahead, while a value that counts is
 * two steps ahead and survives every merge. A node that finds a question mark completes the change.
 *
 * <p>A {@linkplain RegisterStore#isNote note} is stored beside its register, in one step that leaves {@code admin_epoch} alone. A merge may drop it.
 *
 * <p>One node of two has no majority. It may act alone if the other was fenced or shut down cleanly, and it has met the other since it started.
 */
final class CibRound {
    private static final String TENTATIVE = " ?";
    /** No database has a dot in its name. */
    private static final String NOTE_SUFFIX = ".held";

    private final Cib cib;
    private final String here;
    private final StepFile steps;
    private final Map<String, Register> proposals;
    private Cib.View view;
    /** Why the view may be out of date; or null. */
    private String fault;

    /** @param proposals as in {@link RegisterBackend#ask} */
    CibRound(Cib cib, String here, StepFile steps, Map<String, Register> proposals) {
        this.cib = cib;
        this.here = here;
        this.steps = steps;
        this.proposals = proposals;
    }

    Map<String, Answer> run() throws IOException {
        try {
            if (proposals.values().stream().anyMatch(next -> next.version() > 0) || refresh() && isOpen()) {
                try (Closeable _ = steps.lock()) {
                    takeSteps();
                }
            }
            if (fault == null && steps.isUnconfirmed()) {
                fault = "the last change has not reached the other nodes yet";
            }
            Map<String, Answer> answers = new LinkedHashMap<>();
            proposals.keySet().forEach(database -> answers.put(database, answer(database)));
            return answers;
        } catch (IllegalArgumentException e) {
            throw invalid(e);
        }
    }

    /** Returns this node's copy if a change could start now. Takes no step and no lock. */
    Cib.View check() throws IOException {
        if (!refresh()) {
            throw new IOException("cannot use the failover register: " + fault);
        }
        try {
            view.values().keySet().forEach(this::stored);
        } catch (IllegalArgumentException e) {
            throw invalid(e);
        }
        steps.checkWritable();
        return view;
    }

    private static IOException invalid(IllegalArgumentException cause) {
        return new IOException("the cluster configuration has an invalid failover register: " + cause.getMessage()
                + "; undo any manual edit of the understudy-* properties, which \"cibadmin --query --scope crm_config\" lists", cause);
    }

    private Answer answer(String database) {
        if (fault != null) {
            return new Answer(null, fault);
        }
        return view.values().getOrDefault(database, "").endsWith(TENTATIVE) ? new Answer(null, "a change is under way") : new Answer(current(database), null);
    }

    private Register current(String database) {
        Register value = stored(database);
        Register note = stored(database + NOTE_SUFFIX);
        return RegisterStore.isNote(note, value) ? note : value;
    }

    private Register stored(String name) {
        return RegisterText.parse(view.values().getOrDefault(name, "0").replace(TENTATIVE, ""));
    }

    /** Reads this node's copy. Returns false if that cannot be trusted. */
    private boolean refresh() throws IOException {
        view = cib.read();
        fault = null;
        if (view == null) {
            fault = "Pacemaker does not answer on " + here;
        } else if (!view.hasQuorum()) {
            fault = "this node has no quorum";
        } else if (view.nodes() == 2) {
            checkOtherOfTwo();
        }
        return fault == null;
    }

    private void checkOtherOfTwo() throws IOException {
        if (!view.present().isEmpty()) {
            if (!view.hasMet()) {
                cib.noteMeeting();
            }
        } else if (!view.isAnyGone()) {
            fault = "the other node of two does not answer, and was neither fenced nor shut down cleanly; start or fence it";
        } else if (!view.hasMet()) {
            fault = "this node has not seen the other node since it started, so its failover state may be stale; start the other node";
        }
    }

    private boolean isOpen() {
        return steps.isUnconfirmed() || view.values().values().stream().anyMatch(text -> text.endsWith(TENTATIVE));
    }

    /** Completes an open change, then makes the proposed one. */
    private void takeSteps() throws IOException {
        if (!refresh() || isOpen() && !(confirm(view.values()) && commit(view.values()))) {
            return;
        }
        Map<String, String> expected = new HashMap<>();
        Map<String, String> tentative = new HashMap<>();
        proposals.keySet().forEach(database -> expected.put(database, view.values().get(database)));
        acceptable().forEach((database, next) -> tentative.put(database, RegisterText.value(next) + TENTATIVE));
        boolean isDone = tentative.isEmpty() ? storeNotes(expected) : step(expected, tentative, true) && commit(tentative);
        if (!isDone && refresh() && isOpen()) {
            confirm(view.values());
        }
    }

    private boolean storeNotes(Map<String, String> expected) throws IOException {
        Map<String, String> notes = new HashMap<>();
        proposals.forEach((database, next) -> {
            if (RegisterStore.isNote(next, current(database))) {
                notes.put(database + NOTE_SUFFIX, RegisterText.value(next));
            }
        });
        return notes.isEmpty() || step(expected, notes, false);
    }

    /** The proposals that follow the current values. A resource's databases are promoted together, so one server must stay in sync for all, unless forced. */
    private Map<String, Register> acceptable() {
        Map<String, Register> accepted = new HashMap<>();
        boolean isForced = false;
        Set<ServerId> inSyncForAll = null;
        for (Map.Entry<String, Register> proposal : proposals.entrySet()) {
            Register value = current(proposal.getKey());
            if (proposal.getValue().version() == value.version() + 1) {
                isForced |= value.version() > 0 && !value.inSync().contains(proposal.getValue().epoch().active());
                value = proposal.getValue();
                accepted.put(proposal.getKey(), value);
            }
            if (value.version() > 0) {
                inSyncForAll = Objects.requireNonNullElse(inSyncForAll, new HashSet<>(value.inSync()));
                inSyncForAll.retainAll(value.inSync());
            }
        }
        return isForced || inSyncForAll == null || !inSyncForAll.isEmpty() ? accepted : Map.of();
    }

    /** Removes the question marks from confirmed values. */
    private boolean commit(Map<String, String> values) throws IOException {
        Map<String, String> tentative = new HashMap<>(values);
        tentative.values().removeIf(text -> !text.endsWith(TENTATIVE));
        Map<String, String> committed = new HashMap<>(tentative);
        committed.replaceAll((_, text) -> text.replace(TENTATIVE, ""));
        return tentative.isEmpty() || step(tentative, committed, true);
    }

    private boolean step(Map<String, String> expected, Map<String, String> changes, boolean raisesAdminEpoch) throws IOException {
        steps.beginStep();
        if (!cib.compareAndSet(expected, changes, raisesAdminEpoch)) {
            return false;
        }
        view = view.with(changes);
        return confirm(changes);
    }

    /** Whether a majority, with this node, has these values. If so, the node may take another step. */
    private boolean confirm(Map<String, String> values) throws IOException {
        int needed = view.nodes() == 2 && view.present().isEmpty() ? 1 : view.nodes() / 2 + 1;
        int confirmed = 1;
        for (Iterator<String> others = view.present().iterator(); others.hasNext() && confirmed < needed;) {
            Cib.View other = cib.read(others.next());
            confirmed += other != null && other.values().entrySet().containsAll(values.entrySet()) ? 1 : 0;
        }
        if (confirmed < needed) {
            fault = confirmed + " of the cluster's " + view.nodes() + " nodes have confirmed the last change, which is not a majority";
            return false;
        }
        steps.confirm();
        return true;
    }
}
