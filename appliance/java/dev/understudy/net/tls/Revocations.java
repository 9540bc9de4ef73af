package dev.understudy.net.tls;

import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The lists of {@code --crl}. A list stays in force after its next update is due. OpenSSL refuses every certificate from then on, which would disconnect all
 * servers of a site at the same moment. That rule prevents the replay of an old download, and our lists are the operator's own files.
 *
 * @param signers the certificate that signed each list, where it is known
 * @param fingerprint equal for lists that name the same certificates, whenever they were issued; 0 if they name none
 */
public record Revocations(List<X509CRL> lists, Map<X509CRL, X509Certificate> signers, long fingerprint) {
    static Revocations of(List<X509CRL> lists, List<X509Certificate> known) {
        Map<X509CRL, X509Certificate> signers = new HashMap<>();
        for (X509CRL list : lists) {
            known.stream().filter(signer -> TlsKeys.isIssuer(signer, list)).findFirst().ifPresent(signer -> signers.put(list, signer));
        }
        return new Revocations(lists, Map.copyOf(signers), lists.stream().flatMap(Revocations::entries).distinct()
                .mapToLong(entry -> UUID.nameUUIDFromBytes(entry.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits()).sum());
    }

    private static Stream<String> entries(X509CRL list) {
        String issuer = issuer(list);
        return Stream.ofNullable(list.getRevokedCertificates()).flatMap(Set::stream).map(entry -> issuer + " " + entry.getSerialNumber());
    }

    /**
     * Serial numbers repeat under a new CA of the same name, so a list that another known key signed does not apply. A list that cannot be verified might
     * apply, unless its entry is older than the certificate.
     */
    void check(List<X509Certificate> path) throws CertificateException {
        for (X509CRL list : lists) {
            for (int i = 0; i + 1 < path.size(); i++) {
                X509Certificate certificate = path.get(i);
                X509CRLEntry entry = list.getRevokedCertificate(certificate);
                if (entry == null) {
                    continue;
                }
                if (TlsKeys.isIssuer(path.get(i + 1), list)) {
                    throw Refusal.REVOKED.of(certificate, "is revoked");
                } else if (!signers.containsKey(list) && !entry.getRevocationDate().toInstant().isBefore(certificate.getNotBefore().toInstant())) {
                    throw Refusal.REVOKED.of(certificate, "is on a revocation list in --crl whose signature cannot be verified");
                }
            }
        }
    }

    /** The issuers' names of the lists that no known certificate has signed. */
    public List<String> unverified() {
        return lists.stream().filter(list -> !signers.containsKey(list)).map(Revocations::issuer).distinct().toList();
    }

    /** When a list was issued, and when its successor is due. */
    public record Term(Instant issued, Instant due) {}

    /** By the issuer's name. Each signer's latest list counts, and among signers of one name the one that is due first. */
    public SortedMap<String, Term> terms() {
        Map<X509Certificate, X509CRL> latest = new HashMap<>();
        lists.stream().filter(signers::containsKey).sorted(Comparator.comparing(X509CRL::getThisUpdate)).forEach(list -> latest.put(signers.get(list), list));
        SortedMap<String, Term> terms = new TreeMap<>();
        latest.values().stream().filter(list -> list.getNextUpdate() != null).sorted(Comparator.comparing(X509CRL::getNextUpdate))
                .forEach(list -> terms.putIfAbsent(issuer(list), new Term(list.getThisUpdate().toInstant(), list.getNextUpdate().toInstant())));
        return terms;
    }

    private static String issuer(X509CRL list) {
        return list.getIssuerX500Principal().getName();
    }
}
