package dev.understudy.serve.readiness;

import dev.understudy.net.group.Group;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.net.socket.HostNames;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.role.Remedy;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What every member of a group probes and compares: a server, a witness, and one that is not running. */
public final class GroupProbes {
    private static final String SECRET = "--group-secret";

    private GroupProbes() {}

    public static List<Probe> local(Group group) {
        return List.of(HostProbes.secret(SECRET, group.secretFiles()), Probe.local(Probe.ALL, FindingCode.ADDRESS_PROBE, "",
                Remedy.of("check this server's address and port in --group", "getent", "hosts", group.settings().own().host())
                        .thenRun("ip", "address").thenRun("ss", "-ltnp"), () -> {
                    String obstacle = group.obstacle();
                    if (obstacle != null) {
                        throw new IOException(obstacle);
                    }
                    HostProbes.requireOwnName(group.settings().own().host(), group.settings().others().stream().map(MemberAddress::host).toList(), true);
                }));
    }

    /** Blocks. */
    public static Profile inquire(Group group, MemberAddress member, ConnectionTests tests) throws IOException {
        // A connection would fall back on the last known address, which a restart forgets.
        InetAddress address = reach(member, () -> HostNames.resolve(member.host()));
        Profile profile = Profile.decode(reach(member, () -> group.inquire(member)));
        tests.repeat(member.place(), List.of(address, profile.settings()), () -> reach(member, () -> group.inquireOnNewConnection(member)));
        return profile;
    }

    private static <T> T reach(MemberAddress member, Probe.Request<T> request) throws IOException {
        return Probe.reach(member.name(), member.place(), request);
    }

    /** Leaves out addresses, which may differ where members reach each other through different networks. */
    public static SortedMap<String, String> settings(Group group, Collection<String> voters) {
        SortedMap<String, String> settings = new TreeMap<>();
        settings.put("--group", group.settings().members().stream().map(MemberAddress::name).sorted().collect(Collectors.joining(",")));
        settings.put(SECRET, group.secretFiles().state().fingerprint());
        if (!voters.isEmpty()) {
            settings.put("--voters", String.join(",", new TreeSet<>(voters)));
        }
        return settings;
    }
}
