package dev.understudy.cli.migrate;

import dev.understudy.cli.FatalException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.configuration.ArchiveSettings;
import dev.understudy.serve.timeline.Timeline;
import dev.understudy.store.archive.ArchiveBackup;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.ArchiveLimits;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Gives the member of a new, empty cluster a copy of a recorder's archive, which it continues after a gap. The recorder may keep running. */
final class ArchiveHandover {
    private static final String OPTION = "--archive";

    private ArchiveHandover() {}

    /**
     * Restarts the instance. Its own archive so far is renamed.
     *
     * @param source the old cluster
     */
    static void adopt(Target target, String source, String database, Path recorded) {
        Path archive = directory(target, database);
        long stamp = System.currentTimeMillis();
        Path copy = archive.resolveSibling(archive.getFileName() + ".copy-" + stamp);
        try {
            Timeline timeline = Timeline.of(recorded);
            timeline.requireDatabase(database);
            requireSharedRow(target, source, database, timeline.sampleRows());
            List<String> faults = ArchiveBackup.run(recorded, copy, false).faults();
            if (!faults.isEmpty()) {
                throw new ArchiveException(faults.getFirst());
            }
            try (Stream<Path> files = Files.walk(copy)) {
                // The directory comes last, so that the service's user cannot replace a file meanwhile.
                files.toList().reversed().forEach(target.account::own);
            }
            target.systemctl("stop", target.unit());
            try {
                if (Files.exists(archive)) {
                    Files.move(archive, archive.resolveSibling(archive.getFileName() + ".replaced-" + stamp));
                }
                Files.move(copy, archive);
            } finally {
                target.systemctl("start", target.unit());
            }
        } catch (ArchiveException | IOException e) {
            throw new FatalException("nothing was migrated: cannot take over the archive " + recorded + ": "
                    + (e instanceof IOException io ? IoErrors.reason(io) : e.getMessage()), e);
        } finally {
            target.programs.succeeds(List.of("rm", "-rf", "--", copy.toString()));
        }
    }

    /** Otherwise a later undo or restore would write another site's rows. An archive does not name its cluster. */
    private static void requireSharedRow(Target target, String source, String database, Map<String, UuidAtom> samples) {
        String select = "[\"%s\",{\"op\":\"select\",\"table\":\"%s\",\"columns\":[\"_uuid\"],\"where\":[[\"_uuid\",\"==\",[\"uuid\",\"%s\"]]]}]";
        if (!samples.isEmpty() && samples.entrySet().stream().noneMatch(row -> target.client("transact", source,
                select.formatted(database, row.getKey(), row.getValue())).getFirst().startsWith("[{\"rows\":[{"))) {
            throw new ArchiveException("the old cluster lacks its rows, so it is another cluster's or is outdated; give the current archive of its recorder");
        }
    }

    private static Path directory(Target target, String database) {
        String option = target.arguments().stream().filter(word -> word.equals(OPTION) || word.startsWith(OPTION + "=")).reduce((_, last) -> last)
                .orElseThrow(() -> new FatalException("--history needs an archive; add --archive to " + target.configuration + ", and restart the instance"));
        Path parent = option.equals(OPTION) ? null : Path.of("/").resolve(option.substring(OPTION.length() + 1));
        return new ArchiveSettings(parent, ArchiveLimits.DEFAULT).directoryOf(database, target.database);
    }
}
