package dev.understudy.net.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses a member whose certificate has no name of {@code --ssl-server-certificates}. Logs each once, because it keeps retrying. Thread-safe. */
final class StrangerFilter implements ChainTrust.Check {
    private static final Logger LOG = LoggerFactory.getLogger("raft");
    private static final int REMEMBERED_LIMIT = 1_000;

    private final Set<String> told = ConcurrentHashMap.newKeySet();
    private final ChainTrust.Check trust;
    private final ServerCertificates servers;
    private final boolean verifies;

    /** @param verifies whether a CA vouches for what {@code trust} accepts */
    StrangerFilter(ChainTrust.Check trust, ServerCertificates servers, boolean verifies) {
        this.trust = trust;
        this.servers = servers;
        this.verifies = verifies;
    }

    @Override
    public void check(X509Certificate[] chain, boolean connects) throws CertificateException {
        trust.check(chain, connects);
        ServerProof proof = servers.proof(verifies ? chain[0] : null);
        if (!proof.isStranger()) {
            return;
        }
        String why = proof + ": it has no name in --ssl-server-certificates=" + String.join(",", proof.servers());
        if (told.size() >= REMEMBERED_LIMIT) {
            told.clear();
        }
        if (told.add(connects + why)) {
            LOG.warn("{} {}; if it is a legitimate member, add its name to that list",
                    connects ? "refused a server that connected to the cluster with" : "refused to connect to a cluster member with", why);
        }
        throw Refusal.REJECTED.of(chain[0], "has no name that is in --ssl-server-certificates=" + String.join(",", proof.servers()));
    }
}
