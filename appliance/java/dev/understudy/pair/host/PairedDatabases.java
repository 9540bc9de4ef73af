package dev.understudy.pair.host;

import dev.understudy.net.wire.Connection;
import dev.understudy.net.wire.ConnectionHandler;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.PairSettings;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Function;

/** The databases of this server that other Understudy servers have, or may have: their roles are decided together with those. Any thread may call. */
interface PairedDatabases {
    /**
     * Takes a connection that this server has made to the source of a database, and finds out whether Understudy is there.
     *
     * @param plain what takes the connection over when it is not: it is called once, on the connection's loop, and is told of everything that happens to
     *     the connection from then on; when it returns null, the connection is to be closed
     * @param trouble is told why the source cannot be followed although Understudy is there, and null once it can
     */
    ConnectionHandler greet(String database, Connection made, Function<Connection, ConnectionHandler> plain, Consumer<String> trouble);

    /**
     * Has a database that takes part be backup or active, and follow as it is said, and waits until that is so or refused.
     *
     * @return false when the database does not take part, and nothing was done
     * @throws AdministrationException saying why it cannot be
     */
    boolean set(String database, PairSettings settings);

    /** What a database is that takes part; null when it does not. */
    SyncState state(String database);

    /** Has a database follow its source row by row, so that nobody can share its records; returns false, and does nothing, when it takes part. */
    boolean mirror(String database);

    /**
     * Has a database take part no more, since a command has named a source of another kind. May wait.
     *
     * @throws AdministrationException when that is not for one server to decide
     */
    void leave(String database);

    /** Whether an Understudy server is connected at one of these remotes. */
    boolean isPartnerAt(String remotes);

    /** Other servers are to know that a database has another schema, or is followed in another way. */
    void changed();

    /** Who keeps the connections to the sources of databases. Nothing there waits. */
    interface Connections {
        /** Whether nobody is where the source of a database should be, or no Understudy server, as far as that can be told at once. */
        boolean isDeserted(String database);

        /** Connects to where the source of a database was found before, so that it can be asked there; does nothing when it does already. */
        void seek(String database, SortedSet<String> remotes);
    }

    /** Says who keeps the connections; called once, before everything else. */
    void connectWith(Connections connections);
}
