package dev.understudy.server.session;

import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.tls.ServerProof;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.pair.peering.Peers;
import dev.understudy.serve.access.Authentication;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.forward.SharedLocks;
import dev.understudy.serve.readiness.Demand;
import dev.understudy.serve.readiness.Profile;
import dev.understudy.serve.transact.Databases;
import dev.understudy.serve.transact.FairExecutor;
import dev.understudy.serve.transact.ServedDatabase;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All sessions of the server, and what they have in common. Any thread may call. */
public final class Sessions {
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_jsonrpc_server");

    private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
    private final DumpQueue dumps = new DumpQueue();
    private final LockQuotas lockQuotas = new LockQuotas();
    private final Means means;
    private volatile boolean monitorCondDisabled;

    /**
     * What the server lends its sessions.
     *
     * @param serverId the id of this server, another one each time it is started
     * @param encoders where work is done whose length grows with a database
     * @param peers who speaks with other Understudy servers
     */
    public record Means(UuidAtom serverId, Databases databases, SharedLocks locks, FairExecutor encoders, Peers peers, Converter converter,
            Supplier<Profile> profile, Authentication authentication) {}

    /** Brings databases under other schemas. */
    public interface Converter {
        /**
         * Brings a database under another schema. Any thread may call.
         *
         * @return done when sessions see the new schema and it is committed; or fails with an {@link dev.understudy.data.schema.OvsdbException}, also when they
         *     see it but it may not last
         */
        CompletableFuture<Void> convert(ServedDatabase database, DatabaseSchema schema, BooleanSupplier hasLeft);

        /**
         * Does what follows when a database has another schema now, if it has, after the client that asked for that has its answer.
         *
         * @param unaware closes the sessions of clients that did not expect it
         */
        void converted(ServedDatabase before, Consumer<String> unaware);
    }

    public Sessions(Means means) {
        this.means = means;
    }

    Means means() {
        return means;
    }

    DumpQueue dumps() {
        return dumps;
    }

    LockQuotas lockQuotas() {
        return lockQuotas;
    }

    public Authentication authentication() {
        return means.authentication();
    }

    /** Ends a period over which each client's share of the CPU is measured. Call it every few seconds, on one thread. */
    public void sampleLoad() {
        long nowNs = System.nanoTime();
        sessions.forEach(session -> session.sampleLoad(nowNs));
    }

    /** Call on the loop of the connection, after its TLS handshake. */
    Session begin(Connection connection, String remote, SessionOptions options) {
        ServerProof certificate = connection.serverProof();
        Principal principal = authentication().named(certificate.names())
                .orElseGet(() -> authentication().ofRemote(certificate.isChecked(), options.readOnly(), options.role(), connection.peerCommonName()));
        Session session = new Session(this, connection, remote, principal);
        sessions.add(session);
        return session;
    }

    void remove(Session session) {
        sessions.remove(session);
    }

    /** How the clients fare. */
    public List<ObservedSession> observed() {
        return sessions.stream().map(Session::observed).toList();
    }

    /** What waits for the client that has most to read. */
    public long slowestBytes() {
        return sessions.stream().mapToLong(Session::queuedBytes).max().orElse(0);
    }

    /** Adds numbers of what is held for clients, by the names that the control command "memory/show" prints. */
    public void addMemory(Map<String, Long> memory) {
        if (!sessions.isEmpty()) {
            memory.put("sessions", (long) sessions.size());
        }
        long unreadBytes = sessions.stream().mapToLong(Session::queuedBytes).sum();
        if (unreadBytes > 0) {
            memory.put("backlog", unreadBytes);
        }
    }

    /** Forgets the methods "monitor_cond" and "monitor_cond_since" for good, and closes all sessions. */
    public void disableMonitorCond() {
        monitorCondDisabled = true;
        closeAll("user ran ovsdb-server/disable-monitor-cond");
    }

    boolean isMonitorCondDisabled() {
        return monitorCondDisabled;
    }

    /** A database is not served any more, or no longer the one that it was. */
    public void forget(ServedDatabase database) {
        sessions.forEach(session -> session.forget(database));
    }

    /** Ends all sessions because the server ends; the clients hear first that the databases are gone, as from Open vSwitch's server. */
    public void dismiss(Collection<ServedDatabase> databases) {
        sessions.forEach(session -> session.dismiss(databases));
    }

    /** Does not count the connections of other servers. */
    public long countClients() {
        return sessions.stream().filter(session -> session.serverId() == null && !session.isBackup()).count();
    }

    /** How many clients can be moved, among those that connected at least so long ago. */
    public long countMovable(long ageMs) {
        return sessions.stream().filter(session -> session.isMovable(ageMs)).count();
    }

    /** What the clients that can be moved need from their next server. */
    public Set<Demand> demands() {
        return sessions.stream().flatMap(Session::demands).collect(Collectors.toSet());
    }

    /** How many clients are being moved, and are still connected. */
    public long countMoved() {
        return sessions.stream().filter(Session::isMoved).count();
    }

    /** Disconnects up to so many movable clients, and returns their number. */
    public int move(long count, long ageMs, boolean withLockHolders) {
        List<Session> chosen = sessions.stream().filter(session -> session.isMovable(ageMs) && (withLockHolders || session.lockState().held().isEmpty()))
                .limit(count).toList();
        chosen.forEach(Session::move);
        return chosen.size();
    }

    /** Disconnects the clients that a database {@linkplain dev.understudy.serve.transact.ServiceModel#sendsClientsAway sends away}. */
    public void sendAway() {
        sessions.forEach(Session::leaveStaleCopy);
    }

    /** Closes all sessions. */
    public void closeAll(String reason) {
        close(reason, sessions);
    }

    /** Closes the sessions of clients that did not say that they can live with databases that come, go or change. */
    public void closeUnaware(String reason) {
        unaware().accept(reason);
    }

    /** What closes, given a reason, the sessions that there are now of such clients: those that come meanwhile have seen nothing else. */
    public Consumer<String> unaware() {
        List<Session> now = sessions.stream().filter(session -> !session.isDatabaseChangeAware()).toList();
        return reason -> close(reason, now);
    }

    private static void close(String reason, Collection<Session> some) {
        for (Session session : some) {
            LOG.info("{}: disconnecting ({})", session.name(), reason);
            session.close(CloseReason.local(reason));
        }
    }
}
