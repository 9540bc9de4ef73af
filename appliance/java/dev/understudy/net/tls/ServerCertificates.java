package dev.understudy.net.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The names in the certificates of a database's servers, or of its administrators: common names, or DNS names among the alternative ones. As with names of
 * hosts, the case of letters does not matter.
 */
public final class ServerCertificates {
    /** RFC 5280, 4.2.1.6. */
    private static final int DNS_NAME = 2;

    private final SortedSet<String> names;

    private ServerCertificates(SortedSet<String> names) {
        this.names = names;
    }

    /**
     * Reads {@code NAME[,NAME]...}.
     *
     * @throws IllegalArgumentException when it is something else; the message says why
     */
    public static ServerCertificates parse(String text) {
        SortedSet<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (String name : text.split(",", -1)) {
            if (name.isEmpty() || !name.strip().equals(name)) {
                throw new IllegalArgumentException("\"" + name + "\" is not a valid certificate name; separate names with one comma and no spaces");
            } else if (name.indexOf('/') >= 0) {
                throw new IllegalArgumentException("\"" + name + "\" looks like a file name; specify the name in the certificate instead");
            } else if (!names.add(name)) {
                throw new IllegalArgumentException("\"" + name + "\" is named twice");
            }
        }
        return new ServerCertificates(names);
    }

    /** Whether any of a certificate's names is listed. */
    public boolean includesAny(Set<String> certificate) {
        return certificate.stream().anyMatch(names::contains);
    }

    /** The names, sorted and in the form that {@link #parse} reads. */
    @Override
    public String toString() {
        return String.join(",", names);
    }

    /** All names of whom a certificate was made for. */
    public static SortedSet<String> namesIn(X509Certificate certificate) {
        SortedSet<String> found = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        String commonName = TlsKeys.commonName(certificate);
        if (commonName != null) {
            found.add(commonName);
        }
        try {
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            for (List<?> alternative : alternatives == null ? List.<List<?>>of() : alternatives) {
                if (alternative.getFirst().equals(DNS_NAME)) {
                    found.add((String) alternative.getLast());
                }
            }
        } catch (CertificateParsingException unreadable) {
            return found;
        }
        return found;
    }

    /**
     * What a certificate proves.
     *
     * @param certificate one that was verified, or null when there is none
     */
    ServerProof proof(X509Certificate certificate) {
        return new ServerProof(names, certificate == null ? Collections.emptySortedSet() : namesIn(certificate));
    }
}
