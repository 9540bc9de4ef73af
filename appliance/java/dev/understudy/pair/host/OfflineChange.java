package dev.understudy.pair.host;

import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.pair.peering.SchemaSum;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.transact.DatabaseOwner;
import dev.understudy.serve.transact.ServedDatabase;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.Position;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.TransactionVisitor;
import dev.understudy.store.storage.DatabaseFile;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What was done to the file of a database that several servers have while this server did not run, as happens when it is upgraded: the file may have been
 * compacted, or converted to another schema, by tools that keep its place in the common history, or by Open vSwitch's, which do not.
 */
final class OfflineChange {
    private static final Logger LOG = LoggerFactory.getLogger("failover");
    /** How many records a file has that was written anew, and not written to since: its schema, and its contents. */
    private static final int ANEW_RECORDS = 2;

    /** What identifies the schema of before; null when the file was not converted, or that counts no more. */
    private volatile String before;
    private final DatabaseSchema after;

    /** Where the file ended, if it was restored and this server has not been active since; else null. */
    private volatile Position restored;

    private OfflineChange(String before, DatabaseSchema after) {
        this.before = before;
        this.after = after;
    }

    /**
     * Finds out what was done to a file that was just opened, and gives it back its place in the common history if it has lost it.
     *
     * @throws OvsdbException when the file holds another database than the one that the facts are about
     */
    static OfflineChange find(Path path, DatabaseFile file, FactsFile facts, LongSupplier dateMs) {
        FactsFile.Stopped stopped = facts.takeStopped();
        DatabaseSchema schema = file.database().schema();
        String remembered = facts.database();
        if (remembered != null && !remembered.equals(schema.name())) {
            throw new OvsdbException(ErrorTag.OVSDB_ERROR, path + " holds the database " + schema.name() + ", but " + facts.path() + " belongs to " + remembered
                    + "; restore the database file of " + remembered + ", or rename the new database file");
        }
        OfflineChange change = new OfflineChange(stopped == null || stopped.schema().equals(SchemaSum.of(schema)) ? null : stopped.schema(), schema);
        Position last = stopped != null ? stopped.position() : facts.facts() == null ? null : facts.facts().committed();
        boolean isRestored = last != null && file.position().index() > 0 && file.position().index() < last.index();
        if (last != null && !file.position().lineage().equals(last.lineage()) && file.recordCount() == ANEW_RECORDS) {
            isRestored = isRestored(path, stopped == null ? 0 : stopped.dateMs())
                    || stopped != null && stopped.contents().contradicts(ColumnSums.of(file.database().snapshot()));
            if (stopped != null || isRestored) {
                place(file, facts, last, isRestored, dateMs);
            }
        }
        change.restored = isRestored ? file.position() : null;
        return change;
    }

    /**
     * Refuses a forced promotion that would seem to restore a file, although another server's data has replaced that. Without an active server it refuses
     * only once, since the operator may need the promotion anyway.
     */
    Optional<RequestOutcome> refuseForce(RoleStatus status) {
        Position start = restored;
        if (start == null || start.equals(status.last()) || status.role() != RoleStatus.Role.BACKUP) {
            return Optional.empty();
        }
        restored = status.isFollowing() ? start : null;
        return Optional.of(new RequestOutcome(false, "not promoted: the data of the active server has replaced the restored file. To restore, stop all data "
                + "servers before you install the file. To keep the present data, "
                + (status.isFollowing() ? "run: understudy switchover" : "repeat this command")));
    }

    /** Makes it possible to find out at the next start. */
    static void remember(DatabaseFile file, FactsFile facts, boolean isLoaded) {
        try {
            if (facts.facts() != null) {
                boolean counts = isLoaded && facts.wasActive() && file.applied().equals(file.position());
                facts.save(new FactsFile.Stopped(file.position(), SchemaSum.of(file.database().schema()), System.currentTimeMillis(),
                        counts ? ColumnSums.of(file.database().snapshot()) : ColumnSums.NONE));
            }
        } catch (OvsdbException e) {
            LOG.warn("cannot save the shutdown position, so the next start may not recognize an offline compaction or conversion: {}"
                    + "; check the disk and its free space", e.getMessage());
        }
    }

    /**
     * The server that was active has what counts, so the history goes on there; a backup has nothing of its own, and takes a copy. A restored file gets a
     * place too, so that the others accept it after a promotion by force, but it counts as a loss until then.
     */
    private static void place(DatabaseFile file, FactsFile facts, Position last, boolean isRestored, LongSupplier dateMs) {
        String name = file.database().schema().name();
        if (!facts.wasActive() && !isRestored) {
            LOG.info("{}: another program rewrote the file while this server was stopped; a full copy from the active server will replace it"
                    + "; to keep such a change, make it on the active server", name);
            facts.setMirror(true);
            return;
        }
        Position next = new Position(last.lineage(), last.index() + 1, file.position().id());
        try {
            if (isRestored) {
                facts.save(facts.facts().withLoss(true));
            }
            file.beginInstall(file.database(), next, "rewritten by another program", dateMs.getAsLong()).run();
            if (isRestored) {
                LOG.warn("{}: the file is a restored backup or an older copy, and may lack transactions that this server had, up to record {}"
                        + "; a backup in this state is promoted only by force until it has caught up; for advice, run: understudy status", name, last.index());
            } else {
                LOG.warn("{}: another program rewrote the file while this server was stopped; this server was active last, so the new contents "
                        + "continue its history after record {}, and the other servers will take a full copy", name, last.index());
            }
        } catch (OvsdbException e) {
            LOG.error("{}: cannot record the replication position in the database file, which another program rewrote: {}"
                    + "; check the disk and its free space", name, e.getMessage());
        }
    }

    /** Whether the contents came from "ovsdb-client backup", or were written before the server stopped. A compaction of the server's file is neither. */
    private static boolean isRestored(Path path, long stoppedMs) {
        var contents = new TransactionVisitor() {
            private long dateMs;
            private boolean isBackup;

            @Override
            public void date(long time) {
                dateMs = time;
            }

            @Override
            public void comment(String comment) {
                isBackup = comment != null && comment.contains("ovsdb-client backup");
            }
        };
        try (RecordFile records = RecordFile.open(path, EnumSet.of(FileKind.STANDALONE))) {
            boolean hasSchema = records.next();
            if (hasSchema && records.next()) {
                records.visit(contents);
            }
        }
        return contents.isBackup || contents.dateMs < stoppedMs;
    }

    /**
     * Converts a database as its file was, if it has the schema of before again because the server that was active then had it. To be called when this server
     * is the active one; only the first time counts, since whoever brings back that schema later means it.
     *
     * @param owner is told when that is done
     */
    void redo(DatabaseHost host, DatabaseOwner owner) {
        ServedDatabase served = host.served();
        String expected = before;
        before = null;
        restored = null;
        if (expected == null || !expected.equals(SchemaSum.of(served.schema()))) {
            return;
        }
        host.convert(served, after, converted -> {
            owner.replaced(served, converted);
            return CompletableFuture.completedFuture(null);
        }).exceptionally(failure -> {
            LOG.error("{}: cannot repeat the offline conversion to schema version {}: {}"
                    + "; convert it online with: ovsdb-client convert", served.name(), after.version(), failure.getCause().getMessage());
            return null;
        });
    }
}
