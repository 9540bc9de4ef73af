package dev.understudy.bench;

import dev.understudy.support.Certificates;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A certificate for each hypervisor, so that RBAC can tell them apart. They are copies of one certificate with other digits in the name, signed
 * again: thousands of runs of openssl would take minutes. Sessions are never resumed, as with Open vSwitch's clients.
 *
 * <p>The servers and the CA have RSA keys, as from ovs-pki. The hypervisors have a P-256 key: it costs a server slightly more to verify, but RSA signatures
 * would make the generator the bottleneck of a storm.
 */
final class FleetCertificates extends X509ExtendedKeyManager {
    private static final String MODEL = FleetCloud.chassisName(0);

    private final Certificates files;
    private final PrivateKey key;
    private final X509Certificate[] certificates;
    private final SslContext context;
    private final Map<SSLEngine, Integer> hypervisors = new WeakHashMap<>();

    FleetCertificates(Path directory, int count) throws IOException {
        files = Certificates.makeWithRsa(directory);
        files.signWithEcKey(MODEL);
        try {
            key = readKey(MODEL, "EC");
            certificates = new X509Certificate[count];
            X509Certificate model = parse(Files.readAllBytes(files.certificate(MODEL)));
            PrivateKey authority = readKey("authority", "RSA");
            for (int i = 0; i < count; i++) {
                certificates[i] = rename(model, FleetCloud.chassisName(i), authority);
            }
            // Real clients calculate on their own machines. With the JDK's engine the generator would take more CPU time than the server.
            context = SslContextBuilder.forClient().sslProvider(SslProvider.OPENSSL).keyManager(this).trustManager(files.authority().toFile())
                    .endpointIdentificationAlgorithm(null).option(OpenSslContextOption.GROUPS, new String[] {"x25519"}).build();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private PrivateKey readKey(String name, String algorithm) throws IOException, GeneralSecurityException {
        byte[] encoded = Base64.getMimeDecoder().decode(Files.readString(files.key(name)).replaceAll("-----[A-Z ]+-----", ""));
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
    }

    private static X509Certificate parse(byte[] bytes) throws GeneralSecurityException {
        return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(bytes));
    }

    /** The signature is the last part of the encoding, and keeps its length. */
    private static X509Certificate rename(X509Certificate model, String name, PrivateKey authority) throws GeneralSecurityException {
        Signature signer = Signature.getInstance(model.getSigAlgName());
        signer.initSign(authority);
        signer.update(rename(model.getTBSCertificate(), name));
        byte[] signature = signer.sign();
        byte[] encoded = rename(model.getEncoded(), name);
        System.arraycopy(signature, 0, encoded, encoded.length - signature.length, signature.length);
        return parse(encoded);
    }

    private static byte[] rename(byte[] encoded, String name) {
        return new String(encoded, StandardCharsets.ISO_8859_1).replace(MODEL, name).getBytes(StandardCharsets.ISO_8859_1);
    }

    List<String> serverOptions() {
        return files.options("server");
    }

    SSLEngine engine(int hypervisor) throws IOException {
        SSLEngine engine = context.newEngine(ByteBufAllocator.DEFAULT);
        hypervisors.put(engine, hypervisor);
        engine.beginHandshake();
        return engine;
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return List.of(keyTypes).contains("EC") ? hypervisors.get(engine).toString() : null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return new X509Certificate[] {certificates[Integer.parseInt(alias)]};
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return null;
    }
}
