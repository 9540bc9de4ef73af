package dev.understudy.relay.host;

import dev.understudy.data.schema.OvsdbException;
import dev.understudy.serve.configuration.AdministrationException;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.transact.Copies;
import dev.understudy.serve.transact.DatabaseOwner;
import dev.understudy.serve.transact.Execution;
import dev.understudy.serve.transact.ServedDatabase;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/** The relays of a server, by the names of their databases. Changed by one thread at a time. */
public final class Relays implements AutoCloseable {
    private final SourceLink.Network network;
    private final Function<String, Execution.Means> means;
    private final DatabaseOwner owner;
    private final Map<String, RelayHost> hosts = new ConcurrentSkipListMap<>();

    /** @param means what transactions of a database are executed with, given its name */
    public Relays(SourceLink.Network network, Function<String, Execution.Means> means, DatabaseOwner owner) {
        this.network = network;
        this.means = means;
        this.owner = owner;
    }

    /** Makes a relay that follows nobody yet. */
    public ServedDatabase add(String name) {
        try {
            RelayHost host = new RelayHost(name, network, means.apply(name), owner);
            hosts.put(name, host);
            return host.served();
        } catch (OvsdbException e) {
            throw new AdministrationException("ovsdb error: " + name + ": invalid database name for a relay"
                    + "; use relay:DATABASE:REMOTE, with the name from the schema", e);
        }
    }

    /** Has a relay follow a source. */
    public void follow(String name, SourceSettings source) {
        RelayHost host = hosts.get(name);
        if (host == null) {
            throw new AdministrationException("Failed to find the database.");
        }
        host.follow(source);
    }

    /** The remotes of the source that a relay follows; null when a database is none. Any thread. */
    public String source(String name) {
        RelayHost host = hosts.get(name);
        return host == null ? null : host.sourceRemotes();
    }

    /** As {@link RelayHost#refusal}; also null when a database is no relay. */
    public String refusal(String name) {
        RelayHost host = hosts.get(name);
        return host == null ? null : host.refusal();
    }

    /** Null when a database is no relay. */
    public Copies copies(String name) {
        return hosts.get(name);
    }

    /** Removes a relay, if there is one of the name. */
    public void remove(String name) {
        RelayHost host = hosts.remove(name);
        if (host != null) {
            host.close();
        }
    }

    @Override
    public void close() {
        hosts.values().forEach(RelayHost::close);
        hosts.clear();
    }
}
