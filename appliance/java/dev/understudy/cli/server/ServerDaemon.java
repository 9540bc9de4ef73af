package dev.understudy.cli.server;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/**
 * The program {@code ovsdb-server} as Apache Commons Daemon runs it: jsvc(1) starts it as root, gives it the rights of another user and the one to take ports
 * below 1024, and handles its signals. For systems without systemd.
 *
 * <p>jsvc finds the methods by their names; the library is needed when it runs, not here.
 */
public final class ServerDaemon {
    private final CountDownLatch starting = new CountDownLatch(1);
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private ServerProgram server;
    private Thread thread;

    /** Makes the thread of the server: it and those that it makes keep what jsvc takes from others afterwards, the right to have low ports. */
    public void init(String[] arguments) {
        server = ServerMain.program(() -> ready.complete(null));
        thread = Thread.ofPlatform().name("main").start(() -> serve(List.of(arguments)));
    }

    private void serve(List<String> arguments) {
        try {
            starting.await();
            int status = server.run(arguments);
            ready.completeExceptionally(new IllegalStateException("the server exited with status " + status + "; see its log for the cause"));
        } catch (InterruptedException e) {
            ready.completeExceptionally(e);
        }
    }

    /** Returns when the server serves. */
    public void start() throws Exception {
        starting.countDown();
        ready.get();
    }

    public void stop() throws InterruptedException {
        server.end();
        thread.join();
    }

    /** Ends what was never started; everything else was closed when the server ended. */
    public void destroy() {
        thread.interrupt();
    }
}
