package dev.understudy.net.tls;

import io.netty.handler.ssl.OpenSslSession;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedKeyManager;

/** Our one private key and certificate chain, presented whoever asks: the field's CAs are private, so there is nothing to choose. */
final class TlsIdentity extends X509ExtendedKeyManager {
    private static final String ALIAS = "identity";

    private final PrivateKey key;
    private final X509Certificate[] chain;

    TlsIdentity(PrivateKey key, X509Certificate[] chain) {
        this.key = key;
        this.chain = chain;
    }

    private String aliasFor(String... keyTypes) {
        String ours = chain[0].getPublicKey().getAlgorithm();
        for (String keyType : keyTypes) {
            if (keyType.equals(ours) || keyType.startsWith("EC") && "EC".equals(ours)) {
                return ALIAS;
            }
        }
        return null;
    }

    private String[] aliasesFor(String keyType) {
        String alias = aliasFor(keyType);
        return alias == null ? null : new String[] {alias};
    }

    /**
     * Keeps a session out of the JDK's cache, which cannot be turned off. A TLS 1.2 client could resume it for a day, even after its certificate has expired.
     * The choice of a key is the one callback that every server handshake makes.
     */
    private static void preventResumption(SSLSession handshake) {
        if (handshake != null && !(handshake instanceof OpenSslSession)) {
            handshake.invalidate();
        }
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        preventResumption(engine == null ? null : engine.getHandshakeSession());
        return aliasFor(keyType);
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return aliasFor(keyTypes);
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        preventResumption(socket instanceof SSLSocket secured ? secured.getHandshakeSession() : null);
        return aliasFor(keyType);
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return aliasFor(keyTypes);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return aliasesFor(keyType);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return aliasesFor(keyType);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain;
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }
}
