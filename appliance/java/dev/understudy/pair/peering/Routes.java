package dev.understudy.pair.peering;

import dev.understudy.pair.protocol.Event;
import dev.understudy.serve.role.ServerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which connection is used to talk to which server about which database. When two servers have several connections, both use the one that was made by the
 * server whose name comes first, and of several such the newest; the others are kept for the case that it breaks. Nobody takes the place of another by saying
 * its name: one that has shown who it is comes first, and of two others the one that was there. Any thread may call. Changes put what
 * participations must be told into their order at once, and return it to be run with nothing locked.
 */
final class Routes {
    private record Key(String database, ServerId server) {}

    private record Sharing(PeerLink link, Participation participation, long number) {}

    private final Map<Key, List<Sharing>> sharings = new ConcurrentHashMap<>();
    private final Map<Key, Sharing> used = new ConcurrentHashMap<>();
    private final Map<Key, String> troubles = new ConcurrentHashMap<>();
    private final List<PeerLink> links = new ArrayList<>();
    private long numbers;

    synchronized Collection<PeerLink> links() {
        return List.copyOf(links);
    }

    synchronized boolean isFull() {
        return links.size() >= MessageLimits.PEERS;
    }

    /** Whether there is a connection to use. Unlike {@link #link}, it never sees a change of connections half done. */
    synchronized boolean isConnected(String database, ServerId server) {
        return link(database, server) != null;
    }

    /** The connections that are used for a database, one for each server. */
    synchronized List<PeerLink> linksInUse(String database) {
        return links.stream().filter(link -> participation(database, link) != null).toList();
    }

    /** The connection to use, or null. */
    PeerLink link(String database, ServerId server) {
        Sharing sharing = used.get(new Key(database, server));
        return sharing == null ? null : sharing.link();
    }

    /** Who talks about a database over a connection, if it is the one used for that; or null. */
    Participation participation(String database, PeerLink link) {
        Sharing sharing = used.get(new Key(database, link.hello().server()));
        return sharing == null || sharing.link() != link ? null : sharing.participation();
    }

    /** What keeps servers from sharing a database, by their names. */
    Map<ServerId, String> troubles(String database) {
        Map<ServerId, String> ofOne = new TreeMap<>();
        troubles.forEach((key, trouble) -> {
            if (key.database().equals(database)) {
                ofOne.put(key.server(), trouble);
            }
        });
        return ofOne;
    }

    /** Whether a trouble is not known yet. */
    boolean isNewTrouble(String database, ServerId server, String trouble) {
        return !trouble.equals(troubles.get(new Key(database, server)));
    }

    /** Sets for which databases a connection may be used. */
    synchronized List<Runnable> set(PeerLink link, Map<String, Participation> shared, Map<String, String> newTroubles) {
        List<Runnable> posted = new ArrayList<>();
        if (link.connection().isClosed()) {
            return posted;
        }
        if (!links.contains(link)) {
            links.add(link);
        }
        ServerId server = link.hello().server();
        // Troubles degrade this server's health, and outlast the connection.
        if (link.isKnown()) {
            troubles.keySet().removeIf(key -> key.server().equals(server) && !newTroubles.containsKey(key.database()));
            newTroubles.forEach((database, trouble) -> troubles.put(new Key(database, server), trouble));
        }
        for (Key key : List.copyOf(sharings.keySet())) {
            if (key.server().equals(server) && sharings.get(key).removeIf(sharing -> sharing.link() == link
                    && shared.get(key.database()) != sharing.participation())) {
                choose(key, posted);
            }
        }
        shared.forEach((database, participation) -> {
            Key key = new Key(database, server);
            List<Sharing> ofKey = sharings.computeIfAbsent(key, same -> new ArrayList<>());
            if (ofKey.stream().noneMatch(sharing -> sharing.link() == link)) {
                ofKey.add(new Sharing(link, participation, ++numbers));
                choose(key, posted);
            }
        });
        return posted;
    }

    /** A connection is closed. */
    synchronized List<Runnable> remove(PeerLink link) {
        List<Runnable> posted = new ArrayList<>();
        links.remove(link);
        for (Key key : List.copyOf(sharings.keySet())) {
            if (sharings.get(key).removeIf(sharing -> sharing.link() == link)) {
                choose(key, posted);
            }
        }
        return posted;
    }

    private void choose(Key key, List<Runnable> posted) {
        Sharing best = null;
        for (Sharing sharing : sharings.get(key)) {
            if (best == null || isBetter(sharing, best)) {
                best = sharing;
            }
        }
        Sharing before = used.get(key);
        if (best == before) {
            return;
        }
        if (before != null) {
            used.remove(key);
            before.link().copies().forget(key.database());
            posted.add(() -> before.link().comparisons().forget(key.database()));
            posted.add(before.participation().put(new Event.Disconnected(key.server())));
            if (!before.link().isKnown()) {
                posted.add(before.participation().put(new Event.Left(key.server())));
            }
        }
        if (best != null) {
            used.put(key, best);
            posted.add(best.participation().put(new Event.Connected(key.server())));
        } else {
            sharings.remove(key);
        }
    }

    private static boolean isBetter(Sharing one, Sharing other) {
        if (one.link().isKnown() != other.link().isKnown()) {
            return one.link().isKnown();
        }
        int order = one.link().dialler().compareTo(other.link().dialler());
        boolean isSame = one.link().isKnown() || one.link().fingerprint().equals(other.link().fingerprint());
        return order < 0 || order == 0 && isSame == one.number() > other.number();
    }
}
