package dev.understudy.net.rpc;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;

/** The least that is a certificate: an Ed25519 key, signed with itself, valid for ever (RFC 5280, section 4.1; version 1, so without extensions). */
final class BareCertificate {
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OBJECT_IDENTIFIER = 0x06;
    private static final int UTF8_STRING = 0x0c;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;

    /** 1.3.101.112 (RFC 8410). */
    private static final byte[] ED25519 = {0x2b, 0x65, 0x70};
    /** 2.5.4.3. */
    private static final byte[] COMMON_NAME = {0x55, 0x04, 0x03};

    private BareCertificate() {}

    static byte[] of(KeyPair pair) throws GeneralSecurityException {
        byte[] algorithm = element(SEQUENCE, element(OBJECT_IDENTIFIER, ED25519));
        byte[] name = element(SEQUENCE, element(SET, element(SEQUENCE, element(OBJECT_IDENTIFIER, COMMON_NAME), text(UTF8_STRING, "voter"))));
        byte[] validity = element(SEQUENCE, text(UTC_TIME, "700101000000Z"), text(GENERALIZED_TIME, "99991231235959Z"));
        byte[] content = element(SEQUENCE, element(INTEGER, new byte[] {1}), algorithm, name, validity, name, pair.getPublic().getEncoded());
        Signature signer = Signature.getInstance("Ed25519");
        signer.initSign(pair.getPrivate());
        signer.update(content);
        return element(SEQUENCE, content, algorithm, element(BIT_STRING, new byte[] {0}, signer.sign()));
    }

    private static byte[] text(int tag, String text) {
        return element(tag, text.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] element(int tag, byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(length + 4);
        out.write(tag);
        if (length >= 0x100) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length >= 0x80) {
            out.write(0x81);
        }
        out.write(length);
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }
}
