package dev.understudy.cli.understudy;

import dev.understudy.net.client.SystemError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** This machine, as others see it: its name, its addresses, its ports; and whether it can reach them. */
public final class ThisHost {
    private static final int REACH_LIMIT_MS = 3_000;

    private ThisHost() {
    }

    /** Its name. */
    public static String name() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            return "localhost";
        }
    }

    /** The addresses at which other machines may reach it, those of IPv4 first. */
    static List<String> addresses() {
        try {
            return NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                    .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
                    .sorted((a, b) -> Boolean.compare(a.contains(":"), b.contains(":"))).toList();
        } catch (SocketException e) {
            return List.of();
        }
    }

    /** Whether nobody listens on a port of any of its addresses. */
    static boolean isFree(int port) {
        try (ServerSocket _ = new ServerSocket(port)) {
            return true;
        } catch (IOException e) {
            // Who may not have a port below 1024 learns nothing about it.
            return !String.valueOf(e.getMessage()).contains("in use");
        }
    }

    /** Whether the host of a server is this machine. */
    public static boolean isOwn(ListenAddress server) {
        try {
            InetAddress address = InetAddress.getByName(server.host());
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the name of a host has an address. */
    static boolean isKnown(ListenAddress server) {
        return !new InetSocketAddress(server.host(), server.port()).isUnresolved();
    }

    /** Why a server cannot be reached, in a few words; empty when it can. */
    public static String unreachable(ListenAddress server) {
        InetSocketAddress address = new InetSocketAddress(server.host(), server.port());
        if (address.isUnresolved()) {
            return "cannot resolve the host name " + server.host();
        }
        try (Socket socket = new Socket()) {
            socket.connect(address, REACH_LIMIT_MS);
            return "";
        } catch (SocketTimeoutException e) {
            return server + " did not answer within " + REACH_LIMIT_MS / 1_000 + " seconds; check the address and any firewall";
        } catch (IOException e) {
            return server + ": " + SystemError.text(e);
        }
    }
}
