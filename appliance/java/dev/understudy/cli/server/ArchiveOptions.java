package dev.understudy.cli.server;

import dev.understudy.base.vlog.PlainText;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Option;
import dev.understudy.serve.configuration.ArchiveSettings;
import dev.understudy.serve.configuration.BackupSettings;
import dev.understudy.serve.timeline.TimeText;
import dev.understudy.store.archive.ArchiveLimits;
import dev.understudy.store.archive.BackupPlace;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The options that turn the archive on, limit it, and say where its backups belong. */
final class ArchiveOptions {
    private static final Pattern SIZE = Pattern.compile("(\\d{1,6})([KMGT])(?:I?B)?");
    private static final int UNIT_BITS = 10;

    private boolean isOn;
    private String directory;
    private ArchiveLimits limits = ArchiveLimits.DEFAULT;
    private boolean hasLimits;
    private BackupSettings backup = BackupSettings.DEFAULT;
    private boolean hasBackup;

    List<Option> options() {
        return Stream.of(Option.optional("archive", this::turnOn), Option.required("archive-max-age", this::setAge),
                Option.required("archive-max-size", this::setSize), Option.required("backup-to", this::setDestination),
                Option.required("backup-max-age", this::setBackupAge)).map(Option::yielding).toList();
    }

    private void turnOn(String value) {
        if ("".equals(value)) {
            throw new FatalException("--archive=: the directory name is empty");
        }
        isOn = true;
        directory = value;
    }

    /** Turns the archive on, in its default directory unless an option names another. */
    void require() {
        isOn = true;
    }

    private void setAge(String value) {
        limits = new ArchiveLimits(spanMs("--archive-max-age", value), limits.sizeBytes());
        hasLimits = true;
    }

    private static long spanMs(String option, String value) {
        if (TimeText.spanMs(value) <= 0) {
            throw new FatalException(option + "=" + value + ": must be a duration, such as 12h or 30d");
        }
        return TimeText.spanMs(value);
    }

    /** A relative path is more likely a remote without its colon. */
    private void setDestination(String value) {
        BackupPlace destination = new BackupPlace(value);
        if (!destination.isNamedRemote() && !value.startsWith("/") || !value.codePoints().allMatch(PlainText::isPlain)) {
            throw new FatalException("--backup-to=" + value + ": must be an absolute directory, or REMOTE:PATH with a remote from rclone's configuration");
        }
        backup = new BackupSettings(destination, backup.maxAgeMs());
        hasBackup = true;
    }

    private void setBackupAge(String value) {
        backup = new BackupSettings(backup.destination(), spanMs("--backup-max-age", value));
        hasBackup = true;
    }

    private void setSize(String value) {
        Matcher size = SIZE.matcher(value.toUpperCase(Locale.ROOT));
        long bytes = size.matches() ? Long.parseLong(size.group(1)) << UNIT_BITS * (1 + "KMGT".indexOf(size.group(2))) : 0;
        if (bytes < ArchiveLimits.SIZE_MIN_BYTES) {
            throw new FatalException("--archive-max-size=" + value + ": must be a whole number of up to 6 digits with K, M, G or T, at least "
                    + (ArchiveLimits.SIZE_MIN_BYTES >> UNIT_BITS) + "K, such as 500M or 10G");
        }
        limits = new ArchiveLimits(limits.ageMs(), bytes);
        hasLimits = true;
    }

    /** Null if there is to be no archive. */
    ArchiveSettings settings(UnaryOperator<String> lasting) {
        if (hasLimits && !isOn) {
            throw new FatalException("--archive-max-age and --archive-max-size need --archive");
        } else if (hasBackup && !isOn) {
            throw new FatalException("--backup-to and --backup-max-age need --archive, because a backup is a copy of the archive");
        }
        return isOn ? new ArchiveSettings(directory == null ? null : Path.of(lasting.apply(directory)), limits, backup) : null;
    }
}
