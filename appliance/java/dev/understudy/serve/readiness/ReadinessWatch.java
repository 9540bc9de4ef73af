package dev.understudy.serve.readiness;

import dev.understudy.net.group.Health;
import dev.understudy.net.socket.SystemErrors;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.role.Remedy;
import dev.understudy.serve.transact.Writer;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a process's probes at a low rate, and keeps their results. Thread-safe; only {@link #runAll} and {@link #testConnections} block. */
public final class ReadinessWatch implements AutoCloseable {
    /**
     * A lasting fault is reported within this time: a period, and two attempts with a pause between them. One that affects only new connections
     * may take {@linkplain ConnectionTests a minute} more.
     */
    public static final int INTERVAL_MS = 20_000;

    /** A probe that takes longer has failed, until it ends. */
    public static final int PROBE_LIMIT_MS = 4_000;

    private static final int PERIOD_MS = 10_000;
    private static final int RETRY_MS = 750;
    /** How often the plan is read: while a probe is failing or has not passed yet, and otherwise. */
    private static final int TICK_MS = 250;
    private static final int IDLE_TICK_MS = 2_000;

    /** A probe that keeps failing pauses this many times as long as it took, so that it does not add to an overload. */
    private static final int PAUSE_FACTOR = 4;

    private static final Logger LOG = LoggerFactory.getLogger("health");

    private final Plan plan;
    private final Map<String, Schedule> schedules = new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("readiness").factory());
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("readiness-probe").factory());

    private final ConnectionTests tests = new ConnectionTests(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));

    /** Those with which the probes last ran. Guarded by this object. */
    private Object credentials;

    /** The subjects that the log has reported. Used by the timer. */
    private Set<String> logged = Set.of();

    /** What a process needs for a failover. No method blocks. */
    public interface Plan {
        List<Probe> probes();

        /** As in {@link Profile}. */
        SortedMap<String, String> settings();

        /** The findings that need no probe. */
        List<Finding> warnings();

        /** Stands for the keys, certificates and secrets of new connections. When it changes, those are tested. */
        default Object credentials() {
            return "";
        }

        /** As in {@link Profile}. */
        default Offer offer() {
            return null;
        }

        /** Of the clients that would move to a server with this offer. */
        default Collection<Demand> demands(Offer other) {
            return List.of();
        }
    }

    public ReadinessWatch(Plan plan) {
        this.plan = plan;
    }

    /** From now on the process is degraded until its probes have passed. */
    public void start() {
        for (Probe probe : plan.probes()) {
            schedule(probe).finding = new Finding(probe.code(), probe.name(), Health.DEGRADED,
                    "the server has just started, and its first \"" + probe.subject() + "\" check is pending", "check again in a few seconds");
        }
        timer.execute(this::tick);
    }

    private void tick() {
        Writer.guarded(() -> {
            run(false);
            log();
        });
        boolean isIdle = schedules.values().stream().allMatch(schedule -> schedule.finding == null && schedule.failures == 0);
        timer.schedule(this::tick, isIdle ? IDLE_TICK_MS : TICK_MS, TimeUnit.MILLISECONDS);
    }

    /** Runs every probe now, and returns when the findings are up to date. */
    public void runAll() {
        schedules.values().forEach(schedule -> schedule.attempt.join());
        run(true);
        schedules.values().forEach(schedule -> schedule.attempt.join());
    }

    /** Runs every probe now. Returns why a new connection fails to a server that answers on an open one. */
    public Optional<String> testConnections() {
        runAll();
        return tests.failure();
    }

    private Schedule schedule(Probe probe) {
        Schedule schedule = schedules.computeIfAbsent(probe.subject() + "\n" + probe.database(), _ -> new Schedule(probe));
        schedule.probe = probe;
        return schedule;
    }

    private synchronized void run(boolean isRequested) {
        if (!threads.isShutdown()) {
            Object before = credentials;
            credentials = plan.credentials();
            if (isRequested || !credentials.equals(before)) {
                tests.forget();
                schedules.values().forEach(schedule -> schedule.pauseMs = 0);
            }
            schedules.values().retainAll(plan.probes().stream().map(this::schedule).toList());
            schedules.values().forEach(schedule -> schedule.run(isRequested));
        }
    }

    /** Leaves out short failures, since other servers often restart, and the group logs that. */
    private void log() {
        Set<String> now = new HashSet<>();
        Stream.concat(plan.warnings().stream(), schedules.values().stream().filter(schedule -> elapsedMs(schedule.passedNs) > INTERVAL_MS)
                .map(schedule -> schedule.finding)).filter(Objects::nonNull).forEach(finding -> {
                    if (now.add(finding.subject()) && !logged.contains(finding.subject())) {
                        LOG.warn("{}", finding);
                    }
                });
        logged = now;
    }

    private static long elapsedMs(long sinceNs) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNs);
    }

    private Stream<Schedule> about(String database) {
        return schedules.values().stream().filter(schedule -> database.equals(Probe.ALL) || List.of(Probe.ALL, database).contains(schedule.probe.database()));
    }

    /** @param database may be {@link Probe#ALL} */
    public List<Finding> findings(String database) {
        return Stream.concat(about(database).map(schedule -> schedule.finding).filter(Objects::nonNull), plan.warnings().stream()).toList();
    }

    /** What this process tells the servers with which it shares a database. */
    public Profile profile(String database) {
        SortedMap<String, String> settings = new TreeMap<>(plan.settings());
        settings.put(Profile.VERSION, Objects.requireNonNullElse(getClass().getPackage().getImplementationVersion(), "development"));
        return new Profile(settings, about(database).filter(schedule -> schedule.probe.peer() == null && schedule.failures > 0)
                .map(schedule -> schedule.finding).filter(Objects::nonNull).map(Finding::reason).findFirst().orElse(""), plan.offer());
    }

    /** Why another server would not serve this one's clients or take their writes; empty if it would. */
    public Optional<Finding> obstacle(String peer, Profile other) {
        return Succession.obstacle(profile(Probe.ALL), other.offer() == null ? List.of() : plan.demands(other.offer()), peer, other);
    }

    /** The profiles of the servers that answered their last probe. */
    SortedMap<String, Profile> peers() {
        SortedMap<String, Profile> peers = new TreeMap<>();
        schedules.values().forEach(schedule -> Optional.ofNullable(schedule.answer).ifPresent(answer -> peers.put(schedule.probe.peer(), answer)));
        return peers;
    }

    @Override
    public synchronized void close() {
        timer.shutdownNow();
        threads.shutdownNow();
    }

    /** The attempts of one probe, one at a time. */
    private final class Schedule {
        private volatile Probe probe;
        private volatile CompletableFuture<Void> attempt = CompletableFuture.completedFuture(null);
        private volatile long endedNs = System.nanoTime();
        private volatile long passedNs = endedNs;
        private volatile long pauseMs;

        /** Outlasts an attempt that has timed out. */
        private volatile boolean isBusy;
        private volatile long failures;
        private volatile Finding finding;
        private volatile Profile answer;

        Schedule(Probe probe) {
            this.probe = probe;
        }

        void run(boolean isRequested) {
            if (!attempt.isDone() || !isRequested && elapsedMs(endedNs) < (probe.mayPass() ? pauseMs : PERIOD_MS)) {
                return;
            } else if (isBusy) {
                conclude(null, new TimeoutException(), isRequested, 0);
                return;
            }
            long startNs = System.nanoTime();
            CompletableFuture<Profile> result = new CompletableFuture<>();
            isBusy = true;
            threads.execute(() -> execute(result));
            attempt = result.copy().orTimeout(PROBE_LIMIT_MS, TimeUnit.MILLISECONDS).handle((_, _) -> {
                if (!result.isDone()) {
                    conclude(null, new TimeoutException(), isRequested, PROBE_LIMIT_MS);
                }
                result.whenComplete((profile, failure) -> {
                    conclude(profile, failure, isRequested, elapsedMs(startNs));
                    isBusy = false;
                });
                return null;
            });
        }

        private void execute(CompletableFuture<Profile> result) {
            try {
                result.complete(probe.action().run(tests));
            } catch (IOException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        }

        /** A single failure between two passes is not reported, because a pause of either process can cause it. */
        private synchronized void conclude(Profile profile, Throwable failure, boolean isRequested, long tookMs) {
            Finding found = switch (failure) {
                case null -> profile == null ? null : obstacle(probe.peer(), profile).orElse(null);
                case Probe.Failure known -> degraded(known.getMessage(), known.remedy());
                case TimeoutException _ -> degraded("the periodic \"" + probe.subject() + "\" check got no answer in " + PROBE_LIMIT_MS + " ms",
                        probe.remedy());
                default -> degraded(SystemErrors.text(failure), probe.remedy());
            };
            long before = failures;
            answer = profile;
            finding = isRequested || !probe.mayPass() || before > 0 || finding != null ? found : null;
            failures = found == null ? 0 : before + 1;
            pauseMs = found == null ? PERIOD_MS : failures == 1 || !probe.mayPass() ? RETRY_MS
                    : Math.clamp(PAUSE_FACTOR * tookMs, RETRY_MS, PROBE_LIMIT_MS);
            endedNs = System.nanoTime();
            if (found == null) {
                passedNs = endedNs;
            }
        }

        private Finding degraded(String reason, Remedy remedy) {
            return new Finding(probe.code(), probe.name(), Health.DEGRADED, reason, remedy);
        }
    }
}
