package dev.understudy.endtoend.pacemaker;

import java.nio.file.Path;

/** Who lets Pacemaker run the servers of OVN's databases. */
public enum Agent {
    /** OVN's own, with Open vSwitch's servers. */
    OVN("ovndb-servers", "/run/ovn/ovnnb_db.pid", "unix:/run/ovn/ovnnb_db.sock"),
    /** That of this checkout, with its servers. */
    OURS("understudy", "/run/resource-agents/understudy-server/pid", "unix:/run/ovn/understudy.sock");

    private final Path configuration;
    private final String pidfile;
    private final String socket;

    Agent(String configuration, String pidfile, String socket) {
        this.configuration = Path.of("src/test/pacemaker", configuration + ".crm");
        this.pidfile = pidfile;
        this.socket = socket;
    }

    /** The resources, in crmsh's language. */
    Path configuration() {
        return configuration;
    }

    /** On each node, of the server with the northbound database. */
    String pidfile() {
        return pidfile;
    }

    /** Where a node's own server is reached from that node. */
    String socket() {
        return socket;
    }
}
