package dev.understudy.net.group;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.MulticastSocket;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import org.jgroups.util.SocketFactory;

/** The sockets that JGroups may have: those to and from members. It gets no others, of whatever kind. */
final class MemberSockets implements SocketFactory {
    private final GroupPort door;
    private final Links links;

    MemberSockets(GroupPort door, Links links) {
        this.door = door;
        this.links = links;
    }

    @Override
    public Socket createSocket(String service) {
        return new LinkSocket(links);
    }

    @Override
    public Socket createSocket(String service, String host, int port) throws IOException {
        throw refused(service);
    }

    @Override
    public Socket createSocket(String service, InetAddress address, int port) throws IOException {
        throw refused(service);
    }

    @Override
    public Socket createSocket(String service, String host, int port, InetAddress localAddress, int localPort) throws IOException {
        throw refused(service);
    }

    @Override
    public Socket createSocket(String service, InetAddress address, int port, InetAddress localAddress, int localPort) throws IOException {
        throw refused(service);
    }

    @Override
    public ServerSocket createServerSocket(String service) {
        return door;
    }

    @Override
    public ServerSocket createServerSocket(String service, int port) {
        return door;
    }

    @Override
    public ServerSocket createServerSocket(String service, int port, int backlog) {
        return door;
    }

    @Override
    public ServerSocket createServerSocket(String service, int port, int backlog, InetAddress bindAddress) {
        return door;
    }

    @Override
    public DatagramSocket createDatagramSocket(String service) throws SocketException {
        throw refused(service);
    }

    @Override
    public DatagramSocket createDatagramSocket(String service, SocketAddress bindAddress) throws SocketException {
        throw refused(service);
    }

    @Override
    public DatagramSocket createDatagramSocket(String service, int port) throws SocketException {
        throw refused(service);
    }

    @Override
    public DatagramSocket createDatagramSocket(String service, int port, InetAddress address) throws SocketException {
        throw refused(service);
    }

    @Override
    public MulticastSocket createMulticastSocket(String service) throws IOException {
        throw refused(service);
    }

    @Override
    public MulticastSocket createMulticastSocket(String service, int port) throws IOException {
        throw refused(service);
    }

    @Override
    public MulticastSocket createMulticastSocket(String service, SocketAddress bindAddress) throws IOException {
        throw refused(service);
    }

    private static SocketException refused(String service) {
        return new SocketException(service + " requested an unsupported socket type");
    }

    @Override
    public void close(Socket socket) throws IOException {
        if (socket != null) {
            socket.close();
        }
    }

    @Override
    public void close(ServerSocket socket) throws IOException {
        if (socket != null) {
            socket.close();
        }
    }

    @Override
    public void close(DatagramSocket socket) {
        if (socket != null) {
            socket.close();
        }
    }
}
