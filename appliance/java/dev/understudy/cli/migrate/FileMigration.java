package dev.understudy.cli.migrate;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.TextFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Copies the file of a stopped server to a new instance, or the instance's database to a file. */
final class FileMigration {
    private FileMigration() {}

    static void toInstance(Target target, Path file) {
        target.checkUnused();
        if (!Files.isReadable(file)) {
            throw new FatalException("--from=" + file + ": no such file, or it is not readable");
        }
        OldService service = OldService.of(target, file);
        service.checkStopped();
        target.attempt(() -> {
            if (target.isClustered(file)) {
                target.tool("cluster-to-standalone", target.database.toString(), file.toString());
            } else {
                target.tool("compact", file.toString(), target.database.toString());
            }
            target.checkpoint();
            target.adoptDatabase();
            TextFiles.write(target.configuration,
                    List.of("# Instance " + target.name + ", from " + file + ". One option of ovsdb-server(1) a line, without quotes."));
        }, target::discard);
        service.retire();
        System.out.println("Copied " + file + " to " + target.database + " as a standalone database. The old server's options were not copied. "
                + "Add its remotes (such as --remote=ptcp:PORT) and any TLS options to " + target.configuration
                + ", then run: systemctl enable --now " + target.unit());
    }

    static void fromInstance(Target target, Path file) {
        if (SocketHandover.isSocket(file)) {
            throw new FatalException(file + " is a socket, but " + target.name + " is not a cluster member; give --back-to the name of a new database file");
        } else if (Files.exists(file)) {
            throw new FatalException(file + " already exists; move it away or choose another file");
        } else if (!Files.isDirectory(file.getParent())) {
            throw new FatalException("cannot write " + file + ": its directory does not exist; create it first");
        } else if (!Files.exists(target.database)) {
            throw new FatalException(target.database + " does not exist; check the instance name (only a database at this default path can be migrated)");
        }
        boolean wasActive = target.programs.succeeds(List.of("systemctl", "is-active", "--quiet", target.unit()));
        target.attempt(() -> {
            target.systemctl("stop", target.unit());
            target.tool("compact", target.database.toString(), file.toString());
            target.checkpoint();
        }, () -> {
            if (wasActive) {
                target.systemctl("start", target.unit());
                Target.warn("nothing was changed; the instance is running again");
            }
            TextFiles.delete(file);
        });
        target.systemctl("disable", target.unit());
        new SocketHandover(target, List.of()).forget();
        System.out.println(target.unit() + " is stopped and disabled. Start Open vSwitch's ovsdb-server on " + file
                + "; if its service is masked, unmask it first. " + target.database + " was kept.");
    }
}
