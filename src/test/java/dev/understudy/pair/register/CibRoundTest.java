package dev.understudy.pair.register;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.pair.register.RegisterBackend.Answer;
import dev.understudy.serve.role.Register;
import dev.understudy.support.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The protocol against a model of the CIB in which nodes are cut off, and keep their quorum, at any moment of a change. */
class CibRoundTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final int HISTORIES = 200;
    private static final int REQUESTS = 40;
    private static final int FAULT_PERCENT = 15;

    @TempDir
    Path directory;

    private final Map<String, Copy> copies = new HashMap<>();
    private Random random = new Random(0);
    private int faultPercent;
    private String isolated = "";

    private record Copy(int adminEpoch, Map<String, String> values) {}

    private final class Node implements Cib {
        private final String name;

        Node(String name) {
            this.name = name;
        }

        private boolean reaches(String other) {
            return name.equals(other) || !name.equals(isolated) && !other.equals(isolated);
        }

        private View viewOf(String node) {
            return new View(copies.get(node).values(), true, NODES.size(), NODES.stream().filter(other -> !other.equals(name)).toList(), false, true);
        }

        @Override
        public View read() throws IOException {
            disturb();
            return viewOf(name);
        }

        @Override
        public View read(String node) throws IOException {
            disturb();
            return reaches(node) ? viewOf(node) : null;
        }

        @Override
        public boolean compareAndSet(Map<String, String> expected, Map<String, String> changes, boolean raisesAdminEpoch) throws IOException {
            disturb();
            Copy own = copies.get(name);
            if (!expected.entrySet().stream().allMatch(entry -> Objects.equals(entry.getValue(), own.values().get(entry.getKey())))) {
                return false;
            }
            Copy changed = new Copy(own.adminEpoch() + (raisesAdminEpoch ? 1 : 0), viewOf(name).with(changes).values());
            copies.replaceAll((node, copy) -> reaches(node) ? changed : copy);
            return true;
        }

        @Override
        public void noteMeeting() {
            throw new AssertionError("only a cluster of two needs it");
        }
    }

    /** Kills the request, or lets the nodes merge their copies and may cut off one again. Ties are decided at random. */
    private void disturb() throws IOException {
        if (random.nextInt(100) >= faultPercent) {
            return;
        } else if (random.nextInt(3) == 0) {
            throw new IOException("killed");
        }
        List<Copy> candidates = new ArrayList<>(NODES.stream().map(copies::get).toList());
        Collections.shuffle(candidates, random);
        Copy winner = Collections.max(candidates, Comparator.comparingInt(Copy::adminEpoch));
        copies.replaceAll((_, _) -> winner);
        isolated = random.nextBoolean() ? "" : NODES.get(random.nextInt(NODES.size()));
    }

    @BeforeEach
    void reset() throws IOException {
        isolated = "";
        for (String node : NODES) {
            copies.put(node, new Copy(0, Map.of()));
            Files.deleteIfExists(directory.resolve(node));
        }
    }

    private Map<String, Answer> ask(String node, String questions) throws IOException {
        return new CibRound(new Node(node), node, new StepFile(directory.resolve(node), () -> 0), RegisterDialogue.parseQuestions(questions)).run();
    }

    private String answers(String... questions) throws IOException {
        return ask("n1", String.join("\n", questions)).values().stream().map(RegisterDialogue::answer).collect(Collectors.joining("; "));
    }

    private Register valueOrNull(String node, String question) {
        try {
            Register value = ask(node, question).get("nb").value();
            return value == null ? null : value.holding(null);
        } catch (IOException killed) {
            return null;
        }
    }

    @Test
    void aValueThatAProposerWasToldIsNeverReplacedOrLost() throws IOException {
        random = new Random(Seed.of(CibRoundTest.class));
        int accepted = 0;
        for (int history = 0; history < HISTORIES; history++) {
            reset();
            faultPercent = FAULT_PERCENT;
            Map<Long, Register> acknowledged = new HashMap<>();
            Map<String, Long> versions = new HashMap<>();
            for (int request = 1; request <= REQUESTS; request++) {
                String node = NODES.get(random.nextInt(NODES.size()));
                String proposal = (versions.getOrDefault(node, 0L) + 1) + " " + request + " " + node + " " + node;
                Register value = valueOrNull(node, "propose nb " + proposal);
                if (value != null) {
                    versions.put(node, value.version());
                    assertEquals(acknowledged.getOrDefault(value.version(), value), value);
                    if (value.equals(RegisterText.parse(proposal))) {
                        assertTrue(acknowledged.keySet().stream().allMatch(version -> version < value.version()), proposal);
                        acknowledged.put(value.version(), value);
                        valueOrNull(node, "propose nb " + proposal + held(request));
                    }
                }
            }
            accepted += acknowledged.size();
        }
        assertTrue(accepted > HISTORIES, "accepted " + accepted);
    }

    @Test
    void oneServerStaysInSyncForAllDatabasesUnlessForced() throws IOException {
        assertEquals("1 1 n1 n1,n2; 1 1 n1 n1", answers("propose nb 1 1 n1 n1,n2", "propose sb 1 1 n1 n1"));
        assertEquals("1 1 n1 n1,n2; 1 1 n1 n1", answers("propose nb 2 2 n2 n2", "read sb"));
        assertEquals("2 2 n3 n3; 1 1 n1 n1", answers("propose nb 2 2 n3 n3", "read sb"));
    }

    @Test
    void aChangeThatLostItsMajorityIsCompletedLater() throws IOException {
        isolated = "n1";
        assertEquals("- 1 of the cluster's 3 nodes have confirmed the last change, which is not a majority", answers("propose nb 1 1 n1 n1"));
        isolated = "";
        Copy ahead = copies.get("n1");
        copies.replaceAll((_, _) -> ahead);
        assertEquals("1 1 n1 n1", RegisterText.value(valueOrNull("n2", "read nb")));
    }

    private static String held(int index) {
        return " %1$s:%2$d:%1$s".formatted("00000000-0000-0000-0000-000000000001", index);
    }

    @Test
    void aNoteLeavesAdminEpochAloneAndEndsWithItsVersion() throws IOException {
        String first = "1 1 n1 n1,n2";
        answers("propose nb " + first + held(1));
        assertEquals(first + held(5), answers("propose nb " + first + held(5)));
        assertEquals(first + held(5), answers("propose nb " + first + held(4)));
        assertEquals(first + held(5), answers("propose nb 1 1 n2 n2" + held(6)));
        assertEquals(2, copies.get("n2").adminEpoch());
        assertEquals(first + held(1), copies.get("n2").values().get("nb"), "a note leaves the register's own value alone");
        assertEquals("2 2 n2 n2" + held(3), answers("propose nb 2 2 n2 n2" + held(3)));
    }
}
