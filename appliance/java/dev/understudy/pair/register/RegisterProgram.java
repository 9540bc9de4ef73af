package dev.understudy.pair.register;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A program that keeps registers, run anew for each round of questions. Used by one thread at a time. */
final class RegisterProgram {
    /** What a program says beyond this is not read. */
    private static final int ANSWER_LIMIT_BYTES = 64 << 10;

    /** How long a run that was killed may take to end. */
    private static final int END_LIMIT_MS = 500;

    private final Path program;
    private final long limitMs;
    /** The last run, which may have outlived its end. */
    private Process last;

    /** @param limitMs how long a run may take */
    RegisterProgram(Path program, long limitMs) {
        this.program = program;
        this.limitMs = limitMs;
    }

    /**
     * Runs the program once.
     *
     * @return what it says, errors too
     * @throws IOException saying why there is no answer
     */
    String ask(String questions) throws IOException {
        if (!isOver()) {
            throw new IOException("the last run of " + program + " cannot be killed");
        }
        Process process = new ProcessBuilder(program.toString()).redirectErrorStream(true).start();
        last = process;
        CompletableFuture<String> answer = new CompletableFuture<>();
        Thread.ofVirtual().name("register-program").start(() -> speak(process, questions, answer));
        try {
            return answer.get(limitMs, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException(program + " has not answered within " + limitMs + " ms");
        } catch (ExecutionException e) {
            throw new IOException(program + ": " + e.getCause().getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted");
        } finally {
            kill(process);
        }
    }

    /** Ends when all who hold the program's output have closed it. */
    private static void speak(Process process, String questions, CompletableFuture<String> answer) {
        try (InputStream output = process.getInputStream()) {
            try (OutputStream input = process.getOutputStream()) {
                input.write(questions.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                // It did not want to know. What it says tells why.
            }
            answer.complete(new String(output.readNBytes(ANSWER_LIMIT_BYTES), StandardCharsets.UTF_8));
        } catch (IOException e) {
            answer.completeExceptionally(e);
        }
    }

    private static void kill(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }

    /** Whether the last run is over; waits for that a moment, since nothing ends at once. */
    private boolean isOver() {
        try {
            return last == null || last.waitFor(END_LIMIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Kills a run that is under way. Any thread may call. */
    void close() {
        Process running = last;
        if (running != null) {
            kill(running);
        }
    }
}
