package dev.understudy.cli.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.cli.site.Host.Contents;
import dev.understudy.cluster.file.MemberSummary.Form;
import dev.understudy.support.Certificates;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code understudy apply} does to real files, on a host whose processes and peers are fakes. Open vSwitch's ovsdb-tool creates the databases. */
class ApplyTest {
    private static final String MANUAL = "failover: manual\nservers: [nb1, nb2]\n";
    private static final String WITNESS = "failover: witness\nservers: [nb1, nb2]\nwitness: w1\n";
    private static final String BACKUP = "backup: /mnt/backups\n";
    private static final String CLUSTER = "failover: cluster\nservers: [nb1, nb2, nb3]\n";
    private static final String SLOWER = "inactivity-probe: 90000\n";

    @TempDir
    static Path keys;
    private static Certificates certificates;

    @TempDir
    Path root;
    private DefaultDirectories directories;
    private FakeHost host;
    private Path database;
    private Path description;
    private int status;

    @BeforeAll
    static void makeKeys() throws IOException {
        certificates = Certificates.make(keys);
        certificates.sign("nb1");
        Files.writeString(certificates.authority().resolveSibling("site.secret"), "0123456789abcdef");
    }

    @BeforeEach
    void makeHost() throws IOException {
        directories = new DefaultDirectories(Map.of("UNDERSTUDY_CONFDIR", Files.createDirectories(root.resolve("host/etc")).toString(),
                "OVS_DBDIR", Files.createDirectories(root.resolve("host/data")).toString(), "OVS_RUNDIR", root.toString(), "OVS_LOGDIR", root.toString()));
        host = new FakeHost(directories);
        database = root.resolve("host/data/ovn-sb.db");
        description = root.resolve("host/etc/ovn-sb.conf");
    }

    private String apply(String site, String... options) throws IOException {
        Path file = Files.writeString(root.resolve("site.yaml"), site + "databases: [ovn-sb]\nadministrators: [control]\n" + (site.contains("tls:") ? ""
                : "tls: {ca: %s, key: %s, certificate: %s, crl: none}".formatted(certificates.authority(), certificates.key("nb1"),
                        certificates.certificate("nb1"))));
        return run(Stream.concat(Stream.of(file.toString(), "--host=nb1.example.org"), Stream.of(options)).toList());
    }

    private String run(List<String> arguments) {
        host.commands.clear();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        status = new ApplyMain(arguments, new PrintStream(out, true, StandardCharsets.UTF_8))
                .run(host, directories, ServiceAccount.ofOwner(root, new ProgramRunner()));
        return out.toString(StandardCharsets.UTF_8);
    }

    private Map<Path, Integer> files() throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root.resolve("host"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }

    private void assertRefused(String site, String reason) throws IOException {
        Map<Path, Integer> before = files();
        String message = assertThrows(FatalException.class, () -> apply(site)).getMessage();
        assertTrue(message.contains(reason), message);
        assertEquals(before, files());
        assertEquals(List.of(), host.commands);
    }

    private void answer(Contents contents, String... hosts) {
        Stream.of(hosts).forEach(other -> host.others.put(other, contents));
    }

    private boolean isActive() throws IOException {
        return Files.readAllLines(description).contains("--active");
    }

    @Test
    void startsEverythingOnceAndPrintsTheAddresses() throws IOException {
        assertTrue(apply(WITNESS, "--dry-run").contains("    + --remote=pssl:6642\n"));
        assertEquals(Map.of(), files());
        String output = apply(WITNESS + BACKUP, "--detailed-exitcode");
        assertEquals(2, status);
        assertTrue(output.contains("ovn-sb is waiting for nb2, w1") && output.contains("hypervisors:     ssl:nb1:6642,ssl:nb2:6642"), output);
        assertEquals(List.of("restart ovn-sb", "enable ovn-sb", "enable understudy-backup@ovn-sb.timer"), host.commands);

        Map<Path, Integer> before = files();
        assertEquals("""
                {"changed":false,"dry_run":false,"changes":[],"servers":{"ovn-sb":{"health":"ok","faults":[],"waiting_for":["nb2","w1"]}},\
                "connections":{"ovn-sb":"ssl:nb1:6642,ssl:nb2:6642","hypervisors":"ssl:nb1:6642,ssl:nb2:6642"}}
                """, apply(WITNESS + BACKUP, "--detailed-exitcode", "--json"));
        assertEquals(0, status);
        assertEquals(List.of(), host.commands);
        assertEquals(before, files());
    }

    @Test
    void mistakesChangeNothing() throws IOException {
        assertRefused(WITNESS.replace("nb2", "nbb2"), "line 2: servers: cannot resolve the host name nbb2");
        assertRefused(WITNESS.replace("nb1", "nb3"), "line 2: servers: this host, nb1.example.org, is not one of nb3, nb2, w1");
        assertRefused(WITNESS + "options: [--archiv-max-age=1d]\n", "would not start");
        assertRefused(WITNESS + "schemas: /nowhere\n", "copy the schema");
        String tls = WITNESS + "tls: {ca: " + certificates.authority() + ", key: " + certificates.key("nb1") + ", certificate: ";
        assertRefused(tls + certificates.certificate("nb1") + "}\n", "line 4: tls.crl: ");
        assertRefused(tls + certificates.certificate("client") + "}\n", "is for client, not for nb1");
        Files.writeString(description, "/elsewhere/sb.db\n");
        assertRefused(WITNESS, "does not serve exactly");
    }

    @Test
    void aRestartNeedsTheOthersAndADrain() throws IOException {
        apply(WITNESS);
        answer(Contents.OTHER, "nb2");
        assertRefused(WITNESS + SLOWER, "must wait until w1 runs");
        answer(Contents.OTHER, "w1");
        host.drainRefusals = Integer.MAX_VALUE;
        assertRefused(WITNESS + SLOWER, "cannot drain");
        // A refusal that passes is waited out.
        host.drainRefusals = 2;
        assertTrue(apply(WITNESS + SLOWER, "--dry-run").contains("    - --inactivity-probe=60000\n    + --inactivity-probe=90000\novn-sb: restart\n"));
        assertEquals(List.of(), host.commands);
        apply(WITNESS + SLOWER, "--force");
        assertEquals(List.of("understudy/drain --force", "restart ovn-sb"), host.commands);
    }

    @Test
    void aRecorderDoesNotTakeOverALeftoverDatabase() throws IOException {
        Files.writeString(database, "rows");
        Path site = Files.writeString(root.resolve("recorder.yaml"), "servers: [nb1]\nfollow: [nb2]\ndatabases: [ovn-sb]\ntls: none\n");
        Map<Path, Integer> before = files();
        String message = assertThrows(FatalException.class, () -> run(List.of(site.toString(), "--host=nb1"))).getMessage();
        assertTrue(message.contains("a recorder would replace its rows"), message);
        assertEquals(before, files());
    }

    @Test
    void aClusterIsFoundedOnlyWhenAllOthersAnswerThatTheyAreWaiting() throws IOException {
        answer(Contents.UNJOINED, "nb2", "unix");
        apply(CLUSTER);
        assertEquals(Form.JOINING, Instance.summary(database).form(), "nb3 is down");
        answer(Contents.OTHER, "nb3");
        apply(CLUSTER);
        assertEquals(List.of(), host.commands, "nb3 has data");

        answer(Contents.UNJOINED, "nb3");
        host.afterStop = () -> answer(Contents.OTHER, "nb3");
        apply(CLUSTER);
        assertEquals(List.of("stop ovn-sb", "restart ovn-sb"), host.commands);
        assertEquals(Form.JOINING, Instance.summary(database).form(), "nb3 came first");

        answer(Contents.UNJOINED, "nb3");
        host.afterStop = () -> answer(Contents.OTHER, "unix");
        apply(CLUSTER);
        assertEquals(Form.NEW, Instance.summary(database).form());
    }

    @Test
    void aRebuiltServerOfAManualPairIsNotActive() throws IOException {
        answer(Contents.EMPTY, "nb2");
        apply(MANUAL);
        assertTrue(isActive());
        answer(Contents.OTHER, "nb2");
        apply(MANUAL);
        assertEquals(List.of(), host.commands);

        Files.delete(database);
        assertRefused(MANUAL, "was removed while its server runs");
        host.running.clear();
        host.others.clear();
        apply(MANUAL);
        assertFalse(isActive());
    }

    @Test
    void newVotersLearnTheActiveServerOnlyFromOneThatHasEverything() throws IOException {
        apply(WITNESS);
        host.isUnrecorded = true;
        for (int position : List.of(0, 8)) {
            host.partnerPosition = position;
            apply(WITNESS);
            assertEquals(List.of(), host.commands);
        }
        host.partnerPosition = 6;
        host.active = "nb2";
        apply(WITNESS);
        assertEquals(List.of(), host.commands);
        host.active = "nb1";
        // The partner has fewer records, but was promoted later. This server has yet to hear of that.
        for (String epoch : List.of(FakeHost.epoch(4, "nb2"), FakeHost.epoch(3, "nb2"), "")) {
            host.partnerEpoch = epoch;
            apply(WITNESS);
            assertEquals(List.of(), host.commands, epoch);
        }
        host.partnerEpoch = FakeHost.epoch(3, "nb1");
        apply(WITNESS);
        assertEquals(List.of("understudy/promote --force", "understudy/check"), host.commands);
    }

    @Test
    void aMemberIsRemovedOnlyOnceItHasStopped() throws IOException {
        apply(CLUSTER);
        host.clusterMembers.addAll(List.of("ssl:nb1:6644", "ssl:nb2:6644", "ssl:nb3:6644"));
        answer(Contents.OTHER, "nb2", "nb3", "nb4");
        assertRefused(CLUSTER.replace("nb3", "nb4"), "nb3 is not in the site file, but still runs");
        host.others.remove("nb3");
        apply(CLUSTER.replace("nb3", "nb4"));
        assertEquals(List.of("cluster/kick OVN_Southbound ssl:nb3:6644", "understudy/drain", "restart ovn-sb"), host.commands);
    }

    @Test
    void aClusterIsNotHealthyUntilAllServersHaveJoined() throws IOException {
        answer(Contents.UNJOINED, "nb2", "nb3");
        host.clusterMembers.addAll(List.of("ssl:nb1:6644", "ssl:nb2:6644"));
        String output = apply(CLUSTER);
        assertTrue(output.contains("ovn-sb is degraded\n    nb3 has not joined the cluster"), output);
        host.clusterMembers.add("ssl:nb3:6644");
        assertTrue(apply(CLUSTER).contains("ovn-sb is ok\n"));
    }

    @Test
    void aRemovalThatThisMemberSeesLateIsNoError() throws IOException {
        apply(CLUSTER);
        host.clusterMembers.addAll(List.of("ssl:nb1:6644", "ssl:nb2:6644", "ssl:nb3:6644", "ssl:nb4:6644"));
        host.staleAnswers = 3;
        apply(CLUSTER);
        assertEquals(List.of("cluster/kick OVN_Southbound ssl:nb4:6644"), host.commands);

        // Another host is quicker.
        host.clusterMembers.add("ssl:nb4:6644");
        host.staleAnswers = 1;
        apply(CLUSTER);
        assertEquals(List.of(), host.commands);
    }

    @Test
    void onlyTheActiveServerMayStayAlone() throws IOException {
        apply(MANUAL);
        host.active = "nb2";
        assertRefused(MANUAL.replace(", nb2", ""), "must be running and active");
        host.active = "nb1";
        apply(MANUAL.replace(", nb2", ""));
        assertEquals(List.of("understudy/forget nb2", "restart ovn-sb"), host.commands);
    }

    @Test
    void onlyTheLastHolderOfTheDataConvertsIt() throws IOException {
        apply(WITNESS);
        int contents = files().get(database);
        answer(Contents.UNJOINED, "nb3");
        answer(Contents.OTHER, "nb2");
        assertRefused(CLUSTER, "only when all other servers are waiting");
        answer(Contents.UNJOINED, "nb2");
        host.active = "nb2";
        assertRefused(CLUSTER, "only the running server that was active last");
        host.active = "nb1";
        apply(CLUSTER);
        assertEquals(Form.NEW, Instance.summary(database).form());
        assertTrue(files().containsValue(contents));

        answer(Contents.OTHER, "nb2");
        apply(MANUAL);
        assertNull(Instance.membership(database));
        assertTrue(isActive());
    }

    @Test
    void backupsEndOnlyIfTheFileSaysSo() throws IOException {
        apply(WITNESS);
        host.run("systemctl", "enable", "understudy-backup@ovn-sb.timer");
        assertRefused(WITNESS, "the site file has no key backup");
        apply(WITNESS + "backup: none\n");
        assertEquals(List.of("disable understudy-backup@ovn-sb.timer"), host.commands);
    }

    @Test
    void leavingKeepsTheData() throws IOException {
        apply(WITNESS + BACKUP);
        int contents = files().get(database);
        run(List.of("--leave"));
        assertEquals(List.of("understudy/drain", "stop ovn-sb", "disable understudy-backup@ovn-sb.timer", "disable ovn-sb"), host.commands);
        assertTrue(Files.notExists(description) && Files.notExists(database) && files().containsValue(contents));
        assertEquals("nothing to change\n", run(List.of("--leave")));
    }
}
