package dev.understudy.cli.witness;

import dev.understudy.base.replay.Tape;
import dev.understudy.base.vlog.CoverageRates;
import dev.understudy.base.vlog.Vlog;
import dev.understudy.cli.CrashRestarts;
import dev.understudy.cli.DaemonLifecycle;
import dev.understudy.cli.Detachment;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.ServiceManager;
import dev.understudy.net.group.Group;
import dev.understudy.net.group.GroupException;
import dev.understudy.net.group.GroupListener;
import dev.understudy.net.group.Publication;
import dev.understudy.net.group.Suspicion;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.net.tls.TlsSettings;
import dev.understudy.pair.vote.VoteSettings;
import dev.understudy.pair.vote.VotedRegisters;
import dev.understudy.server.control.Command;
import dev.understudy.server.control.CommandTable;
import dev.understudy.server.control.CoverageCommands;
import dev.understudy.server.control.GeneralCommands;
import dev.understudy.server.control.LogCommands;
import dev.understudy.server.control.Version;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The life of a witness, from its arguments to its exit status. */
final class WitnessProgram {
    private static final Logger LOG = LoggerFactory.getLogger("vote");

    /** What a witness publishes: that it is one, so that nobody waits for its copies. */
    private static final Publication PUBLICATION = new Publication(List.of(), "witness", List.of());

    private final String program;
    private final DaemonLifecycle daemon;

    WitnessProgram(String program, Map<String, String> environment) {
        this.program = program;
        this.daemon = new DaemonLifecycle(program, environment);
    }

    /** Runs until it is told to end; returns the exit status. */
    int run(List<String> arguments) {
        return daemon.run(logging -> serve(new WitnessOptions(program, daemon.directories(), logging).read(arguments)));
    }

    /** What a script may rely on once it sees the pidfile, the control socket, or the end of {@code --detach}: the vote is ready. */
    private void serve(WitnessSettings settings) {
        if (settings.daemon().monitor()) {
            CrashRestarts.tellOfLastProcess();
        }
        daemon.begin(settings.daemon(), true);
        Group group = join(settings);
        VotedRegisters registers = vote(settings);
        group.listen(new GroupListener() {
            @Override
            public void suspected(Suspicion suspicion) {
                registers.lost(suspicion.member());
            }
        });
        daemon.listen(settings.unixctl(), commands(program, new WitnessStatus(group, registers::status), daemon::end), Tape.NONE);
        if (settings.daemon().detach()) {
            Detachment.announce(settings.daemon().changeDirectory(), false);
        }
        daemon.teardown().add(ServiceManager.of(daemon.directories())).ready(() -> "voting");
        LOG.info("{}", Version.line(program));
        daemon.awaitEnd();
    }

    private Group join(WitnessSettings settings) {
        try {
            return daemon.teardown().add(Group.open(settings.group(), certificates(settings.tls()), () -> PUBLICATION));
        } catch (GroupException e) {
            throw new FatalException(e.getMessage(), e);
        }
    }

    /** Null if it has none. Renewed files are read at the next connection. */
    private static Supplier<TlsContext> certificates(TlsSettings settings) {
        if (settings.privateKey() == null && settings.certificate() == null && settings.trust() == null) {
            return null;
        }
        Tls tls = new Tls(Runnable::run);
        tls.configure(settings);
        if (tls.obstacle() != null) {
            throw new FatalException(tls.obstacle());
        }
        return tls::current;
    }

    private VotedRegisters vote(WitnessSettings settings) {
        try {
            VoteSettings vote = VoteSettings.of(settings.electorate(), settings.directory(), settings.group().secret(), settings.repairsItself());
            return daemon.teardown().add(VotedRegisters.open(vote));
        } catch (IOException e) {
            throw new FatalException(settings.directory() + ": cannot vote: " + e.getMessage(), e);
        }
    }

    /** All commands of a witness's control socket. */
    static CommandTable commands(String program, WitnessStatus status, Runnable exit) {
        CommandTable commands = new CommandTable();
        GeneralCommands.registerBasic(commands, program, exit);
        LogCommands.register(commands, Vlog.system());
        CoverageCommands.register(commands, CoverageRates.start());
        commands.add(new Command("understudy/status", "[--check] [--json]", 0, 2, (options, arguments) -> status.reply(options, arguments)));
        return commands;
    }
}
