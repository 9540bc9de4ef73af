package dev.understudy.pair.register;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs one program at a time, and kills it with its children at a time limit. */
final class Subprocess {
    /** Further output is not read. The CIB of a large cluster has a few MiB. */
    private static final int OUTPUT_LIMIT_BYTES = 16 << 20;
    /** How long a killed program may take to exit. */
    private static final int END_LIMIT_MS = 500;

    /** May have survived its kill. */
    private volatile Process last;

    /** @param status -1 if the program kept running after its output had ended */
    record Result(String output, int status) {}

    /** Returns when the program has closed its output. */
    Result run(ProcessBuilder builder, String input, long limitMs) throws IOException {
        String program = builder.command().getFirst();
        try {
            if (last != null && !last.waitFor(END_LIMIT_MS, TimeUnit.MILLISECONDS)) {
                throw new IOException("cannot run " + program + " while process " + last.pid() + " hangs: it was killed, but has not ended");
            }
            Process process = builder.start();
            last = process;
            CompletableFuture<Result> result = new CompletableFuture<>();
            Thread.ofVirtual().name("register-program").start(() -> exchange(process, input, result));
            return result.get(limitMs, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException(program + " has not answered within " + limitMs + " ms", e);
        } catch (ExecutionException e) {
            throw new IOException(program + ": " + e.getCause().getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(program + " has not answered in time", e);
        } finally {
            kill();
        }
    }

    private static void exchange(Process process, String input, CompletableFuture<Result> result) {
        try (InputStream output = process.getInputStream()) {
            try (OutputStream stream = process.getOutputStream()) {
                stream.write(input.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                // The program exited without reading. Its output gives the reason.
            }
            String text = new String(output.readNBytes(OUTPUT_LIMIT_BYTES), StandardCharsets.UTF_8);
            result.complete(new Result(text, process.waitFor(END_LIMIT_MS, TimeUnit.MILLISECONDS) ? process.exitValue() : -1));
        } catch (IOException | InterruptedException e) {
            result.completeExceptionally(e);
        }
    }

    /** Kills the program if it is still running. Thread-safe. */
    void kill() {
        Process process = last;
        if (process != null && process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
