package dev.understudy.net.tls;

import java.util.Collections;
import java.util.SortedSet;

/**
 * What the certificate of the other side says about its being a server of the databases.
 *
 * @param servers the names that certificates of servers carry; none when nobody has named them, or without TLS
 * @param names those that its certificate carries, if it was verified
 */
public record ServerProof(SortedSet<String> servers, SortedSet<String> names) {
    /** It says nothing. */
    public static final ServerProof NONE = new ServerProof(Collections.emptySortedSet(), Collections.emptySortedSet());

    /** Whether the connection uses TLS, and the servers' certificates are listed. */
    public boolean isChecked() {
        return !servers.isEmpty();
    }

    /** Whether the other side is one of the servers. */
    public boolean isServer() {
        return names.stream().anyMatch(servers::contains);
    }

    /** Whether the other side is none of the servers. */
    public boolean isStranger() {
        return isChecked() && !isServer();
    }

    /** Whether the other side has the certificate of another server than the one that is called so. */
    public boolean isOfAnother(String name) {
        return isServer() && servers.contains(name) && !names.contains(name);
    }

    /** The certificate, for a message: {@code a certificate for hv1}. */
    @Override
    public String toString() {
        return names.isEmpty() ? "a certificate without a verified name" : "a certificate for " + String.join(", ", names);
    }
}
