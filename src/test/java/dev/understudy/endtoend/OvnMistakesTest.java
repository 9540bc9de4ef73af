package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Ten tenants each suffer another mistake while OVN and a writer like Neutron run. One command undoes it, and ovn-trace agrees. */
@Tag("long")
@Timeout(600)
@EmbeddedServers
class OvnMistakesTest {
    private static final Duration UNNOTICED = Duration.ofSeconds(15);
    private static final int WRITER_PAUSE_MS = 200;
    private static final String REVISION = " external_ids:\"neutron:revision_number\"=";
    /** In all commands and packets, # is the tenant's number, and ~ is a space within a word. */
    private static final List<String> TENANT = List.of("""
            ls-add web# -- ls-add db# -- set Logical_Switch db# other_config:subnet=10.#.2.0/24 -- lr-add r#
            -- lsp-add web# a# -- lsp-set-addresses a# 02:00:00:0#:00:0a~10.#.1.10 -- lsp-add web# b# -- lsp-set-addresses b# 02:00:00:0#:00:0b~10.#.1.11
            -- lsp-add db# c# -- lsp-set-addresses c# dynamic
            -- lrp-add r# rweb# 02:00:00:0#:01:01 10.#.1.1/24 -- lsp-add web# webr# -- set Logical_Switch_Port webr# type=router addresses=router
            options:router-port=rweb#
            -- lrp-add r# rdb# 02:00:00:0#:02:01 10.#.2.1/24 -- lsp-add db# dbr# -- set Logical_Switch_Port dbr# type=router addresses=router
            options:router-port=rdb#
            -- lr-route-add r# 0.0.0.0/0 10.#.2.2 -- lb-add lb# 192.0.2.1:80 10.#.2.2:8080 -- ls-lb-add web# lb#
            -- create Address_Set name=banned# addresses=10.#.1.10""",
            "pg-add sg# b#", "acl-add sg# to-lport 1001 outport==@sg#&&tcp.dst==22 drop -- acl-add sg# to-lport 1002 ip4.src==$banned#&&tcp.dst==23 drop");
    private static final String TO_NEIGHBOUR = "eth.dst==02:00:00:0#:00:0b&&ip4.dst==10.#.1.11&&tcp.dst==";
    private static final String TO_ROUTER = "eth.dst==02:00:00:0#:01:01&&tcp.dst==80&&ip4.dst==";
    private static final List<String> PACKETS = List.of(TO_NEIGHBOUR + 80, TO_NEIGHBOUR + 22, TO_NEIGHBOUR + 23, TO_ROUTER + "10.#.2.2",
            TO_ROUTER + "192.0.2.1", TO_ROUTER + "198.51.100.1");
    private static final List<String> MISTAKES = List.of("ls-del web#", "pg-del sg#", "acl-del sg#", "lr-del r#", "lb-del lb#", "lr-route-del r#",
            "clear Address_Set banned# addresses", "lsp-del c# -- lsp-del b#", "acl-add web# from-lport 32000 ip drop",
            "lsp-set-addresses b# 02:00:00:0#:00:ff~10.#.1.99 -- set Logical_Switch_Port b#" + REVISION + 1);

    @TempDir
    Path directory;
    private OvnNetwork network;
    private volatile boolean isDone;

    private static String[] words(String text, int tenant) {
        return Stream.of(text.replace("#", Integer.toString(tenant)).split("\\s+")).map(word -> word.replace('~', ' ')).toArray(String[]::new);
    }

    @Test
    void eachIsUndoneByOneCommand() throws IOException {
        Path empty = DatabaseFile.create(ServerKind.PEER, directory, "nb", DatabaseFile.NORTHBOUND);
        try (Servers north = new Servers(Servers.Model.PAIR, directory, "OVN_Northbound", empty);
                ServerProcess south = ServerProcess.plan(ServerKind.OURS, directory).name("south")
                        .database(DatabaseFile.create(ServerKind.PEER, directory, "sb", DatabaseFile.SOUTHBOUND)).start();
                OvnNetwork started = new OvnNetwork(directory, north.remote(0), south.remote(), north.remote(0), south.remote(), List.of());
                Hypervisor hypervisor = new Hypervisor(directory, started)) {
            network = started;
            for (int tenant = 0; tenant < MISTAKES.size(); tenant++) {
                for (String command : TENANT) {
                    network.north(words(command, tenant));
                }
                hypervisor.plug("b" + tenant);
            }
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> writeLikeNeutron(north), Thread.ofPlatform()::start);
            try {
                errAndUndo(north);
            } finally {
                isDone = true;
                writer.join();
            }
        }
    }

    private void errAndUndo(Servers north) {
        List<String> before = verdicts();
        List<String> ids = new ArrayList<>();
        for (int tenant = 0; tenant < MISTAKES.size(); tenant++) {
            network.north(words("--wait=sb " + MISTAKES.get(tenant) + " -- comment mistake#", tenant));
            ids.add(north.idOf(0, "mistake" + tenant));
        }
        CompletableFuture<Void> noticed = new CompletableFuture<Void>().completeOnTimeout(null, UNNOTICED.toSeconds(), TimeUnit.SECONDS);
        List<String> harmed = verdicts();
        noticed.join();
        for (int tenant = 0; tenant < MISTAKES.size(); tenant++) {
            assertNotEquals(before.get(tenant), harmed.get(tenant), MISTAKES.get(tenant));
            // The writer has deleted members of the port group meanwhile.
            north.understudy(0, "undo", ids.get(tenant), "--yes")
                    .with(MISTAKES.get(tenant).startsWith("pg-del") ? List.of("--keep-later") : List.of()).output();
        }
        assertIterableEquals(before, verdicts());
        IntStream.range(0, MISTAKES.size()).forEach(tenant -> network.north(words("wait-until Logical_Switch_Port b# up=true", tenant)));
    }

    /** For each tenant, the fate of all packets. One ovn-trace answers them all, because it takes long to start. */
    private List<String> verdicts() {
        network.north("--wait=hv", "sync");
        String control = directory.resolve("trace.ctl").toString();
        Supplier<Program> appctl = () -> Program.of("/usr/bin/ovs-appctl", "-t", control, "--");
        Program.of(ServerKind.installed("/usr/bin/ovn-trace"), "--db=" + network.southRemotes(), "--unixctl=" + control, "--detach").output();
        try {
            return IntStream.range(0, MISTAKES.size()).mapToObj(tenant -> PACKETS.stream().map(packet -> appctl.get().with(words("trace --minimal web# "
                    + "inport==\"a#\"&&eth.src==02:00:00:0#:00:0a&&ip4.src==10.#.1.10&&ip.ttl==64&&" + packet, tenant)).output())
                    // The first line has the port's tunnel key, which ovn-northd may assign differently.
                    .map(trace -> trace.replaceFirst("# .*", "packet")).collect(Collectors.joining())).toList();
        } finally {
            appctl.get().with("exit").output();
        }
    }

    /** Replaces a port in each tenant's network and security group, and raises revision numbers and the liveness counter. */
    private void writeLikeNeutron(Servers north) {
        Map<Integer, String> ports = new HashMap<>();
        for (int serial = 0; !isDone; serial++, Waiting.pause(WRITER_PAUSE_MS)) {
            int tenant = serial % MISTAKES.size();
            String revise = "['external_ids','delete','neutron:revision_number'],['external_ids','insert',['map',[['neutron:revision_number','SERIAL']]]]";
            ports.put(tenant, north.transact(0, """
                    {'op':'insert','table':'Logical_Switch_Port','uuid-name':'new','row':{'name':'%s','addresses':'02:00:00:0#:09:09 ADDRESS'}},
                    {'op':'mutate','table':'Logical_Switch','where':[['name','==','web#']],
                        'mutations':[['ports','insert',['named-uuid','new']],['ports','delete',%s],REVISE]},
                    {'op':'mutate','table':'Port_Group','where':[['name','==','sg#']],'mutations':[['ports','insert',['named-uuid','new']],REVISE]},
                    {'op':'mutate','table':'Address_Set','where':[['name','==','banned#']],'mutations':[['addresses','insert','ADDRESS']]},
                    {'op':'mutate','table':'Logical_Switch_Port','where':[['name','==','b#']],'mutations':[REVISE]},
                    {'op':'mutate','table':'Logical_Router','where':[['name','==','r#']],'mutations':[REVISE]},
                    {'op':'mutate','table':'NB_Global','where':[],'mutations':[['nb_cfg','+=',1]]}"""
                    .formatted(new UUID(1, serial), ports.getOrDefault(tenant, "['set',[]]")).replace("REVISE", revise).replace("SERIAL", "" + serial)
                    .replace("ADDRESS", "10.#.1." + (100 + serial % 149)).replace("#", "" + tenant)).at("/0/uuid").toString());
        }
    }
}
