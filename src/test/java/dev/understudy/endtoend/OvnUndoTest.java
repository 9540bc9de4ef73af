package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A thousand ports are deleted by mistake under a running ovn-northd, and come back after a failover and a compaction. */
@Tag("long")
@EmbeddedServers
class OvnUndoTest {
    private static final int PORTS = 1_000;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(names = {"PAIR", "CLUSTER"})
    void thePortsReturnWithTheirUuids(Servers.Model model) throws IOException {
        Path empty = DatabaseFile.create(ServerKind.PEER, directory, "nb", DatabaseFile.NORTHBOUND);
        try (Servers north = new Servers(model, directory, "OVN_Northbound", empty);
                ServerProcess south = ServerProcess.plan(ServerKind.OURS, directory).name("south")
                        .database(DatabaseFile.create(ServerKind.PEER, directory, "sb", DatabaseFile.SOUTHBOUND)).start();
                Taps taps = Taps.to(north.addresses());
                OvnNetwork network = new OvnNetwork(directory, IntStream.range(0, north.count()).mapToObj(north::remote).collect(Collectors.joining(",")),
                        south.remote(), taps.remotes(), south.remote(), List.of())) {
            network.build();
            network.north(Stream.concat(Stream.of("--wait=sb", "ls-add", "big"),
                    IntStream.range(0, PORTS).boxed().flatMap(i -> Stream.of("--", "lsp-add", "big", "vm" + i))).toArray(String[]::new));
            network.north("--wait=sb", "pg-add", "web", "vm1", "vm2", "ls1-p1");
            String ports = network.north("lsp-list", "big");
            String members = network.north("get", "Port_Group", "web", "ports");

            Program.of("/usr/bin/ovn-nbctl", "--db=unix:" + north.server(north.leader()).socket(), "ls-del", "big").output();
            network.north("--wait=sb", "ls-add", "later");
            north.failOver();
            IntStream.range(0, north.count()).forEach(server -> north.control(server, "ovsdb-server/compact"));
            network.north("--wait=sb", "lsp-add", "later", "later-port");
            int leader = north.leader();
            String log = north.understudy(leader, "log", "--since=10m", "--table=Logical_Switch_Port", "--client=ovn-nbctl").output();
            Matcher mistake = Pattern.compile(" (\\w{12})  user=\\w+ program=ovn-nbctl .*\n.*ls-del big\"\n +Logical_Switch_Port: 1000 deleted").matcher(log);
            assertTrue(mistake.find(), log);

            int connections = taps.asked().size();
            north.understudy(model == Servers.Model.CLUSTER ? (leader + 1) % north.count() : leader, "undo", mistake.group(1), "--yes").output();
            network.north("--wait=sb", "sync");
            assertEquals(ports, network.north("lsp-list", "big"));
            assertEquals(members, network.north("get", "Port_Group", "web", "ports"));
            assertTrue(network.north("lsp-list", "later").contains("later-port"));
            String bindings = network.south("--bare", "--columns=logical_port", "list", "Port_Binding");
            assertEquals(PORTS, bindings.lines().filter(line -> line.startsWith("vm")).count());
            assertEquals(connections, taps.asked().size(), "ovn-northd has connected again");
            north.understudy(leader, "verify").output();
        }
    }
}
