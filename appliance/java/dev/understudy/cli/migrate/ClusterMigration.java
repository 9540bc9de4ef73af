package dev.understudy.cli.migrate;

import dev.understudy.cli.ControlClient;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.TextFiles;
import dev.understudy.store.disk.FilePaths;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Moves a database and its clients to an empty cluster on the same hosts. One of the two clusters is Open vSwitch's.
 *
 * <p>The first host does everything that could lose a write. It removes the other members from the old cluster, so that only its own server can
 * acknowledge writes there. The other hosts only move their remotes.
 */
final class ClusterMigration {
    private static final Duration KICK_LIMIT = Duration.ofSeconds(30);
    private static final Duration ELECTION_LIMIT = Duration.ofSeconds(5);
    /** Our members learn of their removal by asking, once a second, so the last one has to stay for a while. It serves clients meanwhile. */
    private static final Duration DEPARTURE_TIME = Duration.ofSeconds(3);
    private static final Pattern OTHER_MEMBER = Pattern.compile("(?!.*\\(self\\)) {4}.* at ([^)]*)\\).*");
    private static final String LEADER = "Role: leader";
    /** Lines of cluster/status. A member whose removal is not committed could come back. */
    private static final List<String> SETTLED_LEADER = List.of(LEADER, "Entries not yet committed: 0", "Entries not yet applied: 0");
    private static final String SOURCE_SUFFIX = ".migrate-from";
    private static final String COPY_HINT = "; find the cause in the error above or in the servers' logs, fix it, and run the command again";

    private final Target target;
    private final ControlClient source;
    private final ControlClient destination;
    /** Sockets for the migration alone. */
    private final Path sourceSocket;
    private final Path destinationSocket;
    private final String database;
    private final List<String> remotes;
    private final SocketHandover sockets;
    private boolean hasKicked;
    /** The archive that the instance is to continue; or null. */
    private Path history;

    private ClusterMigration(Target target, Path otherControl, boolean isToInstance) {
        this.target = target;
        ControlClient other = Target.controlOf(otherControl.toString());
        source = isToInstance ? other : target.control;
        destination = isToInstance ? target.control : other;
        sourceSocket = (isToInstance ? otherControl : target.socket).resolveSibling(target.name + SOURCE_SUFFIX);
        destinationSocket = (isToInstance ? target.socket : otherControl).resolveSibling(target.name + ".migrate-to");
        database = Target.databases(destination).stream().findFirst()
                .orElseThrow(() -> new FatalException("the new server (" + destination.target() + ") has no database; start it as a member of the new, "
                        + "empty cluster first; see /usr/share/doc/understudy/migration-cluster.md"));
        if (!Target.databases(source).stream().allMatch(database::equals)) {
            throw new FatalException("the old server (" + source.target() + ") has " + String.join(", ", Target.databases(source))
                    + ", but the new one has " + database + "; both must serve only the same database, so check the instance name and the control socket");
        }
        remotes = source.ask("ovsdb-server/list-remotes").stream().filter(remote -> !remote.endsWith(SOURCE_SUFFIX)).toList();
        sockets = isToInstance ? SocketHandover.from(target, other, remotes) : new SocketHandover(target, remotes);
    }

    /** @param history a recorder's archive; or null */
    static void toInstance(Target target, Path control, Path history) {
        ClusterMigration migration = new ClusterMigration(target, control, true);
        OldService service = OldService.of(target, new OtherProcess(migration.source));
        migration.history = history;
        migration.run();
        migration.sockets.link();
        TextFiles.append(target.configuration, migration.sockets.otherRemoteOptions());
        service.retire();
        target.awaitRemotes();
        System.out.println(target.unit() + " serves " + migration.database + ". Repeat this on any remaining hosts.");
    }

    static void fromInstance(Target target, Path control) {
        ClusterMigration migration = new ClusterMigration(target, control, false);
        migration.run();
        migration.sockets.returnTo(migration.destination);
        target.systemctl("disable", "--now", target.unit());
        System.out.println(target.unit() + " is stopped and disabled, and the server at " + control + " serves " + migration.database
                + ". Repeat this on any remaining hosts. Before that server restarts, make sure that its command line has its Unix sockets"
                + (migration.sockets.otherRemotes().isEmpty() ? "." : " and these options:"));
        migration.sockets.otherRemoteOptions().forEach(System.out::println);
        System.err.println("Running clients reject the new cluster as stale, because its log index is lower. Restart them or, for each OVN daemon, run: "
                + "ovn-appctl -t DAEMON sb-cluster-state-reset (nb-cluster-state-reset for the northbound database)");
    }

    private void run() {
        try {
            destination.ask("ovsdb-server/add-remote", "punix:" + destinationSocket);
            boolean isFirstHost = !Target.databases(source).isEmpty();
            if (isFirstHost) {
                moveDatabase();
            } else if (isDestinationEmpty()) {
                throw new FatalException("the old server (" + source.target() + ") has no database, and the new cluster is still empty; check that this is "
                        + "the right server, and run this command first on the host that leads Open vSwitch's cluster");
            } else if (history != null) {
                throw new FatalException("--history works only on the first host, before the database has moved; repeat the command without it");
            } else {
                prepareTls(destinationSocket);
                target.checkpoint();
            }
            target.attempt(() -> {
                if (isFirstHost) {
                    removeFromSource("db", database);
                } else {
                    remotes.forEach(remote -> removeFromSource("remote", remote));
                }
                sockets.otherRemotes().forEach(remote -> destination.ask("ovsdb-server/add-remote", remote));
            }, () -> Target.warn("the database has moved, but the new server may not listen on all of the old server's remotes (" + String.join(" ", remotes)
                    + "). Stop and mask the old server. Add those remotes, except Unix sockets, to the new server's options, and restart it. "
                    + "Point local clients at the new server's own socket"));
        } finally {
            source.attempt("ovsdb-server/remove-remote", "punix:" + sourceSocket);
            destination.attempt("ovsdb-server/remove-remote", "punix:" + destinationSocket);
        }
    }

    private void moveDatabase() {
        if (!leads(source == target.control ? destination : source)) {
            throw new FatalException("the local Open vSwitch member is not the leader; begin on the host that leads Open vSwitch's cluster");
        } else if (!isDestinationEmpty()) {
            throw new FatalException("the new cluster is not empty. If the database has moved already, stop and mask the old server"
                    + "; otherwise, migrate to a cluster that has no rows yet");
        } else if (!destination.ask("ovsdb-server/list-remotes").stream().allMatch(remote -> remote.startsWith("punix:"))) {
            throw new FatalException("the new server (" + destination.target() + ") must not accept clients before the database has moved"
                    + "; on each host, restart it with no --remote other than Unix sockets");
        }
        source.ask("ovsdb-server/add-remote", "punix:" + sourceSocket);
        prepareTls(sourceSocket);
        if (history != null) {
            ArchiveHandover.adopt(target, "unix:" + sourceSocket, database, history);
            reconnectDestination();
        }
        // Removing the old leader would cost an election timeout, and clients that want the new leader can reach only this host at first.
        if (!leads(target.control)) {
            target.control.ask("cluster/failure-test", "force-election");
        }
        Mirror mirror = new Mirror(target.programs, "unix:" + sourceSocket, "unix:" + destinationSocket, database);
        target.attempt(() -> cutOver(mirror), () -> rollBack(mirror));
    }

    /** Writes pause from the removal of the remotes until the destination has them. */
    private void cutOver(Mirror mirror) {
        if (!mirror.awaitCopy()) {
            throw new FatalException("the database could not be copied to the new cluster" + COPY_HINT);
        }
        System.out.println("copied the database to the new cluster; moving the clients");
        target.await(ELECTION_LIMIT, "this host is not the leader of both the old and the new cluster"
                + "; run the command again on the host that leads Open vSwitch's cluster", () -> leads(source) && leads(destination));
        target.await(KICK_LIMIT, "timed out removing the old cluster's other members; check that they are running and reachable", this::kickNext);
        if (source == target.control) {
            target.pause(DEPARTURE_TIME);
        }
        remotes.forEach(remote -> removeFromSource("remote", remote));
        if (!mirror.finish()) {
            throw new FatalException("the last writes could not be copied to the new cluster" + COPY_HINT);
        }
        target.checkpoint();
    }

    private void rollBack(Mirror mirror) {
        boolean isServing = Target.restoreRemotes(source, remotes);
        mirror.finish();
        if (!clearDestination()) {
            Target.warn("the new cluster has an outdated copy that could not be cleared; recreate the new cluster before you retry");
        }
        Target.warn((isServing ? "the old cluster continues, with" : "the old cluster's database has") + " every acknowledged write. " + (hasKicked
                ? "Its other members may have been removed, leaving it without redundancy; retry the migration, or join them to it again. "
                : "This attempt removed none of its members. ") + "To list the members, run: understudy appctl -t "
                + FilePaths.shellWord(Path.of(source.target())) + " cluster/status " + database);
    }

    /** Starts the removal of one other member of the source. Returns true when all are removed. */
    private boolean kickNext() {
        List<String> status = source.ask("cluster/status", database);
        Optional<String> other = status.stream().map(OTHER_MEMBER::matcher).filter(Matcher::matches).map(line -> line.group(1)).findFirst();
        hasKicked |= other.isPresent();
        other.ifPresent(address -> source.attempt("cluster/kick", database, address));
        return other.isEmpty() && status.containsAll(SETTLED_LEADER);
    }

    private boolean leads(ControlClient server) {
        return server.ask("cluster/status", database).contains(LEADER);
    }

    /** A server whose TLS options name a removed database reports an error although it obeys. */
    private void removeFromSource(String kind, String name) {
        try {
            source.ask("ovsdb-server/remove-" + kind, name);
        } catch (FatalException e) {
            if (source.ask("ovsdb-server/list-" + kind + "s").contains(name)) {
                throw e;
            }
        }
    }

    private boolean isDestinationEmpty() {
        return !onEachTable("\"op\":\"wait\",\"timeout\":0,\"columns\":[\"_uuid\"],\"until\":\"==\",\"rows\":[]").contains("\"error\"");
    }

    private boolean clearDestination() {
        try {
            new BatchedDeletion(destinationSocket, database).run(destinationTables());
            return !onEachTable("\"op\":\"delete\"").contains("\"error\"");
        } catch (FatalException e) {
            return false;
        }
    }

    /** Applies an operation to each table of the destination, and returns the reply. */
    private String onEachTable(String operation) {
        String operations = destinationTables().stream()
                .map(table -> ",{\"table\":\"" + table + "\",\"where\":[]," + operation + "}").collect(Collectors.joining());
        return String.join("", target.client("transact", "unix:" + destinationSocket, "[\"" + database + "\"" + operations + "]"));
    }

    private List<String> destinationTables() {
        return target.client("--format=csv", "--no-headings", "list-tables", "unix:" + destinationSocket, database);
    }

    /** An instance reads its options only when it starts. */
    private void prepareTls(Path socketWithDatabase) {
        if (source == target.control) {
            new TlsHandover(target, destination, "unix:" + socketWithDatabase).require();
        } else if (new TlsHandover(target, source, "unix:" + socketWithDatabase).adopt()) {
            target.systemctl("restart", target.unit());
            reconnectDestination();
        }
    }

    /** After the instance has restarted. */
    private void reconnectDestination() {
        destination.ask("ovsdb-server/add-remote", "punix:" + destinationSocket);
        target.client("wait", "unix:" + destinationSocket, database, "connected");
    }
}
