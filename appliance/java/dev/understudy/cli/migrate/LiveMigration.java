package dev.understudy.cli.migrate;

import dev.understudy.cli.ControlClient;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.TextFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Replaces a running standalone server: the instance follows it, the server's remotes are closed, the copies are compared, and the instance takes over. */
final class LiveMigration {
    private static final Duration FOLLOW_LIMIT = Duration.ofMinutes(10);
    private static final int COMPARE_LIMIT_ATTEMPTS = 20;

    private final Target target;
    private final ControlClient old;
    /** A socket of the old server that stays open when its other remotes are closed. */
    private final Path privateSocket;
    /** Null if the migration creates the instance. */
    private final RecorderHandover recorder;

    LiveMigration(Target target, Path control) {
        this.target = target;
        this.old = Target.controlOf(control.toString());
        this.privateSocket = control.resolveSibling("understudy-" + target.name + ".sock");
        this.recorder = RecorderHandover.isRecorder(target) ? new RecorderHandover(target) : null;
    }

    void run() {
        if (recorder == null) {
            target.checkUnused();
        }
        String database = soleDatabase();
        OldService service = OldService.of(target, new OtherProcess(old));
        List<String> remotes = old.ask("ovsdb-server/list-remotes");
        SocketHandover sockets = SocketHandover.from(target, old, remotes);
        old.ask("ovsdb-server/add-remote", "punix:" + privateSocket);
        target.attempt(() -> {
            follow(database, sockets.otherRemoteOptions());
            takeOver(database, remotes);
        }, () -> {
            // Both must never accept writes.
            if (recorder == null) {
                target.programs.succeeds(List.of("systemctl", "stop", target.unit()));
            } else {
                recorder.stop();
            }
            boolean isServing = Target.restoreRemotes(old, remotes);
            old.attempt("ovsdb-server/remove-remote", "punix:" + privateSocket);
            Optional.ofNullable(recorder).ifPresentOrElse(RecorderHandover::resume, target::discard);
            Target.warn(isServing ? "nothing was changed; the old server continues to serve the database" : "the old server's database is unchanged");
        });
        // The instance may have acknowledged writes by now, so nothing below is rolled back.
        TextFiles.write(target.configuration, TextFiles.read(target.configuration).stream().filter(line -> !line.startsWith("--sync-from=")).toList());
        target.control.ask("ovsdb-server/set-active-ovsdb-server", "");
        target.systemctl("enable", "--quiet", target.unit());
        old.attempt("ovsdb-server/remove-remote", "punix:" + privateSocket);
        sockets.link();
        service.retire();
        target.awaitRemotes();
        System.out.printf("""
                %s serves %s, with every acknowledged write.
                To go back, run 'understudy migrate %s --back-to=NEW_FILE', unmask the old service, and start it on that file.
                """, target.unit(), database, target.name);
    }

    private String soleDatabase() {
        List<String> databases = Target.databases(old);
        if (databases.isEmpty()) {
            throw new FatalException(old.target() + ": the server has no database to migrate; check that --control names the right server");
        } else if (databases.size() > 1) {
            throw new FatalException("the server has several databases (" + String.join(" ", databases) + "): move each to a server of its own first");
        } else if (old.attempt("cluster/status", databases.getFirst())) {
            throw new FatalException(databases.getFirst() + " is a clustered database; to migrate it, see /usr/share/doc/understudy/migration-cluster.md");
        }
        return databases.getFirst();
    }

    private void follow(String database, List<String> remoteOptions) {
        String source = "unix:" + privateSocket;
        target.programs.ask(List.of("chgrp", "understudy", privateSocket.toString()));
        target.programs.ask(List.of("chmod", "g+rw", privateSocket.toString()));
        if (recorder == null) {
            create(source, database);
        } else {
            recorder.release(source, database);
        }
        TextFiles.append(target.configuration, remoteOptions);
        new TlsHandover(target, old, source).adopt();
        TextFiles.append(target.configuration, List.of("--sync-from=" + source));
        System.out.println("starting " + target.unit() + ", which copies the database from the server at " + old.target());
        target.systemctl("start", target.unit());
        target.await(FOLLOW_LIMIT, "the instance did not start replicating in time; see /var/log/understudy/" + target.name + ".log",
                () -> target.control.ask("ovsdb-server/sync-status").stream().anyMatch(line -> line.contains("replicating")));
    }

    private void create(String source, String database) {
        Path schema = target.database.resolveSibling("." + target.name + ".ovsschema");
        try {
            TextFiles.write(schema, target.client("get-schema", source, database));
            target.tool("create", target.database.toString(), schema.toString());
        } finally {
            TextFiles.delete(schema);
        }
        target.adoptDatabase();
        TextFiles.write(target.configuration, List.of("# Instance " + target.name + ", which took the place of the server at " + old.target()
                + ". One option of ovsdb-server(1) a line, without quotes."));
    }

    /** Writes pause from here on, for as long as two dumps take. */
    private void takeOver(String database, List<String> remotes) {
        remotes.forEach(remote -> old.ask("ovsdb-server/remove-remote", remote));
        for (int attempts = 1; !digest(privateSocket, database).equals(digest(target.socket, database)); attempts++) {
            target.checkpoint();
            if (attempts == COMPARE_LIMIT_ATTEMPTS) {
                throw new FatalException("the instance's copy still differs from the old server's after " + attempts
                        + " comparisons; look for replication errors in /var/log/understudy/" + target.name + ".log, then run the command again");
            }
        }
        target.checkpoint();
        target.control.ask("ovsdb-server/disconnect-active-ovsdb-server");
    }

    /** Independent of the order of the rows. */
    private BigInteger digest(Path socket, String database) {
        try {
            Process dump = new ProcessBuilder(target.clientCommand("dump", "unix:" + socket, database)).redirectError(ProcessBuilder.Redirect.INHERIT).start();
            MessageDigest hash = MessageDigest.getInstance("SHA-256");
            try (BufferedReader output = dump.inputReader()) {
                BigInteger sum = output.lines().map(line -> new BigInteger(1, hash.digest(line.getBytes(StandardCharsets.UTF_8))))
                        .reduce(BigInteger.ZERO, BigInteger::add);
                if (dump.onExit().join().exitValue() != 0) {
                    throw new FatalException("cannot read the database of " + (socket.equals(privateSocket) ? "the old server" : target.unit())
                            + " to compare the copies: 'ovsdb-client dump' failed or took over " + Target.CLIENT_LIMIT_SECONDS
                            + " s; check that server's log, or stop the old server and migrate its file with --from");
                }
                return sum;
            }
        } catch (IOException | NoSuchAlgorithmException e) {
            throw new FatalException("cannot run ovsdb-client to compare the old and the new database: " + e.getMessage(), e);
        }
    }
}
