package dev.understudy.serve.access;

import static dev.understudy.serve.access.Principal.Kind.ADMINISTRATOR;
import static dev.understudy.serve.access.Principal.Kind.CLIENT;
import static dev.understudy.serve.access.Principal.Kind.OBSERVER;
import static dev.understudy.serve.access.Principal.Kind.READER;
import static dev.understudy.serve.access.Principal.Kind.SERVER;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The table of rights: which principals may make which requests. A request is a JSON-RPC method or an HTTP path. */
public enum Right {
    READ(EnumSet.of(SERVER, ADMINISTRATOR, CLIENT, READER),
            "list_dbs", "get_schema", "get_server_id", "set_db_change_aware", "echo", "transact", "cancel",
            "monitor", "monitor_cond", "monitor_cond_since", "monitor_cond_change", "monitor_cancel"),
    /** The operations of a transaction that change rows. RBAC limits those of a client with a role. */
    WRITE(EnumSet.of(SERVER, ADMINISTRATOR, CLIENT)),
    /** The locks of a client with a role are its own: see {@link Principal#lockKey}. */
    LOCK(EnumSet.of(SERVER, ADMINISTRATOR, CLIENT), "lock", "steal", "unlock"),
    CONVERT(EnumSet.of(SERVER, ADMINISTRATOR), "convert"),
    /** These requests reveal deleted rows, scan the database, or name another client as the writer. */
    RELAY(EnumSet.of(SERVER, ADMINISTRATOR), "understudy.tell_each_transaction", "understudy.client", "understudy.verify"),
    /** Receiving a database's records, as a backup or a replica does. */
    FOLLOW(EnumSet.of(SERVER, ADMINISTRATOR),
            "understudy.hello", "understudy.proof", "understudy.profile", "understudy.databases", "understudy.follow", "understudy.start",
            "understudy.copy", "understudy.taken", "understudy.held", "understudy.compare"),
    /** Sending records, ending an epoch, and forwarding other clients' writes and locks. */
    LEAD(EnumSet.of(SERVER),
            "understudy.challenge", "understudy.common", "understudy.records", "understudy.committed", "understudy.ask_again", "understudy.contents",
            "understudy.rows", "understudy.contents_end", "understudy.hand_over", "understudy.resigned", "understudy.superseded", "understudy.compared",
            "understudy.call", "understudy.return"),
    PROBE(EnumSet.allOf(Principal.Kind.class), "/livez", "/readyz", "/health", "/primary", "/replica", "/sync", "/page.css", "/page.js"),
    OBSERVE(EnumSet.of(SERVER, ADMINISTRATOR, READER, OBSERVER), "/", "/status", "/metrics"),
    /** Also the rows and the metrics about rows on the pages of {@link #OBSERVE}. */
    BROWSE(EnumSet.of(SERVER, ADMINISTRATOR, READER), "/tables", "/rows", "/history");

    private static final Map<String, Right> BY_REQUEST = new HashMap<>();

    static {
        for (Right right : values()) {
            for (String request : right.requests) {
                BY_REQUEST.put(request, right);
            }
        }
    }

    private final Set<Principal.Kind> holders;
    private final List<String> requests;

    Right(Set<Principal.Kind> holders, String... requests) {
        this.holders = holders;
        this.requests = List.of(requests);
    }

    /** The right that a request needs, or null if no principal may make it. */
    public static Right of(String request) {
        return BY_REQUEST.get(request);
    }

    public List<String> requests() {
        return requests;
    }

    boolean isHeldBy(Principal.Kind kind) {
        return holders.contains(kind);
    }
}
