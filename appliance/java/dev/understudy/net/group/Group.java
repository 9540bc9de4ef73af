package dev.understudy.net.group;

import dev.understudy.net.socket.HostNames;
import dev.understudy.net.socket.SystemErrors;
import dev.understudy.net.tls.Tls;
import dev.understudy.net.tls.TlsContext;
import dev.understudy.net.tls.TlsEngines;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's membership. {@link #open} binds the port, so that a server whose port is taken does not start. It waits for an address that
 * is not up yet in the background. What is known is changed by one thread; what may wait for the network runs on threads of its own.
 */
public final class Group implements GroupView, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("group");

    /** How often this server publishes, at most, when nobody says that something changed. */
    private static final int PUBLISH_EVERY_MS = 1_000;
    /** How often it publishes what the others should know already: JGroups may drop a message, as while a member joins. */
    private static final int REPEAT_EVERY_MS = 3_000;
    /** How soon after a publication the next may follow. */
    private static final int PUBLISH_PAUSE_MS = 50;
    /** How often it is looked who has fallen silent. */
    private static final int LISTEN_EVERY_MS = 300;
    /** How often names are resolved while a member is missing, and the own address is tried while it is not up. */
    private static final int RESOLVE_EVERY_MS = 1_000;

    private static final String FOLLOWS = "understudy replication";

    private final GroupSettings settings;
    private final GroupTimeouts timeouts;
    private final SecretFiles secretFiles;
    private final Secret secret;
    private final Handshake handshake;
    private final RepeatedWarnings complaints = new RepeatedWarnings();
    private final Supplier<Publication> source;
    private final Incarnation self;
    private final GroupAddresses addresses;
    private final ScheduledThreadPoolExecutor worker;
    private final Roster roster;
    private final Links links;
    private final LivenessProbe probe;
    private final PublicationPoll poll;
    private final Set<Incarnation> asked = ConcurrentHashMap.newKeySet();
    /** When runs answered last that were asked, by {@link System#nanoTime}. */
    private final Map<Incarnation, Long> answered = new HashMap<>();
    private final Map<Incarnation, byte[]> inbox = new ConcurrentHashMap<>();
    private final PublicationSender outbox = new PublicationSender();
    private final AtomicBoolean isPublishPlanned = new AtomicBoolean();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile JGroupsChannel channel;
    private volatile Supplier<String> profile = () -> "";
    /** Empty before the first publication. */
    private volatile byte[] encodedPublication = {};

    /** Null until this member listens. */
    private volatile GroupPort door;

    /** Why this member cannot take part; or null. */
    private volatile String obstacle;
    private Publication published = Publication.NONE;

    private Group(GroupSettings settings, Supplier<TlsEngines> tls, Supplier<Publication> source, GroupTimeouts timeouts) throws GroupException {
        this.settings = settings;
        this.timeouts = timeouts;
        this.source = source;
        this.self = Incarnation.of(settings.name(), new SecureRandom());
        this.secretFiles = new SecretFiles(settings.secret());
        this.secret = new Secret(secretFiles::secrets);
        this.handshake = new Handshake(secret, tls == null ? ownKey() : tls);
        this.addresses = new GroupAddresses(settings, complaints);
        this.roster = new Roster(settings, self, System::currentTimeMillis);
        this.worker = new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name("group").daemon().factory());
        worker.setRemoveOnCancelPolicy(true);
        Greeting greeting = new Greeting(Greeting.Purpose.CHANNEL, settings.name(), self, settings.list(), "");
        this.links = new Links(handshake, greeting, timeouts.handshakeMs(), worker, complaints, run -> ask(run, Suspicion.Cause.CLOSED));
        this.probe = new LivenessProbe(links, addresses::own, greeting, timeouts.handshakeMs());
        this.poll = new PublicationPoll(roster, probe, this::later, Duration.ofMillis(timeouts.pollAfterMs()));
    }

    /**
     * Becomes a member.
     *
     * @param tls what connections between members are encrypted with besides proving the secret, asked at each connection; null for a key of our own
     * @param source tells what to publish, at least each second, on a thread of the group's: must not wait
     * @throws GroupException when the secret cannot be used, or this server's port is taken
     */
    public static Group open(GroupSettings settings, Supplier<TlsEngines> tls, Supplier<Publication> source) throws GroupException {
        return open(settings, tls, source, GroupTimeouts.DEFAULT);
    }

    static Group open(GroupSettings settings, Supplier<TlsEngines> tls, Supplier<Publication> source, GroupTimeouts timeouts) throws GroupException {
        Group group = new Group(settings, tls, source, timeouts);
        try {
            group.listen();
        } catch (IOException e) {
            if (!HostNames.isNotUp(e)) {
                group.close();
                throw new GroupException(group.obstacle);
            }
        }
        Thread.ofPlatform().name("group-names").daemon().start(group::begin);
        return group;
    }

    /** For a member that is not running: it can {@link #inquire}, but neither listens nor joins. */
    public static Group outside(GroupSettings settings, Supplier<TlsEngines> tls) throws GroupException {
        return new Group(settings, tls, () -> Publication.NONE, GroupTimeouts.DEFAULT);
    }

    /** For {@link #open}, where certificates may come and go: presents the server's if it has one, and relies on the secret alone. */
    public static Supplier<TlsEngines> optionalCertificates(Tls tls) {
        Supplier<TlsEngines> ownKey = ownKey();
        return () -> Optional.ofNullable(tls.loaded()).map(TlsContext::trustingAnyone).orElseGet(ownKey);
    }

    /** Made by the first thread that needs it, since that takes a moment. */
    private static Supplier<TlsEngines> ownKey() {
        CompletableFuture<TlsEngines> made = new CompletableFuture<>();
        AtomicBoolean isBegun = new AtomicBoolean();
        return () -> {
            if (isBegun.compareAndSet(false, true)) {
                made.complete(TlsContext.unnamed());
            }
            return made.join();
        };
    }

    private void listen() throws IOException {
        try {
            GreetingResponder reception = new GreetingResponder(settings, self, links, roster, this::suspects, complaints);
            door = new GroupPort(addresses.listening(), handshake, timeouts.handshakeMs(), (greeting, socket) -> answer(reception, greeting, socket),
                    worker, complaints);
            addresses.bound(door.getInetAddress());
            obstacle = null;
        } catch (IOException e) {
            obstacle = "cannot listen on " + settings.own() + ": " + e.getMessage();
            throw e;
        }
    }

    private void awaitAddress() throws InterruptedException {
        while (door == null && !isClosed.get()) {
            try {
                listen();
            } catch (IOException e) {
                complaints.about("address", obstacle + "; retrying automatically; if this persists, check this server's address in --group");
                Thread.sleep(RESOLVE_EVERY_MS);
            }
        }
        if (door != null) {
            door.open(links);
        }
        while (addresses.own() == null && !isClosed.get()) {
            // The others may be waiting for a first connection too.
            addresses.others();
            settings.others().forEach(member -> probe.reach(member, timeouts.handshakeMs()));
            Thread.sleep(addresses.own() == null ? RESOLVE_EVERY_MS : 0);
        }
    }

    private GreetingAnswer answer(GreetingResponder reception, Greeting greeting, Socket socket) {
        addresses.reachedAt(socket.getLocalAddress());
        GreetingAnswer answer = reception.answer(greeting, (InetSocketAddress) socket.getRemoteSocketAddress(), profile, encodedPublication);
        if (greeting.isGoodbye() && !answer.isRefusal()) {
            later(() -> roster.left(greeting.incarnation()));
        }
        return answer;
    }

    private void begin() {
        try {
            awaitAddress();
            if (isClosed.get()) {
                return;
            }
            InetSocketAddress own = new InetSocketAddress(addresses.own(), settings.own().port());
            JGroupsChannel made = new JGroupsChannel(self, settings.name(), own, new MemberSockets(door, links), new Ear(),
                    run -> ask(run, Suspicion.Cause.SILENT), run -> later(() -> roster.heard(run)));
            channel = made;
            made.setOthers(addresses.others());
            // Before the join, so that polls and probes do not depend on its end.
            worker.scheduleWithFixedDelay(() -> tick(false), PUBLISH_EVERY_MS, PUBLISH_EVERY_MS, TimeUnit.MILLISECONDS);
            worker.scheduleWithFixedDelay(() -> tick(true), REPEAT_EVERY_MS, REPEAT_EVERY_MS, TimeUnit.MILLISECONDS);
            worker.scheduleWithFixedDelay(poll::pollOverdue, REPEAT_EVERY_MS, REPEAT_EVERY_MS, TimeUnit.MILLISECONDS);
            worker.scheduleWithFixedDelay(this::listenForSilence, LISTEN_EVERY_MS, LISTEN_EVERY_MS, TimeUnit.MILLISECONDS);
            made.join();
            while (!isClosed.get()) {
                if (members().stream().anyMatch(member -> member.presence() != Presence.PRESENT)) {
                    made.setOthers(addresses.others());
                }
                Thread.sleep(RESOLVE_EVERY_MS);
            }
        } catch (Exception problem) {
            if (!isClosed.get()) {
                obstacle = "this server cannot join its group: " + SystemErrors.text(problem) + "; it does not retry, so restart it";
                LOG.error("{}; if this repeats, report it as a bug", obstacle, problem);
            }
        }
    }

    /** Why this member cannot take part; or null. */
    public String obstacle() {
        return obstacle;
    }

    public GroupSettings settings() {
        return settings;
    }

    public SecretFiles secretFiles() {
        return secretFiles;
    }

    /** Sets what other members get from {@link #inquire}. The supplier must not block. */
    public void setProfile(Supplier<String> supplier) {
        profile = supplier;
    }

    /** Resolves a member's name, opens a new connection, and returns its profile, which is empty while it starts. Blocks. */
    public String inquire(MemberAddress member) throws IOException {
        return probe.inquire(member);
    }

    /** Takes what JGroups tells to the group's own thread; of what a member says only the last counts, unless it says goodbye. */
    private final class Ear implements JGroupsChannel.Ear {
        @Override
        public void viewed(Set<Incarnation> runs) {
            later(() -> {
                roster.viewed(runs);
                askUnwatched();
                publishNow(true);
            });
        }

        @Override
        public void told(Incarnation from, byte[] bytes, int offset, int length) {
            byte[] copy = java.util.Arrays.copyOfRange(bytes, offset, offset + length);
            if (inbox.put(from, copy) == null) {
                later(() -> read(from));
            }
        }
    }

    private void read(Incarnation from) {
        byte[] bytes = inbox.remove(from);
        Optional<String> name = Optional.ofNullable(memberOf(from)).map(MemberAddress::name);
        name.ifPresent(poll::delivered);
        try {
            roster.told(from, PublicationCodec.decode(bytes, 0, bytes.length));
        } catch (IOException malformed) {
            LOG.warn("ignoring a status report from member {} that this server cannot read ({}); if this repeats, run the same release on both",
                    name.orElse("(unknown)"), malformed instanceof EOFException ? "the message is truncated" : malformed.getMessage());
        }
    }

    private void later(Runnable task) {
        try {
            worker.execute(task);
        } catch (RejectedExecutionException closed) {
            LOG.debug("skipping a task because this server has left its group");
        }
    }

    private void tick(boolean evenIfKnown) {
        try {
            publishNow(evenIfKnown);
            askUnwatched();
        } catch (RuntimeException mistake) {
            LOG.error("internal error while exchanging status with the group; retrying automatically; please report this bug", mistake);
        }
    }

    /** JGroups watches only those in its view, which may lack somebody who lives, for as long as it takes to merge views after a cut. */
    private void askUnwatched() {
        roster.unwatched().forEach(run -> ask(run, Suspicion.Cause.SILENT));
    }

    /** JGroups' failure detector watches its view, which changes while links are cut; this watches whoever is present, and what comes on the wire. */
    private void listenForSilence() {
        long now = System.nanoTime();
        Set<Incarnation> present = roster.present();
        answered.keySet().retainAll(present);
        for (Incarnation run : present) {
            Long last = answered.get(run);
            long silent = Math.min(links.silentNanos(run, now), last == null ? Long.MAX_VALUE : now - last);
            if (silent > TimeUnit.MILLISECONDS.toNanos(JGroupsChannel.SILENCE_LIMIT_MS)) {
                ask(run, Suspicion.Cause.SILENT);
            }
        }
    }

    /** Says that there is something new to publish; it goes out soon. Any thread may call; never waits. */
    public void publish() {
        if (isPublishPlanned.compareAndSet(false, true)) {
            try {
                worker.schedule(() -> {
                    isPublishPlanned.set(false);
                    publishNow(false);
                }, PUBLISH_PAUSE_MS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException closed) {
                LOG.debug("skipping a task because this server has left its group");
            }
        }
    }

    private void publishNow(boolean evenIfKnown) {
        Publication now = source.get();
        if (evenIfKnown || !now.equals(published)) {
            published = now;
            roster.published(now);
            encodedPublication = PublicationCodec.encode(now);
            outbox.put(encodedPublication, channel);
        }
    }

    /** Asks a run of a member whether it lives, unless that is being done. */
    private void ask(Incarnation run, Suspicion.Cause cause) {
        if (isClosed.get() || !asked.add(run)) {
            return;
        }
        long noticed = System.nanoTime();
        Thread.ofPlatform().daemon().name("group-probe").start(() -> {
            try {
                MemberAddress member = memberOf(run);
                LivenessProbe.Outcome outcome = member == null ? new LivenessProbe.Outcome.NobodyThere() : probe.reach(member, timeouts.probeMs());
                conclude(run, member, cause, outcome, noticed);
            } finally {
                asked.remove(run);
            }
        });
    }

    private void conclude(Incarnation run, MemberAddress member, Suspicion.Cause noticed, LivenessProbe.Outcome outcome, long noticedNanos) {
        if (isClosed.get()) {
            return;
        }
        if (outcome instanceof LivenessProbe.Outcome.Reached(GreetingAnswer answer)) {
            later(() -> {
                answered.put(answer.incarnation(), System.nanoTime());
                roster.answered(answer.incarnation());
            });
            if (answer.incarnation().equals(run)) {
                channel.refute(run);
                return;
            }
        } else if (member != null) {
            long afterMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - noticedNanos);
            // JGroups also closes links to living members, so a probe that times out after that shows only silence.
            Suspicion.Cause cause = outcome instanceof LivenessProbe.Outcome.NobodyThere ? Suspicion.Cause.CLOSED
                    : afterMs >= timeouts.probeMs() ? Suspicion.Cause.SILENT : noticed;
            later(() -> roster.suspected(run, new Suspicion(member.name(), cause, afterMs)));
        }
        channel.confirm(run);
    }

    private MemberAddress memberOf(Incarnation run) {
        for (MemberAddress member : settings.members()) {
            if (run.isOf(member.name())) {
                return member;
            }
        }
        return null;
    }

    /**
     * What only a member can say, on a connection that is not the group's. Any thread may call.
     *
     * @param challenge a random text that was made for this one proof
     * @param text what the proof vouches for
     */
    public String proof(String challenge, String text) {
        return HexFormat.of().formatHex(secret.proof(FOLLOWS, challenge.getBytes(StandardCharsets.UTF_8), text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Checks another member's {@link #proof}. */
    public boolean accepts(String proof, String challenge, String text) {
        return proof.matches("\\p{XDigit}{" + 2 * Secret.PROOF_BYTES + "}")
                && secret.accepts(HexFormat.of().parseHex(proof), FOLLOWS, challenge.getBytes(StandardCharsets.UTF_8), text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String self() {
        return settings.name();
    }

    @Override
    public List<Member> members() {
        return roster.members();
    }

    @Override
    public Member member(String name) {
        return roster.member(name);
    }

    @Override
    public ActiveServer active(String database) {
        return roster.active(database);
    }

    @Override
    public void listen(GroupListener listener) {
        later(() -> roster.listen(listener));
    }

    @Override
    public CompletableFuture<Map<String, Boolean>> askSuspicion(String subject, Duration limit) {
        int limitMs = Math.clamp(limit.toMillis(), 1, Integer.MAX_VALUE);
        Map<String, Boolean> answers = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> open = new ArrayList<>();
        for (MemberAddress member : settings.members()) {
            if (!member.name().equals(subject)) {
                CompletableFuture<Void> done = new CompletableFuture<>();
                open.add(done);
                Thread.ofPlatform().daemon().name("group-question").start(() -> {
                    try {
                        askOne(member, subject, limitMs, answers);
                    } finally {
                        done.complete(null);
                    }
                });
            }
        }
        return CompletableFuture.allOf(open.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, limitMs, TimeUnit.MILLISECONDS)
                .handle((done, failed) -> Map.copyOf(answers));
    }

    private void askOne(MemberAddress member, String subject, int limitMs, Map<String, Boolean> answers) {
        if (member.equals(settings.own())) {
            answers.put(member.name(), suspects(subject));
        } else if (probe.ask(member, subject, limitMs) instanceof LivenessProbe.Outcome.Reached(GreetingAnswer answer)) {
            answers.put(member.name(), answer.isSuspected());
        }
    }

    /** Whether this member cannot reach another one: it knows that already, having asked within the last second, or asks now. */
    private boolean suspects(String subject) {
        Member member = roster.member(subject);
        if (member == null || member.isSelf()) {
            return false;
        }
        return member.presence() == Presence.SUSPECTED || !(probe.reach(member.address(), timeouts.probeMs()) instanceof LivenessProbe.Outcome.Reached);
    }

    /** Takes leave, for at most {@link GroupTimeouts#leaveMs}. */
    @Override
    public void close() {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        Thread leaving = Thread.ofVirtual().name("group-leave").start(this::leave);
        try {
            leaving.join(Duration.ofMillis(timeouts.leaveMs()));
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
        worker.shutdownNow();
        secretFiles.close();
        links.close();
        try {
            if (door != null) {
                door.close();
            }
        } catch (IOException gone) {
            LOG.debug("{}", gone.toString());
        }
    }

    private void leave() {
        JGroupsChannel joined = channel;
        if (joined == null) {
            return;
        }
        try {
            joined.tell(PublicationCodec.goodbye());
        } catch (Exception alone) {
            LOG.debug("cannot notify the group that this server is leaving: {}", alone.toString());
        }
        // JGroups may drop that message: its view can lack a member, and closing discards what is not sent yet.
        members().stream().filter(member -> !member.isSelf() && member.presence() == Presence.PRESENT)
                .map(member -> CompletableFuture.runAsync(() -> probe.sayGoodbye(member.address(), timeouts.probeMs()), Thread::startVirtualThread))
                .toList().forEach(CompletableFuture::join);
        joined.leave();
    }
}
