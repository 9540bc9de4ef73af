package dev.understudy.server.metrics;

import dev.understudy.base.memory.Use;
import dev.understudy.base.vlog.LongWork;
import dev.understudy.data.monitor.TableVolume;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.transact.ObservedQueue;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.Observation;
import dev.understudy.server.assembly.ObservedDatabase;
import dev.understudy.server.assembly.ObservedTable;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The figures that are called after Understudy. */
final class OwnMetrics {
    private static final String DATABASE = "database";
    private static final String TABLE = "table";

    private final Administration server;

    OwnMetrics(Administration server) {
        this.server = server;
    }

    /** @param mayBrowse whether the reader may know about rows. The counters of a table give away its size too */
    void add(Scrape to, boolean mayBrowse) {
        Observation observation = server.observation();
        for (ObservedDatabase database : observation.databases()) {
            add(database, to);
            if (mayBrowse) {
                observation.tables(database.name()).forEach(table -> add(database.name(), table, to));
            }
            to.add("understudy_disk_wait_seconds", observation.diskWaitMs(database.name()) / 1e3, DATABASE, database.name());
        }
        for (CopyStatus copy : CopyStatus.all(server)) {
            to.add("understudy_role", 1, DATABASE, copy.database(), "role", copy.role());
            to.add("understudy_ready", copy.isReady(), DATABASE, copy.database());
            to.add("understudy_in_sync", copy.isInSync(), DATABASE, copy.database());
        }
        Map<String, HealthJudgement> health = server.health();
        health.forEach((database, judgement) -> add(database, judgement, to));
        server.shared().forEach(status -> add(status, to));
        server.clustering().states().forEach(cluster -> to.add("understudy_file_bytes", cluster.sizeBytes(), DATABASE, cluster.name()));
        List<LongWork.Progress> works = LongWork.all();
        to.add("understudy_work_percent", works.stream().mapToLong(LongWork.Progress::percent).min().orElse(100));
        to.add("understudy_work_remaining_seconds", works.stream().mapToLong(LongWork.Progress::remainingMs).max().orElse(0) / 1e3);
        observation.queues().forEach(queue -> add(queue, "", to));
        for (Use use : Use.values()) {
            to.add("understudy_memory_bytes", observation.budget().bytes(use), "use", use.word());
        }
        to.add("understudy_memory_budget_bytes", observation.budget().limitBytes());
        to.add("understudy_memory_data_limit_bytes", observation.budget().dataLimitBytes());
        to.add("understudy_memory_disconnects_total", observation.budget().evictions());
        to.add("understudy_sessions", observation.sessions().size());
        Instant expiry = observation.tls().certificateValidUntil();
        if (expiry != null) {
            to.add("understudy_certificate_expiry_seconds", expiry.getEpochSecond());
        }
    }

    private void add(ObservedDatabase database, Scrape to) {
        String name = database.name();
        to.add("understudy_commits_total", database.commits(), DATABASE, name);
        to.add("understudy_execute_seconds", database.timings().execute(), DATABASE, name);
        to.add("understudy_write_seconds", database.timings().write(), DATABASE, name);
        to.add("understudy_release_seconds", database.timings().release(), DATABASE, name);
        to.add("understudy_reply_seconds", database.timings().reply(), DATABASE, name);
        to.add("understudy_monitors", database.monitors(), DATABASE, name);
        to.add("understudy_monitor_resumed_total", database.statistics().resumed(), DATABASE, name);
        to.add("understudy_monitor_forgotten_total", database.statistics().forgotten(), DATABASE, name);
        to.add("understudy_monitor_dumps_total", database.statistics().dumps(), DATABASE, name);
        database.queues().forEach(queue -> add(queue, name, to));
        if (database.file() != null) {
            to.add("understudy_sync_seconds", database.file().syncs(), DATABASE, name);
            to.add("understudy_file_bytes", database.file().sizeBytes(), DATABASE, name);
            to.add("understudy_compacting", database.file().isCompacting(), DATABASE, name);
            to.add("understudy_file_failed", database.file().failure() != null, DATABASE, name);
            to.add("understudy_discarded_files", database.file().discarded(), DATABASE, name);
        }
    }

    /** Idle tables are reported too. Otherwise Prometheus would miss the first write to each. */
    private static void add(String database, ObservedTable table, Scrape to) {
        TableVolume volume = table.volume();
        to.add("understudy_table_writes_total", volume.writes(), DATABASE, database, TABLE, table.name());
        to.add("understudy_table_inserted_rows_total", volume.inserted(), DATABASE, database, TABLE, table.name());
        to.add("understudy_table_updated_rows_total", volume.updated(), DATABASE, database, TABLE, table.name());
        to.add("understudy_table_deleted_rows_total", volume.deleted(), DATABASE, database, TABLE, table.name());
        to.add("understudy_table_added_bytes_total", volume.addedBytes(), DATABASE, database, TABLE, table.name());
        to.add("understudy_table_removed_bytes_total", volume.removedBytes(), DATABASE, database, TABLE, table.name());
        to.add("understudy_table_rows", table.rows(), DATABASE, database, TABLE, table.name());
    }

    private static void add(ObservedQueue queue, String database, Scrape to) {
        boolean isBytes = queue.name().contains("bytes");
        String name = queue.name().replace(' ', '_');
        to.add(isBytes ? "understudy_queue_bytes" : "understudy_queue_items", queue.depth(), DATABASE, database, "queue", name);
        if (queue.limit() != ObservedQueue.NO_LIMIT) {
            to.add(isBytes ? "understudy_queue_limit_bytes" : "understudy_queue_limit_items", queue.limit(), DATABASE, database, "queue", name);
        }
    }

    static void add(String database, HealthJudgement judgement, Scrape to) {
        to.add("understudy_failover_ready", judgement.resilience().isReady(), DATABASE, database);
        to.add("understudy_health", judgement.health().ordinal(), DATABASE, database);
        for (Finding finding : judgement.findings()) {
            String[] subject = finding.subject().split(" ", 2);
            to.add("understudy_finding_severity", finding.health().ordinal(), DATABASE, database, "subject", subject[0], "name",
                    subject.length > 1 ? subject[1] : "");
        }
        if (judgement.archive() != null) {
            to.add("understudy_archive_bytes", judgement.archive().sizeBytes(), DATABASE, database);
            to.add("understudy_archive_start_seconds", judgement.archive().fromMs() / 1e3, DATABASE, database);
        }
        if (judgement.backup() != null) {
            to.add("understudy_archive_backup_age_seconds", judgement.backup().ageMs() / 1e3, DATABASE, database);
            to.add("understudy_archive_backup_max_age_seconds", judgement.backup().maxAgeMs() / 1e3, DATABASE, database);
        }
        if (judgement.backups() != HealthJudgement.UNKNOWN) {
            to.add("understudy_backups_in_sync", judgement.backups(), DATABASE, database);
        }
    }

    private static void add(DatabaseStatus status, Scrape to) {
        RoleStatus roleStatus = status.roleStatus();
        to.add("understudy_epoch", roleStatus.epoch().number(), DATABASE, status.database());
        if (roleStatus.epoch().number() > 0) {
            // A counter that began with 0 before the epoch is known would tell of promotions that were long ago.
            to.add("understudy_promotions_total", roleStatus.epoch().number(), DATABASE, status.database());
        }
        if (status.knowsOthers() && !roleStatus.isActive()) {
            to.add("understudy_backups_in_sync", Math.max(0, roleStatus.register().inSync().size() - 1), DATABASE, status.database());
        }
        for (FollowerStatus follower : roleStatus.followers()) {
            if (follower.lagRecords() >= 0) {
                to.add("understudy_follower_lag_records", follower.lagRecords(), DATABASE, status.database(), "server", follower.id().name());
            }
            if (follower.lagMs() >= 0) {
                to.add("understudy_follower_lag_seconds", follower.lagMs() / 1e3, DATABASE, status.database(), "server", follower.id().name());
            }
        }
    }
}
