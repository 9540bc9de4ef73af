package dev.understudy.pair.peering;

import dev.understudy.pair.protocol.Event;
import dev.understudy.serve.role.ServerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which connection is used to talk to which server about which database. When two servers have several connections, both use the one that was made by the
 * server whose name comes first, and of several such the newest; the others are kept for the case that it breaks. Nobody takes the place of another by saying
 * its name: one that has shown who it is comes first, and of two others the one that was there.
 *
 * <p>Only the executor of {@link Peers} changes the routes. Any thread may read them, and never sees a change half done.
 */
final class Routes {
    private record Key(String database, ServerId server) {}

    private record Sharing(PeerLink link, Participation participation, long number) {}

    private record View(List<PeerLink> links, Map<Key, Sharing> used, Map<Key, String> troubles) {}

    private final Map<Key, List<Sharing>> sharings = new LinkedHashMap<>();
    private final Map<Key, Sharing> used = new HashMap<>();
    private final Map<Key, String> troubles = new HashMap<>();
    /** The server that answered last at each remote that this server has connected to. */
    private final Map<String, ServerId> answering = new HashMap<>();
    private final List<PeerLink> links = new ArrayList<>();
    private long numbers;
    private volatile View view = new View(List.of(), Map.of(), Map.of());

    List<PeerLink> links() {
        return view.links();
    }

    /** The connections that are used for a database, one for each server. */
    List<PeerLink> linksInUse(String database) {
        View now = view;
        return now.links().stream().filter(link -> participation(now, database, link) != null).toList();
    }

    /** The connection to use, or null. */
    PeerLink link(String database, ServerId server) {
        Sharing sharing = view.used().get(new Key(database, server));
        return sharing == null ? null : sharing.link();
    }

    /** Who talks about a database over a connection, if it is the one used for that; or null. */
    Participation participation(String database, PeerLink link) {
        return participation(view, database, link);
    }

    private static Participation participation(View view, String database, PeerLink link) {
        Sharing sharing = view.used().get(new Key(database, link.hello().server()));
        return sharing == null || sharing.link() != link ? null : sharing.participation();
    }

    /** What keeps servers from sharing a database, by their names. */
    Map<ServerId, String> troubles(String database) {
        Map<ServerId, String> ofOne = new TreeMap<>();
        view.troubles().forEach((key, trouble) -> {
            if (key.database().equals(database)) {
                ofOne.put(key.server(), trouble);
            }
        });
        return ofOne;
    }

    /** Whether a trouble is not known yet. */
    boolean isNewTrouble(String database, ServerId server, String trouble) {
        return !trouble.equals(view.troubles().get(new Key(database, server)));
    }

    /** The database is no longer meant to be shared with that server. */
    void forgetTrouble(String database, ServerId server) {
        troubles.remove(new Key(database, server));
        publish(List.of());
    }

    /** Sets for which databases a connection may be used. */
    void set(PeerLink link, Map<String, Participation> shared, Map<String, String> newTroubles) {
        List<Runnable> reports = new ArrayList<>();
        if (!links.contains(link)) {
            links.add(link);
        }
        ServerId server = link.hello().server();
        // Troubles degrade this server's health, and outlast the connection.
        if (link.isKnown()) {
            // A server that was renamed or replaced will never withdraw its own.
            ServerId former = link.isDialled() ? answering.put(link.connection().name(), server) : null;
            troubles.keySet().removeIf(key -> key.server().equals(former) && !former.equals(server));
            troubles.keySet().removeIf(key -> key.server().equals(server) && !newTroubles.containsKey(key.database()));
            newTroubles.forEach((database, trouble) -> troubles.put(new Key(database, server), trouble));
        }
        for (Key key : List.copyOf(sharings.keySet())) {
            if (key.server().equals(server) && sharings.get(key).removeIf(sharing -> sharing.link() == link
                    && shared.get(key.database()) != sharing.participation())) {
                choose(key, reports);
            }
        }
        shared.forEach((database, participation) -> {
            Key key = new Key(database, server);
            List<Sharing> ofKey = sharings.computeIfAbsent(key, same -> new ArrayList<>());
            if (ofKey.stream().noneMatch(sharing -> sharing.link() == link)) {
                ofKey.add(new Sharing(link, participation, ++numbers));
                choose(key, reports);
            }
        });
        publish(reports);
    }

    /** A connection is closed. */
    void remove(PeerLink link) {
        List<Runnable> reports = new ArrayList<>();
        links.remove(link);
        for (Key key : List.copyOf(sharings.keySet())) {
            if (sharings.get(key).removeIf(sharing -> sharing.link() == link)) {
                choose(key, reports);
            }
        }
        publish(reports);
    }

    /** Participations hear of a change only when they can read the new routes. */
    private void publish(List<Runnable> reports) {
        if (!reports.isEmpty() || !links.equals(view.links()) || !troubles.equals(view.troubles())) {
            view = new View(List.copyOf(links), Map.copyOf(used), Map.copyOf(troubles));
        }
        reports.forEach(Runnable::run);
    }

    private void choose(Key key, List<Runnable> reports) {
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
            reports.add(() -> leave(key, before));
        }
        if (best != null) {
            used.put(key, best);
            Participation participation = best.participation();
            reports.add(() -> participation.tell(new Event.Connected(key.server())));
        } else {
            sharings.remove(key);
        }
    }

    private static void leave(Key key, Sharing sharing) {
        sharing.link().copies().forget(key.database());
        sharing.link().comparisons().forget(key.database());
        sharing.participation().tell(new Event.Disconnected(key.server()));
        if (!sharing.link().isKnown()) {
            sharing.participation().tell(new Event.Left(key.server()));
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
