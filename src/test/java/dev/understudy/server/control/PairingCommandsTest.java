package dev.understudy.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.group.Health;
import dev.understudy.pair.peering.PairAdministration;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.health.HealthJudgement;
import dev.understudy.serve.health.Resilience;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.FollowerStatus;
import dev.understudy.serve.role.MemberReport;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.Remedy;
import dev.understudy.serve.role.RoleChange;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What operators are told about pairs of servers, and what their commands come to. */
class PairingCommandsTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");

    private final List<String> orders = new ArrayList<>();
    private final List<DatabaseStatus> databases = new ArrayList<>();
    private final List<DatabaseStatus> clusters = new ArrayList<>();
    private final SortedMap<String, HealthJudgement> health = new TreeMap<>();
    private final CommandTable commands = new CommandTable();
    private RequestOutcome outcome = new RequestOutcome(true, "done");
    /** A database of which no promotion ends, or null. */
    private String endless;

    PairingCommandsTest() {
        PairingCommands.register(commands, Group::new, () -> clusters, () -> health,
                database -> List.of(new RoleChange(0, "promoting", Epoch.NONE, ""), new RoleChange(1_000, "active", new Epoch(1, A), "started as active")));
    }

    private final class Group implements PairAdministration {
        @Override
        public ServerId server() {
            return A;
        }

        @Override
        public List<String> databases() {
            return databases.stream().map(DatabaseStatus::database).toList();
        }

        @Override
        public List<DatabaseStatus> status() {
            return databases;
        }

        @Override
        public List<DatabaseStatus> overview() {
            return databases;
        }

        private CompletableFuture<RequestOutcome> take(String order) {
            orders.add(order);
            return CompletableFuture.completedFuture(outcome);
        }

        @Override
        public CompletableFuture<RequestOutcome> promote(String database, boolean force, String reason) {
            CompletableFuture<RequestOutcome> promotion = take("promote " + database + " " + force + " " + reason);
            return database.equals(endless) ? new CompletableFuture<>() : promotion;
        }

        @Override
        public CompletableFuture<RequestOutcome> forget(String database, String server) {
            return take("forget " + database + " " + server);
        }

        @Override
        public CompletableFuture<RequestOutcome> demote(String database) {
            return take("demote " + database);
        }

        @Override
        public CompletableFuture<RequestOutcome> switchOver(String database, String target) {
            return take("switchover " + database + " " + target);
        }

        @Override
        public CompletableFuture<RequestOutcome> rejoin(String database, Rejoin how) {
            return take("rejoin " + database + " " + how);
        }
    }

    private static DatabaseStatus status(String database, int wanted, ServerId... inSync) {
        Position last = new Position(UuidAtom.of(0, 1), 7, UuidAtom.of(0, 8));
        Register register = new Register(3, new Epoch(2, A), new TreeSet<>(List.of(inSync)), null);
        FollowerStatus follower = new FollowerStatus(B, false, true, 5, 2, 1_340);
        RoleStatus roleStatus = new RoleStatus(RoleStatus.Role.ACTIVE, RoleStatus.Condition.WORKING,
                "read and write; " + (inSync.length - 1) + " of " + wanted + " backups in sync", new Epoch(2, A), register,
                new CommitPolicy.Sync(wanted), null, last, 7, 6, false, Set.of(), List.of(follower));
        PeerStatus peer = new PeerStatus(B, "unix#3", "backup", null, inSync.length > 1, follower, null, null);
        return new DatabaseStatus(database, roleStatus, List.of(peer), 0, "");
    }

    private String run(String command, String... arguments) {
        return commands.run(new ReplyOptions(), command, Arrays.asList(arguments)).text();
    }

    @Test
    void aRefusalForOneDatabaseEndsTheWaitForTheOthers() {
        databases.addAll(List.of(status("nb", 1, A, B), status("sb", 1, A, B)));
        endless = "nb";
        outcome = new RequestOutcome(false, "not promoted");
        assertEquals("nb: the promotion may still complete, although another database's was refused; run: understudy status\nsb: not promoted",
                assertThrows(CommandException.class, () -> run("understudy/promote")).getMessage());
    }

    @Test
    void aClusteredDatabaseIsNotReportedAsMissing() {
        databases.add(status("nb", 1, A, B));
        clusters.add(status("sb", 1, A, B));
        for (String command : List.of("understudy/promote", "understudy/demote", "understudy/rejoin")) {
            String refusal = assertThrows(CommandException.class, () -> run(command, "sb")).getMessage();
            assertTrue(refusal.startsWith("this command does not apply to a cluster"), refusal);
        }
        run("understudy/demote", "nb");
        assertEquals(List.of("demote nb"), orders);
    }

    @Test
    void statusIsATable() {
        databases.add(status("nb", 2, A, B));
        health.put("nb", new HealthJudgement(true, true, 1, List.of(new Finding(FindingCode.TOO_FEW_BACKUPS, "", Health.DEGRADED, "1 of 2 backups in sync",
                Remedy.of("start it", "command"), 1_000)), Resilience.NONE, null));
        assertEquals("""
                database nb: degraded, epoch 2/a, policy sync:2
                  degraded: 1 of 2 backups in sync, since 1970-01-01T00:00:01Z
                    start it: command
                    code: TOO_FEW_BACKUPS
                  server  role    in sync  position  lag  for    connection  state
                  *a      active  yes      7         -    -      -           read and write; 1 of 2 backups in sync
                  b       backup  yes      5         2    1.3 s  unix#3      following a
                """, run("understudy/status"));
        assertTrue(run("understudy/status", "--json").contains("\"since_ms\":1000,\"code\":\"TOO_FEW_BACKUPS\"}"));
        assertEquals("degraded\nnb: 1 of 2 backups in sync, since 1970-01-01T00:00:01Z; start it: command\n", run("understudy/health"));
    }

    @Test
    void anotherServersTextStartsNoLine() {
        String text = "x\nforged";
        RoleStatus own = status("nb", 1, A).roleStatus();
        databases.add(new DatabaseStatus("nb", own, List.of(new PeerStatus(new ServerId(text), text, text, text, false, null, null, null)), 1, text));
        health.put("nb", new HealthJudgement(true, true, 1, List.of(new Finding(FindingCode.TOO_FEW_BACKUPS, Health.DEGRADED, text, text)),
                new Resilience(false, text), null));
        outcome = new RequestOutcome(false, text);
        String refusal = assertThrows(CommandException.class, () -> run("understudy/promote")).getMessage();
        for (String reply : List.of(run("understudy/status"), run("understudy/health"), refusal)) {
            assertTrue(reply.contains("x\\nforged") && !reply.contains(text), reply);
        }
    }

    @Test
    void aRemedyHasItsCommandsAsWords() {
        databases.add(status("nb", 1, A, B));
        health.put("nb", new HealthJudgement(true, true, 1, List.of(new Finding(FindingCode.FILE_DAMAGED, Health.DEGRADED, "why",
                Remedy.of("wait").then("remove it", "rm", "a; b").thenRun("dmesg"))), Resilience.NONE, null));
        String json = run("understudy/status", "--json");
        assertTrue(json.contains("\"remedy\":\"wait; remove it: rm 'a; b'; dmesg\",\"commands\":[[\"rm\",\"a; b\"],[\"dmesg\"]]"), json);
    }

    @Test
    void whoLacksWhatItOnceHadIsNotInSync() {
        DatabaseStatus whole = status("nb", 1, A, B);
        RoleStatus one = whole.roleStatus();
        RoleStatus lost = new RoleStatus(one.role(), one.condition(), one.state(), one.epoch(), one.register(), one.policy(), one.source(), one.last(),
                one.durable(), one.released(), true, Set.of(), one.followers());
        databases.add(new DatabaseStatus("nb", lost, whole.peers(), 0, ""));
        assertTrue(run("understudy/status").contains("*a      active  no "), () -> run("understudy/status"));
    }

    @Test
    void aClusterFollowerDoesNotClaimThatAnotherIsOutOfSync() {
        RoleStatus one = status("nb", 1, A).roleStatus();
        RoleStatus following = new RoleStatus(RoleStatus.Role.BACKUP, one.condition(), "following a", one.epoch(), one.register(), one.policy(), A,
                one.last(), one.durable(), one.released(), false, Set.of(), List.of());
        PeerStatus other = new PeerStatus(B, "unix#3", "backup", null, false, null, null, null);
        databases.add(new DatabaseStatus("nb", following, List.of(other), 0, "", new ServerId("c")));
        assertTrue(run("understudy/status").contains("b       backup  - "), () -> run("understudy/status"));
    }

    /** Who looks at the status and acts on it must not ask twice: the answers may differ. */
    @Test
    void statusBeginsWithTheWordOfTheWorstWhereThatIsAskedFor() {
        databases.addAll(List.of(status("nb", 1, A, B), status("sb", 1, A, B)));
        health.put("nb", new HealthJudgement(true, true, 1, List.of(new Finding(FindingCode.TOO_FEW_BACKUPS, "", Health.DEGRADED, "1 of 2 backups in sync",
                Remedy.NONE, 1_000)), Resilience.NONE, null));
        assertEquals("degraded\n" + run("understudy/status"), run("understudy/status", "--check"));
        assertEquals("degraded\n" + run("understudy/status", "--json", "nb"), run("understudy/status", "--check", "--json", "nb"));
        assertEquals("ok\n" + run("understudy/status", "sb"), run("understudy/status", "--check", "sb"));
    }

    @Test
    void statusIsAlsoAnObject() {
        databases.add(status("nb", 1, A, B));
        String json = run("understudy/status", "--json", "nb");
        assertTrue(json.contains("\"health\":\"ok\",\"epoch\":2,\"active\":\"a\",\"policy\":\"sync:1\""), json);
        assertTrue(json.contains("\"in_sync\":[\"a\",\"b\"]"), json);
        assertTrue(json.contains("\"streaming\":true,\"held\":5,\"lag_records\":2,\"lag_ms\":1340,\"trouble\":\"\""), json);
    }

    @Test
    void aMemberOfAGroupHasTheEpochThatItReported() {
        PeerStatus member = new PeerStatus(B, "unix#3", "backup", null, false, null, null, new MemberReport("present", 0, "", null, new Epoch(3, B)));
        databases.add(new DatabaseStatus("nb", status("nb", 1, A).roleStatus(), List.of(member), 1, ""));
        String json = run("understudy/status", "--json", "nb");
        assertTrue(json.contains("\"known_epoch\":3,\"known_active\":\"b\""), json);
    }

    @Test
    void aServerWithoutDatabasesSaysSo() {
        assertEquals("this server serves no databases\n", run("understudy/status"));
        assertThrows(CommandException.class, () -> run("understudy/promote"));
        assertThrows(CommandException.class, () -> run("understudy/status", "nb"));
    }

    @Test
    void historyLeavesOutWhatLastedAMoment() {
        databases.add(status("nb", 1, A, B));
        assertEquals("database nb on a\n  1970-01-01T00:00:01Z  active  epoch 1/a  started as active\n", run("understudy/history", "nb"));
    }

    @Test
    void ordersConcernAllDatabasesOrOne() {
        databases.add(status("nb", 1, A, B));
        databases.add(status("sb", 1, A, B));
        assertEquals("nb: done\nsb: done", run("understudy/promote", "--force"));
        run("understudy/promote", "sb");
        run("understudy/demote", "nb");
        assertEquals(List.of("promote nb true operator", "promote sb true operator", "promote sb false operator", "demote nb"), orders);
    }

    @Test
    void aRefusalIsAnError() {
        databases.add(status("nb", 1, A, B));
        outcome = new RequestOutcome(false, "not promoted");
        assertEquals("nb: not promoted", assertThrows(CommandException.class, () -> run("understudy/promote")).getMessage());
    }

    @Test
    void optionsAreChecked() {
        databases.add(status("nb", 1, A, B));
        run("understudy/rejoin", "--dry-run");
        run("understudy/rejoin", "--replace", "nb");
        run("understudy/rejoin");
        assertEquals(List.of("rejoin nb DRY_RUN", "rejoin nb REPLACE", "rejoin nb KEEP"), orders);
        assertThrows(CommandException.class, () -> run("understudy/rejoin", "--dry-run", "--replace"));
        assertThrows(CommandException.class, () -> run("understudy/rejoin", "--dryrun"));
        assertFalse(orders.size() > 3);
    }
}
