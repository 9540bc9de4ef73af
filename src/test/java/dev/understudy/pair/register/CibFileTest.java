package dev.understudy.pair.register;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs Pacemaker's real tools on a CIB in a file. It has two nodes and a quorum device; n1 is promoted, and this is n2. */
class CibFileTest {
    private static final long TOOL_LIMIT_MS = 60_000;
    private static final String VOTES = """
            Total votes:      %d
            Quorum:           2
                Nodeid      Votes    Qdevice Name
                     1          1    A,V,NMW n1
                     2          1    A,V,NMW n2 (local)
            """;

    @TempDir
    Path directory;

    private Path file;
    private PacemakerReadiness readiness;
    private int totalVotes = 3;
    private int simulations;

    @BeforeEach
    void createCib() throws IOException {
        file = Files.copy(Path.of("src/test/pacemaker/running-pair.xml"), directory.resolve("cib.xml"));
        readiness = new PacemakerReadiness("nb", "n2", directory.resolve("check"));
    }

    private Subprocess.Result run(List<String> command, String input) throws IOException {
        if (command.contains("corosync-quorumtool")) {
            return new Subprocess.Result(VOTES.formatted(totalVotes), 0);
        }
        simulations += command.contains("crm_simulate") ? 1 : 0;
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("CIB_file", file.toString());
        return new Subprocess().run(builder, input, TOOL_LIMIT_MS);
    }

    private CibTools open(String resource) throws IOException {
        CibTools cib = new CibTools(resource, "n2", this::run);
        assertTrue(cib.read().hasQuorum());
        return cib;
    }

    private void edit(String before, String after) throws IOException {
        assertTrue(Files.readString(file).contains(before), before);
        Files.writeString(file, Files.readString(file).replace(before, after));
    }

    private long adminEpoch() throws IOException {
        return XmlElement.parse(Files.readString(file)).first("cib").number("admin_epoch");
    }

    private void check() throws IOException {
        readiness.check(new CibTools("nb", "n2", this::run).read(), this::run);
    }

    private void assertObstacle(String expected) {
        String message = assertThrows(IOException.class, this::check).getMessage();
        assertTrue(message.contains(expected), message);
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "999999, 1000000", "1000001, 1000003"})
    void adminEpochCountsStepsButPassesTheLimitOnlyByHand(long before, long after) throws IOException {
        edit("admin_epoch=\"0\"", "admin_epoch=\"" + before + "\"");
        CibTools north = open("nb");
        CibTools south = open("sb");
        assertTrue(north.compareAndSet(Map.of(), Map.of("db", "a"), true));
        assertTrue(south.compareAndSet(Map.of(), Map.of("db", "b"), true));
        assertTrue(north.compareAndSet(Map.of("db", "a"), Map.of("db.held", "c"), false));
        assertFalse(north.compareAndSet(Map.of("db", "b"), Map.of("db", "d"), true));
        assertEquals(Map.of("db", "a", "db.held", "c"), north.read().values());
        assertEquals(after, adminEpoch());
    }

    @Test
    void aHealthyClusterIsSimulatedOnlyAfterAChange() throws IOException {
        String original = Files.readString(file);
        check();
        check();
        assertEquals(original, Files.readString(file));
        edit("admin_epoch=\"0\"", "admin_epoch=\"1000001\"");
        check();
        assertEquals(2, simulations);
    }

    @Test
    void aLostQuorumDeviceIsAnObstacle() {
        totalVotes = 2;
        assertObstacle("would lose quorum");
    }

    @Test
    void aNodeThatNoFenceDeviceListsIsNamed() throws IOException {
        edit("type=\"fence_lab\"/>", """
                type="fence_lab"><instance_attributes id="x"><nvpair id="y" name="pcmk_host_list" value="n1,n22"/></instance_attributes></primitive>""");
        assertObstacle("no fence device lists n2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            value="On"          | value="Off"                                                       | fencing is off
            class="stonith"     | class="lsb"                                                       | there is no fence device
            admin_epoch="0"     | admin_epoch="995000"                                              | admin_epoch stops at 1000000
            "n1" crmd="online"  | "n1" crmd="offline"                                               | only 1 of 2 nodes
            "s2" name="master-  | "s2" name="other-                                                 | no promotion score
            <!-- properties --> | <nvpair id="x" name="maintenance-mode" value="y"/>                | does not manage nb
            <!-- meta -->       | <nvpair id="x" name="is-managed" value="false"/>                  | does not manage nb
            <!-- meta -->       | <nvpair id="x" name="target-role" value="Unpromoted"/>            | would not promote nb on n2
            <!-- n2 -->         | <nvpair id="x" name="fail-count-nb#start_0" value="INFINITY"/>    | check fail counts
            <!-- n2 -->         | <nvpair id="x" name="fail-count-vip#start_0" value="INFINITY"/>   | Pacemaker would
            "fence_last_0" rc-code="0" | "fence_last_0" rc-code="7"                                 | fence device fence is not running
            <!-- locations -->  | <rsc_location id="cli-ban" rsc="nb-clone" role="Promoted" node="n2" score="-INFINITY"/>   | constraint cli-ban
            <!-- locations -->  | <rsc_location id="cli-prefer" rsc="nb-clone" role="Promoted" node="n1" score="INFINITY"/> | constraint cli-prefer
            """)
    void eachObstacleIsNamed(String before, String after, String expected) throws IOException {
        edit(before, after);
        assertObstacle(expected);
    }
}
