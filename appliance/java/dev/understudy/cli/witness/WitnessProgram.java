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
import dev.understudy.pair.vote.VoteDirectory;
import dev.understudy.pair.vote.VoteSettings;
import dev.understudy.pair.vote.VotedRegisters;
import dev.understudy.serve.readiness.CheckReport;
import dev.understudy.serve.readiness.Probe;
import dev.understudy.serve.readiness.ReadinessWatch;
import dev.understudy.serve.role.PeerStatus;
import dev.understudy.server.control.Command;
import dev.understudy.server.control.CommandTable;
import dev.understudy.server.control.CoverageCommands;
import dev.understudy.server.control.GeneralCommands;
import dev.understudy.server.control.LogCommands;
import dev.understudy.server.control.ReadinessCommands;
import dev.understudy.server.control.ReplyOptions;
import dev.understudy.server.control.Version;
import dev.understudy.server.http.HttpEndpoint;
import dev.understudy.server.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The life of a witness, from its arguments to its exit status. */
final class WitnessProgram {
    private static final Logger LOG = LoggerFactory.getLogger("vote");

    /** What a witness publishes: that it is one, so that nobody waits for its copies. */
    private static final Publication PUBLICATION = new Publication(List.of(), "witness", List.of());

    private static final int CERTIFICATES_LOOK_SECONDS = 1;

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
        Tls tls = certificates(settings);
        Group group = join(settings);
        VotedRegisters registers = vote(settings, group);
        group.listen(new GroupListener() {
            @Override
            public void suspected(Suspicion suspicion) {
                registers.lost(suspicion.member());
            }
        });
        WitnessReadiness plan = new WitnessReadiness(group, registers, settings.voters(), tls);
        ReadinessWatch readiness = daemon.teardown().add(new ReadinessWatch(plan));
        WitnessStatus status = new WitnessStatus(group, registers::status, () -> readiness.findings(Probe.ALL));
        // Operators seldom look at a witness, so the servers report the faults of its voter.
        group.setProfile(() -> readiness.profile(Probe.ALL).orFault(registers.trouble()).encode());
        readiness.start();
        daemon.listen(settings.unixctl(), commands(program, status, readiness, registers, daemon::end), Tape.NONE);
        if (settings.http() != null) {
            HttpEndpoint http = daemon.teardown().add(HttpEndpoint.open(settings.http(), tls, status::judgement,
                    new Metrics(status::judgement, registers::status, tls), plan::setDeaf));
            http.started(() -> status.reply(new ReplyOptions(), List.of("--json")).text());
            http.awaitListening();
        }
        if (settings.daemon().detach()) {
            Detachment.announce(settings.daemon().changeDirectory(), false);
        }
        daemon.teardown().add(ServiceManager.of(daemon.directories())).ready(() -> "voting");
        LOG.info("{}", Version.line(program));
        daemon.awaitEnd();
    }

    private Group join(WitnessSettings settings) {
        try {
            return daemon.teardown().add(Group.open(settings.group(), () -> PUBLICATION));
        } catch (GroupException e) {
            throw new FatalException(e.getMessage(), e);
        }
    }

    private static Tls certificates(WitnessSettings settings) {
        Tls tls = new Tls(Runnable::run);
        tls.configure(settings.tls());
        if (settings.hasCertificates() && tls.obstacle() != null) {
            throw new FatalException(tls.obstacle());
        }
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("certificates").factory())
                .scheduleWithFixedDelay(tls::look, CERTIFICATES_LOOK_SECONDS, CERTIFICATES_LOOK_SECONDS, TimeUnit.SECONDS);
        return tls;
    }

    private VotedRegisters vote(WitnessSettings settings, Group group) {
        Path directory = settings.directory() != null ? settings.directory()
                : new VoteDirectory(settings.group().own(), settings.group().members(), List.of(), daemon.directories().database()).claim();
        try {
            VoteSettings vote = new VoteSettings(settings.electorate(), directory, settings.repairsItself(), group.network());
            return daemon.teardown().add(VotedRegisters.open(vote));
        } catch (IOException e) {
            throw new FatalException(directory + ": cannot vote: " + e.getMessage(), e);
        }
    }

    /** All commands of a witness's control socket. */
    static CommandTable commands(String program, WitnessStatus status, ReadinessWatch readiness, VotedRegisters registers, Runnable exit) {
        CommandTable commands = new CommandTable();
        GeneralCommands.registerBasic(commands, program, exit);
        LogCommands.register(commands, Vlog.system());
        CoverageCommands.register(commands, CoverageRates.start());
        commands.add(new Command("understudy/status", "[--check] [--json]", 0, 2, (options, arguments) -> status.reply(options, arguments)));
        ReadinessCommands.register(commands, () -> new CheckReport(readiness, () -> Map.of(PeerStatus.WITNESS, status.judgementOfGroup())),
                () -> registers.upkeep().reset());
        return commands;
    }
}
