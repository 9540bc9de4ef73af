package dev.understudy.serve.forward;

import dev.understudy.serve.transact.LockTable;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One client's request for a lock, until it is released. It gets in line in each shared database once it has passed the previous one, and is granted when it
 * has passed all. Used on the client's thread, except for methods marked thread-safe.
 */
public final class LockClaim implements Claim {
    private final SharedLocks shared;
    private final Client client;
    private final String lock;
    /** One for each database that the claim has reached. Empty after the release. */
    private final List<Place> places = new CopyOnWriteArrayList<>();
    /** How many losses the client's thread has yet to handle. */
    private final AtomicInteger losses = new AtomicInteger();
    private volatile boolean isGranted;
    /** True for a steal until its first grant. */
    private boolean isStealing;
    private boolean isGrantQueued;

    /** The session that wants the lock. Called on its thread. */
    public interface Client {
        /** Runs an action on the client's thread, later. Thread-safe. */
        void execute(Runnable action);

        /** The same for a grant that this server decides alone. It must follow the former holder's writes, which may still be running. Thread-safe. */
        default void executeGrant(Runnable action) {
            execute(action);
        }

        /** Runs an action once the client's monitors have been sent everything that this server shows. */
        void afterUpdates(Runnable action);

        void locked();

        void stolen();

        /** A claim that {@linkplain #isImminent was about to be granted} has to wait for another client. */
        void overtaken();
    }

    /** The claim's place in the line of one table. */
    private final class Place implements LockTable.Client {
        private final LockTable table;
        /** Identifies the running {@link #pass}; null if there is none. */
        private Object attempt;
        private boolean isPassed;

        Place(LockTable table) {
            this.table = table;
            places.add(this);
        }

        @Override
        public void locked(String name) {
            if (isLocal()) {
                client.executeGrant(() -> gained(this));
            } else {
                client.execute(() -> gained(this));
            }
        }

        @Override
        public void stolen(String name) {
            losses.incrementAndGet();
            client.execute(() -> lost(this));
        }

        boolean holds() {
            return table.isHeldBy(this, lock);
        }

        void pass(DatabaseLocks database) {
            Object own = new Object();
            attempt = own;
            database.whenGrantable(this, lock, () -> client.execute(() -> {
                isPassed |= attempt == own;
                advance();
            }));
        }

        void reset() {
            attempt = null;
            isPassed = false;
            shared.databases().forEach(database -> database.withdraw(this));
        }
    }

    /** Gets in line. The client is not called for a claim that {@linkplain #isGranted is granted} at once. */
    public LockClaim(SharedLocks shared, Client client, String lock, boolean steal) {
        this.shared = shared;
        this.client = client;
        this.lock = lock;
        Place first = new Place(shared.firstTable());
        shared.claims().add(this);
        isGranted = first.table.lock(first, lock, steal) && isLocal();
        isStealing = steal && !isGranted;
        if (!isLocal()) {
            client.execute(this::advance);
        }
    }

    private boolean isLocal() {
        return shared.databases().isEmpty();
    }

    @Override
    public boolean isGranted() {
        return isGranted;
    }

    @Override
    public boolean isImminent() {
        return !isGranted && !isLocal() && (places.getFirst().holds() || isRobbed());
    }

    /** A steal always succeeds. If a later one overtakes it, the client still gets its grant, followed by {@code stolen}. */
    private boolean isRobbed() {
        return isStealing && !isInLine();
    }

    private void gained(Place place) {
        if (isLocal() && places.indexOf(place) == 0) {
            grant();
        } else {
            advance();
        }
    }

    private void lost(Place place) {
        int position = places.indexOf(place);
        if (position >= 0) {
            place.reset();
            leaveFrom(position + 1);
            if (isGranted) {
                revoke();
            } else if (!isStealing) {
                client.overtaken();
            } else if (position == 0 && isInLine()) {
                // The leader has changed, and the new one does not know of the steal.
                place.table.unlock(place, lock);
                place.table.lock(place, lock, true);
            }
        }
        losses.decrementAndGet();
        if (position != 0 || !isLocal()) {
            advance();
        }
    }

    /** Thread-safe. */
    void databasesChanged() {
        client.execute(() -> {
            places.forEach(Place::reset);
            advance();
        });
    }

    private void advance() {
        List<DatabaseLocks> databases = shared.databases();
        leaveFrom(Math.max(1, databases.size()));
        if (places.isEmpty() || losses.get() > 0) {
            return;
        } else if (isGranted) {
            databases.stream().skip(places.size()).forEach(this::keepIn);
            return;
        }
        for (int i = 0; i < databases.size(); i++) {
            Place place = i < places.size() ? places.get(i) : enter(databases.get(i));
            if (place.attempt == null && (place.holds() || isRobbed())) {
                place.pass(databases.get(i));
            }
            if (!place.isPassed) {
                return;
            }
        }
        if (!isGrantQueued && isDue()) {
            isGrantQueued = true;
            client.afterUpdates(this::grantIfDue);
        }
    }

    /** A thief that is robbed here stays in line: two steals may reach this leader in another order than the first one. */
    private Place enter(DatabaseLocks database) {
        Place place = new Place(database.table());
        if (!isRobbed()) {
            place.table.lock(place, lock, isStealing, false);
        }
        return place;
    }

    /** A database was added after the grant. */
    private void keepIn(DatabaseLocks database) {
        Place place = new Place(database.table());
        place.table.enter(place, new LockTable.Claim(0, lock, LockTable.ClaimState.HOLDS, false));
        if (!place.holds()) {
            place.stolen(lock);
        }
    }

    private boolean isDue() {
        return !isGranted && !places.isEmpty() && losses.get() == 0 && (places.getFirst().holds() || isRobbed())
                && places.stream().filter(place -> place.isPassed).count() == shared.databases().size();
    }

    private void grantIfDue() {
        isGrantQueued = false;
        if (isDue()) {
            boolean isRobbed = isRobbed();
            grant();
            if (isRobbed) {
                places.getFirst().reset();
                leaveFrom(1);
                revoke();
            }
        }
    }

    private void grant() {
        isGranted = true;
        isStealing = false;
        client.locked();
    }

    private void revoke() {
        isGranted = false;
        client.stolen();
    }

    /** Leaves the later lines first, so that the next holder finds them free. */
    private void leaveFrom(int position) {
        while (places.size() > position) {
            Place place = places.removeLast();
            place.reset();
            place.table.unlock(place, lock);
        }
    }

    @Override
    public void release() {
        isGranted = false;
        shared.claims().remove(this);
        leaveFrom(0);
    }

    @Override
    public boolean holds() {
        shared.databases().forEach(DatabaseLocks::checkLease);
        return places.stream().findFirst().filter(Place::holds).isPresent() && (isLocal() || losses.get() == 0 && isGranted);
    }

    @Override
    public boolean isInLine() {
        return places.stream().findFirst().filter(first -> first.table.isInLine(first, lock)).isPresent();
    }

    @Override
    public long numberIn(String database) {
        return !holds() ? 0 : shared.databases().stream().filter(each -> each.decider().served().name().equals(database))
                .flatMap(each -> places.stream().filter(place -> place.table == each.table()))
                .mapToLong(place -> place.table.numberOfHolder(place, lock)).findFirst().orElse(0);
    }
}
