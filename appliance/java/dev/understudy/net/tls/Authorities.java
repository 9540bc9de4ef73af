package dev.understudy.net.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Verifies a peer's certificates as OpenSSL does for Open vSwitch. The JDK validates the path by RFC 5280. OpenSSL also requires a self-signed root, and
 * checks the validity, strength and purpose of every certificate, including that root. Host names are not compared. Thread-safe.
 *
 * @param trusted the certificates of {@code --ca-cert}
 * @param revocations the lists of {@code --crl}
 */
record Authorities(List<X509Certificate> trusted, SecurityLevel level, Revocations revocations) implements ChainTrust.Check {
    private static final int PATH_LIMIT_CERTIFICATES = 16;

    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final String NAME_CONSTRAINTS = "2.5.29.30";
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String NETSCAPE_TYPE = "2.16.840.1.113730.1.1";
    private static final int NETSCAPE_CLIENT = 0x80;
    private static final int NETSCAPE_SERVER = 0x40;

    // The bits of the key usage extension.
    private static final int DIGITAL_SIGNATURE = 0;
    private static final int KEY_ENCIPHERMENT = 2;
    private static final int KEY_AGREEMENT = 4;
    private static final int KEY_CERT_SIGN = 5;

    @Override
    public void check(X509Certificate[] chain, boolean isClient) throws CertificateException {
        List<X509Certificate> path = path(List.of(chain));
        X509Certificate root = path.getLast();
        if (!trusted.contains(root) || !isSelfIssued(root)) {
            throw Refusal.UNKNOWN_CA.of(chain[0], "needs the CA " + root.getIssuerX500Principal().getName() + ", which is not in the local --ca-cert file");
        }
        for (int i = 0; i < path.size(); i++) {
            X509Certificate certificate = path.get(i);
            checkValidity(certificate);
            level.check(certificate, i == path.size() - 1);
            if (!hasPurpose(certificate, i == 0, isClient)) {
                throw Refusal.WRONG_PURPOSE.of(certificate, "is not meant for a TLS " + (isClient ? "client" : "server") + "; check its key usage");
            }
        }
        validate(path);
        revocations.check(path);
    }

    /** Orders the first certificate and its issuers, as far as they are known. Trusted issuers go first. The result is not verified. */
    List<X509Certificate> path(List<X509Certificate> sent) {
        List<X509Certificate> path = new ArrayList<>(sent.subList(0, 1));
        while (path.size() < PATH_LIMIT_CERTIFICATES && !(isSelfIssued(path.getLast()) && trusted.contains(path.getLast()))) {
            List<X509Certificate> candidates = new ArrayList<>(trusted);
            candidates.addAll(sent.subList(1, Math.min(sent.size(), PATH_LIMIT_CERTIFICATES)));
            candidates.removeAll(path);
            X509Certificate issuer = issuer(path.getLast(), candidates);
            if (issuer == null) {
                break;
            }
            path.add(issuer);
        }
        return path;
    }

    /** During a CA's rotation, several certificates have its name, and some of them may have expired. */
    private static X509Certificate issuer(X509Certificate certificate, List<X509Certificate> candidates) {
        X509Certificate outdated = null;
        for (X509Certificate candidate : candidates) {
            if (TlsKeys.isIssuer(candidate, certificate)) {
                Instant now = Instant.now();
                if (!now.isBefore(candidate.getNotBefore().toInstant()) && !now.isAfter(candidate.getNotAfter().toInstant())) {
                    return candidate;
                }
                outdated = outdated == null ? candidate : outdated;
            }
        }
        return outdated;
    }

    static boolean isSelfIssued(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    private static void checkValidity(X509Certificate certificate) throws CertificateException {
        Instant now = Instant.now();
        if (now.isAfter(certificate.getNotAfter().toInstant())) {
            throw Refusal.EXPIRED.of(certificate, "expired at " + certificate.getNotAfter().toInstant() + "; renew it");
        } else if (now.isBefore(certificate.getNotBefore().toInstant())) {
            throw Refusal.NOT_YET_VALID.of(certificate, "is not valid before " + certificate.getNotBefore().toInstant() + "; check this host's clock");
        }
    }

    private static boolean hasPurpose(X509Certificate certificate, boolean isLeaf, boolean isClient) throws CertificateException {
        List<String> purposes = certificate.getExtendedKeyUsage();
        if (purposes != null && !purposes.contains(isClient ? CLIENT_AUTH : SERVER_AUTH)) {
            return false;
        }
        boolean[] usage = certificate.getKeyUsage();
        if (!isLeaf) {
            return usage == null || usage[KEY_CERT_SIGN];
        }
        byte[] type = certificate.getExtensionValue(NETSCAPE_TYPE);
        return (usage == null || usage[DIGITAL_SIGNATURE] || usage[KEY_AGREEMENT] || !isClient && usage[KEY_ENCIPHERMENT])
                && (type == null || (type[type.length - 1] & (isClient ? NETSCAPE_CLIENT : NETSCAPE_SERVER)) != 0);
    }

    /** The JDK ignores the extensions of a trust anchor, so a root that has constraints is validated as a part of the path. */
    private static void validate(List<X509Certificate> path) throws CertificateException {
        X509Certificate root = path.getLast();
        boolean isUnconstrained = root.getExtensionValue(NAME_CONSTRAINTS) == null && (root.getVersion() == 1
                || root.getBasicConstraints() == Integer.MAX_VALUE || root.getExtensionValue(BASIC_CONSTRAINTS) == null && root.getKeyUsage() != null);
        try {
            PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(root, null)));
            parameters.setRevocationEnabled(false);
            CertPathValidator.getInstance("PKIX").validate(
                    CertificateFactory.getInstance("X.509").generateCertPath(isUnconstrained ? path.subList(0, path.size() - 1) : path), parameters);
        } catch (GeneralSecurityException e) {
            throw Refusal.REJECTED.of(path.getFirst(), "has an invalid chain: " + e.getMessage() + "; inspect it with openssl verify");
        }
    }
}
