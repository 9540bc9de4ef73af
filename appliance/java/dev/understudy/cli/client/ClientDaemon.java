package dev.understudy.cli.client;

import dev.understudy.base.vlog.CoverageRates;
import dev.understudy.base.vlog.Vlog;
import dev.understudy.cli.CrashRestarts;
import dev.understudy.cli.DaemonOptions;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.Detachment;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Pidfile;
import dev.understudy.cli.Posix;
import dev.understudy.cli.Teardown;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.client.SystemError;
import dev.understudy.server.control.Command;
import dev.understudy.server.control.CommandTable;
import dev.understudy.server.control.ControlServer;
import dev.understudy.server.control.CoverageCommands;
import dev.understudy.server.control.GeneralCommands;
import dev.understudy.server.control.LogCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The life of a client that stays: its pidfile, its control socket and its leaving the terminal, and how it is told to end. The
 * connection is read by the thread of the program; commands come in threads of the control socket.
 */
final class ClientDaemon {
    private final String program;
    private final DefaultDirectories directories;
    private final DaemonOptions options;
    private final Teardown teardown;
    private final StandardOutput out;
    private volatile boolean ending;
    private boolean ready;

    ClientDaemon(String program, DefaultDirectories directories, DaemonOptions options, Teardown teardown, StandardOutput out) {
        this.program = program;
        this.directories = directories;
        this.options = options;
        this.teardown = teardown;
        this.out = out;
    }

    /**
     * Makes the pidfile, and with {@code --detach} the control socket.
     *
     * @param rpc what is closed when the program is told to end
     * @param commands what the program's control socket can do besides what that of every program can
     * @param wake called when the program is told to end, in case it waits for anything but the connection
     */
    void start(RpcConnection rpc, List<Command> commands, Runnable wake) {
        begin();
        if (options.detach()) {
            CommandTable all = new CommandTable();
            GeneralCommands.registerBasic(all, program, () -> end(rpc, wake));
            LogCommands.register(all, Vlog.system());
            CoverageCommands.register(all, CoverageRates.start());
            commands.forEach(all::add);
            listen(all);
        }
    }

    /** For a command with one request, which is yet to be sent: makes the pidfile and, with {@code --detach}, leaves the terminal. */
    void leave() {
        begin();
        ready();
    }

    private void begin() {
        if (options.monitor()) {
            CrashRestarts.tellOfLastProcess();
        }
        if (options.user() != null) {
            Posix.becomeUser(options.user(), Vlog.system().file() == null ? null : Vlog.system().file().toString());
        }
        if (options.pidfile() != null) {
            teardown.add(Pidfile.create(options.pidfile(), options.overwritePidfile()));
        }
    }

    private void listen(CommandTable commands) {
        Path socket = directories.run().resolve(program + "." + ProcessHandle.current().pid() + ".ctl");
        try {
            teardown.add(ControlServer.listen(socket, commands));
        } catch (IOException e) {
            throw new FatalException(socket + ": could not initialize control socket (" + SystemError.text(e) + ")");
        }
    }

    private void end(RpcConnection rpc, Runnable wake) {
        ending = true;
        wake.run();
        try {
            rpc.close();
        } catch (IOException e) {
            ClientProgram.LOG.debug("{}: closing failed: {}", rpc.name(), e.getMessage());
        }
    }

    /** Whether the program has been told to end; its connection is closed then. */
    boolean isEnding() {
        return ending;
    }

    /** Whether the program has left the terminal. */
    boolean isDetached() {
        return options.detach() && ready;
    }

    /** What was asked for has begun: prints what there is and, with {@code --detach} and the first time, leaves the terminal. */
    void ready() {
        out.flush();
        if (options.detach() && !ready) {
            Detachment.announce(options.changeDirectory(), true);
        }
        ready = true;
    }
}
