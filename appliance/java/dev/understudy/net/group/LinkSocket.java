package dev.understudy.net.group;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/**
 * What JGroups takes for a plain socket: a connection on which the {@link Handshake} is done, either by {@link #connect} or before it was accepted.
 * Closing it never waits, as closing TLS in good form may: the other side sees the end of the stream.
 */
final class LinkSocket extends Socket {
    private final Links links;
    private final Socket plain;
    private volatile SSLSocket secured;
    private volatile Incarnation other = Incarnation.NONE;
    private volatile long heardNanos = System.nanoTime();

    /** A socket that is to be connected. */
    LinkSocket(Links links) {
        this.links = links;
        this.plain = new Socket();
    }

    /** A connection of another member to this one. */
    LinkSocket(Links links, Socket plain, SSLSocket secured, Incarnation other) {
        this.links = links;
        this.plain = plain;
        this.secured = secured;
        this.other = other;
    }

    /** Which run of a member is at the other end; {@link Incarnation#NONE} before that is known. */
    Incarnation other() {
        return other;
    }

    /** When something came from the other end last, by {@link System#nanoTime}. */
    long heardNanos() {
        return heardNanos;
    }

    @Override
    public void connect(SocketAddress endpoint, int timeoutMs) throws IOException {
        Handshake.Opened opened = links.dial(plain, endpoint);
        secured = opened.socket();
        other = opened.answer().incarnation();
        if (!links.add(this)) {
            throw new SocketException("Socket closed");
        }
    }

    @Override
    public void connect(SocketAddress endpoint) throws IOException {
        connect(endpoint, 0);
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new FilterInputStream(secured.getInputStream()) {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                try {
                    int count = super.read(bytes, offset, length);
                    heardNanos = System.nanoTime();
                    if (count < 0) {
                        ended();
                    }
                    return count;
                } catch (SSLException cutShort) {
                    ended();
                    throw new EOFException();
                } catch (SocketException reset) {
                    ended();
                    throw reset;
                }
            }
        };
    }

    /** The stream has ended: by the other side, unless this side has closed it before. */
    private void ended() {
        if (!plain.isClosed()) {
            links.endedByOther(this);
        }
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return secured.getOutputStream();
    }

    @Override
    public void close() throws IOException {
        plain.close();
        links.remove(this);
    }

    @Override
    public void bind(SocketAddress address) throws IOException {
        plain.bind(address);
    }

    @Override
    public boolean isConnected() {
        return secured != null;
    }

    @Override
    public boolean isBound() {
        return plain.isBound();
    }

    @Override
    public boolean isClosed() {
        return plain.isClosed();
    }

    @Override
    public InetAddress getInetAddress() {
        return plain.getInetAddress();
    }

    @Override
    public InetAddress getLocalAddress() {
        return plain.getLocalAddress();
    }

    @Override
    public int getPort() {
        return plain.getPort();
    }

    @Override
    public int getLocalPort() {
        return plain.getLocalPort();
    }

    @Override
    public SocketAddress getRemoteSocketAddress() {
        return plain.getRemoteSocketAddress();
    }

    @Override
    public SocketAddress getLocalSocketAddress() {
        return plain.getLocalSocketAddress();
    }

    @Override
    public void setSoTimeout(int timeoutMs) throws SocketException {
        plain.setSoTimeout(timeoutMs);
    }

    @Override
    public int getSoTimeout() throws SocketException {
        return plain.getSoTimeout();
    }

    @Override
    public void setTcpNoDelay(boolean on) throws SocketException {
        plain.setTcpNoDelay(on);
    }

    @Override
    public void setKeepAlive(boolean on) throws SocketException {
        plain.setKeepAlive(on);
    }

    @Override
    public void setSoLinger(boolean on, int linger) throws SocketException {
        plain.setSoLinger(on, linger);
    }

    @Override
    public void setSendBufferSize(int size) throws SocketException {
        plain.setSendBufferSize(size);
    }

    @Override
    public void setReceiveBufferSize(int size) throws SocketException {
        plain.setReceiveBufferSize(size);
    }
}
