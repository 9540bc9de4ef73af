package dev.understudy.pair.peering;

import dev.understudy.net.wire.CloseReason;
import dev.understudy.serve.role.ServerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Keeps out a process that has the name and key of another running one, as after a disk was cloned. Used on the executor of {@link Peers}.
 *
 * <p>A server that has restarted looks the same while its old connection is half open. So the old connection is probed, and only an answer makes the newcomer
 * a twin. The newcomer waits for that answer only if the old process has just spoken. Otherwise it gets in at once, and is disconnected if the answer comes.
 */
final class Twins {
    /** Several heartbeats, but less than a host needs to restart. */
    private static final int RECENT_MS = 1_000;

    private final PeerClock clock;
    private final Executor executor;
    /** The open connections that have been admitted or are waiting, oldest first. */
    private final List<Claim> claims = new ArrayList<>();

    /** @param twins the instances that have been found to run at the same time as this one. Emptied when it is full */
    private record Claim(PeerLink link, ServerId server, String fingerprint, String instance, Set<String> databases, Set<String> twins) {
        /** Processes with different databases do not compete. */
        boolean competesWith(Claim other) {
            return server.equals(other.server) && fingerprint.equals(other.fingerprint) && !instance.equals(other.instance)
                    && !Collections.disjoint(databases, other.databases);
        }
    }

    Twins(PeerClock clock, Executor executor) {
        this.clock = clock;
        this.executor = executor;
    }

    /** Completes, on the executor, with the reason to refuse a connection, or with null. */
    CompletableFuture<String> admit(PeerLink link, Hello theirs) {
        Claim claim = new Claim(link, theirs.server(), link.fingerprint(), theirs.instance(), theirs.databases().keySet(), new HashSet<>());
        List<Claim> earlier = claims.stream().filter(claim::competesWith).toList();
        for (Claim first : earlier) {
            if (first.twins.contains(claim.instance)) {
                return CompletableFuture.completedFuture(refusal(first));
            }
        }
        // Another connection of a process that came first must not wait for its twin.
        if (claims.stream().takeWhile(other -> !claim.competesWith(other)).anyMatch(other -> other.instance.equals(claim.instance))) {
            earlier = List.of();
        }
        claims.add(claim);
        CompletableFuture<String> verdict = new CompletableFuture<>();
        CompletableFuture.allOf(earlier.stream().map(first -> probe(first, claim, verdict)).toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> verdict.complete(null));
        return verdict;
    }

    /** Completes when the newcomer need not wait for that connection any longer. */
    private CompletableFuture<Void> probe(Claim first, Claim newcomer, CompletableFuture<String> verdict) {
        CompletableFuture<Void> waited = new CompletableFuture<>();
        clock.schedule(Math.max(0, first.link.heardMs() + RECENT_MS - clock.nowMs()), () -> executor.execute(() -> waited.complete(null)));
        first.link.connection().ping().thenAcceptAsync(isRunning -> {
            if (isRunning) {
                exclude(first, newcomer);
                if (!verdict.complete(refusal(first)) && verdict.join() == null) {
                    // It learns the reason when it reconnects.
                    newcomer.link.close(CloseReason.local(refusal(first)));
                }
            }
            waited.complete(null);
        }, executor);
        return waited;
    }

    private void exclude(Claim first, Claim twin) {
        if (first.twins.size() >= MessageLimits.PEERS) {
            first.twins.clear();
        }
        first.twins.add(twin.instance);
        forget(twin.link);
    }

    /** A connection is closed or refused. */
    void forget(PeerLink link) {
        claims.removeIf(claim -> claim.link == link);
    }

    private static String refusal(Claim first) {
        return "another running server has the same name (" + first.server + ") and key, so one has a copy of the other's files; stop the copy, "
                + "delete its DATABASE.understudy, and start it with a --server-name of its own";
    }
}
