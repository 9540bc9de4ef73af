package dev.understudy.cli;

import dev.understudy.base.replay.Tape;
import dev.understudy.base.vlog.Vlog;
import dev.understudy.net.client.SystemError;
import dev.understudy.net.socket.HostNames;
import dev.understudy.server.control.CommandTable;
import dev.understudy.server.control.ControlServer;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/** The life of a program that runs until it is told to end: what is the same for all of them, whatever they do meanwhile. */
public final class DaemonLifecycle {
    private final String program;
    private final DefaultDirectories directories;
    private final Teardown teardown = new Teardown();
    private final CountDownLatch ended = new CountDownLatch(1);

    /** @param program its name in messages and in the names of its files */
    public DaemonLifecycle(String program, Map<String, String> environment) {
        this.program = program;
        this.directories = new DefaultDirectories(environment);
    }

    /** Runs the program; returns its exit status. What {@link #teardown} has is undone before. */
    public int run(Consumer<LogOptions> body) {
        return ProgramExit.statusOf(program, () -> {
            try {
                body.accept(new LogOptions(Vlog.system(), directories, program));
                return 0;
            } finally {
                teardown.run();
            }
        });
    }

    /**
     * Becomes the process that the options describe.
     *
     * @param isOwnProcess whether signals are for this program to handle
     */
    public void begin(DaemonOptions options, boolean isOwnProcess) {
        ProcessName.set(program);
        HostNames.forgetSoon();
        if (isOwnProcess) {
            FatalSignals.handle(teardown);
        }
        if (options.user() != null) {
            Posix.becomeUser(options.user(), Vlog.system().file() == null ? null : Vlog.system().file().toString());
        }
        if (options.pidfile() != null) {
            teardown.add(Pidfile.create(options.pidfile(), options.overwritePidfile()));
        }
    }

    /**
     * Answers commands.
     *
     * @param socket where; null for nowhere
     * @param tape where connections and what comes in on them come from
     */
    public void listen(Path socket, CommandTable commands, Tape tape) {
        if (socket == null) {
            return;
        }
        try {
            // A script may send a signal as soon as it sees the socket. The teardown must then wait, or it would leave the file behind.
            synchronized (teardown) {
                teardown.add(ControlServer.listen(socket, commands, tape));
            }
        } catch (IOException | RuntimeException e) {
            String reason = e instanceof FileSystemException ofFile ? SystemError.text(ofFile) : e.getMessage();
            throw new FatalException(socket + ": could not initialize control socket (" + reason + ")", e);
        }
    }

    /** Waits until it is told to end. */
    public void awaitEnd() {
        try {
            ended.await();
        } catch (InterruptedException e) {
            throw new FatalException("interrupted", e);
        }
    }

    /** Has it end in good order; {@link #run} returns when that is done. */
    public void end() {
        ended.countDown();
    }

    public Teardown teardown() {
        return teardown;
    }

    public DefaultDirectories directories() {
        return directories;
    }
}
