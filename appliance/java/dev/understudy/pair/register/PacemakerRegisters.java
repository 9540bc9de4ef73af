package dev.understudy.pair.register;

import dev.understudy.serve.role.Register;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/** Stores the registers of one resource in Pacemaker's CIB. {@link CibRound} has the protocol. */
public final class PacemakerRegisters implements RegisterBackend {
    private static final Path STEP_FILE = Path.of("/run/understudy-register");

    private final String resource;
    private final String node;
    private final Subprocess subprocess = new Subprocess();
    /** A check shares nothing with requests, so that it never delays one. */
    private final Subprocess checkSubprocess = new Subprocess();
    private final Lock checkLock = new ReentrantLock();
    private final PacemakerReadiness readiness;

    public PacemakerRegisters(String resource, String node) {
        this.resource = resource;
        this.node = node;
        this.readiness = new PacemakerReadiness(resource, node, STEP_FILE.resolveSibling("understudy-check-" + resource));
    }

    @Override
    public Map<String, Answer> ask(Map<String, Register> proposals) throws IOException {
        LongSupplier remainingMs = countdown();
        return new CibRound(new CibTools(resource, node, runner(subprocess, remainingMs)), node, new StepFile(STEP_FILE, remainingMs), proposals).run();
    }

    @Override
    public boolean acceptsNotes() {
        return true;
    }

    @Override
    public boolean check() throws IOException, InterruptedException {
        checkLock.lockInterruptibly();
        try {
            LongSupplier remainingMs = countdown();
            CibTools.Runner runner = runner(checkSubprocess, remainingMs);
            readiness.check(new CibRound(new CibTools(resource, node, runner), node, new StepFile(STEP_FILE, remainingMs), Map.of()).check(), runner);
        } finally {
            checkLock.unlock();
        }
        return true;
    }

    private static CibTools.Runner runner(Subprocess subprocess, LongSupplier remainingMs) {
        return (command, input) -> {
            long limitMs = remainingMs.getAsLong();
            if (limitMs <= 0) {
                throw new IOException("Pacemaker has not answered in time");
            }
            return subprocess.run(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD), input, limitMs);
        };
    }

    private static LongSupplier countdown() {
        long startNanos = System.nanoTime();
        return () -> ProgramRegisters.RUN_LIMIT_MS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    @Override
    public void close() {
        checkSubprocess.kill();
        subprocess.kill();
    }
}
