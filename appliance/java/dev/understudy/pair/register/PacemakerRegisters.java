package dev.understudy.pair.register;

import dev.understudy.serve.role.Register;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Stores the registers of one resource in Pacemaker's CIB. {@link CibRound} has the protocol. */
public final class PacemakerRegisters implements RegisterBackend {
    private static final Path STEP_FILE = Path.of("/run/understudy-register");

    private final String resource;
    private final String node;
    private final Subprocess subprocess = new Subprocess();

    public PacemakerRegisters(String resource, String node) {
        this.resource = resource;
        this.node = node;
    }

    @Override
    public Map<String, Answer> ask(Map<String, Register> proposals) throws IOException {
        long startNanos = System.nanoTime();
        LongSupplier remainingMs = () -> ProgramRegisters.RUN_LIMIT_MS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        return new CibRound(new CibTools(resource, node, subprocess, remainingMs), node, new StepFile(STEP_FILE, remainingMs), proposals).run();
    }

    @Override
    public void close() {
        subprocess.kill();
    }
}
