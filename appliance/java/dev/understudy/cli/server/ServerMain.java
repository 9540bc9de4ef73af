package dev.understudy.cli.server;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.net.wire.IoLoops;
import dev.understudy.serve.configuration.ServerOptions;
import dev.understudy.server.assembly.Server;
import java.util.List;

/** The program {@code ovsdb-server} (ovsdb-server(1)). */
public final class ServerMain {
    /** How many threads do the network I/O of clients. */
    private static final int IO_LOOPS = Integer.getInteger("understudy.ioLoops", IoLoops.countFor(Runtime.getRuntime().availableProcessors()));

    private ServerMain() {}

    public static void main(String[] arguments) {
        System.exit(program(null).run(List.of(arguments)));
    }

    /**
     * The program, which has not begun.
     *
     * @param ready what to run when it serves, for somebody who starts it in this process and handles its signals; otherwise null
     */
    static ServerProgram program(Runnable ready) {
        ProcessLaunch.avoidRuntimeHelper();
        String program = System.getProperty("understudy.program", "ovsdb-server");
        return new ServerProgram(program, System.getenv(), (settings, directories) -> server(settings, directories, IO_LOOPS), ready);
    }

    /** A server without databases and remotes. */
    static Server server(ServerSettings settings, DefaultDirectories directories, int ioLoops) {
        return new Server(new ServerOptions(directories.run(), settings.durability(), settings.tls(), settings.columnDiff(), ioLoops, settings.tape(),
                settings.claimVotes(), settings.clusterSecret(), settings.repairsItself(), settings.archive()));
    }
}
