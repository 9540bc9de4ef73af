package dev.understudy.pair.peering;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.net.wire.BadMessageException;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.JsonRpcWriter;
import dev.understudy.pair.protocol.Message;
import dev.understudy.serve.access.Right;
import dev.understudy.serve.role.ServerId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to another server, made by this one or by the other. Performs the handshake, and hands later messages to {@link Peers}. Call only on the
 * executor of {@link Peers}, except for methods marked for any thread.
 */
public final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger("failover");
    private static final byte[] HELLO_ID = "\"understudy\"".getBytes(StandardCharsets.US_ASCII);

    private final Peers peers;
    private final PeerChannel connection;
    /** Why this server made the connection; null when the other side made it. */
    private final LinkPurpose purpose;
    private final SnapshotTransfers copies;
    private final Comparisons comparisons;
    private final PeerCalls calls;
    /** The size of the messages that wait for the executor. */
    private final AtomicLong backlogBytes = new AtomicLong();
    /** Who is there; null before the hello. */
    private volatile Hello hello;
    /** The fingerprint of the other side's key; null before the hello. */
    private String fingerprint;
    /** The random text by which the other side has to prove that it knows the group's secret, before its hello is answered. */
    private String challenge;
    /** That hello, as long as there is no proof; else null. */
    private JsonRpcMessage unanswered;
    private boolean proven;
    /** Whether the connection has been handed over to row-by-row replication. */
    private boolean isRowByRow;
    /** The messages that have arrived while {@link Twins} decides; null at other times. */
    private Queue<JsonRpcMessage> deferred;
    /** Whether the connection has closed or is about to. Later messages are ignored. */
    private boolean isOver;
    private boolean warned;
    /** What this side has said last. A hello may catch a refusal that ends before anybody else has seen it. */
    private Hello told;
    /** How many of this server's announcements {@link #told} includes. */
    private long toldAnnouncements;
    /** Whether the other side has reason to speak several times in a second: it is active, or gets records. */
    private boolean speaks;
    /** What had come and gone when something last did, and when. */
    private PeerChannel.Traffic traffic;
    private long movedMs;
    /** When the last message came, or else when this link was made. */
    private long heardMs;

    PeerLink(Peers peers, PeerChannel connection, LinkPurpose purpose) {
        this.peers = peers;
        this.connection = connection;
        this.purpose = purpose;
        this.copies = new SnapshotTransfers(peers, this);
        this.comparisons = new Comparisons(peers, this);
        this.calls = new PeerCalls(peers, this);
        this.heardMs = peers.clock().nowMs();
    }

    /** Any thread may call. */
    PeerChannel connection() {
        return connection;
    }

    /** What the other side said last; null before the hello. Any thread may call. */
    Hello hello() {
        return hello;
    }

    /** The other side's name; null before the hello. Any thread may call. */
    public ServerId server() {
        return hello == null ? null : hello.server();
    }

    /** The fingerprint of the other side's key. It does not change after the hello, so any thread may call then. */
    String fingerprint() {
        return fingerprint;
    }

    long heardMs() {
        return heardMs;
    }

    /** Whether the other side has proved that it is one of the servers, by its certificate or by the group's secret. As {@link #fingerprint}. */
    boolean isProven() {
        return proven;
    }

    /** What the other side has proved; only after the hello. Any thread may call. */
    PeerTrust.Standing standing() {
        return peers.trust().standing(this, hello.server());
    }

    /** Whether the other side is the server whose name it says, beyond doubt. Any thread may call. */
    boolean isKnown() {
        return standing() == PeerTrust.Standing.SERVER;
    }

    /** Who made the connection. */
    ServerId dialler() {
        return purpose != null ? peers.self() : hello.server();
    }

    /** The databases that it is about: what this side wants to follow, or the other. */
    Set<String> databases() {
        return purpose != null ? Set.of(purpose.database()) : hello.databases().keySet();
    }

    /** Whether this side made the connection. Any thread may call. */
    boolean isDialled() {
        return purpose != null;
    }

    /** Says why the two do not share a database, or null when they do. */
    void trouble(String why) {
        if (purpose != null) {
            purpose.trouble().accept(why);
        }
    }

    Comparisons comparisons() {
        return comparisons;
    }

    PeerCalls calls() {
        return calls;
    }

    SnapshotTransfers copies() {
        return copies;
    }

    /** Any thread may call. */
    void send(byte[] text) {
        connection.send(text);
    }

    private boolean isSpare() {
        return databases().stream().allMatch(database -> peers.participation(this, database) == null);
    }

    /** Whether this connection would replace one to a known server. */
    boolean isSpareFor(PeerLink used) {
        return isSpare() && used.isKnown() && server().equals(used.server()) && databases().stream().anyMatch(used.databases()::contains);
    }

    /** Whether the other side, which should speak, has been silent for too long. */
    boolean isSilent(long nowMs) {
        // A spare connection carries nothing, though it may have been in use before.
        if (isSpare()) {
            speaks = false;
        }
        PeerChannel.Traffic before = traffic;
        traffic = connection.traffic();
        if (before == null || traffic.receivedBytes() != before.receivedBytes()
                || traffic.sentBytes() != before.sentBytes() && traffic.queuedBytes() > MessageLimits.SILENCE_QUEUE_BYTES) {
            movedMs = nowMs;
        }
        return speaks && nowMs - movedMs > MessageLimits.SILENCE_MS;
    }

    private Hello describe(Collection<String> names, boolean follows) {
        toldAnnouncements = peers.announcements();
        told = peers.describe(names, follows);
        return told;
    }

    /**
     * Whether the other side has missed an announcement, or a database has begun or ceased to refuse writes since the other side was told of it, or has a
     * new epoch, which a copy with an unrelated history cannot learn from the protocol.
     */
    boolean hasNews() {
        return toldAnnouncements != peers.announcements() || told.databases().entrySet().stream().anyMatch(database -> {
            LocalServer.Kept kept = peers.home().find(database.getKey());
            Hello.Described other = hello.databases().get(database.getKey());
            return kept != null && (!Objects.equals(kept.refusal(), database.getValue().refusal())
                    || other != null && Peers.isOfAnotherHistory(kept, other) && !kept.epoch().equals(database.getValue().epoch()));
        });
    }

    /** Says who is here, as the first thing on a connection that this side made. */
    void greet() {
        JsonWriter out = new JsonWriter();
        JsonRpcWriter.beginRequest(out, HELLO_ID, PeerMethod.HELLO);
        describe(databases(), isDialled()).write(out.beginArray());
        out.endArray();
        JsonRpcWriter.endRequest(out);
        send(out.toByteArray());
    }

    /** Takes the hello of the other side, and answers it, at once or when that has proved who it is. */
    void receiveHello(JsonRpcMessage request) {
        var params = request.params();
        params.beginArray();
        Hello theirs = params.nextElement() ? Hello.read(params) : null;
        if (theirs == null) {
            refuse(request, "object expected");
            return;
        }
        fingerprint = theirs.key() == null ? null : PeerIdentity.fingerprint(theirs.key());
        proven = peers.trust().isCertified(connection, theirs.server());
        if (!proven && peers.trust().acceptsSecret(connection, theirs.server())) {
            challenge = PeerIdentity.random();
            unanswered = request;
            send(PeerMethod.CHALLENGE, out -> out.value(challenge).value(peers.self().name()));
        } else {
            answer(request, theirs);
        }
    }

    /** Takes the proof of the other side, and answers its hello. */
    private void receiveProof(JsonRpcMessage message) {
        Hello theirs = Hello.read(firstOf(unanswered));
        proven = peers.home().membership().accepts(new MessageReader(message).string(), challenge, proofText(theirs.server(), peers.self()));
        if (!proven) {
            LOG.warn("{}: the peer claims to be {}, but does not know the secret; compare --group-secret on both", connection.name(), theirs.server());
        }
        JsonRpcMessage request = unanswered;
        unanswered = null;
        answer(request, theirs);
    }

    /** Proves to the server to which this one has connected that both belong to one group. */
    private void prove(JsonRpcMessage message) {
        MessageReader reader = new MessageReader(message);
        String proof = peers.home().membership().proof(reader.string(), proofText(peers.self(), new ServerId(reader.string())));
        send(PeerMethod.PROOF, out -> out.value(proof == null ? "" : proof));
    }

    /** Only who has made the connection proves anything, so what it says is of no use in the other direction. */
    private static String proofText(ServerId dialler, ServerId asker) {
        return dialler + " connects to " + asker;
    }

    /** Sends a notification; {@code params} writes the elements of its array. Any thread may call. */
    void send(String method, Consumer<JsonWriter> params) {
        JsonWriter out = new JsonWriter();
        JsonRpcWriter.beginNotification(out, method);
        params.accept(out.beginArray());
        out.endArray();
        JsonRpcWriter.endNotification(out);
        send(out.toByteArray());
    }

    private static JsonReader firstOf(JsonRpcMessage request) {
        JsonReader params = request.params();
        params.beginArray();
        params.nextElement();
        return params;
    }

    private void refuse(JsonRpcMessage request, String why) {
        String whose = connection.serverProof().isStranger() ? " with " + connection.serverProof() : "";
        String hint = !why.equals(Peers.ONLY_REPLICA) ? "run on both: understudy check"
                : connection.serverProof().isStranger() ? "list its certificate in --ssl-server-certificates" : "add it to --group";
        LOG.warn("{}: refused a server{}: {}; if it belongs to this pair, {}", connection.name(), whose, why, hint);
        sendError(request, why);
    }

    private void sendError(JsonRpcMessage request, String why) {
        JsonWriter out = new JsonWriter();
        JsonRpcWriter.beginError(out, request);
        out.value(why);
        JsonRpcWriter.endError(out);
        send(out.toByteArray());
    }

    private void answer(JsonRpcMessage request, Hello theirs) {
        String objection = peers.objection(theirs, this);
        if (objection != null) {
            refuse(request, objection);
            return;
        }
        Hello named = theirs.from(peers.trust().nameOf(this, theirs.server()));
        unlessTwin(named, why -> refuse(request, why), () -> welcome(request, named));
    }

    /** Continues a handshake once {@link Twins} has decided. Later messages wait meanwhile. */
    private void unlessTwin(Hello theirs, Consumer<String> refusal, Runnable admission) {
        CompletableFuture<String> verdict = peers.twins().admit(this, theirs);
        boolean waits = !verdict.isDone();
        if (waits) {
            deferred = new ArrayDeque<>();
            connection.setPaused(true);
        }
        verdict.thenAccept(why -> guarded(() -> {
            Optional.ofNullable(why).ifPresentOrElse(refusal, admission);
            if (waits) {
                resume();
            }
        }));
    }

    private void resume() {
        Queue<JsonRpcMessage> messages = deferred;
        deferred = null;
        connection.setPaused(false);
        messages.forEach(message -> guarded(() -> take(message)));
    }

    private void welcome(JsonRpcMessage request, Hello theirs) {
        JsonWriter out = new JsonWriter();
        JsonRpcWriter.beginReply(out, request);
        describe(theirs.databases().keySet(), false).write(out);
        JsonRpcWriter.endReply(out);
        send(out.toByteArray());
        hello = theirs;
        peers.up(this);
    }

    /** Says what has changed since the hello. */
    void announce() {
        send(PeerMethod.DATABASES, describe(databases(), isDialled())::write);
    }

    /** Submits a message that has arrived. Any thread may call. */
    public void deliver(JsonRpcMessage message) {
        int bytes = message.text().length;
        boolean pauses = backlogBytes.getAndAdd(bytes) > MessageLimits.BACKLOG_BYTES;
        if (pauses) {
            connection.setPaused(true);
        }
        execute(() -> {
            backlogBytes.addAndGet(-bytes);
            take(message);
            if (pauses && deferred == null) {
                connection.setPaused(false);
            }
        });
    }

    /** Submits a task that is dropped if the connection has ended by then. Any thread may call. */
    void execute(Runnable task) {
        peers.executor().execute(() -> guarded(task));
    }

    /** A failure costs only this connection. */
    private void guarded(Runnable task) {
        try {
            if (!isOver) {
                task.run();
            }
        } catch (RuntimeException failure) {
            isOver = true;
            connection.fail(failure);
        }
    }

    private void take(JsonRpcMessage message) {
        if (deferred != null) {
            deferred.add(message);
            return;
        } else if (isRowByRow) {
            if (message.kind() == JsonRpcMessage.Kind.NOTIFICATION && message.method().equals(PeerMethod.DATABASES)) {
                described(message);
            }
            return;
        }
        switch (message.kind()) {
            case REQUEST -> sendError(message, "unknown method");
            case NOTIFICATION -> {
                if (PeerMethod.isOurs(message.method())) {
                    heard(message);
                }
            }
            case REPLY -> {
                Hello theirs = Hello.read(message.result());
                String objection = peers.objection(theirs, this);
                if (objection != null) {
                    fail(objection);
                } else if (peers.isRowByRow(theirs, purpose.database())) {
                    peers.routes().forgetTrouble(purpose.database(), theirs.server());
                    followPlain();
                } else {
                    fingerprint = theirs.fingerprint();
                    unlessTwin(theirs, this::fail, () -> {
                        hello = theirs;
                        peers.up(this);
                    });
                }
            }
            case ERROR -> refused(message);
        }
    }

    private void refused(JsonRpcMessage message) {
        var error = message.error();
        String text = error.peek() == JsonToken.STRING ? error.readString() : new String(message.text(), StandardCharsets.UTF_8);
        if (peers.isRowByRow(text, purpose.database())) {
            followPlain();
        } else {
            fail("refused: " + (text.equals(Peers.ONLY_REPLICA) ? "it lets this server be only a replica, not a backup, and its log says why" : text));
        }
    }

    private void followPlain() {
        isRowByRow = true;
        connection.followRowByRow();
    }

    private void fail(String why) {
        peers.cannotFollow(connection, purpose, why);
        close(CloseReason.local(why));
    }

    /** Takes a notification of the other side. */
    private void heard(JsonRpcMessage message) {
        heardMs = peers.clock().nowMs();
        if (purpose != null && message.method().equals(PeerMethod.CHALLENGE)) {
            prove(message);
            return;
        } else if (unanswered != null && message.method().equals(PeerMethod.PROOF)) {
            receiveProof(message);
            return;
        } else if (hello == null) {
            LOG.warn("{}: disconnecting a peer that sent {} before the replication handshake; check its version", connection.name(), message.method());
            close(CloseReason.PROTOCOL_ERROR);
            return;
        } else if (!standing().principal().may(message.method())) {
            deny(message);
            return;
        }
        switch (message.method()) {
            case PeerMethod.DATABASES -> described(message);
            case PeerMethod.CONTENTS, PeerMethod.ROWS, PeerMethod.CONTENTS_END, PeerMethod.TAKEN -> copies.heard(new MessageReader(message), message);
            case PeerMethod.COMPARE, PeerMethod.COMPARED -> comparisons.heard(message);
            case PeerMethod.CALL, PeerMethod.RETURN -> calls.heard(message);
            case PeerMethod.CHALLENGE, PeerMethod.PROOF -> LOG.debug("{}: ignoring an unexpected {} message", connection.name(), message.method());
            default -> receive(new MessageReader(message));
        }
    }

    private void deny(JsonRpcMessage message) {
        if (Right.of(message.method()) == null) {
            throw new BadMessageException("unknown method");
        } else if (message.method().equals(PeerMethod.CALL)) {
            calls.refuse(message);
        } else {
            ignore(server() + " is not authenticated, and may only follow");
        }
    }

    private void ignore(String why) {
        if (!warned) {
            warned = true;
            LOG.warn("{}: ignoring a replication message: {}; if replication does not start, run on both servers: understudy check", connection.name(), why);
        }
    }

    /** The other side says anew what it has. When it must be followed in another way from now on, the next connection does that. */
    private void described(JsonRpcMessage message) {
        var params = message.params();
        params.beginArray();
        if (!params.nextElement()) {
            return;
        }
        Hello now = Hello.read(params);
        if (purpose != null && peers.isRowByRow(now, purpose.database()) != isRowByRow) {
            close(CloseReason.local(isRowByRow ? "switching to pair replication" : "switching to row-by-row replication"));
        } else if (!isRowByRow) {
            hello = now.from(hello.server());
            speaks = false;
            peers.described(this);
        }
    }

    private void receive(MessageReader reader) {
        String database = reader.database();
        try {
            Message message = reader.message();
            speaks |= message instanceof Message.Committed || message instanceof Message.Held;
            String objection = peers.receive(this, database, message);
            if (objection != null) {
                ignore(database + ": " + objection);
            }
        } catch (BrokenChainException broken) {
            peers.quarantine(this, database, broken.getMessage());
        }
    }

    void close(CloseReason why) {
        isOver = true;
        connection.close(why);
    }

    /** Reports that the connection has closed. Any thread may call. */
    public void closed() {
        peers.executor().execute(this::end);
    }

    private void end() {
        isOver = true;
        copies.close();
        calls.close();
        peers.twins().forget(this);
        if (hello != null) {
            peers.down(this);
        }
    }
}
