package dev.understudy.endtoend;

import static dev.understudy.endtoend.PairStage.files;
import static dev.understudy.endtoend.PairStage.numbers;
import static dev.understudy.endtoend.PairStage.serials;
import static dev.understudy.endtoend.PairStage.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The steps of an upgrade, as the start scripts of Open vSwitch and OVN do them, with our tools and with those of the peer: nothing needs to be repaired. */
@Tag("long")
@EmbeddedServers
class UpgradeTest {
    @TempDir
    Path directory;

    private PairStage stage;
    private ManualPair pair;

    @BeforeEach
    void prepare() throws IOException {
        stage = new PairStage(directory);
        pair = stage.pair(Product.OURS);
        write(pair.active(), 1, 10);
        awaitSerials(pair.backup(), numbers(1, 10));
    }

    @AfterEach
    void end() {
        stage.close();
    }

    /** What "ovs-ctl" and "ovn-ctl" do with a file before they start a server, when the schema is a newer one. */
    private static void upgrade(Member member, ServerKind tool) throws IOException {
        Path schema = member.host().runDirectory().resolve("ledger.ovsschema");
        Path newer = member.host().runDirectory().resolve("newer.ovsschema");
        Files.writeString(newer, Files.readString(schema).replace("1.0.0", "2.0.0").replace("\"text\":", "\"more\":{\"type\":\"string\"},\"text\":"));
        dev.understudy.support.Program.of(tool.tool(), "compact", member.database().toString()).output();
        dev.understudy.support.Program.of(tool.tool(), "convert", member.database().toString(), newer.toString()).output();
    }

    private static void awaitVersion(Member member, String version) {
        Waiting.until(PairStage.LIMIT, () -> {
            try (JsonRpcClient client = PairStage.client(member)) {
                return client.call("get_schema", Json.of("['Ledger']")).expectResult().get("version").asText().equals(version);
            } catch (AssertionError | RuntimeException closed) {
                return false;
            }
        }, () -> "not version " + version + ": " + member);
    }

    /** Waits although a conversion closes clients that do not expect it. */
    private static void awaitSerials(Member member, TreeSet<Integer> wanted) {
        Waiting.until(PairStage.LIMIT, () -> {
            try {
                return serials(member).equals(wanted);
            } catch (AssertionError | RuntimeException closed) {
                return false;
            }
        }, member::toString);
    }

    /** The standby keeps up with the old server under the old schema, and brings the new one when it takes over. */
    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void theStandbyFirstThenTheOther(ServerKind tool) throws IOException {
        Member first = pair.active();
        Member second = pair.backup();
        second.stop();
        upgrade(second, tool);
        write(first, 11, 20);
        second.start();
        awaitSerials(second, numbers(1, 20));
        pair.awaitReady();
        pair.switchOver();
        awaitVersion(second, "2.0.0");
        pair.awaitWritable();
        write(second, 21, 30);
        awaitVersion(first, "2.0.0");
        awaitSerials(first, numbers(1, 30));

        first.stop();
        upgrade(first, tool);
        write(second, 31, 40);
        pair.restartBackup();
        awaitSerials(first, numbers(1, 40));
        pair.awaitReady();
        pair.switchOver();
        pair.awaitWritable();
        awaitVersion(first, "2.0.0");
        assertEquals(numbers(1, 40), serials(first));
    }

    /** It follows on, and the other one is active again after its own restart. */
    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void theStandbyWhileNothingIsWritten(ServerKind tool) throws IOException {
        pair.backup().stop();
        upgrade(pair.backup(), tool);
        pair.restartBackup();
        pair.awaitReady();
        write(pair.active(), 11, 20);
        awaitSerials(pair.backup(), numbers(1, 20));

        pair.backup().stop();
        pair.active().stop();
        upgrade(pair.backup(), tool);
        pair.restartBoth();
        pair.awaitWritable();
        write(pair.active(), 21, 30);
        awaitSerials(pair.backup(), numbers(1, 30));
    }

    /** Its database is what counts, whatever was done to the file; the other one follows with a copy. */
    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void theActiveServerInPlace(ServerKind tool) throws IOException {
        pair.active().stop();
        upgrade(pair.active(), tool);
        pair.active().start();
        pair.awaitWritable();
        write(pair.active(), 11, 20);
        awaitVersion(pair.backup(), "2.0.0");
        awaitSerials(pair.backup(), numbers(1, 20));
        pair.awaitReady();
    }

    @ParameterizedTest
    @EnumSource(ServerKind.class)
    void bothAtOnce(ServerKind tool) throws IOException {
        pair.backup().stop();
        pair.active().stop();
        upgrade(pair.backup(), tool);
        upgrade(pair.active(), tool);
        pair.restartBoth();
        pair.awaitWritable();
        write(pair.active(), 11, 20);
        awaitSerials(pair.backup(), numbers(1, 20));
        pair.awaitReady();
        awaitVersion(pair.backup(), "2.0.0");
    }

    /** Backups and clients go on from the records that a compaction leaves. */
    @Test
    void aCompactionByHandTakesNobodysPlace() throws IOException {
        String before;
        String monitor = "['Ledger','m',{'Entry':[{'columns':['serial']}]},'%s']";
        try (JsonRpcClient client = PairStage.client(pair.active())) {
            before = client.call("monitor_cond_since", Json.of(monitor.formatted(WatchingClient.ZERO))).expectResult().get(1).asText();
        }
        pair.backup().stop();
        write(pair.active(), 11, 20);
        pair.active().control("ovsdb-server/compact", "Ledger");
        pair.backup().start();
        awaitSerials(pair.backup(), numbers(1, 20));
        assertEquals(List.of(), files(pair.backup(), ".replaced-"), "it took a whole copy");
        pair.active().stop();
        pair.active().start();
        try (JsonRpcClient client = PairStage.client(pair.active())) {
            JsonNode since = client.call("monitor_cond_since", Json.of(monitor.formatted(before))).expectResult();
            assertTrue(since.get(0).asBoolean(), "the client got everything again");
        }
    }
}
