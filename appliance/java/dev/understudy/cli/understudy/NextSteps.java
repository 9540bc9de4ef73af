package dev.understudy.cli.understudy;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.store.disk.FilePaths;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What whoever has made an instance does next, there and on other hosts. */
final class NextSteps {
    private final String instance;
    private final String tls;
    private final List<String> lines = new ArrayList<>();

    /** @param tlsOptions the names of the TLS options that were given; the other hosts need them too, with their own files */
    NextSteps(String instance, String startCommand, Collection<String> tlsOptions) {
        this.instance = instance;
        this.tls = tlsOptions.stream().map(option -> " --" + option + "=FILE").collect(Collectors.joining());
        lines.addAll(List.of("", "Check it:             understudy check -t " + instance,
                "Start it:             " + startCommand,
                "Show its health:      understudy status -t " + instance));
    }

    void server(DefaultDirectories directories) {
        lines.add("Query it:             understudy client dump unix:" + FilePaths.shellWord(directories.instancesRun().resolve(instance + ".sock")));
    }

    void pair(ListenAddress partner, boolean isActive) {
        lines.addAll(List.of("",
                "On " + partner.host() + ", run the same setup with --partner=" + ThisHost.name() + (isActive ? ", but without --active." : " --active."),
                "Switch over without data loss:  understudy switchover -t " + instance,
                "If the active server is dead:   understudy promote -t " + instance + "     (on the backup, once you are sure)",
                "To use Pacemaker instead, leave the systemd unit disabled and see pacemaker.md in the manual"));
    }

    void group(String members, Path secret) {
        lines.addAll(List.of("",
                "Copy " + secret + " to the other members, and let the user understudy read it there.",
                "Then set up each one. NAME is that member's name in --group.",
                "On a server, with the same schema as the other servers:",
                "  understudy setup INSTANCE --schema=FILE --listen=PORT --server-name=NAME --group=" + members
                        + " --group-secret=" + FilePaths.shellWord(secret) + tls,
                "On a witness:",
                "  understudy setup " + instance + " --witness --server-name=NAME --group=" + members + " --group-secret=" + FilePaths.shellWord(secret),
                "On the first start, no server becomes active until all members are running."));
    }

    /** @param secret the option that names it */
    void cluster(ClusterHeader member, Optional<String> secret) {
        if (secret.isEmpty()) {
            lines.addAll(List.of("", "Without --cluster-secret, anyone who can connect to " + member.localAddress()
                    + (member.localAddress().startsWith("ssl:") ? " with a certificate from the same CA" : "") + " can act as a member.",
                    "To prevent that, add --cluster-secret=FILE to each member's .conf file, with the same secret in each FILE."));
        }
        lines.addAll(List.of("",
                "Once this member is running, on each host that has yet to join, " + (secret.isEmpty() ? "" : "put a copy of the secret file and ")
                        + "run this, adding the same --listen as here:",
                "  understudy setup " + instance + " --schema=" + member.name() + " --join="
                        + member.localAddress().substring(member.localAddress().indexOf(':') + 1) + secret.map(" "::concat).orElse("") + tls));
    }

    void clients() {
        lines.addAll(List.of("",
                "Give clients the addresses of all servers: they find the active one.",
                "To read from a backup, ovsdb-client and ovn-nbctl need --no-leader-only."));
    }

    void print() {
        lines.forEach(System.out::println);
    }
}
