package dev.understudy.serve.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Servers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What undo and restore change, refuse and leave out in a northbound database. The tests share a server, and use different names. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EmbeddedServers
class PlanTest {
    private Path directory;
    private Servers servers;

    @BeforeAll
    void start(@TempDir Path shared) throws IOException {
        directory = shared;
        servers = new Servers(Servers.Model.STANDALONE, shared, "OVN_Northbound", DatabaseFile.create(ServerKind.PEER, shared, "nb", DatabaseFile.NORTHBOUND));
        nb("init");
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    private String nb(String words) {
        return Program.of("/usr/bin/ovn-nbctl", "--db=" + servers.remote(0)).with(words.split(" ")).output().strip();
    }

    /** Returns the id of the transaction. */
    private String write(String words) {
        nb(words);
        return servers.idOf(0, "ovn-nbctl");
    }

    /** Checks that the answer has some parts, and returns it. */
    private String ask(String words, String... parts) {
        String answer = servers.control(0, "understudy/" + words.split(" ")[0], Stream.of(words.split(" ")).skip(1).toArray(String[]::new));
        Stream.of(parts).forEach(part -> assertTrue(answer.contains(part), () -> "no '" + part + "' in:\n" + answer));
        return answer;
    }

    private String ports(String ofSwitch) {
        return nb("lsp-list " + ofSwitch).replaceAll("\\S+ \\((.*)\\)", "$1").replace('\n', ' ');
    }

    @Test
    void noWeakReferenceIsLostSilently() {
        nb("ls-add a -- lsp-add a a1");
        nb("pg-add ag a1");
        String members = nb("get Port_Group ag ports");
        String first = write("pg-del ag");
        String second = write("ls-del a");
        ask("undo --yes " + first, "nothing was changed", "cannot refer to the missing Logical_Switch_Port a1", second);
        ask("undo --keep-later " + first, "left out: Port_Group ag", "a1");
        ask("undo --yes " + first + " " + second, "is committed");
        assertEquals(members, nb("get Port_Group ag ports"));

        String added = write("lb-add alb 192.0.2.1:80 192.0.2.2:80 -- set Logical_Switch a other_config:x=1");
        ask("undo --yes " + added, "nothing was changed", write("ls-lb-add a alb"));
        ask("undo --yes --keep-later " + added, "left out", "alb", "is committed");
        assertEquals("{}", nb("get Logical_Switch a other_config"));
        assertTrue(nb("ls-lb-list a").contains("alb"));
    }

    @Test
    void bookkeepingNeitherBlocksNorGoesBack() {
        String revision = " external_ids:\"neutron:revision_number\"";
        String before = write("ls-add b -- lsp-add b b1 -- set Logical_Switch_Port b1" + revision + "=1");
        String mistake = write("lsp-add b b2 -- set NB_Global . nb_cfg=1 -- set Logical_Switch_Port b1 external_ids:x=y" + revision + "=2");
        nb("set NB_Global . nb_cfg=2 -- set Logical_Switch_Port b1 up=true" + revision + "=3 -- set Logical_Switch_Port b2 up=true" + revision + "=1");
        ask("undo --yes " + mistake, "NB_Global.nb_cfg", "is committed");
        ask("restore --yes --to=" + before, "Logical_Switch_Port.up", Timeline.NOTHING_TO_CHANGE);
        assertEquals("b1", ports("b"));
        assertEquals("2\ntrue\n{\"neutron:revision_number\"=\"3\"}", nb("get NB_Global . nb_cfg -- get Logical_Switch_Port b1 up external_ids"));
    }

    @Test
    void aRecreatedRowIsNeverDuplicated() {
        nb("ls-add c -- lsp-add c c1 -- lsp-add c c2 -- set Logical_Switch_Port c2 dynamic_addresses=10.0.0.2 -- acl-add c to-lport 1 ip drop");
        String batch = write("lsp-del c1 -- lsp-del c2 -- acl-del c");
        String again = write("lsp-add c c1 -- set Logical_Switch_Port c1 dynamic_addresses=10.0.0.2 -- acl-add c to-lport 1 ip allow");
        ask("undo --yes " + batch, "nothing was changed", "the same name as Logical_Switch_Port c1", "the same direction", again);
        ask("undo --yes --keep-later " + batch, "left out: Logical_Switch_Port c1", "warning: Logical_Switch_Port c2", "10.0.0.2 now belongs to", "committed");
        assertEquals("c1 c2", ports("c"));
        assertEquals("[]", nb("get Logical_Switch_Port c2 dynamic_addresses"));
        assertEquals(1, nb("acl-list c").lines().count());

        String deletion = write("ls-del c");
        ask("undo --yes " + deletion, "nothing was changed", write("ls-add c"), nb("get Logical_Switch c _uuid"));
    }

    @Test
    void aSelectedRowBringsWhatBelongsToIt() {
        nb("ls-add d -- lsp-add d d1 -- lsp-add d d2 -- ls-add e -- lsp-add e e1 -- lsp-add e e2");
        nb("pg-add dg d1 e1");
        String members = nb("get Port_Group dg ports");
        String mistake = write("ls-del d -- ls-del e");
        ask("undo --yes --exclude=Logical_Switch/typo " + mistake, "no row called 'typo'");
        ask("undo --yes --row=Logical_Switch/d --exclude=Logical_Switch_Port/d2 " + mistake, "left out: Logical_Switch e", "left out: Logical_Switch_Port d2");
        assertEquals("d1", ports("d"));
        ask("undo --yes --row=Logical_Switch_Port/e1 " + mistake, "left out: Logical_Switch_Port e2");
        assertEquals("e1", ports("e"));
        assertEquals(members, nb("get Port_Group dg ports"));

        nb("lsp-add d d3 -- ls-add f -- lsp-add f f1");
        ask("restore --yes --keep-later --to=" + mistake + "^", "left out: Logical_Switch f");
        assertEquals("d1 d2 d3, e1 e2, f1", ports("d") + ", " + ports("e") + ", " + ports("f"));
        ask("restore --yes --exclude=Logical_Switch/f --to=" + mistake + "^", "is committed");
        assertEquals("d1 d2, f1", ports("d") + ", " + ports("f"));
        ask("restore --yes --table=Logical_Switch_Port --to=" + mistake + "^", "is committed");
        assertEquals("", ports("f"));
    }

    @Test
    void anOverwrittenSetAndAMovedRowAreConflicts() {
        nb("ls-add g -- ls-add h -- ls-add i -- lsp-add g g1 -- set Logical_Switch_Port g1 port_security=A");
        String mistake = write("set Logical_Switch_Port g1 port_security=B");
        ask("undo --yes " + mistake, "nothing was changed", write("set Logical_Switch_Port g1 port_security=C"));
        ask("undo --yes --keep-later " + mistake, "nothing was changed: every change was left out");
        String move = "--id=@p get Logical_Switch_Port g1 -- remove Logical_Switch %s ports @p -- add Logical_Switch %s ports @p";
        String first = write(move.formatted("g", "h"));
        ask("undo --yes " + first, "nothing was changed", write(move.formatted("h", "i")));
        ask("undo --yes --keep-later " + first, "nothing was changed", "cannot refer to the moved");
    }

    @Test
    void rowsThatCompeteGetAWarning() {
        nb("lr-add j -- lr-nat-add j dnat_and_snat 192.0.2.1 10.0.0.1 -- ls-add j");
        String first = write("lr-nat-del j -- ls-del j");
        nb("lr-nat-add j dnat_and_snat 192.0.2.1 10.0.0.2 -- ls-add j");
        ask("undo " + first + " " + write("ls-del j"), "warning: NAT", "warning: Logical_Switch j");
    }

    @Test
    void aReleasedDynamicAddressReturns() {
        nb("ls-add k -- lsp-add k k1 -- set Logical_Switch k other_config:subnet=10.0.0.0/24 -- set Logical_Switch_Port k1 dynamic_addresses=10.0.0.3");
        String mistake = write("clear Logical_Switch k other_config");
        nb("clear Logical_Switch_Port k1 dynamic_addresses");
        ask("undo --yes " + mistake, "dynamic_addresses: [] -> \"10.0.0.3\"", "is committed");
    }

    @Test
    void aSelectionMayNameAnOwnerOrADeletedRow() {
        nb("ls-add l -- lsp-add l l1 -- lsp-add l l2");
        String before = write("pg-add lg l2");
        nb("set Logical_Switch_Port l1 type=localnet");
        ask("restore --yes --row=Logical_Switch/l --to=" + before, "changed Logical_Switch_Port l1", "is committed");
        String mistake = write("lsp-del l2");
        nb("pg-del lg");
        ask("undo --exclude=Port_Group/lg " + mistake, "inserted Logical_Switch_Port l2");
        nb("ls-del l");
        ask("undo --yes --row=Logical_Switch_Port/l2 " + mistake, "nothing was changed", "no row has a strong reference to it");
    }

    @Test
    void aChangedPlanIsShownAgain() {
        String mistake = write("ls-add oops");
        String script = """
                prompts() { until [ "$(grep -o yes/no out | wc -l)" = $1 ]; do sleep 0.1; done; }
                : > out
                { prompts 1; ovn-nbctl ls-add innocent; echo yes; prompts 2; ovn-nbctl set NB_Global . hv_cfg=7; echo yes; } | "$@" > out 2>&1
                cat out
                """;
        String output = Program.of("sh", "-ec", script, "sh", Path.of("appliance/bin/understudy").toAbsolutePath().toString(), "restore",
                "--to=" + mistake + "^", "-t", servers.server(0).control().toString()).environment("OVN_NB_DB", servers.remote(0)).in(directory).output();
        assertTrue(output.matches("(?s).*would change 1 row.*new plan.*deleted Logical_Switch innocent.*would change 2 rows.*is committed.*"), output);
    }

    @Test
    void theLogFindsNamesOfAnyShapeAndShortensComments() {
        String name = "7d0e1c9a-1111-4222-8333-944455556666";
        String filler = "x".repeat(500);
        String id = write("ls-add " + filler + " -- lsp-add " + filler + " " + name);
        nb("lsp-del " + name);
        assertFalse(ask("log Logical_Switch_Port/" + name, "inserted", "deleted").contains(filler));
        ask("log " + name, "deleted");
        ask("show " + id, "ls-add " + filler);
        ask("log Logical_Switch/", "is not a row");
    }
}
