package dev.understudy.server.assembly;

import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.ArchiveSettings;
import dev.understudy.serve.health.BackupStatus;
import dev.understudy.serve.health.HealthFacts;
import dev.understudy.serve.timeline.Archiver;
import dev.understudy.serve.timeline.BackupWatch;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.serve.transact.WorkerThreads;
import dev.understudy.serve.verify.Check;
import dev.understudy.serve.verify.Verifier;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The archives and the verifiers of a server's databases. Thread-safe. */
public final class Audits implements AutoCloseable {
    private final ArchiveSettings settings;
    private final String serverName;
    private final WorkerThreads threads;
    private final Map<String, Archiver> archivers = new ConcurrentSkipListMap<>();
    private final Map<String, BackupWatch> backupWatches = new ConcurrentHashMap<>();
    private final Map<String, Verifier> verifiers = new ConcurrentSkipListMap<>();
    private final Map<String, Copies> relayed = new ConcurrentSkipListMap<>();

    /**
     * @param settings null if nothing is archived
     * @param serverName null if the operator gave none
     */
    Audits(ArchiveSettings settings, String serverName, WorkerThreads threads) {
        this.settings = settings;
        this.serverName = serverName;
        this.threads = threads;
    }

    /**
     * Takes a database that is served from now on, perhaps in the place of one with another schema.
     *
     * @param file null for a relay
     * @param isCurrent as for an {@link Archiver}
     */
    synchronized void follow(ServedDatabase database, Path file, Copies copies, BooleanSupplier isCurrent) {
        verifiers.computeIfAbsent(database.name(), name -> new Verifier(copies, file != null, threads)).follow(database);
        if (settings != null && file != null) {
            backupWatches.computeIfAbsent(database.name(), name -> new BackupWatch(settings.directoryOf(name, file),
                    Objects.toString(settings.backup().destination(), ""), System::currentTimeMillis, threads.database("backup-watch")));
            archivers.computeIfAbsent(database.name(),
                    name -> new Archiver(settings.directoryOf(name, file), file, settings.limits(), copies, isCurrent, threads)).follow(database);
        } else if (file == null) {
            relayed.put(database.name(), copies);
        }
    }

    /** Null if the database has no archive. */
    public Archiver archiver(String database) {
        return archivers.get(database);
    }

    /**
     * The archiver of the database that a command is about.
     *
     * @param database may be null if there is only one
     * @throws AdministrationException when there is none
     */
    public Archiver choose(String database) {
        if (database != null ? relayed.containsKey(database) : relayed.keySet().containsAll(verifiers.keySet())) {
            throw new AdministrationException("this server has no archive, because it serves no " + (database == null ? "database file" : "file of " + database)
                    + "; for a relay, run the command on its source" + relayed.entrySet().stream()
                            .filter(relay -> database == null || relay.getKey().equals(database)).flatMap(relay -> relay.getValue().active().stream())
                            .findFirst().map(source -> ", " + source).orElse(""));
        } else if (settings == null) {
            throw new AdministrationException("this server keeps no archive of transactions; to keep one, restart it with --archive");
        }
        Archiver chosen = database != null ? archivers.get(database) : archivers.size() == 1 ? archivers.values().iterator().next() : null;
        if (chosen == null) {
            throw new AdministrationException((database == null ? "" : "this server has no archive of " + database + "; ")
                    + "name the database with --db; this server archives " + String.join(", ", archivers.keySet()));
        }
        return chosen;
    }

    /**
     * The lines of {@code understudy/backup-plan}.
     *
     * @param database null for all
     */
    public List<String> backupPlan(String database) {
        Map<String, Archiver> chosen = new TreeMap<>(archivers);
        if (database != null || chosen.isEmpty()) {
            Archiver only = choose(database);
            chosen.values().removeIf(archiver -> archiver != only);
        }
        return Stream.concat(Stream.of(Objects.toString(settings.backup().destination(), ""), Objects.toString(serverName, "").strip()),
                chosen.entrySet().stream().map(entry -> entry.getKey() + " " + entry.getValue().directory())).toList();
    }

    /** @throws AdministrationException when the database has no archive */
    public BackupWatch backupWatch(String database) {
        choose(database);
        return backupWatches.get(database);
    }

    /** Null if no backups of the database are expected. Does not wait. */
    BackupStatus backupStatus(String database) {
        return Optional.ofNullable(backupWatches.get(database)).map(BackupWatch::state)
                .map(state -> new BackupStatus(state, settings.backup().maxAgeMs(), System.currentTimeMillis())).orElse(null);
    }

    /**
     * Compares the contents of a database with its file and the other servers, and reads its archive. Blocks.
     *
     * @param database null for all
     */
    public SortedMap<String, List<Check>> verify(String database) {
        if (database != null && !verifiers.containsKey(database)) {
            throw new AdministrationException(database + ": no such database on this server; to list them, run: understudy status");
        }
        SortedMap<String, List<Check>> checks = new TreeMap<>();
        verifiers.forEach((name, verifier) -> {
            if (database == null || database.equals(name)) {
                checks.put(name, Stream.concat(verifier.verify().stream(), checkArchive(archivers.get(name))).toList());
            }
        });
        return checks;
    }

    private static Stream<Check> checkArchive(Archiver archiver) {
        if (archiver == null) {
            return Stream.empty();
        }
        String lag = archiver.flush();
        List<String> faults = archiver.check();
        String gaps = Optional.ofNullable(archiver.window()).filter(window -> window.gaps() > 0)
                .map(_ -> ", but has gaps in which transactions are missing; to find them, run \"understudy log\" with a large --limit").orElse("");
        return !faults.isEmpty() ? faults.stream().map(fault -> new Check("archive", Check.Outcome.DIFFERENT,
                        "is damaged or incomplete, so some past states may not be restorable: " + fault + "; for advice, run: understudy status"))
                : Stream.of(new Check("archive", lag == null ? Check.Outcome.SAME : Check.Outcome.UNKNOWN,
                        lag == null ? "is intact" + gaps : "lags: " + lag + "; if it still lags when you verify again, run: understudy status"));
    }

    /** Does not wait. */
    HealthFacts.Audit facts(String database) {
        Archiver archiver = archivers.get(database);
        Verifier verifier = verifiers.get(database);
        return verifier == null ? HealthFacts.Audit.CLEAN : archiver == null ? new HealthFacts.Audit(null, null, List.of(), verifier.findings())
                : new HealthFacts.Audit(archiver.trouble(), archiver.window(), archiver.damage(), verifier.findings());
    }

    /** As {@link Verifier#othersLimits}. */
    Map<String, Long> othersLimits(String database) {
        Verifier verifier = verifiers.get(database);
        return verifier == null ? Map.of() : verifier.othersLimits();
    }

    /** After an operator's compaction, which may leave no transactions in the file for an archive to continue from. */
    void compacted() {
        verifiers.values().forEach(Verifier::fileRewritten);
        archivers.values().stream().filter(archiver -> archiver.trouble() == null).forEach(Archiver::flush);
    }

    /** The archive stays on the disk. */
    void remove(String database) {
        relayed.remove(database);
        Optional.ofNullable(verifiers.remove(database)).ifPresent(Verifier::close);
        Optional.ofNullable(archivers.remove(database)).ifPresent(Archiver::close);
        backupWatches.remove(database);
    }

    @Override
    public void close() {
        verifiers.keySet().forEach(this::remove);
    }
}
