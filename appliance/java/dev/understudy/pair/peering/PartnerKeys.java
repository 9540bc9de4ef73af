package dev.understudy.pair.peering;

import dev.understudy.serve.role.ServerId;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The fingerprints of other servers' keys, by which this server recognizes them when they connect, also after a restart. Thread-safe; nothing blocks. */
public final class PartnerKeys {
    /** The fingerprint of a member whose key was never stored, as in the files of version 1.0.0. The first key that is shown under its name replaces it. */
    public static final String NEVER_STORED = "";

    private final Map<ServerId, String> fingerprints = new ConcurrentHashMap<>();
    private final Consumer<ServerId> onChange;

    /** @param onChange saves a server's new fingerprint; must not block */
    public PartnerKeys(Consumer<ServerId> onChange) {
        this.onChange = onChange;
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

    boolean recognizes(ServerId server, String fingerprint) {
        return fingerprint.equals(fingerprints.get(server));
    }

    void remember(ServerId server, String fingerprint) {
        if (!fingerprint.equals(fingerprints.put(server, fingerprint))) {
            onChange.accept(server);
        }
    }

    void rememberIfNeverStored(ServerId server, String fingerprint) {
        if (fingerprints.replace(server, NEVER_STORED, fingerprint)) {
            onChange.accept(server);
        }
    }
}
