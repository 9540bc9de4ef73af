package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The site of docs/ovn-site.md, installed from the package, with OVN's daemons. Commands on {@code control} use the shell variables that the page sets.
 * Closing it leaves the hosts' logs in the directory of the packages.
 */
final class OvnSite implements AutoCloseable {
    static final List<String> DATABASES = List.of("nb", "sb");
    static final String APPLY = "understudy apply /etc/ovn/site.yaml";

    private static final Duration RECOVERY_LIMIT = Duration.ofMinutes(3);
    private static final String NBCTL = "ovn-nbctl $keys --timeout=30 ";
    private static final String HYPERVISOR_KEYS = " -p /etc/ovn/hv1-privkey.pem -c /etc/ovn/hv1-cert.pem -C /etc/ovn/cacert.pem --timeout=30 ";
    /** Writes numbered keys and records the acknowledged ones. Unlike most southbound data, ovn-northd cannot recreate them. */
    private static final String WRITERS = """
            for db in nb sb; do
                for ((n = 0; ; n++)); do
                    ovn-${db}ctl $keys --timeout=5 set ${db^^}_Global . external_ids:write$n=done && echo write$n >> /tmp/$db.acknowledged
                    sleep 0.5
                done &> /dev/null &
            done""";
    private static final String COROSYNC = """
            cat > /etc/corosync/corosync.conf << END
            totem {
                version: 2
                cluster_name: site
                crypto_cipher: aes256
                crypto_hash: sha256
            }
            quorum {
                provider: corosync_votequorum
            }
            nodelist {
            $(for n in 1 2 3; do printf 'node {\\nname: nb%s\\nnodeid: %s\\nring0_addr: 192.0.2.%s\\n}\\n' $n $n $n; done)
            }
            END
            (umask 077 && seq 1000 | head -c 256 > /etc/corosync/authkey) && systemctl start corosync pacemaker""";

    final Readers hosts;
    private final Path packages;
    private final List<String> used = new ArrayList<>(List.of("control", "hv1"));
    private boolean hasPacemaker;
    private int ports;

    OvnSite(Path packages) throws IOException {
        this.packages = packages;
        BuiltPackages.copyTo(packages);
        hosts = new Readers(packages, BuiltPackages.SHARED_ARCHIVES);
    }

    /** Makes a database host as Debian's installer would. */
    void prepare(String host) throws IOException {
        used.add(host);
        run(host, "rm -f /usr/share/ovn/*.ovsschema");
        if (hasPacemaker) {
            run(host, COROSYNC);
        } else {
            run(host, "sed -i 's/.* " + host + "$/127.0.1.1 " + host + "/' /etc/hosts");
        }
    }

    /**
     * Follows the page with another first line of the site file. Without a witness, the third host is nb3.
     *
     * @param laterServers hosts whose addresses the clients get in advance
     */
    void followThePage(String failover, String... laterServers) throws IOException {
        hasPacemaker = failover.equals("pacemaker");
        boolean hasThree = hasPacemaker || failover.equals("cluster");
        for (String host : List.of("nb1", "nb2", hasThree ? "nb3" : "witness")) {
            prepare(host);
        }
        if (hasPacemaker) {
            await("nb1", "crm_attribute --name stonith-enabled --update false");
        }
        List<Command> commands = new ArrayList<>();
        for (Command command : Page.commands(Path.of("docs/ovn-site.md"))) {
            String text = failover.equals("witness") ? command.text()
                    : command.text().replace("failover: witness", "failover: " + failover).replace("witness: witness\n", "");
            if (hasThree) {
                text = text.replace("witness", "nb3").replace("[nb1, nb2]", "[nb1, nb2, nb3]").replaceAll("ssl:nb2:(\\d+)", "$0,ssl:nb3:$1");
            }
            for (String server : laterServers) {
                text = text.replaceAll("ssl:nb2:(\\d+)", "$0,ssl:" + server + ":$1");
            }
            if (!(failover.equals("manual") && command.host().equals("witness") && text.equals(APPLY))) {
                commands.add(new Command(command.place(), hasThree ? command.host().replace("witness", "nb3") : command.host(), text, command.shown()));
            }
        }
        hosts.follow(commands);
    }

    /** Gives a new or destroyed host the package, and the files that the page copies. */
    void install(String host) throws IOException {
        prepare(host);
        run("control", ("[ -e %1$s-cert.pem ] || ovs-pki -u req+sign %1$s controller; "
                + "tar -c -f /packages/%1$s.tar /etc/ovn/{%1$s-*.pem,cacert.pem,crl.pem,site.*} /usr/share/ovn/*.ovsschema").formatted(host));
        run(host, "tar -x -C / -f /packages/" + host + ".tar && apt install ./understudy_*_amd64.deb");
    }

    /** Replaces the site file on {@code control} and on these hosts. */
    void edit(String text, String... others) throws IOException {
        run("control", "cat > /etc/ovn/site.yaml << END\n" + text + "\nEND\ncp /etc/ovn/site.yaml /packages");
        for (String host : others) {
            run(host, "cp /packages/site.yaml /etc/ovn");
        }
    }

    /** Applies the file on each host in turn. Each must change, and then have nothing left to change. */
    void apply(String... order) throws IOException {
        for (String host : order) {
            Machine.Answer answer = hosts.machine(host).type(APPLY + " --detailed-exitcode");
            System.out.println(host + "# " + APPLY + "\n" + answer.said());
            assertEquals(2, answer.status(), answer.said());
        }
        assertUnchanged(List.of(order));
    }

    void assertUnchanged(List<String> order) throws IOException {
        String state = "pidof ovsdb-server ovn-nb ovn-sb; stat -c %y /etc/understudy /etc/understudy/* 2> /dev/null; true";
        for (String host : order) {
            String before = run(host, state);
            String report = run(host, APPLY + " --detailed-exitcode --json");
            assertTrue(report.startsWith("{\"changed\":false,"), report);
            assertEquals(before, run(host, state));
        }
    }

    void assertRefused(String host, String command, String reason) throws IOException {
        Machine.Answer answer = hosts.machine(host).type(command);
        assertEquals(1, answer.status(), answer.said());
        assertTrue(answer.said().contains(reason), answer.said());
    }

    void startWriters() throws IOException {
        run("control", WRITERS);
    }

    void awaitHealth(List<String> members) {
        for (String database : DATABASES) {
            members.forEach(host -> await(host, "understudy status --check -t ovn-" + database));
            await(members.getFirst(), "understudy check -t ovn-" + database);
        }
    }

    /** The active server or leader. */
    String active(String database, List<String> servers) {
        return await("control", "for host in " + String.join(" ", servers) + "; do ovn-" + database + "ctl $keys --timeout=5 --db=ssl:$host:"
                + port(database) + " list " + database + "_global &> /dev/null && echo $host; done | grep -m 1 .");
    }

    private static int port(String database) {
        return database.equals("nb") ? 6641 : 6642;
    }

    /** A port comes up only after ovn-northd and ovn-controller have both read and written. */
    void bindPort() throws IOException {
        ports++;
        String port = "port" + ports;
        await("control", NBCTL + "--may-exist lsp-add first " + port);
        run("hv1", "ovs-vsctl add-port br-int %1$s -- set Interface %1$s type=dummy external-ids:iface-id=%1$s".formatted(port));
        await("control", NBCTL + "wait-until Logical_Switch_Port " + port + " up=true");
        await("control", NBCTL + "--wait=hv sync");
        assertEquals(ports, await("control", NBCTL + "lsp-list first").lines().filter(line -> line.contains("(port")).count());
    }

    void assertNothingLost(List<String> servers) {
        for (String database : DATABASES) {
            List<String> acknowledged = await("control", "grep write /tmp/" + database + ".acknowledged").lines().toList();
            assertFalse(acknowledged.isEmpty());
            for (String server : servers) {
                String read = "ovn-%1$sctl $keys --timeout=30 --db=ssl:%2$s:%3$d --no-leader-only get %1$s_global . external_ids"
                        .formatted(database, server, port(database));
                // A backup shows the last write a moment after its acknowledgement.
                String stored = await("control", read + " | grep " + acknowledged.getLast() + "=");
                assertEquals(List.of(), acknowledged.stream().filter(key -> !stored.contains(key + "=")).toList(), "lost from " + database + " on " + server);
            }
        }
    }

    void assertHypervisorConfined(List<String> servers) {
        for (String server : servers) {
            assertHypervisorHasItsRole(server);
            assertNeverSucceeds("ovsdb-client" + HYPERVISOR_KEYS + "list-dbs ssl:" + server + ":6641",
                    "admits only the certificates in --ssl-admin-certificates");
        }
    }

    void assertHypervisorHasItsRole(String server) {
        String write = "ovn-sbctl" + HYPERVISOR_KEYS + "--no-leader-only --db=ssl:" + server + ":6642 set ";
        assertNeverSucceeds(write + "SB_Global . external_ids:forbidden=yes", "RBAC rules for client");
        // As Neutron's metadata agent does.
        await("hv1", write + "Chassis_Private hv1 external_ids:agent=$RANDOM");
    }

    /** Repeats a command that fails for another reason, such as a slow handshake. */
    private void assertNeverSucceeds(String command, String reason) {
        Waiting.until(RECOVERY_LIMIT, () -> {
            Machine.Answer answer = hosts.machine("hv1").type(command);
            assertNotEquals(0, answer.status(), command);
            return answer.said().contains(reason);
        }, () -> command + " fails with: " + reason);
    }

    List<String> daemons() throws IOException {
        return List.of(run("control", "pidof ovn-northd"), run("hv1", "pidof ovn-controller"));
    }

    String run(String host, String command) throws IOException {
        return hosts.machine(host).run(command);
    }

    /** Repeats a command until it succeeds, and returns its output. */
    String await(String host, String command) {
        StringBuilder output = new StringBuilder();
        Waiting.until(RECOVERY_LIMIT, () -> {
            output.append(run(host, command + " || { sleep 1; false; }"));
            return true;
        }, () -> host + "# " + command + " (logs are in " + packages + ")");
        return output.toString();
    }

    @Override
    public void close() throws IOException {
        try (Readers running = hosts) {
            for (String host : used.stream().distinct().filter(running::isUp).toList()) {
                running.machine(host).type("{ journalctl; tail -n +1 /var/log/{understudy,ovn}/*.log; } > /packages/" + host + ".log");
            }
        }
    }
}
