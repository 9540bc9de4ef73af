package dev.understudy.net.socket;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection method that cannot be understood. Its message is the line that the peer logs; {@link #logger} says in which module. */
public final class MalformedRemoteException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** What the peer reports, in {@code status:last_error} too, for a remote that it cannot understand. */
    public static final String REASON = "Address family not supported by protocol";

    /** Why a remote of the kind {@code pfd:} is refused everywhere else. */
    public static final String COMMAND_LINE_ONLY = "pfd: remotes can only be specified on the command line";

    private final String module;

    MalformedRemoteException(String module, String message) {
        super(message, null, false, false);
        this.module = module;
    }

    /** For a remote that a database names and that no database can know. */
    public static MalformedRemoteException inherited(String text) {
        return new MalformedRemoteException("ovsdb_server", COMMAND_LINE_ONLY + "; ignoring \"" + text + "\" from database");
    }

    /** The logger of the module that complains about such a remote. */
    public Logger logger() {
        return LoggerFactory.getLogger(module);
    }
}
