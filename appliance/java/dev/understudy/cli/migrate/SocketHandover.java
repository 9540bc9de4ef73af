package dev.understudy.cli.migrate;

import dev.understudy.cli.ControlClient;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.TextFiles;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Lets local clients reach the instance through the old server's socket paths, with the same permissions, also after a reboot. */
final class SocketHandover {
    private static final String PREFIX = "punix:";
    /** From stat(2). */
    private static final int TYPE_MASK = 0170000;
    private static final int SOCKET_TYPE = 0140000;
    private static final int GROUP_WRITE = 0020;

    private final Target target;
    private final List<String> remotes;
    private final Path links;
    private final Path ownerDropIn;
    /** USER:GROUP for the instance's socket; null if only root could open the old ones. */
    private final String owner;

    /** @param remotes of the old server, which must still be listening on them */
    SocketHandover(Target target, List<String> remotes) {
        this.target = target;
        this.remotes = remotes;
        links = Path.of("/etc/tmpfiles.d/understudy-" + target.name + ".conf");
        ownerDropIn = Path.of("/etc/systemd/system", target.unit() + ".service.d", "socket-owner.conf");
        owner = sockets().filter(SocketHandover::isSocket).map(SocketHandover::owner).filter(each -> !each.equals("0:understudy")).reduce((_, last) -> last)
                .orElse(null);
    }

    /** Takes the remotes as the old server lists them, where a socket's name may be relative to its run directory. */
    static SocketHandover from(Target target, ControlClient old, List<String> remotes) {
        OtherProcess process = new OtherProcess(old);
        return new SocketHandover(target,
                remotes.stream().map(remote -> remote.startsWith(PREFIX) ? PREFIX + process.socket(remote.substring(PREFIX.length())) : remote).toList());
    }

    private Stream<Path> sockets() {
        return remotes.stream().filter(remote -> remote.startsWith(PREFIX)).map(remote -> Path.of(remote.substring(PREFIX.length())));
    }

    static boolean isSocket(Path file) {
        return Files.exists(file) && (attribute(file, "mode") & TYPE_MASK) == SOCKET_TYPE;
    }

    private static String owner(Path socket) {
        boolean hasGroupAccess = attribute(socket, "gid") != 0 && (attribute(socket, "mode") & GROUP_WRITE) != 0;
        return attribute(socket, "uid") + ":" + (hasGroupAccess ? attribute(socket, "gid") : "understudy");
    }

    private static int attribute(Path file, String name) {
        try {
            return (Integer) Files.getAttribute(file, "unix:" + name);
        } catch (IOException e) {
            throw new FatalException(file + ": " + IoErrors.reason(e), e);
        }
    }

    /** The remotes that are not sockets, which the new server takes as they are. */
    List<String> otherRemotes() {
        return remotes.stream().filter(remote -> !remote.startsWith(PREFIX)).toList();
    }

    List<String> otherRemoteOptions() {
        return otherRemotes().stream().map(remote -> "--remote=" + remote).toList();
    }

    void link() {
        TextFiles.append(links, sockets().map(socket -> "L+ " + withRealDirectory(socket) + " - - - - " + target.socket).toList());
        if (owner != null) {
            target.programs.ask(List.of("chown", "-h", owner, target.socket.toString()));
            // The instance recreates its socket at each start.
            TextFiles.write(ownerDropIn, List.of("# Written by 'understudy migrate': the clients of the previous server open this socket.", "[Service]",
                    "ExecStartPost=-+/bin/chown -h " + owner + " " + target.socket));
            target.systemctl("daemon-reload");
        }
        target.programs.ask(List.of("systemd-tmpfiles", "--create", links.toString()));
    }

    /** systemd-tmpfiles does not accept /var/run. */
    private static Path withRealDirectory(Path socket) {
        try {
            return socket.toAbsolutePath().getParent().toRealPath().resolve(socket.getFileName());
        } catch (IOException e) {
            return socket;
        }
    }

    /** Replaces the links by sockets of another server. */
    void returnTo(ControlClient server) {
        for (String line : TextFiles.read(links)) {
            String socket = line.split(" ")[1];
            TextFiles.delete(Path.of(socket));
            server.ask("ovsdb-server/add-remote", PREFIX + socket);
        }
        forget();
    }

    void forget() {
        TextFiles.delete(links, ownerDropIn);
    }
}
