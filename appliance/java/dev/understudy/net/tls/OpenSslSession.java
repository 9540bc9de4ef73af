package dev.understudy.net.tls;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLException;

/**
 * The client side of one TLS connection, by the system's OpenSSL. A short command uses it because the first handshake of the JDK costs several times as
 * much CPU time as the rest of the command. It covers only the usual settings: a key, a certificate and a CA certificate.
 *
 * <p>It does no I/O and never blocks: the caller moves the records with {@link #feed} and {@link #drain}. Thread-safe.
 */
public final class OpenSslSession implements AutoCloseable {
    /** The size of the buffer through which all bytes pass. */
    public static final int BUFFER_BYTES = 64 << 10;

    // Constants of OpenSSL's headers.
    private static final int FILETYPE_PEM = 1;
    private static final int VERIFY_PEER = 1;
    private static final int ERROR_WANT_READ = 2;
    private static final int ERROR_ZERO_RETURN = 6;
    private static final int CTRL_SET_TLSEXT_HOSTNAME = 55;
    private static final int CTRL_SET_MIN_PROTO_VERSION = 123;
    private static final int CTRL_GET_MIN_PROTO_VERSION = 130;
    private static final int TLS1_2_VERSION = 0x0303;
    private static final long OP_NO_RENEGOTIATION = 1L << 30;

    private static final int NAME_LIMIT_CHARACTERS = 255;

    /** Open vSwitch's default. */
    private static final int LEAST_SECURITY_LEVEL = 2;

    private final OpenSsl openssl;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final long address = MemorySegment.ofBuffer(buffer).address();
    private long input;
    private long output;
    /** Zero once it has been freed, together with both queues. */
    private long ssl;

    private OpenSslSession(OpenSsl openssl) {
        this.openssl = openssl;
    }

    /**
     * Reads the files, and prepares a handshake with a host.
     *
     * @return null when the settings are not the usual ones, the system has no OpenSSL 3, or that cannot use the files; nothing has been logged
     */
    public static OpenSslSession open(TlsSettings settings, String host) {
        OpenSsl openssl = covers(settings) ? OpenSsl.load() : null;
        long context = openssl == null ? 0 : openssl.call("SSL_CTX_new", openssl.call("TLS_client_method"));
        if (context == 0) {
            return null;
        }
        try {
            restrict(openssl, context);
            OpenSslSession session = new OpenSslSession(openssl);
            if (session.readFiles(context, settings) && session.begin(context, settings.serverNameFor(host))) {
                return session;
            }
            session.close();
            return null;
        } finally {
            openssl.call("SSL_CTX_free", context);
        }
    }

    /** Whether the settings are the usual ones. Only regular files will do: the JDK may have to read them again. */
    public static boolean covers(TlsSettings settings) {
        for (Path file : new Path[] {settings.privateKey(), settings.certificate(), settings.trustPath()}) {
            if (file == null || !Files.isRegularFile(file)) {
                return false;
            }
        }
        return settings.peerCaCertificate() == null && settings.protocols() == null && settings.ciphers() == null && settings.cipherSuites() == null;
    }

    /** A stricter policy of the system stays in force. */
    private static void restrict(OpenSsl openssl, long context) {
        long oldest = Math.max(TLS1_2_VERSION, openssl.call("SSL_CTX_ctrl", context, CTRL_GET_MIN_PROTO_VERSION, 0, 0));
        openssl.call("SSL_CTX_ctrl", context, CTRL_SET_MIN_PROTO_VERSION, oldest, 0);
        openssl.call("SSL_CTX_set_security_level", context, Math.max(LEAST_SECURITY_LEVEL, openssl.callInt("SSL_CTX_get_security_level", context)));
        openssl.call("SSL_CTX_set_options", context, OP_NO_RENEGOTIATION);
        openssl.call("SSL_CTX_set_verify", context, VERIFY_PEER, 0);
    }

    private boolean readFiles(long context, TlsSettings settings) {
        // With an empty password an encrypted key fails to load. With none, OpenSSL would prompt on the terminal. The buffer's last byte is still zero.
        openssl.call("SSL_CTX_set_default_passwd_cb_userdata", context, address + BUFFER_BYTES - 1);
        return openssl.callInt("SSL_CTX_use_certificate_chain_file", context, name(settings.certificate())) == 1
                && openssl.callInt("SSL_CTX_use_PrivateKey_file", context, name(settings.privateKey()), FILETYPE_PEM) == 1
                && openssl.callInt("SSL_CTX_check_private_key", context) == 1
                && openssl.callInt("SSL_CTX_load_verify_locations", context, name(settings.trustPath()), 0) == 1;
    }

    private synchronized boolean begin(long context, String serverName) {
        ssl = openssl.call("SSL_new", context);
        if (ssl == 0) {
            return false;
        }
        input = openssl.call("BIO_new", openssl.call("BIO_s_mem"));
        output = openssl.call("BIO_new", openssl.call("BIO_s_mem"));
        openssl.call("SSL_set_bio", ssl, input, output);
        return serverName == null
                || (serverName.length() <= NAME_LIMIT_CHARACTERS && openssl.call("SSL_ctrl", ssl, CTRL_SET_TLSEXT_HOSTNAME, 0, string(serverName)) == 1);
    }

    private long name(Path file) {
        return string(file.toAbsolutePath().toString());
    }

    /** A C string that is valid until the buffer's next use. An arena would generate classes at its first use. */
    private long string(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        buffer.put(0, bytes).put(bytes.length, (byte) 0);
        return address;
    }

    /** Continues the handshake; false when it needs more input. */
    public synchronized boolean connect() throws SSLException, ClosedChannelException {
        int result = run("SSL_connect", 0);
        if (result < 0) {
            throw new SSLException(new ClosedChannelException());
        }
        return result > 0;
    }

    /** Whether the handshake failed because OpenSSL did not accept the server's certificate. */
    public synchronized boolean distrustsServer() {
        return ssl != 0 && openssl.call("SSL_get_verify_result", ssl) != 0;
    }

    /** Decrypts; returns the number of bytes, 0 when more input is needed, or -1 when the server has closed the connection. */
    public synchronized int read(byte[] bytes, int from, int count) throws SSLException, ClosedChannelException {
        int length = run("SSL_read", Math.min(count, BUFFER_BYTES));
        if (length > 0) {
            buffer.get(0, bytes, from, length);
        }
        return length;
    }

    /** Encrypts between 1 and {@link #BUFFER_BYTES} bytes. */
    public synchronized void write(byte[] bytes, int from, int count) throws SSLException, ClosedChannelException {
        buffer.put(0, bytes, from, count);
        if (run("SSL_write", count) != count) {
            throw new ClosedChannelException();
        }
    }

    /** Queues the closing alert. */
    public synchronized void shutDown() {
        if (ssl != 0) {
            openssl.call("SSL_shutdown", ssl);
        }
    }

    /** Takes up to {@link #BUFFER_BYTES} bytes that the server has sent. */
    public synchronized void feed(byte[] records, int count) throws ClosedChannelException {
        requireOpen();
        buffer.put(0, records, 0, count);
        if (openssl.callInt("BIO_write", input, address, count) != count) {
            throw new ClosedChannelException();
        }
    }

    /** Moves bytes for the server into an array of {@link #BUFFER_BYTES}; returns their number, which is 0 when there are none. */
    public synchronized int drain(byte[] records) throws ClosedChannelException {
        requireOpen();
        int length = Math.max(0, openssl.callInt("BIO_read", output, address, BUFFER_BYTES));
        buffer.get(0, records, 0, length);
        return length;
    }

    /** Returns the function's positive result, 0 when it needs more input, or -1 after the server's closing alert. */
    private int run(String function, int count) throws SSLException, ClosedChannelException {
        requireOpen();
        openssl.call("ERR_clear_error");
        int result = openssl.callInt(function, ssl, address, count);
        if (result > 0) {
            return result;
        }
        return switch (openssl.callInt("SSL_get_error", ssl, result)) {
            case ERROR_WANT_READ -> 0;
            case ERROR_ZERO_RETURN -> -1;
            default -> {
                openssl.call("ERR_error_string_n", openssl.call("ERR_get_error"), address, BUFFER_BYTES);
                throw new SSLException(MemorySegment.ofBuffer(buffer).getString(0));
            }
        };
    }

    private void requireOpen() throws ClosedChannelException {
        if (ssl == 0) {
            throw new ClosedChannelException();
        }
    }

    @Override
    public synchronized void close() {
        openssl.call("SSL_free", ssl);
        ssl = 0;
    }
}
