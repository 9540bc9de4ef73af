package dev.understudy.endtoend.pacemaker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Who lets Pacemaker run the servers of OVN's databases. */
public enum Agent {
    /** OVN's own, with Open vSwitch's servers. */
    OVN("ovndb-servers", "/run/ovn/ovnnb_db.pid", "unix:/run/ovn/ovnnb_db.sock", ""),
    /** OVN's own with our servers, which listen on the address that moves. */
    OVN_ON_ONE_ADDRESS("ovndb-servers", "/run/ovn/ovnnb_db.pid", "unix:/run/ovn/ovnnb_db.sock", "ovn_ctl=/run/bin/ovn-ctl "),
    /** The same in the agent's mode for load balancers. */
    OVN_ON_ALL_ADDRESSES("ovndb-servers", "/run/ovn/ovnnb_db.pid", "unix:/run/ovn/ovnnb_db.sock", "ovn_ctl=/run/bin/ovn-ctl listen_on_master_ip_only=no "),
    /** That of this checkout, with its servers. */
    OURS("understudy", "/run/resource-agents/understudy-server/pid", "unix:/run/ovn/understudy.sock", "");

    private final Path configuration;
    private final String pidfile;
    private final String socket;
    private final String parameters;

    Agent(String configuration, String pidfile, String socket, String parameters) {
        this.parameters = parameters;
        this.configuration = Path.of("src/test/pacemaker", configuration + ".crm");
        this.pidfile = pidfile;
        this.socket = socket;
    }

    /** The resources, in crmsh's language. */
    String configuration() throws IOException {
        return Files.readString(configuration).replaceFirst("params ", "params " + parameters);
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
