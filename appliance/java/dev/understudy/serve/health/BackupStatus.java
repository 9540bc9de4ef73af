package dev.understudy.serve.health;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.group.Health;
import dev.understudy.serve.role.Remedy;
import dev.understudy.store.archive.BackupState;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** The scheduled backups of an archive, as of a moment. */
public record BackupStatus(BackupState state, long maxAgeMs, long nowMs) {
    /** Before the first good backup, the time since backups are expected. A date in the future counts as a distance too, so it cannot hide a stopped timer. */
    public long ageMs() {
        return Math.abs(nowMs - (hasGood() ? state.goodMs() : state.sinceMs()));
    }

    private boolean hasGood() {
        return state.goodMs() > 0;
    }

    Optional<Finding> finding() {
        Remedy end = state.destination().isEmpty() ? Remedy.of("if you no longer want backups", "understudy", "backup", "--forget", "-t", "INSTANCE")
                : Remedy.NONE;
        Remedy timer = Remedy.of("check the timer, and start it", "systemctl", "enable", "--now", "understudy-backup@INSTANCE.timer").then(end);
        boolean isOverdue = ageMs() > maxAgeMs;
        if (!state.failure().isEmpty()) {
            return Optional.of(new Finding(FindingCode.BACKUP_FAILED, Health.DEGRADED, "the last backup of the archive failed: " + state.failure(),
                    Remedy.of("remove the cause, then run", "systemctl", "start", "understudy-backup@INSTANCE").then(end)));
        } else if (!hasGood()) {
            return Optional.of(new Finding(FindingCode.BACKUP_MISSING, isOverdue ? Health.DEGRADED : Health.GOOD,
                    "the archive has not been backed up to " + state.destination() + " yet", timer));
        }
        return !isOverdue ? Optional.empty() : Optional.of(new Finding(FindingCode.BACKUP_OVERDUE, Health.DEGRADED,
                "the last good backup of the archive is from " + goodDate() + ", and --backup-max-age is " + span(maxAgeMs), timer));
    }

    private Instant goodDate() {
        return Instant.ofEpochMilli(state.goodMs()).truncatedTo(ChronoUnit.SECONDS);
    }

    /** Such as {@code 1h30m}. */
    private static String span(long ms) {
        return Duration.ofSeconds(ms / 1_000).toString().substring("PT".length()).replace('H', 'h').replace('M', 'm').replace('S', 's');
    }

    /** For a status. */
    public String line() {
        return hasGood() ? "  last good backup: " + span(ageMs()) + " ago, at " + goodDate() + ", in " + PlainText.line(state.place()) + "\n" : "";
    }

    /** Writes the member {@code archive_backup} of a JSON object. */
    public void write(JsonWriter out) {
        out.name("archive_backup").beginObject().name("good_ms").value(state.goodMs()).name("age_ms").value(ageMs()).name("max_age_ms").value(maxAgeMs)
                .name("place").value(state.place()).name("failure").value(state.failure()).endObject();
    }
}
