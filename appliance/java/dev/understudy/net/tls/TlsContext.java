package dev.understudy.net.tls;

import dev.understudy.net.socket.SystemErrors;
import dev.understudy.net.tls.TlsSettings.TrustAnyone;
import dev.understudy.net.tls.TlsSettings.TrustBootstrap;
import dev.understudy.net.tls.TlsSettings.TrustFile;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.StandardConstants;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Everything that a handshake needs, read from the files that the settings name at one moment. Immutable. */
public final class TlsContext {
    private static final Logger LOG = LoggerFactory.getLogger("stream_ssl");

    static {
        JdkTls.configure();
    }

    private final SSLContext context;
    private final TlsIdentity identity;
    private final X509ExtendedTrustManager trust;
    private final String[] protocols;
    private final String[] suites;
    private final boolean asksClients;
    private final Path bootstrapTo;
    private final TlsSettings settings;
    private final Date notAfter;
    /** Null when nobody names the certificates of servers. */
    private final ServerCertificates servers;

    private TlsContext(TlsIdentity identity, X509ExtendedTrustManager trust, TlsSettings settings, boolean asksClients, Path bootstrapTo, Date notAfter)
            throws GeneralSecurityException {
        this.identity = identity;
        this.trust = trust;
        this.context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {identity}, new TrustManager[] {trust}, null);
        this.protocols = TlsProtocols.parse(settings.protocols());
        this.suites = suites(context, settings);
        this.asksClients = asksClients;
        this.bootstrapTo = bootstrapTo;
        this.settings = settings;
        this.notAfter = notAfter;
        this.servers = settings.serverCertificates() == null ? null : ServerCertificates.parse(settings.serverCertificates());
    }

    /** Thrown when a file cannot be used; the message names it. */
    public static final class UnusableException extends Exception {
        private static final long serialVersionUID = 1L;

        UnusableException(String message) {
            super(message);
        }
    }

    /** Reads the files. */
    public static TlsContext load(TlsSettings settings) throws UnusableException {
        PrivateKey key = read("private key", settings.privateKey(), PemFile::privateKey);
        List<X509Certificate> chain = read("certificate", settings.certificate(), PemFile::certificates);
        checkMatch(settings, key, chain.getFirst());
        Path bootstrapTo = null;
        List<X509Certificate> authorities = List.of();
        X509ExtendedTrustManager trust;
        try {
            switch (settings.trust()) {
                case TrustAnyone anyone -> trust = TlsTrust.anyone(true);
                case TrustBootstrap bootstrap when !Files.exists(bootstrap.path()) -> {
                    bootstrapTo = bootstrap.path();
                    trust = TlsTrust.anyone(false);
                }
                case TrustFile file -> {
                    authorities = authorities(file.path());
                    trust = TlsTrust.vouchedFor(authorities);
                }
                case TrustBootstrap bootstrap -> {
                    authorities = authorities(bootstrap.path());
                    trust = TlsTrust.vouchedFor(authorities);
                }
            }
            TlsIdentity identity = new TlsIdentity(OpenSslProvider.adopt(key), withIssuers(chain, settings, authorities));
            return new TlsContext(identity, trust, settings, !(settings.trust() instanceof TrustAnyone), bootstrapTo,
                    chain.getFirst().getNotAfter());
        } catch (GeneralSecurityException | IOException problem) {
            throw new UnusableException("cannot set up TLS: " + problem.getMessage());
        }
    }

    /**
     * A context that keeps strangers from listening and from changing what is said, and does not say who the other side is: its key was made just now, and
     * any certificate is accepted. For code that makes sure of the other side by other means, bound to the TLS session.
     */
    public static TlsContext unnamed() {
        try {
            TlsSelfSigned made = TlsSelfSigned.make();
            TlsIdentity identity = new TlsIdentity(made.key(), new X509Certificate[] {made.certificate()});
            return new TlsContext(identity, TlsTrust.anyone(true), TlsSettings.NONE, false, null, made.certificate().getNotAfter());
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("this JVM cannot do TLS: " + impossible.getMessage(), impossible);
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

    private static List<X509Certificate> authorities(Path path) throws UnusableException {
        return read("CA certificate", path, PemFile::certificates);
    }

    private interface Reading<T> {
        T read(Path path) throws IOException, GeneralSecurityException;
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

    /** A key that is not the certificate's would fail every handshake; between two renamings of a rotation it is also what one sees. */
    private static void checkMatch(TlsSettings settings, PrivateKey key, X509Certificate certificate) throws UnusableException {
        if (!TlsKeys.match(key, certificate)) {
            throw new UnusableException("private key " + settings.privateKey() + " does not match certificate "
                    + settings.certificate());
        }
    }

    /** Our chain with what helps the other side to verify or bootstrap: the certificates that we were told to send, else our issuers. */
    private static X509Certificate[] withIssuers(List<X509Certificate> chain, TlsSettings settings,
            List<X509Certificate> authorities) throws UnusableException {
        Set<X509Certificate> sent = new LinkedHashSet<>(chain);
        if (settings.peerCaCertificate() != null) {
            sent.addAll(read("peer CA certificate", settings.peerCaCertificate(), PemFile::certificates));
        } else {
            X509Certificate last = chain.getLast();
            for (boolean found = true; found && !isSelfSigned(last); ) {
                found = false;
                for (X509Certificate authority : authorities) {
                    if (authority.getSubjectX500Principal().equals(last.getIssuerX500Principal()) && sent.add(authority)) {
                        last = authority;
                        found = true;
                        break;
                    }
                }
            }
        }
        return sent.toArray(X509Certificate[]::new);
    }

    static boolean isSelfSigned(X509Certificate certificate) {
        if (!certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(certificate.getPublicKey());
            return true;
        } catch (GeneralSecurityException signedByAnother) {
            return false;
        }
    }

    private static String[] suites(SSLContext context, TlsSettings settings) {
        if (settings.ciphers() == null && settings.cipherSuites() == null) {
            return null;
        }
        Set<String> supported = Set.of(context.getSupportedSSLParameters().getCipherSuites());
        List<String> standard = Arrays.asList(context.getDefaultSSLParameters().getCipherSuites());
        List<String> chosen = new ArrayList<>();
        List<String> tls13 = settings.cipherSuites() == null ? List.of() : TlsCiphers.tls13(settings.cipherSuites(), supported);
        chosen.addAll(tls13.isEmpty() ? standard.stream().filter(TlsCiphers::isTls13).toList() : tls13);
        List<String> tls12 = settings.ciphers() == null ? List.of() : TlsCiphers.tls12(settings.ciphers(), supported);
        if (settings.ciphers() != null && tls12.isEmpty()) {
            LOG.error("SSL_CTX_set_cipher_list: no cipher match in \"{}\"", settings.ciphers());
        }
        chosen.addAll(tls12.isEmpty() ? standard.stream().filter(name -> !TlsCiphers.isTls13(name)).toList() : tls12);
        return chosen.toArray(String[]::new);
    }

    TlsIdentity identity() {
        return identity;
    }

    X509ExtendedTrustManager trust() {
        return trust;
    }

    /** When our certificate ends to be valid. */
    Date notAfter() {
        return notAfter;
    }

    /** Whether a CA vouches for the certificates that are accepted, of clients and servers. */
    boolean verifies() {
        return asksClients && bootstrapTo == null;
    }

    /**
     * What a certificate that was accepted says about who is a server.
     *
     * @param certificate null when none was shown
     */
    public ServerProof serverProof(X509Certificate certificate) {
        return servers == null ? ServerProof.NONE : servers.proof(verifies() ? certificate : null);
    }

    /**
     * The common name of whom a certificate was made for; null when it has none.
     *
     * @param certificate null when none was shown
     */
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

    /** What named the files. */
    public TlsSettings settings() {
        return settings;
    }

    /** One side of a handshake that a client has begun. */
    public SSLEngine serverEngine() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(serverParameters(engine.getSSLParameters()));
        return engine;
    }

    /** The same for code that makes sure of its clients by other means too: whoever shows no certificate is let in; one that is shown must be good. */
    public SSLEngine lenientServerEngine() {
        SSLEngine engine = serverEngine();
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setWantClientAuth(verifies());
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** One side of a handshake with {@code host}, which was connected to by that name or address. */
    public SSLEngine clientEngine(String host) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        engine.setSSLParameters(clientParameters(engine.getSSLParameters(), host));
        return engine;
    }

    /**
     * Puts TLS over a connected socket, for code that waits: the handshake is the caller's. Closing it closes the socket.
     *
     * @param host what was connected to, by name or by address; null when the other side connected to us, and is the TLS client
     */
    public SSLSocket socket(Socket socket, String host) throws IOException {
        SSLSocket secured = (SSLSocket) context.getSocketFactory().createSocket(socket, host, socket.getPort(), true);
        secured.setUseClientMode(host != null);
        SSLParameters parameters = secured.getSSLParameters();
        secured.setSSLParameters(host == null ? serverParameters(parameters) : clientParameters(parameters, host));
        return secured;
    }

    private SSLParameters serverParameters(SSLParameters parameters) {
        restrict(parameters).setNeedClientAuth(asksClients);
        return parameters;
    }

    private SSLParameters clientParameters(SSLParameters parameters, String host) {
        restrict(parameters);
        String name = settings.serverNameFor(host);
        if (name != null) {
            // Sent as given, as OpenSSL does. The JDK's class for host names refuses an underscore and a trailing dot.
            parameters.setServerNames(List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, name.getBytes(StandardCharsets.UTF_8)) { }));
        }
        return parameters;
    }

    private SSLParameters restrict(SSLParameters parameters) {
        parameters.setProtocols(protocols);
        if (suites != null) {
            parameters.setCipherSuites(suites);
            parameters.setUseCipherSuitesOrder(true);
        }
        return parameters;
    }
}
