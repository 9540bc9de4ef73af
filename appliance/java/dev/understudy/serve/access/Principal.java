package dev.understudy.serve.access;

import dev.understudy.data.engine.AccessControl;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.RoleBasedAccess;
import dev.understudy.data.schema.DatabaseSchema;
import java.util.Objects;

/**
 * Who makes a request, as far as its rights depend on that.
 *
 * @param role the RBAC role; empty for none
 * @param name the common name in its certificate, by which RBAC identifies it; null without a role or a certificate
 * @param needsRbacTables whether the role allows no writes to a database without RBAC tables. In Open vSwitch it allows all of them
 */
public record Principal(Kind kind, String role, String name, boolean needsRbacTables) {
    public static final Principal SERVER = of(Kind.SERVER);
    public static final Principal ADMINISTRATOR = of(Kind.ADMINISTRATOR);

    /** The columns of the table of {@link Right}. */
    public enum Kind {
        /** Another server of the databases, which has proved that. */
        SERVER,
        ADMINISTRATOR,
        /** A client with an RBAC role. */
        CLIENT,
        READER,
        /** An HTTP client that may see the server's state, but no rows. */
        OBSERVER,
        /** A client that has proved nothing. */
        STRANGER
    }

    /** A principal without a role. */
    public static Principal of(Kind kind) {
        return new Principal(kind, "", null, false);
    }

    /** The client of a transaction that another server has forwarded. That server forwards no write that {@link #mayWrite} refuses. */
    public static Principal forwarded(String role, String name) {
        return role.isEmpty() ? ADMINISTRATOR : new Principal(Kind.CLIENT, role, name, false);
    }

    public boolean may(Right right) {
        return right.isHeldBy(kind);
    }

    /** Whether it may call a JSON-RPC method, or request an HTTP path. */
    public boolean may(String request) {
        Right right = Right.of(request);
        return right != null && may(right);
    }

    /** Whether it may be able to change any row of a database. */
    public boolean mayWrite(DatabaseSchema schema) {
        return may(Right.WRITE) && (!needsRbacTables || RoleBasedAccess.hasRules(schema));
    }

    /** Which rows its role lets it change. */
    public AccessControl accessTo(Database database) {
        return needsRbacTables ? RoleBasedAccess.required(database, role, name) : RoleBasedAccess.of(database, role, name);
    }

    /** A lock's name among all locks. Each certificate with a role has its own name space, because hypervisors do not trust each other either. */
    public String lockKey(String lock) {
        return kind == Kind.CLIENT ? lock + "@" + Objects.requireNonNullElse(name, "") : lock;
    }
}
