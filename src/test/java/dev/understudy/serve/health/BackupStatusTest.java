package dev.understudy.serve.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.understudy.serve.timeline.BackupWatch;
import dev.understudy.store.archive.BackupState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a server concludes from the results of backups, on a simulated clock. Each {@link #start} is a restart. */
class BackupStatusTest {
    private static final long MAX_AGE_MS = 3_600_000;
    private static final HealthJudgement READY = new HealthJudgement(true, true, 1, List.of(), new Resilience(true, "survives"), null);

    @TempDir
    Path archive;

    private long nowMs = 10 * MAX_AGE_MS;

    private BackupWatch start(String destination) {
        return new BackupWatch(archive, destination, () -> nowMs, Runnable::run);
    }

    /** Also checks that nothing but the findings is affected. */
    private String verdict(BackupWatch watch) {
        HealthJudgement judgement = READY.withBackup(new BackupStatus(watch.state(), MAX_AGE_MS, nowMs));
        assertEquals(READY, judgement.withBackup(null));
        return judgement.health().word() + judgement.findings().stream().map(Finding::code).toList();
    }

    private void succeed(BackupWatch watch) throws IOException {
        watch.report(state -> state.succeeded(nowMs, "there", ""));
    }

    @Test
    void restartsDoNotPostponeTheFirstBackup() throws IOException {
        assertEquals("ok[BACKUP_MISSING]", verdict(start("a:")));
        nowMs += MAX_AGE_MS + 1;
        assertEquals("degraded[BACKUP_MISSING]", verdict(start("a:")));
        succeed(start("a:"));
        assertEquals("ok[]", verdict(start("a:")));
        assertEquals("ok[BACKUP_MISSING]", verdict(start("b:")));
        assertNull(start("").state());
    }

    @Test
    void aTimerIsWatchedFromItsFirstRunUntilItIsForgotten() throws IOException {
        assertNull(start("").state());
        succeed(start(""));
        nowMs += MAX_AGE_MS + 1;
        assertEquals("degraded[BACKUP_OVERDUE]", verdict(start("")));
        start("").forget();
        assertNull(start("").state());
    }

    @Test
    void aFailureLastsUntilTheNextSuccessAndKeepsTheAge() throws IOException {
        succeed(start(""));
        nowMs += 90_000;
        start("").report(state -> state.failed("no \"room\"\n"));
        assertEquals("degraded[BACKUP_FAILED]", verdict(start("")));
        assertEquals("  last good backup: 1m30s ago, at 1970-01-01T10:00:00Z, in there\n", new BackupStatus(start("").state(), MAX_AGE_MS, nowMs).line());
        succeed(start(""));
        assertEquals("ok[]", verdict(start("")));
    }

    @Test
    void neitherAClockThatWentBackNorADamagedRecordEndsTheWatch() throws IOException {
        succeed(start(""));
        nowMs -= 2 * MAX_AGE_MS;
        assertEquals("degraded[BACKUP_OVERDUE]", verdict(start("")));
        Files.writeString(archive.resolve("backup-state"), "{");
        assertEquals("degraded[BACKUP_FAILED]", verdict(start("")));
    }

    @Test
    void theStoredExampleOpens() throws IOException {
        assertEquals(new BackupState("offsite:site1", 1_000, 2_000, "offsite:site1/nb1/D", "", "no room"),
                BackupState.read(Path.of("src/test/resources/stored/archive-version-2")));
    }

    @Test
    void theStateIsStoredOnceTheArchiveExists() throws IOException {
        Path later = archive.resolve("later");
        BackupWatch watch = new BackupWatch(later, "a:", () -> nowMs, Runnable::run);
        Files.createDirectory(later);
        assertEquals(watch.state(), BackupState.read(later));
    }
}
