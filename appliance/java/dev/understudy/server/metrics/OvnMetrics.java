package dev.understudy.server.metrics;

import dev.understudy.base.vlog.Coverage;
import dev.understudy.base.vlog.CoverageRates;
import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.LogModule;
import dev.understudy.base.vlog.Vlog;
import dev.understudy.cluster.host.ClusterState;
import dev.understudy.server.assembly.Administration;
import dev.understudy.server.assembly.ObservedDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Figures under the names by which ovn_exporter and ovn-kubernetes tell them, so that dashboards and alerts go on to work. These know one server process for
 * each of OVN's databases, as a component; what holds for the process is told of each component that this one serves.
 */
final class OvnMetrics {
    static final String NORTHBOUND = "OVN_Northbound";
    static final String SOUTHBOUND = "OVN_Southbound";
    private static final String SYSTEM = "system_id";
    private static final String COMPONENT = "component";
    private static final String NAME = "db_name";

    private final Administration server;
    private final ProgramFacts program;
    private final Sampler samples;
    private final OvnContents contents;
    private final HostFacts host;

    /** @param contents knows how often databases could not be read in time */
    OvnMetrics(Administration server, ProgramFacts program, Sampler samples, OvnContents contents, HostFacts host) {
        this.server = server;
        this.program = program;
        this.samples = samples;
        this.contents = contents;
        this.host = host;
    }

    /** The component that serves a database, as ovn_exporter calls it. */
    static String component(String database) {
        return switch (database) {
            case NORTHBOUND -> "ovsdb-server-northbound";
            case SOUTHBOUND -> "ovsdb-server-southbound";
            default -> "ovsdb-server";
        };
    }

    void add(Scrape to) {
        List<ObservedDatabase> databases = server.observation().databases();
        String versions = String.join(" ", databases.stream().map(ObservedDatabase::version).toList());
        to.add("ovn_up", 1);
        to.add("ovn_info", 1, SYSTEM, host.systemId(), "rundir", program.runDirectory().toString(), "hostname", host.name(), "system_type",
                host.distribution(), "system_version", host.version(), "ovs_version", program.peerVersion(), "db_version", versions);
        to.add("ovn_failed_req_count", contents.failures(), SYSTEM, host.systemId());
        to.add("ovn_next_poll", TimeUnit.MILLISECONDS.toSeconds(samples.nextMs()), SYSTEM, host.systemId());
        to.add("ovn_db_build_info", 1, "version", program.peerVersion(), "nb_schema_version", version(databases, NORTHBOUND), "sb_schema_version",
                version(databases, SOUTHBOUND));
        TreeSet<String> components = new TreeSet<>();
        for (ObservedDatabase database : databases) {
            components.add(component(database.name()));
            add(database, to);
        }
        for (ClusterState cluster : server.clustering().states()) {
            to.add("ovn_db_db_size_bytes", cluster.sizeBytes(), NAME, cluster.name());
            to.add("ovn_db_file_size", cluster.sizeBytes(), SYSTEM, host.systemId(), COMPONENT, component(cluster.name()), "filename",
                    cluster.path().toString());
        }
        components.forEach(component -> addProcess(component, to));
        new OvnClusterMetrics(server, host.systemId()).add(to);
    }

    private static String version(List<ObservedDatabase> databases, String name) {
        return databases.stream().filter(database -> database.name().equals(name)).map(ObservedDatabase::version).findFirst().orElse("");
    }

    private void add(ObservedDatabase database, Scrape to) {
        to.add("ovn_db_jsonrpc_server_sessions", server.observation().sessions().size(), NAME, database.name());
        to.add("ovn_db_ovsdb_monitors", database.monitors(), NAME, database.name());
        if (database.file() != null) {
            to.add("ovn_db_db_size_bytes", database.file().sizeBytes(), NAME, database.name());
            to.add("ovn_db_file_size", database.file().sizeBytes(), SYSTEM, host.systemId(), COMPONENT, component(database.name()), "filename",
                    database.file().path().toString());
        }
    }

    private void addProcess(String component, Scrape to) {
        to.add("ovn_pid", ProcessHandle.current().pid(), SYSTEM, host.systemId(), COMPONENT, component, "user", host.user(), "group", host.group());
        samples.memory().forEach((what, count) -> to.add("ovn_memory_usage", count, SYSTEM, host.systemId(), COMPONENT, component, "facility", what));
        Coverage.counters().forEach((event, counter) -> {
            to.add("ovn_coverage_total", counter.total(), SYSTEM, host.systemId(), COMPONENT, component, "event", event);
            CoverageRates.Rate rate = program.rates().rate(event);
            addRate(component, event, "5s", rate.fiveSeconds(), to);
            addRate(component, event, "5m", rate.minute(), to);
            addRate(component, event, "1h", rate.hour(), to);
        });
        addPort(component, "default", "ptcp:", to);
        addPort(component, "ssl", "pssl:", to);
        addLog(component, to);
    }

    private void addRate(String component, String event, String interval, double rate, Scrape to) {
        to.add("ovn_coverage_avg", rate, SYSTEM, host.systemId(), COMPONENT, component, "event", event, "interval", interval);
    }

    private void addPort(String component, String usage, String scheme, Scrape to) {
        int port = server.observation().ports().entrySet().stream().filter(entry -> entry.getKey().startsWith(scheme)).mapToInt(entry -> entry.getValue())
                .findFirst().orElse(0);
        to.add("ovn_network_port", port, SYSTEM, host.systemId(), COMPONENT, component, "usage", usage);
    }

    private void addLog(String component, Scrape to) {
        Path file = Vlog.system().file();
        if (file != null) {
            try {
                to.add("ovn_log_file_size", Files.size(file), SYSTEM, host.systemId(), COMPONENT, component, "filename", file.toString());
            } catch (IOException gone) {
                // Then it has no size.
            }
        }
        for (LogModule module : Vlog.system().modules()) {
            for (Level level : Level.values()) {
                if (module.lines(level) > 0) {
                    to.add("ovn_log_event_count", module.lines(level), SYSTEM, host.systemId(), COMPONENT, component, "severity",
                            level.word().toLowerCase(Locale.ROOT), "source", module.name());
                }
            }
        }
    }
}
