package dev.understudy.pair.simulator;

import dev.understudy.base.vlog.Vlog;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.pair.protocol.Event;
import dev.understudy.pair.protocol.InitialRole;
import dev.understudy.pair.protocol.Participant;
import dev.understudy.pair.protocol.PersistentFacts;
import dev.understudy.pair.protocol.Settings;
import dev.understudy.pair.protocol.Timeouts;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Epoch;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.HashChain;
import dev.understudy.store.record.LogEntry;
import dev.understudy.store.record.Position;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** A story that follows from its seed: some seconds of work and faults, then peace, and the judgement. */
final class Story {
    private static final int FAULTS_MS = 12_000;
    /** Long enough for an operator's command to time out. */
    private static final int LONG_FAULTS_MS = 16_000;
    private static final long FIRST_DATE_MS = Instant.parse("2026-01-02T00:00:00Z").toEpochMilli();
    /** Within this time after the last fault writes must succeed again. */
    private static final int RECOVERY_LIMIT_MS = 10_000;
    private static final int REST_MS = 5_000;
    /** The modules in which the real peering logs every fault. */
    private static final List<String> LOGS = List.of("failover", "replication");
    private static final int CLIENTS = 3;
    private static final int LONG_DELAY_ONE_IN = 50;
    private static final int NOTES_ONE_IN = 8;
    private static final int FORWARDS_ONE_IN = 10;
    /** As servers have it, but for what is too rare there for so short a story. */
    private static final Timeouts TIMING = new Timeouts(250, 2_000, 500, 500, 500, 0, 2_000, 5_000, false);
    private static final int WRITE_LIMIT_MS = 1_000;
    /** Between two writes of a client. */
    private static final int PAUSE_LIMIT_MS = 60;
    /** The same after so many writes since the last fault. */
    private static final int CALM_PAUSE_LIMIT_MS = 1_000;
    private static final int CALM_WRITES = 50;
    private static final int BACKUP_EVERY_LIMIT_MS = 2_000;

    private final SplittableRandom random;
    private final Wiring wiring;
    private final int faultsMs;
    /** The limit for a message that is held up; 0 if none is. */
    private final int longDelayMs;
    private final Calendar calendar;
    private final List<SimulatedServer> servers = new ArrayList<>();
    private final SimulatedRegister register;
    private final Network network;
    private final Judge judge;
    private final List<String> trace;
    private final String cast;
    private final int deathOneIn;
    private final int recordSize;
    private final boolean isManual;
    private final boolean isAsync;
    /** Whether the register accepts notes, as Pacemaker's does. No server promotes itself there. */
    private final boolean hasNotes;
    private final boolean isForceUsed;
    private final boolean forwards;
    private final ForwardingClients forwardingClients = new ForwardingClients();
    /** Whether every server has a connection to every other one, whomever it is told to follow. */
    private final boolean isMeshed;
    /** Whether servers are started as by OVN's resource agent: as backups of an address where nobody is, until one is promoted and the others hear of it. */
    private final boolean hasAgent;
    /** How many servers may be active: the first ones. */
    private final int candidates;
    /** Whether the servers authenticate each other by a group's secret. */
    private final boolean hasSecret;
    /** Until when a process was paused or a link was dead. */
    private long disturbedUntilMs;
    private int leaderlessLooks;
    private boolean isPeace;
    private boolean isRest;
    private int writes;
    private final BitSet waiting = new BitSet();
    private long acknowledgedInPeace;
    private long acknowledged;

    /** @param traced whether to remember everything that happens */
    Story(Wiring wiring, long seed, boolean traced) {
        this.wiring = wiring;
        boolean isPeered = wiring == Wiring.PEERING;
        faultsMs = wiring == Wiring.PROTOCOL ? FAULTS_MS : LONG_FAULTS_MS;
        calendar = new Calendar(faultsMs + RECOVERY_LIMIT_MS + REST_MS);
        random = new SplittableRandom(seed);
        trace = traced ? new ArrayList<>() : null;
        int count = 2 + random.nextInt(2);
        candidates = count;
        boolean isUnforced = wiring == Wiring.UNFORCED;
        longDelayMs = isUnforced ? 1 << random.nextInt(5, 13) : 0;
        forwards = wiring == Wiring.PROTOCOL && seed % FORWARDS_ONE_IN == 0;
        int replicas = Math.max(0, random.nextInt(6) - 3);
        isManual = isUnforced || random.nextInt(3) == 0;
        isForceUsed = !isUnforced && random.nextInt(isManual ? 2 : 8) == 0;
        hasAgent = !isUnforced && isManual && random.nextInt(4) == 0;
        isMeshed = !isManual || !isPeered && !hasAgent && random.nextBoolean();
        // A replica without proof is ignored for good once it has seen a later epoch than its source.
        hasSecret = isPeered && (!isManual || random.nextBoolean() || replicas > 0);
        CommitPolicy policy = switch (random.nextInt(isUnforced ? 1 : 0, 4)) {
            case 0 -> new CommitPolicy.Async(5 + random.nextInt(20));
            case 1 -> new CommitPolicy.SyncStrict(1);
            case 2 -> new CommitPolicy.Sync(count - 1);
            default -> new CommitPolicy.Sync(1);
        };
        isAsync = policy instanceof CommitPolicy.Async;
        InitialRole beginning = random.nextBoolean() ? InitialRole.REGISTERED : InitialRole.EXTERNAL;
        hasNotes = !isManual && beginning == InitialRole.EXTERNAL && seed % NOTES_ONE_IN == 0;
        Timeouts timing = (isManual || random.nextBoolean() ? TIMING : TIMING.withLease(1_500)).withNotes(hasNotes);
        judge = new Judge(policy, isManual, servers);
        recordSize = random.nextInt(3) == 0 ? Participant.WINDOW_BYTES / 3 : 100;
        deathOneIn = random.nextBoolean() ? 0 : 200 + random.nextInt(3_000);
        cast = count + " servers" + (replicas > 0 ? " and " + replicas + " replicas" : "") + ", " + policy + ", "
                + (isManual ? "manual" : "lease " + timing.leaseMs() + " ms, " + beginning) + (hasNotes ? ", notes" : "")
                + (hasAgent ? ", started by an agent" : isMeshed ? "" : ", connected as told") + (isForceUsed ? ", force" : "")
                + (forwards ? ", forwarding" : "") + (isPeered ? ", peering" : "") + (isUnforced ? ", arbitrary timeouts" : "")
                + (hasSecret ? " with a secret" : "");
        // A real log takes its lineage from its first record, so that one is common to all.
        Position start = new Position(uuid(1), isPeered ? 1 : 0, uuid(2));
        Register first = new Register(1, new Epoch(1, new ServerId("s0")), new TreeSet<>(List.of(new ServerId("s0"))), null);
        register = new SimulatedRegister(this, judge, first);
        for (int i = 0; i < count + replicas; i++) {
            Options options = isManual ? new Options(new ServerId(i == 0 ? "s1" : "s0"), i == 0 || i < count && random.nextBoolean(), i >= count) : null;
            Settings settings = new Settings(new ServerId("s" + i), policy, isUnforced ? anyTimeouts() : timing, i >= count,
                    isManual ? options.beginning(PersistentFacts.NONE) : beginning);
            servers.add(new SimulatedServer(this, judge, settings, options, start, 0.98 + random.nextDouble() * 0.04));
        }
        network = isPeered ? new SimulatedSockets(this) : new SimulatedNetwork(this, servers, random.nextInt(3) == 0);
    }

    private Timeouts anyTimeouts() {
        IntSupplier any = () -> 1 + random.nextInt(1 << random.nextInt(6, 13));
        return new Timeouts(any.getAsInt(), any.getAsInt(), any.getAsInt(), any.getAsInt(), any.getAsInt(), 0, any.getAsInt(), any.getAsInt(), false);
    }

    /** The limit for the delay of the next message. */
    int delayLimitMs(int usualMs) {
        return longDelayMs > 0 && random.nextInt(LONG_DELAY_ONE_IN) == 0 ? longDelayMs : usualMs;
    }

    static UuidAtom uuid(long number) {
        return UuidAtom.of(0, number);
    }

    SplittableRandom random() {
        return random;
    }

    int recordSize() {
        return recordSize;
    }

    long nowMs() {
        return calendar.nowMs();
    }

    long dateMs() {
        return FIRST_DATE_MS + nowMs();
    }

    Wiring wiring() {
        return wiring;
    }

    boolean hasSecret() {
        return hasSecret;
    }

    Network network() {
        return network;
    }

    /** The network of {@link Wiring#PROTOCOL}. */
    SimulatedNetwork messages() {
        return (SimulatedNetwork) network;
    }

    /** The network of {@link Wiring#PEERING}. */
    SimulatedSockets sockets() {
        return (SimulatedSockets) network;
    }

    /** A record after a position. One that travels as JSON needs a real text and hash. */
    LogEntry record(Position before, long content, int size) {
        if (wiring != Wiring.PEERING) {
            return SimulatedRecord.after(before, content, size);
        }
        byte[] text = ("{\"_date\":" + content + "}").getBytes(StandardCharsets.UTF_8);
        return new HashChain(before).next(text, 0, text.length);
    }

    /** Ends the story badly, also from within code that catches every exception. */
    void fail(String violation) {
        in(0, () -> {
            throw new AssertionError(violation);
        });
    }

    void disturbFor(int durationMs) {
        disturbedUntilMs = Math.max(disturbedUntilMs, nowMs() + durationMs);
    }

    boolean isCalmSince(long ms) {
        return disturbedUntilMs < ms;
    }

    List<SimulatedServer> servers() {
        return servers;
    }

    SimulatedRegister register() {
        return register;
    }

    SimulatedServer server(ServerId id) {
        for (SimulatedServer server : servers) {
            if (server.id().equals(id)) {
                return server;
            }
        }
        throw new IllegalArgumentException(id.name());
    }

    void at(long ms, Runnable action) {
        calendar.at(ms, action);
    }

    void in(long ms, Runnable action) {
        calendar.at(nowMs() + ms, action);
    }

    /** Says what became of a server, or what it does. */
    void trace(ServerId server, String what, Record of) {
        if (trace != null) {
            trace.add(nowMs() + " " + server + what + of.toString().replaceAll("@[0-9a-f]+", "")); // Identity hashes differ between runs.
        }
    }

    void trace(Supplier<String> line) {
        if (trace != null) {
            trace.add(nowMs() + " " + line.get());
        }
    }

    List<String> trace() {
        return trace;
    }

    /**
     * What the options of a server say at its next start, where people decide: they repeat old ones, exchange those of two servers, leave some out, or name
     * another server to follow. Nobody tells one that remembers nothing to be active while others do.
     */
    Options options(SimulatedServer server, Options last) {
        boolean isNew = nowMs() > 0 && server.disk().facts.seen().equals(Epoch.NONE);
        if (server.isReplica() || nowMs() == 0 || !isNew && !hasAgent && random.nextInt(3) > 0) {
            return last;
        } else if (hasAgent) {
            return new Options(Options.NOBODY, false, false);
        } else if (isNew) {
            return last.passive();
        }
        ServerId source = switch (random.nextInt(8)) {
            case 0 -> null;
            case 1 -> Options.NOBODY;
            default -> servers.get((servers.indexOf(server) + 1 + random.nextInt(candidates - 1)) % candidates).id();
        };
        return new Options(source, random.nextInt(3) == 0, wiring != Wiring.UNFORCED && random.nextInt(6) == 0);
    }

    /** Whether there is a connection between two servers when nothing is in its way: one must be told of the other, or look for it. */
    boolean isWanted(SimulatedServer one, SimulatedServer other) {
        return isMeshed || one.isReplica() || other.isReplica() || one.seeks(other.id()) || other.seeks(one.id());
    }

    /** What distinguishes this story: servers, policy, times. */
    String cast() {
        return cast;
    }

    long acknowledgedWrites() {
        return acknowledged;
    }

    long lostWrites() {
        return judge.lost();
    }

    long promotions() {
        return judge.epochs();
    }

    /** Whether a server dies between two of its effects, now. */
    boolean dies() {
        return deathOneIn > 0 && !isPeace && random.nextInt(deathOneIn) == 0;
    }

    /** Plays the story to its end. */
    void play() {
        LOGS.forEach(module -> Vlog.system().set(module + ":off"));
        try {
            playQuietly();
        } finally {
            LOGS.forEach(module -> Vlog.system().set(module + ":info"));
        }
    }

    private void playQuietly() {
        servers.forEach(SimulatedServer::start);
        servers.forEach(server -> in(random.nextInt(100), () -> suspect(server)));
        in(500, isManual ? this::look : this::lookAfterDisks);
        for (int i = 0; i < CLIENTS; i++) {
            in(random.nextInt(200), this::write);
        }
        in(random.nextInt(BACKUP_EVERY_LIMIT_MS), this::backUp);
        List<Fault> faults = Fault.some(wiring, random);
        in(500, () -> disturb(faults));
        calendar.runUntil(faultsMs);
        if (wiring == Wiring.UNFORCED) {
            return;
        }
        makePeace();
        calendar.runUntil(faultsMs + RECOVERY_LIMIT_MS);
        if (acknowledgedInPeace == 0) {
            throw new AssertionError("nothing could be written for " + RECOVERY_LIMIT_MS + " ms after the last fault");
        }
        isRest = true;
        calendar.runUntil(faultsMs + RECOVERY_LIMIT_MS + REST_MS);
        judge.rests();
        forwardingClients.rests();
        servers.stream().map(SimulatedServer::peering).filter(Objects::nonNull).forEach(SimulatedPeering::rests);
    }

    private void disturb(List<Fault> faults) {
        if (!isPeace && !faults.isEmpty()) {
            Fault fault = faults.get(random.nextInt(faults.size()));
            SimulatedServer server = servers.get(random.nextInt(servers.size()));
            trace(() -> "fault " + fault + " at " + server.id());
            fault.happen(this, server);
            in(20 + random.nextInt(1_200), () -> disturb(faults));
        }
    }

    /** Somebody copies a server's disk. */
    private void backUp() {
        SimulatedServer server = servers.get(random.nextInt(servers.size()));
        if (!server.isUnfinished()) {
            server.disk().backUp();
        }
        if (!isPeace) {
            in(random.nextInt(BACKUP_EVERY_LIMIT_MS), this::backUp);
        }
    }

    /** Another server than one. */
    SimulatedServer other(SimulatedServer server) {
        int place = servers.indexOf(server);
        return servers.get((place + 1 + random.nextInt(servers.size() - 1)) % servers.size());
    }

    /**
     * Up to where it is known what a server has: who comes back with less than it had, but as much as this, is not found out.
     *
     * @param facts what it remembers when it comes back
     */
    long known(SimulatedServer server, PersistentFacts facts) {
        if (mayGoOn(facts, server)) {
            return facts == server.disk().facts ? facts.committedIndex() : servers.stream().filter(other -> other != server && !other.isReplica())
                    .mapToLong(other -> told(other.disk().facts, facts.seen())).max().orElse(0);
        }
        Register value = isManual ? latest() : register.value();
        if (value.inSync().contains(server.id())) {
            // Where people decide, the server that was active last is asked, too, which has all that it may have acknowledged.
            return Math.max(value.held() == null ? 0 : value.held().index(), isManual ? server(value.epoch().active()).log().last().index() : 0);
        }
        // It may count in a moment, because of what it said before.
        long counted = servers.stream().filter(other -> other.id().equals(value.epoch().active())).findAny()
                .map(active -> active.heldBy(server.id())).orElse(Long.MAX_VALUE);
        return Math.min(counted, vouched(server));
    }

    /** What those remember who were active before, do not know that another one is now, and would say that this server was in sync. */
    private long vouched(SimulatedServer server) {
        return servers.stream().filter(other -> isManual && other != server).map(other -> other.disk().facts)
                .filter(facts -> facts.register().inSync().contains(server.id()) && facts.register().epoch().equals(facts.seen()))
                .mapToLong(PersistentFacts::committedIndex).min().orElse(Long.MAX_VALUE);
    }

    /** The latest value of the registers that servers keep for themselves. */
    private Register latest() {
        return servers.stream().map(server -> server.disk().facts.register())
                .max(Comparator.comparing(Register::epoch).thenComparing(Register::version)).orElseThrow();
    }

    /** Whether a server that remembers this may go on with an epoch of its own. */
    boolean mayGoOn(PersistentFacts facts, SimulatedServer server) {
        return isManual && facts.seen().active().equals(server.id());
    }

    /**
     * Up to where a server can tell that something was committed in an epoch; everything, when it knows of a later one. With async it has only what the
     * register says.
     */
    private long told(PersistentFacts facts, Epoch epoch) {
        if (facts.seen().isAfter(epoch)) {
            return Long.MAX_VALUE;
        }
        Position held = facts.register().epoch().equals(epoch) ? facts.register().held() : null;
        return Math.max(!isAsync && facts.committedIn().equals(epoch) ? facts.committedIndex() : 0, held == null ? 0 : held.index());
    }

    /**
     * Whether what a server has on its disk is safe elsewhere: with somebody who may be promoted, where the servers agree who that is. Where people decide,
     * they replace no second disk before the first one has everything again: what two servers have forgotten, a third that is down cannot tell.
     */
    boolean maySpare(SimulatedServer server) {
        List<SimulatedServer> others = servers.stream().filter(other -> other != server && !other.isReplica()).toList();
        return wiring != Wiring.UNFORCED && server.isUp() && known(server, server.disk().facts) > 0 && (isManual
                ? others.stream().anyMatch(judge::hasAll) && others.stream().allMatch(other -> other.disk().isSame() || judge.hasAll(other))
                : others.stream().anyMatch(other -> judge.hasAll(other) && register.value().inSync().contains(other.id())));
    }

    boolean isPeace() {
        return isPeace;
    }

    private void makePeace() {
        isPeace = true;
        trace(() -> "peace");
        network.heal();
        for (SimulatedServer server : servers) {
            server.setDiskFails(false);
            register.setReachable(server.id(), true);
            if (!server.isUp()) {
                server.start();
            }
        }
    }

    /** Those who watch a server's neighbours: sometimes they suspect the active server, rightly or not, and sometimes they spread old news. */
    private void suspect(SimulatedServer server) {
        if (wiring == Wiring.PEERING && !isManual && !server.isReplica() && random.nextInt(3) == 0) {
            server.handle(new Event.Lead(register.value().epoch().active())); // A server dials only the one that its group names.
        }
        if (server.isReplica()) {
            boolean isStranded = wiring == Wiring.PEERING && isPeace && !server.isFollowing();
            if (server.isUp() && random.nextInt(isStranded ? 4 : 20) == 0 && (wiring != Wiring.PEERING || !isRest || isStranded)) {
                server.handle(new Event.Lead(servers.get(random.nextInt(servers.indexOf(server))).id()));
            }
        } else if (server.isUp() && !server.isActive() && !isManual) {
            SimulatedServer active = server(register.value().epoch().active());
            boolean isMissing = active == server || !network.isConnected(server, active) || !active.isActive() && random.nextInt(5) == 0;
            if (isMissing && (isPeace || random.nextInt(3) == 0) || !isPeace && random.nextInt(500) == 0) {
                server.handle(random.nextBoolean() && !hasNotes ? new Event.Succeed("suspicion") : new Event.Promote(false, "suspicion"));
            } else if (random.nextInt(10) == 0) {
                server.handle(new Event.Lead(active.id()));
            }
        }
        in(50 + random.nextInt(150), () -> suspect(server));
    }

    /** A person looks whether there is an active server, and if not, promotes one; by force only when that does not help for long. */
    private void look() {
        leaderlessLooks = servers.stream().anyMatch(SimulatedServer::isActive) ? 0 : leaderlessLooks + 1;
        if (hasAgent ? leaderlessLooks == 0 || leaderlessLooks > 8 : isPeace || random.nextInt(8) == 0) {
            introduce();
        }
        if (leaderlessLooks > 1) {
            SimulatedServer server = servers.get(random.nextInt(servers.size()));
            boolean force = leaderlessLooks > 8 && (isPeace || isForceUsed);
            if (!server.isReplica()) {
                server.handle(hasAgent && !force ? new Event.Appoint("agent") : new Event.Promote(force, "operator"));
            }
        }
        replaceWhatIsAhead();
        chooseForAll();
        in(100 + random.nextInt(400), this::look);
    }

    void forget(SimulatedServer server, SimulatedServer partner) {
        judge.forgets();
        server.handle(new Event.Forget(partner.id()));
    }

    private void chooseForAll() {
        if (isPeace || isForceUsed) {
            servers.stream().filter(server -> server.isUp() && server.participant().roleStatus(nowMs()).state().contains("lacks committed writes"))
                    .forEach(this::choose);
        }
    }

    /** A person decides between what a server has kept and what the active one has. */
    private void choose(SimulatedServer server) {
        judge.asksForChoice(server);
        if (server.isReplica() || random.nextBoolean()) {
            replace(server);
        } else {
            server.handle(new Event.Promote(true, "operator"));
        }
    }

    void replace(SimulatedServer server) {
        judge.isToBeReplaced(server);
        server.handle(new Event.Rejoin(true));
    }

    /** Has replicas take a copy that wait for what somebody has given up: at rest nothing is under way any more for which they could wait. */
    private void replaceWhatIsAhead() {
        if (isRest) {
            servers.stream().filter(server -> server.isUp() && server.participant().roleStatus(nowMs()).state().endsWith(", which is behind"))
                    .forEach(server -> server.handle(new Event.Rejoin(true)));
        }
    }

    /** Tells those who have no connection to the server that was promoted last where it is. */
    private void introduce() {
        SimulatedServer last = server(servers.stream().filter(SimulatedServer::isUp).map(server -> server.participant().epoch())
                .max(Comparator.naturalOrder()).filter(epoch -> !epoch.equals(Epoch.NONE)).map(Epoch::active).orElse(servers.getFirst().id()));
        servers.stream().filter(server -> server != last && (!isWanted(server, last) || mayLackKey(server)))
                .forEach(server -> server.follow(last.id()));
        if (!last.isActive() && mayLackKey(last)) {
            servers.stream().filter(SimulatedServer::isActive).forEach(active -> last.follow(active.id()));
        } else if (mayLackKey(last)) { // It was forced with an empty disk, and does not believe those who know its earlier epochs.
            servers.stream().filter(server -> server.isUp() && server.participant().epoch().isAfter(last.participant().epoch()))
                    .forEach(ahead -> last.follow(ahead.id()));
        }
    }

    /** Without a secret, a server that lacks another's key trusts it only at an address that it has dialled. */
    private boolean mayLackKey(SimulatedServer server) {
        return wiring == Wiring.PEERING && !hasSecret && isPeace && !server.isFollowing();
    }

    /** Where servers decide themselves, a person helps when all who may be promoted have lost something: by force, whoever has most. */
    private void lookAfterDisks() {
        Position held = register.value().held();
        boolean isLost = held != null && register.value().inSync().stream().map(this::server)
                .allMatch(server -> server.disk().isBehind() || !server.log().hasHad(held));
        leaderlessLooks = !isPeace || !isLost || servers.stream().anyMatch(SimulatedServer::isActive) ? 0 : leaderlessLooks + 1;
        if (leaderlessLooks > 8) {
            servers.stream().filter(server -> !server.isReplica()).max(Comparator.comparing(server -> server.log().last().index()))
                    .ifPresent(server -> server.handle(new Event.Promote(true, "operator")));
        }
        replaceWhatIsAhead();
        chooseForAll();
        in(100 + random.nextInt(400), this::lookAfterDisks);
    }

    boolean forwards() {
        return forwards;
    }

    ForwardingClients forwardingClients() {
        return forwardingClients;
    }

    boolean isManual() {
        return isManual;
    }

    boolean isForceUsed() {
        return isForceUsed;
    }

    private void write() {
        if (isRest) {
            return;
        }
        int number = ++writes;
        SimulatedServer server = servers.get(random.nextInt(servers.size()));
        if (server.forwarding() != null) {
            forwardingClients.write(server.forwarding(), ++writes);
        }
        waiting.set(number);
        if (server.write(number) && waiting.get(number)) {
            in(WRITE_LIMIT_MS, () -> goOn(number));
        } else {
            goOn(number);
        }
    }

    /** A client that has waited for a write until now goes on to the next one; without haste once enough was written since the last fault. */
    private void goOn(int number) {
        if (waiting.get(number)) {
            waiting.clear(number);
            in(1 + random.nextInt(acknowledgedInPeace < CALM_WRITES ? PAUSE_LIMIT_MS : CALM_PAUSE_LIMIT_MS), this::write);
        }
    }

    /** A write is acknowledged, however late. */
    void acknowledged(int number) {
        acknowledged++;
        if (isPeace) {
            acknowledgedInPeace++;
        }
        goOn(number);
    }
}
