package dev.understudy.serve.configuration;

import dev.understudy.store.archive.BackupPlace;
import java.util.concurrent.TimeUnit;

/**
 * Where the backups of a server's archives belong, and how old the last good one may be.
 *
 * @param destination null if none is configured
 */
public record BackupSettings(BackupPlace destination, long maxAgeMs) {
    /** The timer has had four attempts by then. */
    public static final BackupSettings DEFAULT = new BackupSettings(null, TimeUnit.HOURS.toMillis(1));
}
