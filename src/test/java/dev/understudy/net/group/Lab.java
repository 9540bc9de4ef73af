package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.understudy.base.vlog.Vlog;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** A list of members on free ports of the loopback, and a secret. */
final class Lab {
    static final String SECRET = "correct horse battery staple\n";

    final Path secret;
    final String list;

    private Lab(Path secret, String list) {
        this.secret = secret;
        this.list = list;
    }

    static Lab of(Path directory, String... names) throws IOException {
        List<String> members = new ArrayList<>();
        for (String name : names) {
            members.add(name + "=127.0.0.1:" + Ports.free());
        }
        return at(directory, String.join(",", members));
    }

    static Lab at(Path directory, String list) throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), SECRET);
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        return new Lab(secret, list);
    }

    GroupSettings settings(String name) throws GroupException {
        return GroupSettings.of(name, list, secret);
    }

    Group open(String name) throws GroupException {
        return Group.open(settings(name), () -> publication(name, 1, "", 0));
    }

    MemberAddress address(String name) throws GroupException {
        return MemberAddress.parse(list).stream().filter(member -> member.name().equals(name)).findFirst().orElseThrow();
    }

    /** What a server publishes that knows of an epoch. */
    static Publication publication(String name, long epoch, String active, long durable) {
        return new Publication(List.of("tcp:" + name + ".example:6641"), "manual", List.of(new DatabaseReport("db",
                name.equals(active) ? DatabaseReport.Role.ACTIVE : DatabaseReport.Role.BACKUP, "lineage", epoch, active, durable, durable,
                true, "sync", Health.GOOD, "as it should be", 0, "test", name.equals(active) ? "" : active, true)));
    }

    /** Sends the log of this process to a file beside the secret, for {@link #awaitRefusal}. */
    void keepLog() {
        assertNull(Vlog.system().openFile(secret.resolveSibling("log")));
    }

    /** Waits until a server that has connected to this member has logged that it did not get in. */
    void awaitRefusal(String member, String text) throws GroupException {
        String line = " at 127.0.0.1:" + address(member).port() + " " + text;
        Waiting.until("the log says" + line, () -> Files.readString(secret.resolveSibling("log")).contains(line));
    }

    /** The same list, with one member reached at another port. */
    Lab reaching(String member, int port) throws GroupException {
        return new Lab(secret, list.replace(address(member).toString(), member + "=127.0.0.1:" + port));
    }

    static void awaitPresence(GroupView group, String name, Presence presence) {
        Waiting.until(group.self() + " sees " + name + " " + presence, () -> group.member(name).presence() == presence);
    }

    /** All see all others, and what they publish. */
    static void awaitAll(List<Group> groups) {
        for (Group group : groups) {
            for (Group other : groups) {
                Waiting.until(group.self() + " hears " + other.self(), () -> group.member(other.self()).presence() == Presence.PRESENT
                        && group.member(other.self()).publishedMs() > 0 && !group.member(other.self()).publication().databases().isEmpty());
            }
        }
    }
}
