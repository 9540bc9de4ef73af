package dev.understudy.pair.host;

import dev.understudy.net.group.DatabaseReport;
import dev.understudy.net.group.Group;
import dev.understudy.net.group.GroupListener;
import dev.understudy.net.group.Health;
import dev.understudy.net.group.Member;
import dev.understudy.net.group.MemberAddress;
import dev.understudy.net.group.Presence;
import dev.understudy.net.group.Suspicion;
import dev.understudy.pair.peering.Participation;
import dev.understudy.pair.peering.RequestOutcome;
import dev.understudy.pair.protocol.Event;
import dev.understudy.pair.protocol.InitialRole;
import dev.understudy.pair.protocol.RegisterStore;
import dev.understudy.pair.protocol.Timeouts;
import dev.understudy.pair.vote.Electorate;
import dev.understudy.pair.vote.SuccessionEnvironment;
import dev.understudy.pair.vote.SuccessionView;
import dev.understudy.pair.vote.SuccessionWatch;
import dev.understudy.pair.vote.VoteSettings;
import dev.understudy.pair.vote.VotedRegisters;
import dev.understudy.pair.vote.Voter;
import dev.understudy.pair.vote.VoterUpkeep;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.role.RoleStatus;
import dev.understudy.serve.role.ServerId;
import dev.understudy.serve.role.VoterTrouble;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Who is active, where the voters decide it ({@link FailoverMode#VOTE}): gives each database its register, and watches over the active server as far as
 * the group tells. Any thread may call.
 */
final class VotedFailover implements SharedRegisters {
    /** Two of an idle active server's heartbeats. The group reports a new active server sooner. */
    private static final long LOOK_MS = 1_000;

    /** For how long the result of a probe of this server's disk counts. */
    private static final long PROBE_VALID_NS = TimeUnit.SECONDS.toNanos(1);

    private final VotedRegisters registers;
    private final Group group;
    private final Map<String, SuccessionWatch> watches = new ConcurrentHashMap<>();
    /** What was noticed of members that are suspected. */
    private final Map<String, Suspicion.Cause> causes = new ConcurrentHashMap<>();

    private VotedFailover(VotedRegisters registers, Group group) {
        this.registers = registers;
        this.group = group;
        group.listen(new GroupListener() {
            @Override
            public void changed(Member member) {
                if (member.presence() == Presence.PRESENT) {
                    causes.remove(member.name());
                }
                watches.values().forEach(SuccessionWatch::look);
            }

            @Override
            public void suspected(Suspicion suspicion) {
                causes.put(suspicion.member(), suspicion.cause());
                registers.lost(suspicion.member());
            }
        });
    }

    /**
     * Prepares to vote, if this server is a voter.
     *
     * @throws AdministrationException when the settings do not allow it
     */
    static VotedFailover open(FailoverSettings settings, boolean repairsItself, Group group) {
        List<Voter> members = new ArrayList<>();
        for (MemberAddress member : settings.group().members()) {
            members.add(new Voter(member.name(), member.host(), member.port()));
        }
        try {
            Electorate electorate = Electorate.of(settings.serverName(), members, List.copyOf(settings.voters()));
            VoteSettings vote = new VoteSettings(electorate, settings.voteDirectory(), repairsItself, group.network());
            return new VotedFailover(VotedRegisters.prepare(vote), group);
        } catch (IllegalArgumentException e) {
            throw new AdministrationException("this server cannot vote: " + e.getMessage());
        }
    }

    @Override
    public void takePart() {
        try {
            registers.takePart();
        } catch (IOException e) {
            throw new AdministrationException("this server cannot vote: " + e.getMessage());
        }
    }

    @Override
    public InitialRole beginning() {
        return InitialRole.REGISTERED;
    }

    @Override
    public Timeouts timing() {
        return Timeouts.DEFAULT.withLease(VotedRegisters.LEASE_MS).withLook(LOOK_MS);
    }

    @Override
    public RegisterStore store(String database) {
        return registers.store(database);
    }

    @Override
    public VoterTrouble trouble() {
        return registers.trouble();
    }

    @Override
    public void probe() throws IOException {
        registers.upkeep().probeRegister();
    }

    @Override
    public Optional<VoterUpkeep> voters() {
        return Optional.of(registers.upkeep());
    }

    /** Promotes this server's copy from now on when its turn has come. */
    @Override
    public void watch(Participation participation, Supplier<CompletableFuture<Boolean>> canTakeOver) {
        String database = participation.database();
        watches.put(database, registers.watch(database, VotedRegisters.PAUSE_MS, new View(participation, canTakeOver)));
    }

    @Override
    public void forget(String database) {
        SuccessionWatch watch = watches.remove(database);
        if (watch != null) {
            watch.close();
        }
    }

    @Override
    public CompletableFuture<RequestOutcome> promote(Participation participation, boolean force, String reason) {
        return participation.promote(force, reason);
    }

    @Override
    public void close() {
        watches.keySet().forEach(this::forget);
        registers.close();
    }

    /** One database, as this server and the group see it. */
    private final class View implements SuccessionEnvironment {
        private final Participation participation;
        private final ReportedCopies copies;
        private final Supplier<CompletableFuture<Boolean>> canTakeOver;
        /** The last probe of this server's disk, or null, and when it began. */
        private CompletableFuture<Boolean> probe;
        private long probedAtNs;

        View(Participation participation, Supplier<CompletableFuture<Boolean>> canTakeOver) {
            this.canTakeOver = canTakeOver;
            this.participation = participation;
            this.copies = new ReportedCopies(group, participation.database());
        }

        @Override
        public SuccessionView look() {
            RoleStatus roleStatus = participation.roleStatus();
            if (roleStatus == null) {
                return null;
            }
            ServerId active = roleStatus.register().epoch().active();
            return new SuccessionView(ReportedCopies.own(participation.self(), roleStatus), state(roleStatus), roleStatus.register(),
                    sightOf(active, roleStatus), group.missing(active.name()), copies.backupsWithout(active),
                    copies.isComplete() && copies.haveNoEpoch());
        }

        private static SuccessionView.State state(RoleStatus roleStatus) {
            return switch (roleStatus.role()) {
                case ACTIVE -> SuccessionView.State.ACTIVE;
                case PROMOTING -> SuccessionView.State.PROMOTING;
                case BACKUP -> roleStatus.isBroken() ? SuccessionView.State.UNFIT : SuccessionView.State.READY;
                case REPLICA -> SuccessionView.State.UNFIT;
            };
        }

        private SuccessionView.Active sightOf(ServerId active, RoleStatus own) {
            String name = active.name();
            Member member = group.member(name);
            if (member == null || member.isSelf()) {
                return SuccessionView.Active.PRESENT;
            }
            return switch (member.presence()) {
                case PRESENT -> sightOf(member.publication().report(participation.database()), own.register().epoch().number());
                case UNSEEN -> SuccessionView.Active.SILENT;
                case SUSPECTED -> causes.get(name) == Suspicion.Cause.SILENT ? SuccessionView.Active.SILENT : SuccessionView.Active.GONE;
                case LEFT -> SuccessionView.Active.GONE;
            };
        }

        private SuccessionView.Active sightOf(DatabaseReport report, long epoch) {
            // The report may be from an earlier epoch: a server whose disk fails as it takes over never gets to report the new one.
            if (report != null && !report.isFit() && report.health() == Health.BROKEN && isDiskHealthy()) {
                return SuccessionView.Active.UNFIT;
            } else if (report == null || report.epoch() < epoch) {
                return SuccessionView.Active.PRESENT;
            }
            boolean isActive = report.role() == DatabaseReport.Role.ACTIVE || report.role() == DatabaseReport.Role.PROMOTING;
            return isActive ? SuccessionView.Active.PRESENT : SuccessionView.Active.RESIGNED;
        }

        /** False until a recent probe has passed. */
        private boolean isDiskHealthy() {
            if (probe == null || probe.isDone() && System.nanoTime() - probedAtNs > PROBE_VALID_NS) {
                probedAtNs = System.nanoTime();
                probe = canTakeOver.get();
            }
            return probe.getNow(false);
        }

        @Override
        public void promote(String reason) {
            participation.promote(false, reason);
        }

        @Override
        public void succeed(String reason) {
            participation.succeed(reason);
        }

        @Override
        public void giveUp() {
            participation.tell(new Event.Demote());
        }
    }
}
