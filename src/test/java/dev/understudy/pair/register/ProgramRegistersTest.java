package dev.understudy.pair.register;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Registers that shell scripts keep, good ones and bad ones. */
class ProgramRegistersTest {
    private static final ServerId A = new ServerId("a");
    private static final Register FIRST = new Register(1, new Epoch(1, A), new TreeSet<>(List.of(A)), null);
    private static final long PATIENCE_SECONDS = 30;

    @TempDir
    Path directory;

    private long runLimitMs = TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS);

    private final BlockingQueue<Register> answers = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> troubles = new LinkedBlockingQueue<>();

    private ProgramRegisters registers(String... lines) throws IOException {
        Path program = Files.writeString(directory.resolve("program"), "#!/bin/sh\ncd '" + directory + "' || exit\n" + String.join("\n", lines) + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        ProgramRegisters registers = new ProgramRegisters(new RegisterProgram(program.toString(), runLimitMs));
        registers.store("nb").listen(trouble -> troubles.add(String.valueOf(trouble)));
        return registers;
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return queue.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void valuesAreWords() {
        Register register = new Register(7, new Epoch(3, A), new TreeSet<>(List.of(new ServerId("b-1"), A)), null);
        assertEquals("7 3 a a,b-1", RegisterText.value(register));
        assertEquals(register, RegisterText.parse("7 3 a a,b-1"));
        Register held = new Register(7, register.epoch(), register.inSync(), new Position(UuidAtom.of(0, 1), 12, UuidAtom.of(0, 2)));
        assertEquals("7 3 a a,b-1 00000000-0000-0000-0000-000000000001:12:00000000-0000-0000-0000-000000000002", RegisterText.value(held));
        assertEquals(held, RegisterText.parse(RegisterText.value(held)));
        assertEquals(Register.NONE, RegisterText.parse(RegisterText.value(Register.NONE)));
        for (String wrong : List.of("", "1", "x 1 a a", "1 1 a b", "1 1 a a a", "-1 1 a a", "1 0 a a")) {
            assertThrows(IllegalArgumentException.class, () -> RegisterText.parse(wrong), wrong);
        }
    }

    @Test
    void aProposalAndAQuestionAreAnswered() throws Exception {
        try (ProgramRegisters registers = registers("while read -r what database value; do",
                "[ $what = read ] || echo \"$value\" > value; echo \"$database $(cat value 2> /dev/null || echo 0)\"", "done")) {
            registers.store("nb").read(answers::add);
            assertEquals(Register.NONE, next(answers));
            registers.store("nb").propose(FIRST, answers::add);
            assertEquals(FIRST, next(answers));
            registers.store("nb").read(answers::add);
            assertEquals(FIRST, next(answers));
        }
        assertTrue(troubles.isEmpty());
    }

    @Test
    void whatIsAskedDuringARunSharesTheNext() throws Exception {
        try (ProgramRegisters registers = registers("echo run >> runs; while [ ! -e go ]; do sleep 0.05; done",
                "while read -r what database value; do echo \"$database 0\"; done")) {
            registers.store("nb").read(answers::add);
            Waiting.until("the program runs", () -> Files.exists(directory.resolve("runs")));
            for (int i = 0; i < 20; i++) {
                registers.store(i % 2 == 0 ? "nb" : "sb").read(answers::add);
            }
            Files.createFile(directory.resolve("go"));
            for (int i = 0; i < 21; i++) {
                assertEquals(Register.NONE, next(answers));
            }
        }
        assertEquals(2, Files.readAllLines(directory.resolve("runs")).size());
    }

    @Test
    void aProposalThatIsMadeAgainWhileTheProgramIsAskedItNeedsNoOtherRun() throws Exception {
        try (ProgramRegisters registers = registers("echo run >> runs; while [ ! -e go ]; do sleep 0.05; done",
                "while read -r what database value; do echo \"$database $value\"; done")) {
            registers.store("nb").propose(FIRST, answers::add);
            Waiting.until("the program runs", () -> Files.exists(directory.resolve("runs")));
            registers.store("nb").propose(FIRST, answers::add);
            Files.createFile(directory.resolve("go"));
            assertEquals(FIRST, next(answers));
            Register second = new Register(2, FIRST.epoch(), FIRST.inSync(), null);
            registers.store("nb").propose(second, answers::add);
            assertEquals(second, next(answers));
        }
        assertEquals(2, Files.readAllLines(directory.resolve("runs")).size());
    }

    @Test
    void aReasonIsToldOnceAndItsEnd() throws Exception {
        try (ProgramRegisters registers = registers("if [ -e go ]; then echo 'nb 0'; else echo 'nb - no quorum here'; fi")) {
            registers.store("nb").read(answers::add);
            assertEquals("no quorum here", next(troubles));
            registers.store("nb").read(answers::add);
            Files.createFile(directory.resolve("go"));
            registers.store("nb").read(answers::add);
            assertEquals(Register.NONE, next(answers));
            assertEquals("null", next(troubles));
            assertNull(troubles.poll());
        }
    }

    @Test
    void aProgramThatHangsIsKilledWithItsChildren() throws Exception {
        runLimitMs = 5_000;
        try (ProgramRegisters registers = registers("[ ! -e hung ] || { echo 'nb 0'; exit; }", "sleep 1000 & echo $! > hung; wait")) {
            registers.store("nb").read(answers::add);
            assertTrue(next(troubles).endsWith("has not answered within 5000 ms"));
            registers.store("nb").read(answers::add);
            assertEquals(Register.NONE, next(answers));
            long child = Long.parseLong(Files.readString(directory.resolve("hung")).strip());
            // One that is dead and that nobody has asked about has no program any more.
            Waiting.until("it is dead", () -> ProcessHandle.of(child).flatMap(process -> process.info().command()).isEmpty());
        }
    }

    @Test
    void nonsenseIsNoAnswer() throws Exception {
        try (ProgramRegisters registers = registers("echo 'nb 5 of them'")) {
            registers.store("nb").read(answers::add);
            assertEquals("nb 5 of them", next(troubles));
        }
        try (ProgramRegisters registers = registers("echo 'cannot do it' >&2; exit 1")) {
            registers.store("nb").read(answers::add);
            assertEquals("cannot do it", next(troubles));
        }
        assertTrue(answers.isEmpty());
    }

    @Test
    void aCheckRunsTheProgramAndReportsItsFault() throws Exception {
        try (ProgramRegisters registers = registers("cat >> asked; if [ -e go ]; then echo 'nb 0'; else echo 'nb - no quorum here'; fi")) {
            assertEquals("cannot use the failover register: no quorum here", assertThrows(IOException.class, registers::check).getMessage());
            Files.createFile(directory.resolve("go"));
            registers.check();
        }
        assertEquals(List.of("read nb", "read nb"), Files.readAllLines(directory.resolve("asked")));
    }
}
