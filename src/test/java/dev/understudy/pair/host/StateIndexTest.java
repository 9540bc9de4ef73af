package dev.understudy.pair.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.disk.LocalDisk;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The index that the servers of a pair show, with a clock that the test sets. */
class StateIndexTest {
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");
    private static final long START_MS = 1_800_000_000_000L;
    private static final long START = START_MS * 1_000;
    private static final ClientService BACKUP = new ClientService.Backup("following");

    @TempDir
    Path directory;

    private long dateMs = START_MS;
    private FactsFile facts;

    private StateIndex open(ServerId server, ClientService service, long record) {
        facts = FactsFile.open(directory.resolve(server.name()), new LocalDisk());
        facts.setServer(server.name(), "key");
        StateIndex index = new StateIndex(facts, () -> dateMs);
        index.setShownRecord(record);
        index.serve(service, record);
        return index;
    }

    private static ClientService active(long epoch, ServerId server) {
        return new ClientService.Active(new Epoch(epoch, server));
    }

    private static PersistentFacts paired(List<ServerId> members, ServerId... inSync) {
        Epoch epoch = new Epoch(1, inSync[0]);
        return new PersistentFacts(epoch, new Register(1, epoch, new TreeSet<>(List.of(inSync)), null), epoch, new TreeSet<>(members), null, epoch, 1,
                false, false);
    }

    private static void exchange(StateIndex follower, StateIndex source) {
        source.hear(follower.value().orElse(0), follower.shownRecord());
        follower.adopt(source.offsetFor(follower.shownRecord()), follower.shownRecord());
    }

    private static void assertIndex(long expected, StateIndex... indexes) {
        for (StateIndex index : indexes) {
            assertEquals(OptionalLong.of(expected), index.value());
        }
    }

    @Test
    void itStartsAtTheTimeAndCountsRecordsWhateverTheEpoch() {
        StateIndex a = open(A, active(1L << 33, A), 7);
        assertIndex(START, a);
        dateMs += 5;
        a.setShownRecord(9);
        a.serve(active(1L << 33, A), 9);
        assertIndex(START + 2, a);
    }

    @Test
    void aFollowerAdoptsTheOffsetOnlyWhenItHasReachedTheEpoch() {
        StateIndex a = open(A, active(1, A), 7);
        StateIndex b = open(B, BACKUP, 6);
        exchange(b, a);
        assertIndex(0, b);
        b.setShownRecord(7);
        exchange(b, a);
        assertIndex(START, a, b);
    }

    @Test
    void aSuccessorIsNotBehindWhenItSaysThatItLeads() {
        StateIndex a = open(A, active(1, A), 7);
        StateIndex b = open(B, BACKUP, 7);
        exchange(b, a);
        a.setShownRecord(9);
        b.serve(new ClientService.Draining(new Epoch(2, B)), 9);
        assertIndex(START + 2, a, b);
    }

    @Test
    void aSuccessorWhoseClockIsBehindSkipsTheRecordsThatItMayLack() {
        StateIndex b = open(B, BACKUP, 7);
        exchange(b, open(A, active(1, A), 7));
        dateMs -= 3_600_000;
        b.serve(active(2, B), 7);
        assertIndex(START + StateIndex.LEAP_RECORDS, b);
    }

    @Test
    void theWinnerOfASplitBrainRisesToTheLosersIndex() {
        StateIndex winner = open(A, active(2, A), 7);
        assertIndex(START, winner);
        dateMs += 1;
        StateIndex loser = open(B, active(1, B), 20);
        assertIndex(START + 1_000, loser);
        loser.serve(BACKUP, 20);
        loser.setShownRecord(7);
        exchange(loser, winner);
        assertIndex(START + 1_000, winner, loser);
        winner.setShownRecord(8);
        loser.setShownRecord(8);
        exchange(loser, winner);
        assertIndex(START + 1_001, winner, loser);
    }

    @Test
    void neitherAStrangerNorAnAbsurdReportRaisesIt() {
        StateIndex a = open(A, active(1, A), 7);
        assertIndex(START, a);
        IndexExchange.answer(a, null, ("{\"shown\":[" + 2 * START + ",7]}").getBytes(StandardCharsets.UTF_8));
        a.hear(Long.MAX_VALUE, 7);
        assertIndex(START, a);
    }

    @Test
    void itOutlastsARestartAndARestoredFileIsBehindUntilItIsPromoted() {
        assertIndex(START, open(A, active(1, A), 7));
        facts.save(paired(List.of(A, B), A));
        assertIndex(START + 2, open(A, BACKUP, 9));
        facts.save(facts.facts().withLoss(true));
        StateIndex restored = open(A, BACKUP, 10);
        assertIndex(START - 7, restored);
        dateMs += 1;
        restored.serve(active(2, A), 10);
        assertIndex(START + 1_000, restored);
    }

    @Test
    void aPairThatHasStoredNoIndexGetsOneFromItsActiveServer() {
        open(A, BACKUP, 7);
        facts.save(paired(List.of(A, B), A, B));
        StateIndex a = open(A, BACKUP, 7);
        assertEquals(OptionalLong.empty(), a.value());
        a.serve(active(1, A), 7);
        assertIndex(START, a);
    }
}
