package dev.understudy.endtoend.drill;

import dev.understudy.support.pair.Acknowledgement;
import dev.understudy.support.pair.Ledger;
import dev.understudy.support.pair.Trouble;
import dev.understudy.support.pair.Waiting;
import dev.understudy.support.pair.Writers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Says whether all is as it has to be. It writes, too: whether a write is taken is known by that alone. */
final class Judge {
    /** How long servers may take until things have settled and what they say of themselves is true. */
    private static final Duration SETTLED_LIMIT = Duration.ofSeconds(60);
    private static final long PAUSE_MS = 100;

    private final Site site;
    private final Writers writers;
    private final Set<Ledger.Entry> own = new HashSet<>();
    private final Set<Ledger.Entry> forgiven = new HashSet<>();
    private int serial;
    private int judged;

    Judge(Site site, Writers writers) {
        this.site = site;
        this.writers = writers;
    }

    /** Returns when all is as it should be after an act, and nothing is missing but what that may cost; this has to be put aside. */
    void settle(Act act) throws IOException {
        await(act.after());
        if (act.loses()) {
            forgivePutAside();
        }
        findNothingMissing();
        findOneAtATime();
    }

    /** Returns when the situation is what it should be. */
    void await(Situation situation) {
        long deadline = System.nanoTime() + SETTLED_LIMIT.toNanos();
        String complaint = complaint(situation);
        while (complaint != null) {
            if (System.nanoTime() > deadline) {
                throw new Trouble(complaint);
            }
            Waiting.pause(PAUSE_MS);
            complaint = complaint(situation);
        }
    }

    /** What is not as it should be, or null. */
    private String complaint(Situation situation) {
        try {
            return look(situation);
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    private String look(Situation situation) throws IOException {
        site.way().tend(site);
        List<Machine> writable = new ArrayList<>();
        List<String> refusals = new ArrayList<>();
        int last = 0;
        for (Machine machine : site.running()) {
            String refusal = Book.write(machine.address(), ++serial);
            if (refusal == null) {
                own.add(new Ledger.Entry(Book.JUDGE, serial));
                last = serial;
                writable.add(machine);
            } else {
                refusals.add(machine.name() + ": " + refusal);
            }
        }
        if (writable.size() > 1 && !site.way().isCluster()) {
            return "several servers take writes: " + names(writable);
        }
        boolean isActiveWanted = switch (situation) {
            case WHOLE, ALONE -> true;
            case HEADLESS -> site.way().takesOver();
            case NEW, DEMOTED, PASSIVE, HALF, DARK -> false;
        };
        if (writable.isEmpty() && isActiveWanted) {
            return "no server takes writes: " + refusals;
        } else if (!writable.isEmpty() && !isActiveWanted && situation != Situation.HALF && !(situation == Situation.DEMOTED && site.way().mayHandOver())) {
            return names(writable) + " takes writes, though nobody has promoted it";
        }
        return falseAccount(situation, writable, last);
    }

    /** What of that which the servers say of themselves is not true, or null. */
    private String falseAccount(Situation situation, List<Machine> writable, int written) throws IOException {
        List<Machine> having = new ArrayList<>();
        for (Machine machine : site.running()) {
            if (!writable.isEmpty() && Book.shows(machine.address(), written)) {
                having.add(machine);
            }
        }
        List<Machine> active = new ArrayList<>();
        for (Machine machine : site.running()) {
            Account account = Account.of(machine, site.way().target(machine));
            if (account.isBecomingActive()) {
                return machine.name() + " does not become active: " + account.text();
            }
            if (account.isActive() && writable.contains(machine)) {
                active.add(machine);
                site.takesWrites(machine);
            }
            // A backup answers for itself alone, and another build for what it says too soon.
            boolean isWhole = account.isActive() ? having.size() == site.machines().size() : having.contains(machine);
            if (account.isWell() && !isWhole && !machine.isExchanged()) {
                return machine.name() + " says that all is well, while " + (writable.isEmpty() ? "no server takes writes" : "only " + names(having)
                        + " of " + names(site.machines()) + " have what was written") + ": " + account.text();
            } else if (!account.isWell() && situation == Situation.WHOLE) {
                return machine.name() + " says that all is not well, while everything is: " + account.text();
            }
        }
        boolean isKnown = !writable.isEmpty() || situation != Situation.HALF;
        return active.size() != Math.min(1, writable.size()) ? names(writable) + " take writes, and " + names(active) + " say that they are active"
                : contradiction(isKnown ? having : null);
    }

    /**
     * A server whose exit status or pages say something else than its status and its clients, or null.
     *
     * @param ready whose clients are served as they should be, or null when that is not certain
     */
    private String contradiction(List<Machine> ready) throws IOException {
        for (Machine machine : site.running().stream().filter(machine -> !machine.isExchanged()).toList()) {
            Account account = Account.of(machine, site.way().target(machine));
            int status = site.check(machine);
            boolean hasChanged = Account.of(machine, site.way().target(machine)).exitStatus() != account.exitStatus();
            if (status != account.exitStatus() && !hasChanged) {
                return "understudy status --check ends with " + status + " on " + machine.name() + ", which says: " + account.text();
            } else if (Site.saysYes(machine, "/health") != account.isServing()) {
                return "/health says " + (account.isServing() ? "no" : "yes") + " on " + machine.name() + ", which says: " + account.text();
            } else if (ready != null && Site.saysYes(machine, "/readyz") != ready.contains(machine)) {
                return "/readyz says " + (ready.contains(machine) ? "no" : "yes") + " on " + machine.name() + ", while " + names(ready)
                        + " have what was written: " + account.text();
            }
        }
        return null;
    }

    /** Compares what the active server shows, if there is one, with what was acknowledged. */
    private void findNothingMissing() throws IOException {
        if (!site.active().isRunning() || Book.write(site.active().address(), ++serial) != null) {
            return;
        }
        own.add(new Ledger.Entry(Book.JUDGE, serial));
        List<Ledger.Entry> missing = missing(Book.entries(site.active().address()));
        if (!missing.isEmpty()) {
            // Some were written after that was read.
            missing.removeAll(Book.entries(site.active().address()));
        }
        if (!missing.isEmpty()) {
            throw new Trouble(missing.size() + " of " + acknowledged() + " acknowledged writes are missing, among them " + missing.getFirst());
        }
    }

    /** From now on nobody misses what lies in files beside the databases. */
    private void forgivePutAside() throws IOException {
        for (Machine machine : site.machines()) {
            for (Path file : machine.files(".discarded-")) {
                forgiven.addAll(Book.in(file));
            }
            for (Path file : machine.files(".replaced-")) {
                forgiven.addAll(Book.in(file));
            }
        }
    }

    private List<Ledger.Entry> missing(Set<Ledger.Entry> present) {
        List<Ledger.Entry> missing = new ArrayList<>(writers.missing(present));
        own.stream().filter(entry -> !present.contains(entry)).forEach(missing::add);
        missing.removeAll(forgiven);
        return missing;
    }

    /** Looks at all acknowledgements since the last time. */
    private void findOneAtATime() {
        if (site.way().isCluster()) {
            return;
        }
        List<Acknowledgement> all = writers.acknowledgements();
        int count = Acknowledgement.whileAnotherServed(all);
        if (count > judged) {
            throw new Trouble((count - judged) + " writes were acknowledged by one server while another one took writes as well");
        }
        judged = count;
    }

    int acknowledged() {
        return writers.acknowledged() + own.size();
    }

    private static String names(List<Machine> machines) {
        return machines.stream().map(Machine::name).toList().toString();
    }
}
