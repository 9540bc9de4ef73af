package dev.understudy.serve.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.Seed;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.LostWrites;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Through random crashes, failovers, compactions and conversions, every server's archive has each transaction once, and restores the database after it. */
@Tag("release")
class RandomHistoryTest {
    private static final int FAULTS = 6;
    private static final int TRANSACTIONS_BETWEEN = 10;

    private static final int CLOCK_ERROR_SECONDS = 3_600;
    private static final int SAMPLES = 12;
    /** Fills a segment of a small archive with a few transactions, and compresses to nothing. */
    private static final String PADDING = " ".repeat(50_000);

    @TempDir
    Path directory;

    private Random random;
    private Servers servers;
    private int version;
    /** The database after each transaction, by its comment. */
    private final Map<String, SortedSet<String>> states = new LinkedHashMap<>();

    /** The database of the surviving history at some times, by the right clock. */
    private final NavigableMap<Instant, SortedSet<String>> truths = new TreeMap<>();
    /** What clients saw instead, at the times whose transactions were discarded. */
    private final Map<Instant, SortedSet<String>> discarded = new HashMap<>();
    private String padding = "";
    private int restoredCount;
    private int refusedCount;

    @ParameterizedTest
    @EnumSource(Servers.Model.class)
    void everyPositionIsRestored(Servers.Model model) throws IOException {
        random = new Random(Seed.of(RandomHistoryTest.class) + model.ordinal());
        try (Servers started = new Servers(model, directory, Network.NAME, Network.create(directory))) {
            servers = started;
            List<Runnable> faults = new ArrayList<>(List.of(this::crashOne, servers::failOver, this::compact, this::convert));
            while (faults.size() < FAULTS) {
                faults.add(faults.get(random.nextInt(faults.size())));
            }
            Collections.shuffle(faults, random);
            for (Runnable fault : faults) {
                write();
                fault.run();
            }
            write();
            for (int server = 0; server < servers.count(); server++) {
                check(server);
            }
        }
    }

    @Test
    void aTimeGivesTheTrueStateOrARefusal() throws Throwable {
        random = new Random(Seed.of(RandomHistoryTest.class));
        padding = PADDING;
        String library = directory.resolve("wrong-clock.so").toString();
        Program.of("gcc", "-shared", "-fPIC", "-o", library, Path.of("src/test/resources/clock/wrong-clock.c").toAbsolutePath().toString()).output();
        try (Servers started = new Servers(Servers.Model.PAIR, directory, Network.NAME, Network.create(directory),
                Map.of("LD_PRELOAD", library, "WRONG_CLOCK", directory.resolve("offset").toString()), "--archive-max-size=1M")) {
            servers = started;
            List<Executable> faults = new ArrayList<>(List.of(this::promoteByForce, this::blockArchive, () -> leadWithClockError(-CLOCK_ERROR_SECONDS)));
            Collections.shuffle(faults, random);
            // Dates in the future put all later times in doubt, so they come last.
            faults.add(() -> leadWithClockError(CLOCK_ERROR_SECONDS));
            write();
            for (Executable fault : faults) {
                fault.execute();
                servers.awaitOk();
                write();
                checkTimes();
            }
            servers.awaitStatus(0, "dated in the future");
            assertTrue(restoredCount > 0 && refusedCount > 0, () -> restoredCount + " restored, " + refusedCount + " refused");
        }
    }

    private void promoteByForce() {
        int old = servers.leader();
        Map.Entry<Instant, SortedSet<String>> shared = truths.lastEntry();
        awaitLastStep(1 - old);
        servers.server(1 - old).stop();
        write();
        discarded.putAll(truths.tailMap(shared.getKey(), false));
        truths.tailMap(shared.getKey()).replaceAll((_, _) -> shared.getValue());
        servers.server(old).stop();
        servers.server(1 - old).start();
        Waiting.until("it is active", () -> servers.control(1 - old, "understudy/promote", "--force").contains("active in epoch"));
        write();
        servers.server(old).start();
        LostWrites.accept(servers.file(old).getParent());
    }

    private void blockArchive() throws IOException {
        int backup = 1 - servers.leader();
        servers.server(backup).stop();
        try (FileChannel lock = FileChannel.open(servers.archive(backup).resolve("lock"), StandardOpenOption.WRITE); FileLock _ = lock.lock()) {
            servers.server(backup).start();
            write();
            checkTimes();
        }
    }

    private void leadWithClockError(int seconds) throws IOException {
        int backup = 1 - servers.leader();
        servers.server(backup).stop();
        Path offset = Files.writeString(directory.resolve("offset"), Integer.toString(seconds));
        servers.server(backup).start();
        Files.delete(offset);
        servers.awaitOk();
        servers.understudy(1 - backup, "switchover").output();
        write();
        checkTimes();
        servers.awaitOk();
        servers.failOver();
    }

    private void checkTimes() throws IOException {
        for (int server = 0; server < servers.count(); server++) {
            String lag = servers.control(server, "understudy/archive").lines().skip(1).findFirst().orElse(null);
            if (lag == null) {
                // A backup shows a transaction a moment after its client is answered.
                awaitLastStep(server);
            }
            Timeline whole = Timeline.of(servers.archive(server), lag);
            Timeline part = Timeline.of(partialCopy(servers.archive(server)));
            List<Instant> times = List.copyOf(truths.descendingKeySet());
            List<Instant> samples = IntStream.range(0, SAMPLES)
                    .mapToObj(_ -> times.get(random.nextInt(Math.min(times.size(), random.nextInt(1, FAULTS) * TRANSACTIONS_BETWEEN)))).distinct().toList();
            for (Instant time : samples) {
                restore(whole, time).ifPresent(rows -> assertEquals(truths.get(time), rows, time::toString));
                // A copy that lacks the rollback cannot know of it.
                restore(part, time).filter(rows -> !rows.equals(discarded.get(time))).ifPresent(rows -> assertEquals(truths.get(time), rows, time::toString));
            }
        }
    }

    /** Requests only the last entry, because the whole log has megabytes of padding. */
    private void awaitLastStep(int server) {
        String comment = "step " + (states.size() - 1) + ".";
        Waiting.until("server " + server + " has archived " + comment,
                () -> servers.control(server, "understudy/log", "--json", "--limit=1").contains(comment));
    }

    private Path partialCopy(Path archive) throws IOException {
        Path copy = Files.createTempDirectory(directory, "copy");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(archive, "*.{segment,gz,open}")) {
            long salt = random.nextLong();
            for (Path file : files) {
                String name = file.getFileName().toString();
                if (name.startsWith("0000000001") || new SplittableRandom(salt + name.hashCode()).nextInt(FAULTS) > 0) {
                    try {
                        Files.copy(file, copy.resolve(name));
                    } catch (NoSuchFileException _) {
                        // The server has just closed this segment, so the copy lacks one more file.
                    }
                }
            }
        }
        return copy;
    }

    private Optional<SortedSet<String>> restore(Timeline timeline, Instant time) {
        Path file = directory.resolve("at-" + restoredCount);
        try {
            timeline.restore(new Request(Request.Kind.RESTORE, List.of("--to=" + time)), file);
        } catch (ArchiveException refused) {
            assertFalse(Files.exists(file));
            refusedCount++;
            return Optional.empty();
        }
        restoredCount++;
        return Optional.of(Network.rows(file));
    }

    private void write() {
        try (JsonRpcClient client = servers.server(servers.leader()).connect()) {
            SortedSet<String> before = Network.rows(client.transact("['Net'," + Network.selectAll() + "]"));
            for (int done = 0; done < TRANSACTIONS_BETWEEN; ) {
                String comment = "step " + states.size() + ".";
                client.transact("['Net'," + Network.randomOperations(random) + Network.comment(comment + padding) + "]");
                SortedSet<String> after = Network.rows(client.transact("['Net'," + Network.selectAll() + "]"));
                if (!after.equals(before)) {
                    states.put(comment, after);
                    Waiting.pause(2);
                    truths.put(Instant.now(), after);
                    Waiting.pause(2);
                    before = after;
                    done++;
                }
            }
        }
    }

    private void crashOne() {
        ServerProcess server = servers.server(random.nextInt(servers.count()));
        server.kill();
        server.start();
        servers.awaitOk();
    }

    private void compact() {
        IntStream.range(0, servers.count()).forEach(server -> assertEquals("", servers.control(server, "ovsdb-server/compact")));
    }

    private void convert() {
        try (JsonRpcClient client = servers.server(servers.leader()).connect()) {
            client.call("set_db_change_aware", Json.of("[true]"));
            assertTrue(client.call("convert", Json.array(Json.text(Network.NAME), Json.parse(Network.schema(++version)))).result().isObject());
        }
        servers.awaitOk();
        // The conversion has rewritten the file, so a crash before the archive has caught up would leave a gap.
        IntStream.range(0, servers.count()).forEach(server -> Waiting.until("the archive is up to date",
                () -> servers.control(server, "understudy/archive").lines().count() == 1));
    }

    private void check(int server) {
        awaitLastStep(server);
        List<String> archived = new ArrayList<>();
        int conversions = 0;
        for (JsonNode entry : Json.parse(servers.control(server, "understudy/log", "--json", "--limit=1000")).get("entries")) {
            String comment = entry.path("comment").asText();
            assertNotEquals("gap", entry.get("type").asText(), () -> servers.control(server, "understudy/log", "--limit=1000"));
            conversions += entry.get("type").asText().equals("conversion") ? 1 : 0;
            if (comment.startsWith("step ")) {
                archived.add(comment);
                assertEquals("java", entry.at("/client/program").asText(), entry::toString);
                Path file = directory.resolve("restored-" + server + "-" + archived.size());
                Timeline.of(servers.archive(server)).restore(new Request(Request.Kind.RESTORE, List.of("--to=" + entry.get("id").asText())), file);
                assertEquals(states.get(comment), Network.rows(file), "server " + server + " after " + comment);
            }
        }
        assertEquals(List.copyOf(states.keySet()), archived);
        assertEquals(version, conversions);
        assertTrue(servers.control(server, "understudy/verify").endsWith("result: same\n"), () -> servers.control(server, "understudy/verify"));
    }
}
