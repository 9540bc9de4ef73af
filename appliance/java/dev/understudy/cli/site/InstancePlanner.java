package dev.understudy.cli.site;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.SchemaFile;
import dev.understudy.cli.TextFiles;
import dev.understudy.cli.instance.DatabaseMaker;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.InstanceLines;
import dev.understudy.cli.instance.Instances;
import dev.understudy.cli.site.Host.Contents;
import dev.understudy.cli.site.Site.Failover;
import dev.understudy.cli.site.Site.Part;
import dev.understudy.cli.understudy.ListenAddress;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.MemberSummary;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.socket.RemoteList;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Plans one instance that systemd runs.
 *
 * <p>A server without data starts by waiting for the others: as a joining member, or as a backup. It founds the cluster or pair only if every other server
 * answers that it is waiting too, and only while it is stopped itself. Two founders would each have to see the other running while stopped, so there is at
 * most one, whatever the order of the hosts.
 */
final class InstancePlanner {
    private static final Pattern CLUSTER_MEMBER = Pattern.compile("\\s+\\w{4} \\(\\w{4} at ((?:tcp|ssl):[^)]+)\\).*");
    /** Servers that could found at the same moment take turns, in the order of the site file. */
    private static final Duration FOUNDING_TURN = Duration.ofSeconds(3);
    private static final Duration REMOVAL_LIMIT = Duration.ofSeconds(60);

    private final Surroundings surroundings;
    private final Host host;
    private final Instances instances;
    private final Plan plan;
    private final SiteOptions options;
    private final Site site;
    private final Part part;
    private final String name;
    private final Path file;
    private final DatabaseMaker maker;
    /** Null if there is no instance yet. */
    private final Instance old;
    private final boolean isRunning;
    private final boolean isCluster;
    private final boolean isManualPair;

    InstancePlanner(Surroundings surroundings, Plan plan, SiteOptions options) {
        this.surroundings = surroundings;
        this.host = surroundings.host();
        this.instances = surroundings.instances();
        this.plan = plan;
        this.options = options;
        this.site = options.site();
        this.part = site.part(options.host());
        this.name = options.database().name();
        this.file = surroundings.database(name);
        this.maker = new DatabaseMaker(file, new ProgramRunner(), surroundings.account());
        this.old = Files.exists(instances.description(name)) ? instances.read(name) : null;
        this.isRunning = old != null && host.isRunning(name);
        this.isCluster = part == Part.SERVER && site.failover() == Failover.CLUSTER;
        this.isManualPair = part == Part.SERVER && site.failover() == Failover.MANUAL && site.servers().size() > 1;
    }

    /** @param givenAway the files that earlier steps make readable */
    void plan(List<Path> givenAway) {
        if (old != null && !isReplaceable()) {
            return;
        }
        if (old == null && part == Part.RECORDER) {
            Instance.recordingObstacle(file).ifPresent(obstacle -> plan.refuse(name, obstacle));
        }
        boolean isLost = part == Part.SERVER && Files.notExists(file) && !Instance.isRepairable(file, lines(false));
        FileKind kind = part == Part.SERVER ? kind() : null;
        boolean converts = kind != null && isCluster != (kind == FileKind.CLUSTERED);
        if (isLost && isRunning) {
            plan.refuse(name, file + " was removed while its server runs; to write it again, run: understudy appctl -t " + name + " ovsdb-server/compact");
            return;
        }
        boolean founds = isLost && areOthersWaiting();
        List<String> lines = lines(isManualPair && (isLost ? founds : Files.exists(file) && hasFirstData()));
        Instance wanted = instances.parse(name, lines);
        List<String> oldLines = TextFiles.read(instances.description(name));
        boolean differs = !wanted.equals(old) || !instances.isApplied(name);
        boolean restarts = isRunning && (differs || converts || instances.isEdited(name));
        if (differs || !isRunning) {
            surroundings.requireStart(plan, wanted, surroundings.account(), isRunning ? instances.process(name) : 0, givenAway);
        }
        if (converts) {
            checkConversion();
        } else if (isCluster) {
            planMembers();
        } else if (old != null && differs) {
            planPartners();
        }
        if (restarts || lines.contains(InstanceLines.ACTIVE) && differs && !isLost) {
            surroundings.requireUp(plan, options, part == Part.RELAY ? site.relays() : part == Part.RECORDER ? List.of() : neededMembers(wanted));
        }
        if (restarts && !converts) {
            planDrain(wanted);
        }
        if (converts) {
            plan.add(name, "stop, and convert " + file + (isCluster ? " into a new cluster" : " into a standalone file"), this::convert);
        }
        if (differs) {
            plan.add(name, "write " + instances.description(name), oldLines, lines, () -> instances.write(name, lines));
        }
        if (isLost) {
            planDatabase(founds);
        }
        planService(restarts && !converts, restarts || !isRunning);
        if (isRunning && !restarts) {
            planFounding();
            planResumption();
        }
    }

    private List<String> lines(boolean isActive) {
        Path numbered = site.failover() != Failover.WITNESS ? null
                : InstanceLines.numberedVotes(surroundings.directories(), options.host(), options.database().groupPort());
        // A voter that setup has created keeps its votes.
        boolean hasVoted = old != null && (old.kind().equals(Instance.WITNESS) || "vote".equals(old.option("failover")));
        return options.lines(hasVoted ? old.votes(surroundings.directories()).orElse(numbered) : numbered, isActive);
    }

    static Part partOf(Instance instance) {
        return instance.kind().equals(Instance.WITNESS) ? Part.WITNESS : instance.option("follow") != null ? Part.RECORDER
                : instance.arguments().stream().anyMatch(word -> word.startsWith("relay:")) ? Part.RELAY : Part.SERVER;
    }

    private boolean isReplaceable() {
        String oldName = old.option("server-name");
        if (partOf(old) != part) {
            plan.refuse(name, "this host runs a " + partOf(old) + ", and the site file makes it a " + part + "; first run: understudy apply --leave");
        } else if (part == Part.SERVER && !old.databases().equals(List.of(file))) {
            plan.refuse(name, instances.description(name) + " does not serve exactly " + file + "; move the database there and remove its line, or the "
                    + "--config-file, first");
        } else if (oldName != null && !isCluster && !oldName.equals(options.host())) {
            plan.refuse(name, "this server is called " + oldName + ", but " + options.host() + " in the site file; keep its name, and put the host's "
                    + "address into addresses");
        } else {
            return true;
        }
        return false;
    }

    /** Null if the file is missing or damaged, which the server repairs or reports. */
    private FileKind kind() {
        try (RecordFile opened = RecordFile.open(file, EnumSet.allOf(FileKind.class))) {
            return opened.kind();
        } catch (OvsdbException e) {
            return null;
        }
    }

    /** Whether the file comes from a backup, a single server, a cluster, or this pair's founding. */
    private boolean hasFirstData() {
        return old == null || old.option("sync-from") == null || old.arguments().contains(InstanceLines.ACTIVE);
    }

    private boolean areOthersWaiting() {
        return (isCluster || isManualPair)
                && options.otherServers().stream().allMatch(other -> isWaiting(site.remote(other, options.database().port())));
    }

    private boolean isWaiting(String remote) {
        return host.contents(remote, options.schemaName(), options.tlsFiles()) == (isCluster ? Contents.UNJOINED : Contents.EMPTY);
    }

    private void planDatabase(boolean founds) {
        Path schema = site.schema(options.database());
        try {
            SchemaFile.read(schema);
        } catch (FatalException | OvsdbException e) {
            plan.refuse(name, e.getMessage() + "; copy the schema from a host with OVN, or name its directory with the key schemas");
        }
        if (!isCluster) {
            plan.add(name, "create " + file + (founds || options.otherServers().isEmpty() ? "" : ", which waits for the other servers"),
                    () -> maker.create(schema));
        } else if (founds) {
            plan.add(name, "create a new cluster, since no other server has data", () -> maker.createCluster(schema, memberAddress(options.host())));
        } else {
            plan.add(name, "create " + file + ", which joins the other servers",
                    () -> maker.join(options.schemaName(), memberAddress(options.host()), options.otherServers().stream().map(this::memberAddress).toList()));
        }
    }

    private String memberAddress(String server) {
        return site.remote(server, options.database().clusterPort());
    }

    /** For servers that were set up at the same moment, so that none saw all the others. */
    private void planFounding() {
        String own = "unix:" + surroundings.directories().instancesRun().resolve(name + ".sock");
        if (!(isCluster || isManualPair && !hasFirstData()) || !isWaiting(own) || !areOthersWaiting()) {
            return;
        }
        plan.add(name, isCluster ? "create a new cluster, unless another server does" : "become the first active server, unless the other does", () -> {
            host.pause(FOUNDING_TURN.multipliedBy(site.servers().indexOf(options.host())));
            if (isWaiting(own) && areOthersWaiting()) {
                host.run("systemctl", "stop", unit());
                if (areOthersWaiting()) {
                    found();
                }
                start();
            }
        });
    }

    private void planResumption() {
        if (part == Part.SERVER && site.failover() == Failover.WITNESS && ServerStatus.of(host, name).mayResume(options.host(), options.otherServers())) {
            plan.add(name, "resume as the active server, which the new voters have no record of", () -> {
                host.control(name, "understudy/promote", "--force");
                // The probes run now, so that the finding ends.
                host.attempt(name, "understudy/check");
            });
        }
    }

    private void found() {
        MemberSummary member = Instance.summary(file);
        if (isManualPair) {
            instances.write(name, lines(true));
        } else if (member != null && member.form() == MemberSummary.Form.JOINING) {
            TextFiles.delete(file.resolveSibling("." + file.getFileName() + ".member"), file);
            maker.createCluster(site.schema(options.database()), memberAddress(options.host()));
        }
    }

    /** Only the last holder of the data may convert it. */
    private void checkConversion() {
        String procedure = "; see 'Between a pair and a cluster' in site-file.md";
        formerPartners().stream().filter(former -> !surroundings.isAmong(site, site.members(), former.host()))
                .forEach(former -> surroundings.requireGone(plan, name, former));
        if (!isCluster) {
            ClusterHeader header = Instance.membership(file);
            if (header == null || !(header.origin() instanceof ClusterHeader.Member member) || member.servers().size() > 1) {
                plan.refuse(name, "only the last member of a cluster can convert its database" + procedure);
            }
        } else if (!areOthersWaiting()) {
            plan.refuse(name, file + " can start a cluster only when all other servers are waiting to join it" + procedure);
        } else if (old != null && old.option("sync-from") != null && !(isRunning && ServerStatus.of(host, name).active().equals(old.option("server-name")))) {
            plan.refuse(name, "only the running server that was active last can convert its database" + procedure);
        }
    }

    private void convert() {
        host.run("systemctl", "stop", unit());
        long now = System.currentTimeMillis();
        // The state of the former pair or cluster must not be applied to the new file.
        Path aside = SetAside.directory(surroundings, name, now);
        if (isCluster) {
            maker.toCluster(memberAddress(options.host()), file.resolveSibling(file.getFileName() + ".standalone-" + now));
            SetAside.move(aside, Stream.concat(Stream.of(file.resolveSibling(file.getFileName() + ".understudy")),
                    Stream.ofNullable(old).flatMap(instance -> instance.votes(surroundings.directories()).stream())).toList());
        } else {
            maker.toStandalone(file.resolveSibling(file.getFileName() + ".clustered-" + now));
            SetAside.move(aside, List.of(file.resolveSibling("." + file.getFileName() + ".member")));
        }
    }

    private void planMembers() {
        ClusterHeader own = Instance.membership(file);
        ListenAddress place = own == null ? null : placeOf(own.localAddress());
        if (place != null && (place.port() != options.database().clusterPort() || !surroundings.isAmong(site, List.of(options.host()), place.host()))) {
            plan.refuse(name, "this member has the address " + own.localAddress() + "; move it first: understudy appctl -t " + name
                    + " cluster/change-address " + options.schemaName() + " " + memberAddress(options.host()));
        } else if (isRunning) {
            for (String address : clusterMembers(host, name, options.schemaName())) {
                if (!surroundings.isAmong(site, site.servers(), placeOf(address).host())) {
                    surroundings.requireGone(plan, name, placeOf(address));
                    plan.add(name, "remove " + address + " from the cluster", () -> kick(address));
                }
            }
        }
    }

    /** Waits until this member has applied the removal, because the next plan would otherwise repeat it. */
    private void kick(String address) {
        BooleanSupplier isRemoved = () -> !clusterMembers(host, name, options.schemaName()).contains(address);
        try {
            host.control(name, "cluster/kick", options.schemaName(), address);
        } catch (FatalException e) {
            // Another host may have removed it meanwhile.
            if (!isRemoved.getAsBoolean()) {
                throw e;
            }
        }
        if (!surroundings.await(REMOVAL_LIMIT, isRemoved)) {
            throw new FatalException(name + ": " + address + " is still a member; check that the other members run, then retry");
        }
    }

    /** The addresses of all members, as a running member knows them. */
    static List<String> clusterMembers(Host host, String instance, String database) {
        return host.control(instance, "cluster/status", database).stream().map(CLUSTER_MEMBER::matcher).filter(Matcher::matches)
                .map(member -> member.group(1)).toList();
    }

    static ListenAddress placeOf(String remote) {
        return ListenAddress.read(remote.substring(remote.indexOf(':') + 1), 0);
    }

    /** The other members of the pair or group, by the existing instance file. */
    private List<ListenAddress> formerPartners() {
        if (old == null || part == Part.RELAY || part == Part.RECORDER) {
            return List.of();
        } else if (old.option("group") != null) {
            return old.members().stream().filter(member -> !member.name().equals(options.host()))
                    .map(member -> new ListenAddress(member.host(), member.port())).toList();
        }
        return Stream.ofNullable(old.option("sync-from")).flatMap(source -> RemoteList.of(source).remotes().stream())
                .filter(remote -> remote.matches("(tcp|ssl):.*")).map(InstancePlanner::placeOf).toList();
    }

    private boolean keepsAnotherServer() {
        return isCluster || formerPartners().stream().anyMatch(former -> surroundings.isAmong(site, options.otherServers(), former.host()));
    }

    private void planPartners() {
        List<ListenAddress> gone = formerPartners().stream().filter(former -> !surroundings.isAmong(site, site.members(), former.host())).toList();
        gone.forEach(former -> surroundings.requireGone(plan, name, former));
        if (gone.isEmpty() || part != Part.SERVER || keepsAnotherServer()) {
            return;
        }
        ServerStatus status = isRunning ? ServerStatus.of(host, name) : null;
        if (status == null ? Files.exists(file) : !status.active().isEmpty() && !status.active().equals(options.host())) {
            plan.refuse(name, "this is the only server that stays, so it must be running and active; see: understudy status -t " + name);
        } else if (status != null && old.option("failover") == null) {
            status.servers().stream().filter(server -> !site.servers().contains(server))
                    .forEach(server -> plan.add(name, "forget " + server, () -> host.control(name, "understudy/forget", server)));
        }
    }

    /** The members that must answer on their new port before a restart. If a port changes, some are still on the former one. */
    private List<String> neededMembers(Instance wanted) {
        return old == null || ports(old).equals(ports(wanted)) ? site.members() : site.members().stream().filter(member -> ports(old).stream()
                .allMatch(port -> !host.unreachable(site.place(member, port)).isEmpty())).toList();
    }

    private List<Integer> ports(Instance instance) {
        return part == Part.WITNESS ? List.copyOf(instance.memberPorts()) : Stream.concat(instance.member().stream().map(member -> member.port()),
                instance.arguments().stream().filter(word -> word.matches("--remote=p(tcp|ssl):\\d+.*")).map(word -> Integer.valueOf(word.split(":", -1)[1])))
                .toList();
    }

    private void planDrain(Instance wanted) {
        if (part == Part.WITNESS || part == Part.RECORDER || part == Part.SERVER && site.servers().size() == 1) {
            return;
        }
        // Servers on different sides of such a change cannot replicate, so the last one can never be drained.
        boolean mayBeAlone = part == Part.SERVER && (!keepsAnotherServer() || !isCluster && !channel(old).equals(channel(wanted)));
        plan.add(name, mayBeAlone ? "drain if another server can take over; otherwise writes pause during the restart" : "drain", () -> {
            if (mayBeAlone) {
                host.attempt(name, "understudy/drain");
            } else {
                surroundings.drain(name);
            }
        });
    }

    private List<Object> channel(Instance instance) {
        return Arrays.asList(instance.option("failover"), instance.option("private-key") == null, ports(instance));
    }

    private void planService(boolean isRestart, boolean starts) {
        if (starts) {
            plan.add(name, isRestart ? "restart" : "start", this::start);
        }
        if (!host.succeeds("systemctl", "is-enabled", "--quiet", unit())) {
            plan.add(name, "enable " + unit(), () -> host.run("systemctl", "enable", "--quiet", unit()));
        }
    }

    private void start() {
        try {
            host.run("systemctl", "restart", unit());
        } catch (FatalException e) {
            instances.checkStarted(name);
            throw e;
        }
    }

    private String unit() {
        return "understudy@" + name;
    }
}
