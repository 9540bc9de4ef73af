package dev.understudy.cli.site;

import dev.understudy.cli.SchemaFile;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.InstanceLines;
import dev.understudy.cli.site.Site.Part;
import dev.understudy.cli.understudy.ListenAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The options that a site gives one host for one database. Lists are sorted, so that reordering the site file restarts nothing. */
record SiteOptions(Site site, String host, SiteDatabase database) {
    /**
     * The instance file.
     *
     * @param votes the directory of a voter's votes
     * @param isActive whether a server of a manual pair may begin as the active one
     */
    List<String> lines(Path votes, boolean isActive) {
        List<String> lines = new ArrayList<>(List.of(InstanceLines.MARK));
        switch (site.part(host)) {
            case WITNESS -> {
                lines.add(Instance.WITNESS);
                lines.addAll(group(votes, true));
            }
            case RELAY -> {
                lines.add("relay:" + schemaName() + ":" + site.remotes(sorted(site.servers()), database));
                lines.addAll(clients());
            }
            case RECORDER -> lines.add("--follow=" + site.remotes(sorted(site.follow()), database));
            case SERVER -> {
                lines.addAll(clients());
                lines.addAll(failover(votes, isActive));
            }
        }
        lines.addAll(common());
        return lines;
    }

    /** The parameters of Pacemaker's resource on this node. Each is always present, so that an update replaces all. */
    Map<String, String> parameters() {
        Map<String, String> parameters = new LinkedHashMap<>();
        parameters.put("schemas", site.schema(database).toString());
        parameters.put("remotes", listener());
        parameters.put("ssl_role", hasRole() ? database.role() : "");
        parameters.put("inactivity_probe", site.inactivityProbe().toString());
        parameters.put("members", sorted(site.servers()).stream().map(name -> name + "=" + site.address(name)).collect(Collectors.joining(" ")));
        parameters.put("group_port", database.groupPort().toString());
        parameters.put("group_secret", site.needsSecret() ? site.secretFile().toString() : "/etc/corosync/authkey");
        // The agent sets the policy in its configuration file, which overrides the option.
        parameters.put("commit_policy", option("--commit-policy=", "sync"));
        parameters.put("maximum_lag", option("--maximum-lag=", "10000"));
        parameters.put("options", String.join(" ", Stream.concat(InstanceLines.FORWARDING.stream(), common().stream()).toList()));
        return parameters;
    }

    private String option(String start, String otherwise) {
        return site.options().stream().filter(option -> option.startsWith(start)).map(option -> option.substring(start.length()))
                .reduce(otherwise, (_, last) -> last);
    }

    private List<String> failover(Path votes, boolean isActive) {
        return switch (site.failover()) {
            case CLUSTER -> List.of(Instance.MEMBER, "--cluster-secret=" + site.secretFile());
            case WITNESS -> Stream.of(group(votes, false), InstanceLines.VOTING, InstanceLines.FORWARDING).flatMap(List::stream).toList();
            case MANUAL -> otherServers().isEmpty() ? List.of("--server-name=" + host) : Stream.concat(
                    InstanceLines.pair(host, site.remotes(otherServers(), database), isActive).stream(), InstanceLines.FORWARDING.stream()).toList();
            case PACEMAKER -> throw new IllegalStateException("Pacemaker's servers have no instance file");
        };
    }

    private List<String> group(Path votes, boolean isWitness) {
        String members = sorted(site.members()).stream().map(name -> name + "=" + site.place(name, database.groupPort())).collect(Collectors.joining(","));
        return Stream.concat(InstanceLines.group(host, members, site.secretFile()).stream(), Stream.of(InstanceLines.votes(votes, isWitness))).toList();
    }

    /** The options of the port for clients. */
    List<String> clients() {
        List<String> lines = new ArrayList<>(List.of("--remote=" + listener(), "--inactivity-probe=" + site.inactivityProbe()));
        if (hasRole()) {
            lines.add("--ssl-role=" + database.role());
        }
        return lines;
    }

    private boolean hasRole() {
        return site.hasTls() && database.hasRole();
    }

    private String listener() {
        String address = listenAddress();
        return (site.hasTls() ? "pssl:" : "ptcp:") + database.port()
                + (address.equals("0.0.0.0") ? "" : address.contains(":") ? ":[" + address + "]" : ":" + address);
    }

    private String listenAddress() {
        return site.listen() == null ? "0.0.0.0" : site.listen().equals("address") ? site.address(host) : site.listen();
    }

    /** The options that do not depend on the way of failing over. */
    List<String> common() {
        List<String> lines = new ArrayList<>();
        tlsFiles().forEach((option, file) -> lines.add("--" + option + "=" + file));
        Part part = site.part(host);
        boolean namesAdministrators = site.hasTls() && (part == Part.SERVER || part == Part.RELAY);
        if (namesAdministrators) {
            lines.add("--ssl-server-certificates=" + names(site.servers(), part == Part.RELAY ? List.of(host) : List.of()));
            lines.add("--ssl-admin-certificates=" + names(site.administrators(), site.relays()));
        }
        if (site.hasHttp()) {
            lines.addAll(http(namesAdministrators));
        }
        if (hasArchive()) {
            lines.add("--archive");
        }
        if (hasBackup()) {
            lines.add("--backup-to=" + site.backup());
        }
        if (part != Part.WITNESS) {
            // A relay takes only the JVM's options: the others are about database files.
            site.options().stream().filter(option -> part != Part.RELAY || option.startsWith("-J")).forEach(lines::add);
        }
        return lines;
    }

    private List<String> http(boolean namesAdministrators) {
        List<String> lines = new ArrayList<>();
        lines.add("--http=" + (site.hasTls() ? new ListenAddress(listenAddress(), database.httpPort()) : database.httpPort()));
        if (site.hasTls()) {
            // If no option named a certificate, every hypervisor could read the status.
            Stream<String> others = namesAdministrators ? Stream.empty() : Stream.concat(site.administrators().stream(), site.servers().stream());
            Stream.concat(site.http().readers().stream(), others).distinct().sorted().forEach(reader -> lines.add("--http-reader=" + reader));
        }
        if (site.http().token() != null) {
            lines.add("--http-token=" + site.http().token());
        }
        return lines;
    }

    /** The files by their options; none without TLS. */
    Map<String, Path> tlsFiles() {
        Map<String, Path> files = new LinkedHashMap<>();
        if (site.hasTls()) {
            files.put("private-key", own(site.tls().key()));
            files.put("certificate", own(site.tls().certificate()));
            files.put("ca-cert", own(site.tls().ca()));
            if (!site.tls().crl().equals(Site.NONE)) {
                files.put("crl", own(site.tls().crl()));
            }
        }
        return files;
    }

    private Path own(String path) {
        return Path.of(path.replace("%h", host));
    }

    private boolean hasArchive() {
        return site.part(host) == Part.SERVER || site.part(host) == Part.RECORDER;
    }

    boolean hasBackup() {
        return hasArchive() && site.backup() != null && !site.backup().equals(Site.NONE);
    }

    List<String> otherServers() {
        return site.servers().stream().filter(server -> !server.equals(host)).toList();
    }

    /** The name by which clients know the database. */
    String schemaName() {
        return database.schema() == null && SiteDatabase.USUAL.containsKey(database.name()) ? SiteDatabase.USUAL.get(database.name()).schemaName()
                : SchemaFile.read(site.schema(database)).name();
    }

    private static List<String> sorted(List<String> names) {
        return names.stream().sorted().toList();
    }

    private static String names(List<String> some, List<String> more) {
        return Stream.concat(some.stream(), more.stream()).distinct().sorted().collect(Collectors.joining(","));
    }
}
