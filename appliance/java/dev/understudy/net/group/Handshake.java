package dev.understudy.net.group;

import dev.understudy.net.tls.TlsEngines;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLSocket;

/**
 * How every connection between members begins. First TLS: with the server's own certificates when it has some, else with a key made for this process
 * that proves nothing. Then both sides prove that they know the group's secret: with a MAC over keying material that only the two ends of this
 * TLS session can compute (RFC 5705, RFC 8446 section 7.5). Somebody in the middle has two sessions with different material, so a proof
 * cannot be passed on, nor used again. The side that connected proves first; a wrong proof gets an empty answer.
 * Nothing that arrives before the proof is looked at beyond its length.
 */
final class Handshake {
    private static final String EXPORTER_LABEL = "EXPORTER-understudy-group";
    private static final int BINDING_BYTES = 32;
    private static final String GREETS = "understudy group greeting";
    private static final String ANSWERS = "understudy group answer";

    private final Secret secret;
    private final Supplier<TlsEngines> tls;

    Handshake(Secret secret, Supplier<TlsEngines> tls) {
        this.secret = secret;
        this.tls = tls;
    }

    /** The other side does not know the secret, or ours is another. */
    static final class StrangerException extends IOException {
        private static final long serialVersionUID = 1L;

        StrangerException(String message) {
            super(message);
        }
    }

    /** A connection whose other side is a member. */
    record Opened(SSLSocket socket, GreetingAnswer answer) {
    }

    /** As the side that connected. Blocks until it is done; whoever closes the socket ends it. */
    Opened dial(Socket socket, Greeting greeting) throws IOException {
        SSLSocket secured = engines().handshake(socket, socket.getInetAddress().getHostAddress());
        byte[] binding = binding(secured);
        DataOutputStream out = new DataOutputStream(secured.getOutputStream());
        write(out, greeting.encode(), GREETS, binding);
        byte[] text;
        try {
            text = read(new DataInputStream(secured.getInputStream()), GreetingAnswer.LIMIT_BYTES, ANSWERS, binding);
        } catch (EOFException closed) {
            throw new IOException("it closed the connection without an answer; if this repeats, compare the releases of both members", closed);
        }
        return new Opened(secured, GreetingAnswer.decode(text));
    }

    /** As the side that was connected to; {@code answering} is asked only when the other side has proved that it is a member. */
    SSLSocket accept(Socket socket, Function<Greeting, GreetingAnswer> answering) throws IOException {
        SSLSocket secured = engines().handshake(socket, null);
        byte[] binding = binding(secured);
        byte[] text;
        try {
            text = read(new DataInputStream(secured.getInputStream()), Greeting.LIMIT_BYTES, GREETS, binding);
        } catch (StrangerException e) {
            // Lets the other side tell a wrong secret from a broken connection.
            secured.getOutputStream().write(new byte[Short.BYTES + Secret.PROOF_BYTES]);
            throw e;
        }
        GreetingAnswer answer = answering.apply(Greeting.decode(text));
        write(new DataOutputStream(secured.getOutputStream()), answer.encode(), ANSWERS, binding);
        return secured;
    }

    private TlsEngines engines() throws IOException {
        return Optional.ofNullable(tls.get()).orElseThrow(
                () -> new IOException("this server's own TLS files are unusable; correct its private key and certificates"));
    }

    private static byte[] binding(SSLSocket socket) throws IOException {
        return ((ExtendedSSLSession) socket.getSession()).exportKeyingMaterialData(EXPORTER_LABEL, null, BINDING_BYTES);
    }

    private void write(DataOutputStream out, byte[] text, String label, byte[] binding) throws IOException {
        byte[] proof = secret.proof(label, binding, text);
        byte[] all = new byte[Short.BYTES + text.length + proof.length];
        all[0] = (byte) (text.length >> Byte.SIZE);
        all[1] = (byte) text.length;
        System.arraycopy(text, 0, all, Short.BYTES, text.length);
        System.arraycopy(proof, 0, all, Short.BYTES + text.length, proof.length);
        out.write(all);
        out.flush();
    }

    private byte[] read(DataInputStream in, int limit, String label, byte[] binding) throws IOException {
        int length = in.readUnsignedShort();
        if (length > limit) {
            throw new StrangerException("it does not use Understudy's group protocol; only members may use the ports in --group");
        }
        byte[] text = in.readNBytes(length);
        byte[] proof = new byte[Secret.PROOF_BYTES];
        in.readFully(proof);
        if (!secret.accepts(proof, label, binding, text)) {
            throw new StrangerException((length == 0 ? "it does not accept this server's secret" : "it does not know the secret")
                    + "; give all members the same --group-secret");
        }
        return text;
    }
}
