package dev.understudy.pair.peering;

import dev.understudy.serve.role.ServerId;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The fingerprints of other servers' keys, by which this server recognizes them when they connect, also after a restart. Thread-safe; nothing blocks. */
public final class PartnerKeys {
    /** The fingerprint of a member whose key was never stored, as in the files of version 1.0.0. The first key that is shown under its name replaces it. */
    public static final String NEVER_STORED = "";

    private final Map<ServerId, String> fingerprints = new ConcurrentHashMap<>();
    private final Consumer<ServerId> save;
    private final Runnable announce;

    /**
     * @param save stores a server's new fingerprint; must not block
     * @param announce sends the fingerprints to the other servers; must not block
     */
    public PartnerKeys(Consumer<ServerId> save, Runnable announce) {
        this.save = save;
        this.announce = announce;
    }

    /** Adds stored fingerprints, except those that are known already. */
    public void load(Map<ServerId, String> stored) {
        stored.forEach((server, fingerprint) -> fingerprints.merge(server, fingerprint, (known, loaded) -> known.equals(NEVER_STORED) ? loaded : known));
    }

    /** The known fingerprints of some servers, to be stored. */
    public SortedMap<ServerId, String> of(Set<ServerId> servers) {
        SortedMap<ServerId, String> known = new TreeMap<>(fingerprints);
        known.keySet().retainAll(servers);
        return known;
    }

    /** The fingerprints to pass on. Two backups never meet until one of them is promoted, so they learn each other's from the active server. */
    Map<ServerId, String> toAnnounce() {
        return fingerprints.entrySet().stream().filter(known -> !known.getValue().equals(NEVER_STORED)).limit(MessageLimits.PEERS)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Takes an active server's word. That is not announced, so two servers that disagree do not correct each other for ever. */
    void learn(ServerId server, String fingerprint) {
        if (!fingerprint.equals(fingerprints.put(server, fingerprint))) {
            save.accept(server);
        }
    }

    boolean recognizes(ServerId server, String fingerprint) {
        return fingerprint.equals(fingerprints.get(server));
    }

    void remember(ServerId server, String fingerprint) {
        if (!recognizes(server, fingerprint)) {
            learn(server, fingerprint);
            announce.run();
        }
    }

    void rememberIfNeverStored(ServerId server, String fingerprint) {
        if (fingerprints.replace(server, NEVER_STORED, fingerprint)) {
            save.accept(server);
            announce.run();
        }
    }
}
