package dev.understudy.net.group;

import dev.understudy.base.timer.IdleTimer;
import dev.understudy.net.rpc.Call;
import dev.understudy.net.rpc.Credentials;
import dev.understudy.net.rpc.Network;
import dev.understudy.net.rpc.SecretKeys;
import dev.understudy.net.rpc.SharedLink;
import dev.understudy.net.rpc.SharedNetwork;
import dev.understudy.net.socket.HostNames;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's membership. One thread updates the roster and calls the listeners. Another sends the heartbeats and runs the failure detector, whatever
 * the listeners do.
 */
public final class Group implements GroupView, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("group");

    /** How often the publication is renewed without a call of {@link #publish}: while the server is busy, and otherwise. */
    private static final int PUBLISH_EVERY_MS = 1_000;
    private static final int IDLE_PUBLISH_EVERY_MS = 3_000;
    /** How long changes gather before they are published. */
    private static final int PUBLISH_PAUSE_MS = 50;
    /** How long leaving may delay the shutdown. */
    private static final int LEAVE_LIMIT_MS = 1_500;

    private final GroupSettings settings;
    private final long run = new SecureRandom().nextLong();
    private final SecretFiles secretFiles;
    private final Secret secret;
    private final Credentials credentials;
    private final GroupLog log = new GroupLog((level, text) -> LOG.atLevel(level).log("{}", text));
    private final Supplier<Publication> source;
    private final Roster roster;
    private final GreetingResponder responder;
    private final SharedNetwork network;
    private final ScheduledExecutorService rosterThread = thread("group");
    private final ScheduledExecutorService heartbeatThread = thread("group-heartbeat");
    private final IdleTimer publications = new IdleTimer(IdleTimer.Scheduler.of(rosterThread), PUBLISH_EVERY_MS, IDLE_PUBLISH_EVERY_MS, _ -> publishNow());
    private final AtomicBoolean isPublishPlanned = new AtomicBoolean();
    private volatile Supplier<String> profile = () -> "";

    /** The last heartbeat, or null. Guarded by this object, as is {@link #isLeaving}. */
    private Heartbeat sent;
    private boolean isLeaving;

    private Group(GroupSettings settings, Supplier<Publication> source) throws GroupException {
        this.settings = settings;
        this.source = source;
        this.secretFiles = new SecretFiles(settings.secret());
        this.secret = new Secret(secretFiles::secrets);
        this.credentials = SecretKeys.of(secretFiles::secrets, "group");
        this.roster = new Roster(settings, run, System::currentTimeMillis, log);
        this.responder = new GreetingResponder(settings, roster, log, () -> profile.get(), member -> link(member).hurry());
        this.network = new SharedNetwork(settings.own().address(), credentials, responder);
    }

    /** Drops the tasks that it gets after its shutdown. */
    private static ScheduledExecutorService thread(String name) {
        return new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name(name).daemon().factory(), new ThreadPoolExecutor.DiscardPolicy());
    }

    /**
     * Becomes a member. Waits in the background for an address or a name that is not up yet.
     *
     * @param source gives the publication, every few seconds at least, on the group's thread; must not block
     * @throws GroupException when the secret cannot be used, or this server's port is taken
     */
    public static Group open(GroupSettings settings, Supplier<Publication> source) throws GroupException {
        Group group = new Group(settings, source);
        group.network.open();
        IOException obstacle = group.network.obstacle();
        if (obstacle != null && !HostNames.isNotUp(obstacle)) {
            group.close();
            throw new GroupException(group.cannotListen(obstacle));
        }
        group.rosterThread.execute(group::begin);
        return group;
    }

    /** For a member that is not running: it can {@link #inquire}, but neither listens nor joins. */
    public static Group outside(GroupSettings settings) throws GroupException {
        return new Group(settings, () -> Publication.NONE);
    }

    private void begin() {
        FailureDetector detector = new FailureDetector(settings, this::silent);
        for (MemberAddress member : settings.others()) {
            network.link(member.address()).keep(new MemberWatch(member, greeting(member), roster, this::update, detector, log, network::reportEnd));
        }
        publishNow();
        publications.start();
        heartbeatThread.scheduleWithFixedDelay(() -> {
            responder.repeat();
            detector.check();
        }, FailureDetector.HEARTBEAT_MS, FailureDetector.HEARTBEAT_MS, TimeUnit.MILLISECONDS);
    }

    /** A member that is answering this one's first handshake is slow, not silent. */
    private void silent(String member) {
        boolean isArriving = roster.member(member).presence() == Presence.UNSEEN && link(member).hasAnswered();
        if (!isArriving && !roster.missed().contains(member)) {
            update(() -> roster.suspected(new Suspicion(member, Suspicion.Cause.SILENT)));
        }
    }

    private Greeting greeting(MemberAddress recipient) {
        return new Greeting(settings.name(), run, settings.list(), recipient.name());
    }

    private SharedLink link(String member) {
        return network.link(roster.member(member).address().address());
    }

    /** Changes the roster on its thread. The others learn at once if this member now misses other members. */
    private void update(Runnable change) {
        rosterThread.execute(() -> {
            change.run();
            sendIfChanged();
        });
    }

    /** Has a new publication sent soon. Any thread may call; never blocks. */
    public void publish() {
        if (isPublishPlanned.compareAndSet(false, true)) {
            rosterThread.schedule(() -> {
                isPublishPlanned.set(false);
                publishNow();
            }, PUBLISH_PAUSE_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Reports that the publication is likely to change. Any thread may call, for each write. */
    public void stir() {
        publications.stir();
    }

    private void publishNow() {
        try {
            roster.published(source.get());
            sendIfChanged();
        } catch (RuntimeException mistake) {
            LOG.error("internal error while exchanging status with the group; retrying automatically; please report this bug", mistake);
        }
    }

    private synchronized void sendIfChanged() {
        Heartbeat next = new Heartbeat(run, roster.member(self()).publication(), roster.missed(), isLeaving);
        if (!next.equals(sent)) {
            sent = next;
            stir();
            responder.send(next);
        }
    }

    /** Why this member cannot take part; or null. */
    public String obstacle() {
        return Optional.ofNullable(network.obstacle()).map(this::cannotListen).orElse(null);
    }

    private String cannotListen(IOException reason) {
        return "cannot listen on " + settings.own() + ": " + reason.getMessage();
    }

    public GroupSettings settings() {
        return settings;
    }

    public SecretFiles secretFiles() {
        return secretFiles;
    }

    /** The group's port and connections, for a voter. */
    public Network network() {
        return network;
    }

    /** Sets what other members get from {@link #inquire}. The supplier must not block. */
    public void setProfile(Supplier<String> supplier) {
        profile = supplier;
    }

    /** Returns a member's profile, which is empty while it starts. Blocks. */
    public String inquire(MemberAddress member) throws IOException {
        return inquire(network.link(member.address()), member);
    }

    /** The same on a new connection, which must work after a restart of either side. */
    public String inquireOnNewConnection(MemberAddress member) throws IOException {
        try (SharedLink link = new SharedLink(member.address(), credentials)) {
            return inquire(link, member);
        }
    }

    private String inquire(SharedLink link, MemberAddress member) throws IOException {
        try {
            return new String(link.call(Call.PROFILE, GroupCodec.encode(greeting(member))), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw MemberWatch.explain(e);
        }
    }

    /**
     * What only a member can say, on a connection that is not the group's. Any thread may call.
     *
     * @param challenge a random text that was made for this one proof
     * @param text what the proof vouches for
     */
    public String proof(String challenge, String text) {
        return secret.proof(challenge, text);
    }

    /** Checks another member's {@link #proof}. */
    public boolean accepts(String proof, String challenge, String text) {
        return secret.accepts(proof, challenge, text);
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

    /** The members that cannot reach one member. Only this one and those that it hears count. */
    public Set<String> missing(String member) {
        return roster.missing(member);
    }

    @Override
    public void listen(GroupListener listener) {
        rosterThread.execute(() -> roster.listen(listener));
    }

    /** Tells the others that this member is leaving, and stops watching them. Its voter can use the connections until {@link #close}. */
    public void leave() {
        rosterThread.shutdownNow();
        synchronized (this) {
            if (isLeaving) {
                return;
            }
            isLeaving = true;
            sendIfChanged();
        }
        responder.sent().completeOnTimeout(null, LEAVE_LIMIT_MS, TimeUnit.MILLISECONDS).join();
    }

    @Override
    public void close() {
        leave();
        heartbeatThread.shutdownNow();
        network.close();
        secretFiles.close();
    }
}
