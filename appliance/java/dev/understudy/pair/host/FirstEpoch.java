package dev.understudy.pair.host;

import dev.understudy.pair.protocol.InitialRole;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Databases that are to be active and remember no epoch. Their writers wait until the server that they were told of has had its say: it may have
 * everything, and the disk here be a new one. When nobody is there, or nobody answers for as long as a server that was active last would wait, they are
 * served. Any thread may call.
 */
final class FirstEpoch {
    private static final int LOOK_EVERY_MS = 20;

    private final ScheduledExecutorService timer;
    private final Predicate<String> hasAnswered;
    private final Consumer<DatabaseHost> unopposed;
    private final CompletableFuture<Void> open;
    /** Since when each has waited for an answer, in ns. */
    private final Map<String, CompletableFuture<Long>> asking = new ConcurrentHashMap<>();

    /**
     * @param hasAnswered whether the server that a database was told of has had its say, or is not there
     * @param unopposed is told when that is over, whatever came of it
     * @param open done when this server has started: the time that this takes is not counted against the other one
     */
    FirstEpoch(ScheduledExecutorService timer, Predicate<String> hasAnswered, Consumer<DatabaseHost> unopposed, CompletableFuture<Void> open) {
        this.timer = timer;
        this.hasAnswered = hasAnswered;
        this.unopposed = unopposed;
        this.open = open;
    }

    /** Takes a database that nobody is served yet. */
    void ask(DatabaseHost host) {
        host.serve(new ClientService.Draining(Epoch.NONE));
        asking.put(host.served().name(), open.thenApply(done -> System.nanoTime()));
        look(host);
    }

    private void look(DatabaseHost host) {
        timer.schedule(() -> {
            String name = host.served().name();
            CompletableFuture<Long> since = asking.get(name);
            if (since == null) {
                return;
            } else if (hasAnswered.test(name)
                    || since.isDone() && System.nanoTime() - since.join() >= TimeUnit.MILLISECONDS.toNanos(InitialRole.ASKING_LIMIT_MS)) {
                asking.remove(name);
                unopposed.accept(host);
            } else {
                look(host);
            }
        }, LOOK_EVERY_MS, TimeUnit.MILLISECONDS);
    }

    boolean isAsking(String database) {
        return asking.containsKey(database);
    }

    /** The database is not served any more. */
    void forget(String database) {
        asking.remove(database);
    }
}
