package dev.understudy.server.session;

import dev.understudy.net.socket.MalformedRemoteException;
import dev.understudy.net.socket.Remote;
import dev.understudy.net.wire.RemoteOptions;
import dev.understudy.serve.configuration.RemoteSettings;
import dev.understudy.serve.readiness.Offer.OpenRemote;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Decides which remotes to open, from all the options, files and rows that name them. Restrictions add up, whatever their order, and a fault in any of them
 * keeps the remote closed.
 */
final class WantedRemotes {
    private final Path runDirectory;
    private final Map<String, RemoteOptions> connections = new HashMap<>();
    private final SortedMap<String, MalformedRemoteException> malformed = new TreeMap<>();

    /** The {@code db:} remote that names a target. */
    private final Map<String, String> origins = new HashMap<>();

    // Both by socket(), so that another spelling of a target does not escape them.
    private final Map<Object, SessionOptions> restrictions = new HashMap<>();
    private final Map<Object, String> faults = new HashMap<>();

    WantedRemotes(Path runDirectory) {
        this.runDirectory = runDirectory;
    }

    void add(String target, RemoteSettings settings) {
        add(target, settings.connection()::over, new SessionOptions(settings.readOnly(), settings.role()), settings.fault());
    }

    /**
     * @param connection changes the options that the target has so far
     * @param fault why the remote must stay closed, or null
     */
    void add(String target, UnaryOperator<RemoteOptions> connection, SessionOptions sessions, String fault) {
        try {
            connections.put(target, connection.apply(connections.getOrDefault(target, RemoteOptions.defaultsFor(Remote.parse(target, runDirectory)))));
        } catch (MalformedRemoteException e) {
            addMalformed(target, e);
            return;
        }
        Object socket = socket(target);
        SessionOptions before = restrictions.getOrDefault(socket, SessionOptions.DEFAULT);
        String role = before.role().isEmpty() ? sessions.role() : before.role();
        restrictions.put(socket, new SessionOptions(before.readOnly() || sessions.readOnly(), role));
        if (fault != null) {
            faults.putIfAbsent(socket, fault);
        } else if (!sessions.role().isEmpty() && !sessions.role().equals(role)) {
            faults.putIfAbsent(socket, "it is configured with two roles, \"" + role + "\" and \"" + sessions.role() + "\"");
        }
    }

    void setOrigin(String target, String column) {
        origins.put(target, column);
    }

    /** Describes a target that is open. */
    OpenRemote describe(String target, SessionOptions sessions) {
        return OpenRemote.of(Remote.parse(target, runDirectory), origins.getOrDefault(target, ""), sessions.readOnly(), sessions.role());
    }

    void addMalformed(String target, MalformedRemoteException why) {
        malformed.put(target, why);
    }

    /** Equal for targets that compete for one listening socket. */
    private Object socket(String target) {
        Remote remote = Remote.parse(target, runDirectory);
        return remote.direction() == Remote.Direction.ACTIVE ? target : switch (remote.place()) {
            case Remote.FilePlace(Path path) -> path.normalize();
            case Remote.PortPlace(String host, int port) -> port == 0 ? target : new Remote.PortPlace(host.equals("0.0.0.0") ? "" : host, port);
            case Remote.InheritedPlace inherited -> inherited;
        };
    }

    /**
     * @param namesAdministrators whether a TLS remote without a role admits only named certificates. No restriction applies to those, so a faulty remote
     *     stays open for them, and they can correct it
     */
    Map<String, RemoteConfiguration> open(boolean namesAdministrators) {
        Map<String, RemoteConfiguration> open = new HashMap<>();
        connections.forEach((target, connection) -> {
            if (!faults.containsKey(socket(target))) {
                open.put(target, new RemoteConfiguration(connection, restrictions.get(socket(target))));
            } else if (namesAdministrators && Remote.parse(target, runDirectory).transport() == Remote.Transport.TLS) {
                open.put(target, new RemoteConfiguration(connection, SessionOptions.DEFAULT));
            }
        });
        return open;
    }

    /** The targets that must stay closed, with the reasons. */
    SortedMap<String, String> refused() {
        SortedMap<String, String> refused = new TreeMap<>();
        connections.keySet().forEach(target -> refused.compute(target, (_, _) -> faults.get(socket(target))));
        return refused;
    }

    SortedMap<String, MalformedRemoteException> malformed() {
        return malformed;
    }
}
