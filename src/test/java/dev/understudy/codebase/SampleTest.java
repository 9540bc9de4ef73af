package dev.understudy.codebase;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Program;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sample database is what its schema says, Open vSwitch's tool reads it, and the pair that serves it is what is said of it. */
class SampleTest {
    private static final Path SAMPLE = Repository.ROOT.resolve("appliance/resources/dev/understudy/sample");

    @TempDir
    Path directory;

    @Test
    void theFilesSchemaIsTheOneBesideIt() throws Exception {
        Path made = directory.resolve("made.db");
        ask("create", made.toString(), SAMPLE.resolve("theatre.ovsschema").toString());
        assertEquals(firstRecord(made), firstRecord(SAMPLE.resolve("theatre.db")));
    }

    @Test
    void thePeersToolReadsItsRows() throws Exception {
        Path copy = Files.copy(SAMPLE.resolve("theatre.db"), directory.resolve("theatre.db"));
        String query = "[\"Theatre\",{\"op\":\"select\",\"table\":\"Role\",\"where\":[[\"name\",\"==\",\"Malvolio\"]],\"columns\":[\"actor\",\"lines\"]}]";
        assertEquals("[{\"rows\":[{\"actor\":[\"set\",[]],\"lines\":275}]}]", ask("query", copy.toString(), query).strip());
    }

    /** Each time the active server is killed at the end, and the other one is active the next time. */
    @Test
    void whatThePairSaysThatOneCanDoWorksAtOnceAndAgain() throws Exception {
        String sample = Repository.ROOT.resolve("appliance/bin/sample").toString();
        Program pair = Program.of(sample, Integer.toString(Ports.free()), directory.resolve("files").toString());
        pair.environment("XDG_RUNTIME_DIR", directory.toString());
        String watch = " > %1$s & until grep -s Hamlet %1$s; do kill -0 $!; sleep 0.1; done; kill $!; rm %1$s".formatted(directory.resolve("watched"));
        for (int time = 0; time < 3; time++) {
            try (Program.Running running = pair.start()) {
                Waiting.until(Duration.ofSeconds(60), () -> running.outSoFar().contains("Stop both"), running::errSoFar);
                String commands = running.outSoFar().lines().dropWhile(line -> !line.endsWith("first type")).filter(line -> line.startsWith("  "))
                        .map(line -> line.contains(" monitor ") ? line + watch : line).collect(Collectors.joining("\n"));
                String said = Program.of("sh", "-euxc", commands).output();
                assertTrue(said.contains("Hamlet") && said.contains("[{\"count\":1}]") && said.contains("handed over to"), said);
            }
        }
    }

    /** The text of the first record: the schema. */
    private static String firstRecord(Path database) throws Exception {
        String[] lines = Files.readString(database).split("\n", 3);
        assertTrue(lines[0].startsWith("OVSDB JSON "), lines[0]);
        return lines[1];
    }

    private String ask(String... arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("ovsdb-tool").redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        Process tool = builder.start();
        String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, tool.waitFor(), output);
        return output;
    }
}
