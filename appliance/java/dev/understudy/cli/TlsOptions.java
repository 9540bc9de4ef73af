package dev.understudy.cli;

import dev.understudy.net.tls.TlsSettings;
import java.nio.file.Path;
import java.util.List;

/** What the options say about TLS: names of files as given, or {@code db:DB,TABLE,COLUMN} where the program allows that. */
public final class TlsOptions {
    private String privateKey;
    private String certificate;
    private String caCert;
    private boolean bootstrap;
    private String peerCaCert;
    private String protocols;
    private String ciphers;
    private String ciphersuites;
    private String serverName;
    private String crl;

    /** All options of TLS. */
    public List<Option> options() {
        return List.of(
                Option.required("bootstrap-ca-cert", value -> setCaCert(value, true)),
                Option.required("peer-ca-cert", value -> peerCaCert = value),
                Option.required("private-key", 'p', value -> privateKey = value),
                Option.required("certificate", 'c', value -> certificate = value),
                Option.required("ca-cert", 'C', value -> setCaCert(value, false)),
                Option.required("crl", this::setCrl).yielding(),
                Option.required("ssl-protocols", value -> protocols = value),
                Option.required("ssl-ciphers", value -> ciphers = value),
                Option.required("ssl-ciphersuites", value -> ciphersuites = value),
                Option.required("ssl-server-name", value -> serverName = value));
    }

    private void setCaCert(String name, boolean learn) {
        caCert = name;
        bootstrap = learn;
    }

    private void setCrl(String name) {
        if (name.isEmpty() || name.startsWith("db:")) {
            throw new FatalException("--crl needs the name of a file" + (name.isEmpty() ? "" : "; it cannot be read from the database (db:)"));
        }
        crl = name;
    }

    /** The file of certificate revocation lists, or null. */
    public String crl() {
        return crl;
    }

    /** The private key, or null. */
    public String privateKey() {
        return privateKey;
    }

    /** The certificate of the private key, or null. */
    public String certificate() {
        return certificate;
    }

    /** The certificates that sign those of others, {@code none}, or null. */
    public String caCert() {
        return caCert;
    }

    /** Whether {@link #caCert} may be learnt from the first connection. */
    public boolean bootstrap() {
        return bootstrap;
    }

    /** Further certificates to send, or null. */
    public String peerCaCert() {
        return peerCaCert;
    }

    /** Versions of TLS to offer, or null. */
    public String protocols() {
        return protocols;
    }

    /** Ciphers of TLS 1.2, or null. */
    public String ciphers() {
        return ciphers;
    }

    /** Cipher suites of TLS 1.3, or null. */
    public String ciphersuites() {
        return ciphersuites;
    }

    /** The name to ask for when connecting, or null. */
    public String serverName() {
        return serverName;
    }

    /** What the options say to a program that reads its files once, relative to where it was started. */
    public TlsSettings settings() {
        return new TlsSettings(path(privateKey), path(certificate), trust(), path(peerCaCert), protocols, ciphers, ciphersuites, serverName, null, path(crl));
    }

    private TlsSettings.Trust trust() {
        if (caCert == null) {
            return null;
        }
        return bootstrap ? new TlsSettings.TrustBootstrap(path(caCert)) : TlsSettings.trust(caCert);
    }

    private static Path path(String name) {
        return name == null ? null : Path.of(name).toAbsolutePath();
    }
}
