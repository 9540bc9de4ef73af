package dev.understudy.cli.tool;

import dev.understudy.cli.Command;
import dev.understudy.cli.FatalException;
import dev.understudy.cluster.file.ClusterFile;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.MemberHint;
import dev.understudy.cluster.raft.AddressChange;
import dev.understudy.cluster.raft.FileConversion;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.FileLocks;
import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@code change-cluster-address}: gives members other addresses in the file of a stopped one. */
record AddressCommand(ToolEnvironment surroundings) {

    private static final int ID_MIN_CHARACTERS = 4;

    Command command() {
        return new Command("change-cluster-address", "db server address...", 3, Command.ANY, arguments -> {
            String name = arguments.getFirst();
            if (arguments.size() % 2 == 0) {
                throw new FatalException("the arguments after the file must come in pairs, but " + arguments.getLast() + " is left over"
                        + "; give each member's id or old address, then its new address");
            }
            ClusterCommands.headerOf(name);
            try (ClusterFile file = ClusterFile.open(Path.of(name), surroundings.locks(), surroundings.disk())) {
                change(file, arguments.subList(1, arguments.size()));
            } catch (IOException e) {
                throw IoErrors.of(name + ": cannot finish changing the addresses", e);
            }
            return 0;
        });
    }

    private void change(ClusterFile file, List<String> pairs) throws IOException {
        // Bad arguments must not even convert the file.
        AddressChange.check(file.identity(), resolve(file, pairs));
        PosixFileAttributes before = Files.readAttributes(file.path(), PosixFileAttributes.class);
        try {
            new FileConversion(file, surroundings.uuids(), surroundings.clock().millis()).open();
            new AddressChange(file, resolve(file, pairs)).write();
        } finally {
            for (Path path : List.of(file.path(), MemberHint.of(file.path()), FileLocks.lockFile(file.path()))) {
                restoreOwner(path, before);
            }
        }
    }

    /** Root may run this command on the files of the server's user. */
    private static void restoreOwner(Path path, PosixFileAttributes before) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (Files.exists(path) && !view.getOwner().equals(before.owner())) {
            view.setOwner(before.owner());
            view.setGroup(before.group());
        }
    }

    private static Map<UuidAtom, String> resolve(ClusterFile file, List<String> pairs) {
        if (!(file.header().origin() instanceof ClusterHeader.Member member)) {
            throw new FatalException(file.path() + ": the server has not joined its cluster yet (move the file away, then use"
                    + " \"join-cluster\" with the new addresses)");
        }
        Map<UuidAtom, String> servers = new TreeMap<>(member.servers());
        servers.put(file.header().serverId(), file.header().localAddress());
        Map<UuidAtom, String> addresses = new TreeMap<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            // If a member has the new address already, the command is being repeated.
            List<UuidAtom> found = find(servers, pairs.get(pairs.get(i).contains(":") && find(servers, pairs.get(i)).isEmpty() ? i + 1 : i));
            if (found.size() != 1) {
                throw new FatalException(pairs.get(i) + ": does not match exactly one member; give an address, or at least " + ID_MIN_CHARACTERS
                        + " characters of an id; the members are " + list(servers));
            } else if (addresses.put(found.getFirst(), pairs.get(i + 1)) != null) {
                throw new FatalException(pairs.get(i) + ": this member is named twice");
            }
        }
        for (int i = 0; i < pairs.size(); i += 2) {
            String name = pairs.get(i);
            if (addresses.containsValue(name) && !name.equals(pairs.get(i + 1))) {
                throw new FatalException(name + ": is ambiguous, because it is one member's old address and another's new one; name the members by id: "
                        + list(servers));
            }
        }
        return addresses;
    }

    private static String list(Map<UuidAtom, String> servers) {
        return String.join(", ", servers.entrySet().stream().map(server -> server.getKey() + " at " + server.getValue()).toList());
    }

    private static List<UuidAtom> find(Map<UuidAtom, String> servers, String name) {
        return servers.keySet().stream().filter(id -> servers.get(id).replaceAll("[\\[\\]]", "").equals(name.replaceAll("[\\[\\]]", ""))
                || name.length() >= ID_MIN_CHARACTERS && id.toString().startsWith(name)).toList();
    }
}
