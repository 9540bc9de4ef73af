package dev.understudy.cli;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Where things are by default, as Debian's build of the peer has it, and the environment that overrides it. All paths are absolute. */
public final class DefaultDirectories {
    public static final String INSTANCES = "/etc/understudy";

    private final Map<String, String> environment;

    public DefaultDirectories(Map<String, String> environment) {
        this.environment = environment;
    }

    /** The value of a variable, or null; an empty one counts as unset. */
    public String variable(String name) {
        String value = environment.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    /** Sockets and pidfiles. */
    public Path run() {
        return directory("OVS_RUNDIR", "/var/run/openvswitch");
    }

    /** The files that describe instances, which the package's service runs. */
    public Path instances() {
        return directory("UNDERSTUDY_CONFDIR", INSTANCES);
    }

    /** Sockets and pidfiles of instances. */
    public Path instancesRun() {
        return directory("OVS_RUNDIR", "/run/understudy");
    }

    /** Databases of instances. */
    public Path instancesData() {
        return directory("OVS_DBDIR", "/var/lib/understudy");
    }

    /** Log files of instances. */
    public Path instancesLog() {
        return directory("OVS_LOGDIR", "/var/log/understudy");
    }

    /** Where Pacemaker's agents keep their state. */
    public Path resourceAgents() {
        return directory("HA_RSCTMP", "/run/resource-agents");
    }

    /** The directories as the process of an instance has them. */
    public DefaultDirectories ofInstances() {
        Map<String, String> variables = new HashMap<>(environment);
        variables.putAll(Map.of("OVS_RUNDIR", instancesRun().toString(), "OVS_LOGDIR", instancesLog().toString(), "OVS_DBDIR", instancesData().toString()));
        return new DefaultDirectories(variables);
    }

    /** Log files. */
    public Path log() {
        return directory("OVS_LOGDIR", "/var/log/openvswitch");
    }

    /** Databases. */
    public Path database() {
        if (variable("OVS_DBDIR") != null) {
            return Path.of(variable("OVS_DBDIR")).toAbsolutePath();
        }
        return directory("OVS_SYSCONFDIR", "/etc").resolve("openvswitch");
    }

    /** Schemas. */
    public Path packageData() {
        return directory("OVS_PKGDATADIR", "/usr/share/openvswitch");
    }

    /** The database that a program uses when none is named. */
    public Path defaultDatabase() {
        return database().resolve("conf.db");
    }

    /** The schema that a program uses when none is named. */
    public Path defaultSchema() {
        return packageData().resolve("vswitch.ovsschema");
    }

    private Path directory(String variable, String otherwise) {
        String value = variable(variable);
        return Path.of(value == null ? otherwise : value).toAbsolutePath();
    }
}
