package dev.understudy.net.tls;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.DSAKey;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.PSSParameterSpec;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** OpenSSL's {@code @SECLEVEL}: the least strength of keys and signatures. See SSL_CTX_set_security_level(3). */
record SecurityLevel(int level) {
    private static final int DEFAULT_LEVEL = 2;
    private static final List<Integer> LEAST_BITS = List.of(0, 80, 112, 128, 192, 256);
    private static final Pattern COMMAND = Pattern.compile(".*@SECLEVEL=([0-5])(?![^:, ;!@])");
    private static final String HINT = "; replace it with a stronger one, or set a lower @SECLEVEL in --ssl-ciphers";

    /** The first name that an algorithm's name contains gives its strength. Broken hashes such as SHA-1 count for nothing. */
    private static final List<Map.Entry<String, Integer>> NAME_BITS = List.of(Map.entry("224", 112), Map.entry("256", 128), Map.entry("384", 192),
            Map.entry("512", 256), Map.entry("Ed25519", 128), Map.entry("Ed448", 224));

    /** @param ciphers the value of {@code --ssl-ciphers}, or null */
    static SecurityLevel of(String ciphers) {
        Matcher last = COMMAND.matcher(ciphers == null ? "" : ciphers);
        return new SecurityLevel(last.lookingAt() ? Integer.parseInt(last.group(1)) : DEFAULT_LEVEL);
    }

    int leastBits() {
        return LEAST_BITS.get(level);
    }

    /** @param isRoot whether the certificate is trusted as it is, so that its own signature proves nothing */
    void check(X509Certificate certificate, boolean isRoot) throws CertificateException {
        if (bits(certificate.getPublicKey()) < leastBits()) {
            throw Refusal.REJECTED.of(certificate, "has a key that is too small for @SECLEVEL=" + level + HINT);
        } else if (!isRoot && bits(hash(certificate)) < leastBits()) {
            throw Refusal.REJECTED.of(certificate, "is signed with " + hash(certificate) + ", which is too weak for @SECLEVEL=" + level + HINT);
        }
    }

    private static int bits(PublicKey key) {
        return switch (key) {
            case RSAKey rsa -> modulusStrength(rsa.getModulus().bitLength());
            case DSAKey dsa -> modulusStrength(dsa.getParams().getP().bitLength());
            case ECKey curve -> curve.getParams().getOrder().bitLength() / 2;
            case EdECKey edwards -> bits(edwards.getParams().getName());
            default -> 0;
        };
    }

    /** The estimate of NIST SP 800-56B, appendix D, to the nearest multiple of eight. */
    private static int modulusStrength(int lengthBits) {
        double logarithm = lengthBits * Math.log(2);
        double bits = (1.923 * Math.cbrt(logarithm * Math.pow(Math.log(logarithm), 2)) - 4.69) / Math.log(2);
        return (int) Math.round(bits / Byte.SIZE) * Byte.SIZE;
    }

    private static int bits(String algorithm) {
        for (Map.Entry<String, Integer> known : NAME_BITS) {
            if (algorithm.contains(known.getKey())) {
                return known.getValue();
            }
        }
        return 0;
    }

    private static String hash(X509Certificate certificate) throws CertificateException {
        String algorithm = certificate.getSigAlgName();
        if (!algorithm.equals("RSASSA-PSS") || certificate.getSigAlgParams() == null) {
            return algorithm;
        }
        try {
            AlgorithmParameters parameters = AlgorithmParameters.getInstance(algorithm);
            parameters.init(certificate.getSigAlgParams());
            return parameters.getParameterSpec(PSSParameterSpec.class).getDigestAlgorithm();
        } catch (GeneralSecurityException | IOException e) {
            throw new CertificateException(e);
        }
    }
}
