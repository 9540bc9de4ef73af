package dev.understudy.net.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps who is none of a database's servers from being taken for one, and tells of each once: who was refused tries again and again. Any thread may call. */
final class StrangerFilter {
    private static final Logger LOG = LoggerFactory.getLogger("raft");
    private static final int REMEMBERED_LIMIT = 1_000;

    private final Set<String> told = ConcurrentHashMap.newKeySet();

    /**
     * Lets a server pass.
     *
     * @param certificate one that was verified
     * @param connects whether the other side has connected to this one
     * @throws CertificateException when the settings name the certificates of servers, and it is none of them
     */
    void refuse(TlsContext context, X509Certificate certificate, boolean connects) throws CertificateException {
        ServerProof proof = context.serverProof(certificate);
        if (!proof.isStranger()) {
            return;
        }
        String why = proof + ": not in --ssl-server-certificates=" + String.join(",", proof.servers());
        if (told.size() >= REMEMBERED_LIMIT) {
            told.clear();
        }
        if (told.add(connects + why)) {
            LOG.warn("{} {}", connects ? "refused a server that connected to the cluster with" : "connects to no server of the cluster with", why);
        }
        throw new CertificateException(why);
    }
}
