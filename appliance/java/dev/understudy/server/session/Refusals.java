package dev.understudy.server.session;

import dev.understudy.base.vlog.Level;
import dev.understudy.base.vlog.RateLimit;
import dev.understudy.data.engine.RoleBasedAccess;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.net.wire.CloseReason;
import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.pair.peering.PeerMethod;
import dev.understudy.pair.peering.Peers;
import dev.understudy.relay.replication.Follower;
import dev.understudy.serve.access.Principal;
import dev.understudy.serve.readiness.RemoteProbe;
import dev.understudy.serve.transact.ServedDatabase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests that a session's principal may not make. The errors are Open vSwitch's, where it has the method. Call on the session's loop. */
final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger("ovsdb_jsonrpc_server");
    private static final RateLimit LOG_LIMIT = new RateLimit(5, 5);
    private static final String STRANGER = "this remote has no RBAC role, so it admits only the certificates in --ssl-admin-certificates and "
            + "--ssl-server-certificates";

    private Refusals() {}

    static void answer(Session session, Connection connection, JsonRpcMessage request) {
        Principal principal = session.principal();
        switch (request.method()) {
            case "lock", "steal", "unlock" -> session.refuse(request, "lock and unlock methods not allowed, DB server is read only.");
            case "convert" -> session.refuse(request, conversion(session, request));
            case PeerMethod.HELLO -> {
                if (LOG_LIMIT.allows(LOG, Level.INFO)) {
                    LOG.info("{}: a server can only follow row by row here, because {}; a backup needs an unrestricted connection", connection.name(),
                            restriction(principal));
                }
                session.refuse(request, Peers.ONLY_REPLICA);
            }
            case RemoteProbe.METHOD -> session.refuse(request, restriction(principal) + ", but a backup that can take over needs an unrestricted one");
            case Follower.VERIFY -> session.refuse(request, "not allowed");
            default -> session.refuse(request, "unknown method");
        }
    }

    private static String restriction(Principal principal) {
        return principal.needsRbacTables() ? "its certificate is not in --ssl-server-certificates, so its connection is restricted"
                : principal.kind() == Principal.Kind.READER ? "that address is read-only" : "that address has an RBAC role";
    }

    private static OvsdbException conversion(Session session, JsonRpcMessage request) {
        Principal principal = session.principal();
        try {
            ServedDatabase database = session.database(request.params(), request.method());
            return principal.role().isEmpty() ? SchemaConversion.readOnly(database)
                    : RoleBasedAccess.conversionDenied(principal.name(), principal.role(), database.name());
        } catch (OvsdbException unknownDatabase) {
            return unknownDatabase;
        }
    }

    /**
     * Disconnects a client that may not even read.
     *
     * @param request the request to answer with the reason, or null
     */
    static void dismiss(Session session, Connection connection, JsonRpcMessage request) {
        if (LOG_LIMIT.allows(LOG, Level.WARN)) {
            LOG.warn("{}: refused {}: {}; list the certificate there, or give the remote a role", connection.name(), connection.serverProof(), STRANGER);
        }
        if (request != null) {
            session.refuse(request, new OvsdbException(ErrorTag.PERMISSION_ERROR, STRANGER));
        }
        session.pause();
        connection.closeWhenSent(CloseReason.local("the certificate has no rights on this remote"));
    }
}
