package dev.understudy.net.tls;

import dev.understudy.net.socket.SystemErrors;
import dev.understudy.net.tls.TlsSettings.TrustAnyone;
import dev.understudy.net.tls.TlsSettings.TrustBootstrap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Everything that a handshake needs, read from the files that the settings name at one moment. Thread-safe. */
public final class TlsContext {
    private static final Logger LOG = LoggerFactory.getLogger("stream_ssl");
    private static final ChainTrust.Check ANYONE = (_, _) -> { };

    static {
        TlsProperties.set();
    }

    private final TlsIdentity identity;
    private final Authorities authorities;
    private final Path bootstrapTo;
    private final TlsEngines.Settings engineSettings;
    private final String nativeObstacle;
    private final TlsEngines engines;
    private final ChainTrust.Check memberCheck;

    /** Null when the certificates of servers are not named. */
    private final ServerCertificates servers;

    private TlsEngines memberEngines;

    /** Thrown when a file cannot be used; the message names it. */
    public static final class UnusableException extends Exception {
        private static final long serialVersionUID = 1L;

        UnusableException(String message) {
            super(message);
        }
    }

    private interface Reading<T> {
        T read(Path path) throws IOException, GeneralSecurityException;
    }

    /** @param earlier replaces the files of our key and certificates; or null */
    private TlsContext(TlsSettings settings, RevocationWatch watch, TlsIdentity earlier) throws UnusableException {
        PrivateKey key = earlier != null ? earlier.getPrivateKey(null) : read("private key", settings.privateKey(), PemFile::privateKey);
        List<X509Certificate> chain = earlier != null ? List.of(earlier.getCertificateChain(null))
                : read("certificate", settings.certificate(), PemFile::certificates);
        if (!TlsKeys.match(key, chain.getFirst())) {
            throw new UnusableException("private key " + settings.privateKey() + " does not match certificate " + settings.certificate());
        }
        bootstrapTo = missingAuthority(settings);
        authorities = readAuthorities(settings, bootstrapTo == null ? settings.trustPath() : null, chain);
        requireStrong(settings, chain.getFirst());

        // The issuers help the peer to verify the certificate, or to bootstrap its CA.
        Set<X509Certificate> sent = new LinkedHashSet<>(chain);
        sent.addAll(settings.peerCaCertificate() == null || earlier != null ? authorities.path(List.of(chain.getLast()))
                : read("peer CA certificate", settings.peerCaCertificate(), PemFile::certificates));
        identity = new TlsIdentity(key, sent.toArray(X509Certificate[]::new));

        ChainTrust.Check check = watch.guard(bootstrapTo != null ? TlsContext::refuseClients : verifies() ? authorities : ANYONE);
        servers = settings.serverCertificates() == null ? null : ServerCertificates.parse(settings.serverCertificates());
        memberCheck = servers == null ? check : new StrangerFilter(check, servers, verifies());
        List<String> suites = TlsCiphers.select(settings, TlsEngines.jdkSuites());
        engineSettings = new TlsEngines.Settings(TlsProtocols.parse(settings.protocols()), suites, !(settings.trust() instanceof TrustAnyone),
                settings::serverNameFor, (connection, peer) -> settings.crl() == null || watch.add(connection, peer, authorities));
        nativeObstacle = NativeTls.obstacle(Stream.concat(sent.stream(), authorities.trusted().stream()).toList(), suites);
        engines = new TlsEngines(identity, new ChainTrust(check), engineSettings, nativeObstacle == null);
    }

    /** Reads the files, for a program that never reads them again. */
    public static TlsContext load(TlsSettings settings) throws UnusableException {
        return load(settings, new RevocationWatch());
    }

    /** Reads the files, and closes the connections that they revoke. */
    static TlsContext load(TlsSettings settings, RevocationWatch watch) throws UnusableException {
        return load(settings, watch, null);
    }

    private static TlsContext load(TlsSettings settings, RevocationWatch watch, TlsIdentity earlier) throws UnusableException {
        try {
            TlsContext context = new TlsContext(settings, watch, earlier);
            watch.enforce(context.authorities);
            return context;
        } catch (RuntimeException e) {
            throw new UnusableException("cannot set up TLS with " + settings.certificate() + ": " + e.getMessage());
        }
    }

    /** Keeps our key and certificates, and takes all else from the settings. */
    TlsContext withSameIdentity(TlsSettings settings, RevocationWatch watch) throws UnusableException {
        return load(settings, watch, identity);
    }

    /** Keeps our key and certificates, and rereads only the CAs and revocation lists. Returns this context if they have not changed. */
    TlsContext withCurrentAuthorities(TlsSettings settings, RevocationWatch watch) throws UnusableException {
        Authorities now = readAuthorities(settings, missingAuthority(settings) == null ? settings.trustPath() : null,
                List.of(identity.getCertificateChain(null)));
        boolean isSame = now.trusted().equals(authorities.trusted()) && now.revocations().lists().equals(revocations().lists());
        return isSame ? this : load(settings, watch, identity);
    }

    private static Path missingAuthority(TlsSettings settings) {
        return settings.trust() instanceof TrustBootstrap bootstrap && !Files.exists(bootstrap.path()) ? bootstrap.path() : null;
    }

    /** @param file null if no CA is trusted */
    private static Authorities readAuthorities(TlsSettings settings, Path file, List<X509Certificate> own) throws UnusableException {
        List<X509Certificate> trusted = file == null ? List.of() : read("CA certificate", file, PemFile::certificates);
        if (file != null && trusted.stream().noneMatch(Authorities::isSelfIssued)) {
            throw new UnusableException("CA certificate " + file + " cannot verify peers, because it lacks the root CA; add the certificate of "
                    + trusted.getLast().getIssuerX500Principal().getName());
        } else if (settings.crl() != null && settings.trust() instanceof TrustAnyone) {
            throw new UnusableException("--crl needs a CA certificate, but --ca-cert is none; change one of these options, and restart");
        }
        List<X509CRL> lists = settings.crl() == null || file == null ? List.of() : read("revocation list", settings.crl(), PemFile::revocationLists);
        Revocations revocations = Revocations.of(lists, Stream.concat(trusted.stream(), own.stream()).toList());
        // One known signer shows that this is the right file. The list of a CA that was just removed may still be in it.
        if (!lists.isEmpty() && revocations.signers().isEmpty()) {
            throw new UnusableException("revocation list " + settings.crl() + " is not signed by any certificate in " + file);
        }
        return new Authorities(trusted, SecurityLevel.of(settings.ciphers()), revocations);
    }

    private void requireStrong(TlsSettings settings, X509Certificate own) throws UnusableException {
        try {
            authorities.level().check(own, Authorities.isSelfIssued(own));
        } catch (CertificateException weak) {
            throw new UnusableException("cannot use " + settings.certificate() + ": " + weak.getMessage());
        }
    }

    private static void refuseClients(X509Certificate[] chain, boolean isClient) throws CertificateException {
        if (isClient) {
            throw Refusal.UNKNOWN_CA.of(chain[0], "cannot be verified because there is no CA certificate yet; copy one to the --bootstrap-ca-cert file");
        }
    }

    private static <T> T read(String what, Path path, Reading<T> reading) throws UnusableException {
        try {
            return reading.read(path);
        } catch (IOException problem) {
            throw new UnusableException("cannot read " + what + " " + path + ": " + SystemErrors.text(problem));
        } catch (GeneralSecurityException problem) {
            throw new UnusableException("cannot read " + what + " " + path + ": " + problem.getMessage());
        }
    }

    /** Whether the settings name all that TLS needs; what is missing is logged. */
    public static boolean isComplete(TlsSettings settings) {
        if (settings.privateKey() == null) {
            LOG.error("Private key must be configured to use SSL/TLS");
        }
        if (settings.certificate() == null) {
            LOG.error("Certificate must be configured to use SSL/TLS");
        }
        if (settings.trust() == null) {
            LOG.error("CA certificate must be configured to use SSL/TLS");
        }
        return settings.isComplete();
    }

    public TlsEngines engines() {
        return engines;
    }

    /** For the members of a cluster, who also need a name of {@code --ssl-server-certificates}. */
    synchronized TlsEngines memberEngines() {
        if (memberEngines == null) {
            memberEngines = servers == null ? engines : new TlsEngines(identity, new ChainTrust(memberCheck), engineSettings, nativeObstacle == null);
        }
        return memberEngines;
    }

    /** Why the JDK makes all engines; or null. */
    String nativeObstacle() {
        return nativeObstacle;
    }

    /** When our certificate expires. */
    Date notAfter() {
        return identity.getCertificateChain(null)[0].getNotAfter();
    }

    /** The certificates whose expiry would end all handshakes: our chain, with the latest renewal of each CA, and the CA that lasts longest. */
    public List<X509Certificate> vitalCertificates() {
        Comparator<X509Certificate> byExpiry = Comparator.comparing(X509Certificate::getNotAfter);
        List<X509Certificate> trusted = authorities.trusted();
        return Stream.concat(Stream.of(identity.getCertificateChain(null)).map(sent -> trusted.stream()
                .filter(renewed -> renewed.getPublicKey().equals(sent.getPublicKey())).max(byExpiry).orElse(sent)), trusted.stream().max(byExpiry).stream())
                .distinct().toList();
    }

    /** The trusted CAs, without those that have a renewal in the file. */
    public List<X509Certificate> currentAuthorities() {
        List<X509Certificate> trusted = authorities.trusted();
        return trusted.stream().filter(one -> trusted.stream()
                .noneMatch(other -> other.getPublicKey().equals(one.getPublicKey())
                        && other.getNotAfter().toInstant().isAfter(one.getNotAfter().toInstant()))).toList();
    }

    public Revocations revocations() {
        return authorities.revocations();
    }

    /** Equal on servers that trust the same CAs and have the same revocation lists, in any order. */
    public String trustFingerprint() {
        return Integer.toHexString(Stream.concat(currentAuthorities().stream().map(X509Certificate::getSignature),
                revocations().lists().stream().map(X509CRL::getSignature)).mapToInt(Arrays::hashCode).distinct().sum());
    }

    /** Why a peer with the same settings would refuse our chain, apart from its expiry; or null. */
    public String chainFault() {
        List<X509Certificate> path = authorities.path(List.of(identity.getCertificateChain(null)));
        try {
            for (X509Certificate certificate : path) {
                authorities.level().check(certificate, Authorities.isSelfIssued(certificate));
            }
            revocations().check(path);
            return null;
        } catch (CertificateException fault) {
            return fault.getMessage();
        }
    }

    /** Whether a CA vouches for the certificates that are accepted. */
    public boolean verifies() {
        return !authorities.trusted().isEmpty();
    }

    /** @param certificate an accepted one; null when none was shown */
    public ServerProof serverProof(X509Certificate certificate) {
        return servers == null ? ServerProof.NONE : servers.proof(verifies() ? certificate : null);
    }

    /** Null without a certificate, or if its subject has no common name. */
    public static String commonName(X509Certificate certificate) {
        return certificate == null ? null : TlsKeys.commonName(certificate);
    }

    /** Whether the settings name the certificates of servers, and ours is none of them. */
    boolean isStranger() {
        return servers != null && servers.proof(identity.getCertificateChain(null)[0]).isStranger();
    }

    /** Where the CA certificate of the first server is to be written; null when there is a CA already or none is needed. */
    public Path bootstrapTo() {
        return bootstrapTo;
    }
}
