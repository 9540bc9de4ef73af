package dev.understudy.pair.peering;

import dev.understudy.serve.role.DatabaseStatus;
import dev.understudy.serve.role.ServerId;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What an operator may ask about databases of which several servers hold copies. Any thread may call. An outcome always comes: what takes too long is
 * reported as not done, and says what it waits for.
 */
public interface PairAdministration {
    /** How a server that is not where it should be is brought back. */
    enum Rejoin {
        /** Only tells what would be put aside. */
        DRY_RUN,
        /** Puts aside what the active server does not have, and follows it. */
        KEEP,
        /** Takes a whole copy from the active server, whatever there is here; the file that was there is kept. */
        REPLACE
    }

    /** The name of this server. */
    ServerId server();

    /** The names of the databases that take part, in order. One that is just starting is among them, and has no {@link #status} yet. */
    List<String> databases();

    /** The databases that take part now, in the order of their names; one that nobody follows and that follows nobody is not among them. */
    List<DatabaseStatus> status();

    /**
     * The same with all who have to do with them, as far as this server can know: members of the group that are gone or have no copy, and servers that follow
     * row by row; and with all other databases in files. May wait a moment.
     */
    List<DatabaseStatus> overview();

    /**
     * Makes this server's copy of a database the active one.
     *
     * @param force whether acknowledged writes may be lost that this server does not have
     * @param reason goes into the log and the history
     */
    CompletableFuture<RequestOutcome> promote(String database, boolean force, String reason);

    /** Has this server wait for a partner no more, which is gone for good. */
    CompletableFuture<RequestOutcome> forget(String database, String server);

    /** Makes this server a backup, without having handed over. */
    CompletableFuture<RequestOutcome> demote(String database);

    /**
     * Hands over to another server, with nothing lost, or leaves all as it is.
     *
     * @param target the name of the server, or null for the best
     */
    CompletableFuture<RequestOutcome> switchOver(String database, String target);

    /** Brings a copy that does not follow back. */
    CompletableFuture<RequestOutcome> rejoin(String database, Rejoin how);
}
