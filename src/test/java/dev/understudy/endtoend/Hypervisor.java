package dev.understudy.endtoend;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.nio.file.Path;

/** A chassis of OVN: {@code ovn-controller}, and {@code ovs-vswitchd} on our server, with a datapath that is no more than a model. */
final class Hypervisor implements AutoCloseable {
    private final Path directory;
    private final ServerProcess server;
    private final Program.Running vswitchd;
    private final Program.Running controller;

    Hypervisor(Path directory, OvnNetwork network) {
        // ovn-controller 23.03 can crash if it connects before ovn-northd has filled the southbound database.
        network.north("--wait=sb", "sync");
        String south = network.southRemotes();
        this.directory = directory;
        server = ServerProcess.plan(ServerKind.OURS, directory).name("switch")
                .database(DatabaseFile.create(ServerKind.OURS, directory, "conf", DatabaseFile.SWITCH)).start();
        vsctl("--no-wait", "init", "--", "set", "Open_vSwitch", ".", "external-ids:system-id=hv1", "external-ids:ovn-remote=\"" + south + "\"",
                "external-ids:ovn-encap-type=geneve", "external-ids:ovn-encap-ip=127.0.0.1", "--",
                "add-br", "br-int", "--", "set", "bridge", "br-int", "datapath-type=dummy", "fail-mode=secure");
        vswitchd = program("/usr/lib/openvswitch-switch/ovs-vswitchd", server.remote(), "--enable-dummy", "--disable-system", "--pidfile").start();
        controller = program("/usr/bin/ovn-controller", server.remote(), "--log-file=" + directory.resolve("controller.log")).start();
    }

    private Program program(String name, String... arguments) {
        return Program.of(ServerKind.installed(name)).with(arguments).in(directory).environment("OVN_RUNDIR", directory.toString())
                .environment("OVS_RUNDIR", directory.toString());
    }

    private void vsctl(String... arguments) {
        program("/usr/bin/ovs-vsctl", "--db=" + server.remote()).with(arguments).output();
    }

    /** Gives a logical port an interface here. */
    void plug(String port) {
        vsctl("add-port", "br-int", port, "--", "set", "interface", port, "type=dummy", "external-ids:iface-id=" + port);
    }

    @Override
    public void close() {
        controller.close();
        vswitchd.close();
        server.close();
    }
}
