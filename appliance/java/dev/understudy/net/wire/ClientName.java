package dev.understudy.net.wire;

import dev.understudy.data.engine.ClientIdentity;
import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.unix.PeerCredentials;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Who is at the other end of a connection, for operators: the name in its certificate, or the local program. Thread-safe. */
final class ClientName {
    private static final int LENGTH_LIMIT = 64;
    private static final Map<Integer, String> USERS = new ConcurrentHashMap<>();

    /** Null unless it is a UNIX socket. */
    private final PeerCredentials process;
    private volatile String program;
    /** Null unless it is an IP socket. */
    private final String address;
    private volatile String identity;

    /** Call on the loop of the channel. */
    ClientName(Channel channel) {
        process = channel instanceof EpollDomainSocketChannel socket ? credentials(socket) : null;
        address = channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getAddress().getHostAddress() : null;
    }

    private static PeerCredentials credentials(EpollDomainSocketChannel socket) {
        try {
            return socket.peerCredentials();
        } catch (IOException closed) {
            return null;
        }
    }

    /** Empty if nothing is known. The client chooses the text, so control characters are replaced. */
    String text(String commonName) {
        if (commonName != null) {
            return printable(commonName);
        } else if (process != null && program == null) {
            program = readProgram();
        }
        return process == null ? "" : program;
    }

    /** All that is known of the client, in the form of {@link ClientIdentity}. Call after the TLS handshake. */
    String identity(String commonName) {
        if (identity == null) {
            identity = process == null ? ClientIdentity.with(ClientIdentity.with("", "cert", commonName), "addr", address) : processIdentity();
        }
        return identity;
    }

    private String processIdentity() {
        String user = ClientIdentity.with("", "user", USERS.computeIfAbsent(process.uid(), ClientName::readUser));
        return ClientIdentity.with(ClientIdentity.with(user, "program", readCommand()), "pid", process.pid() == 0 ? null : Integer.toString(process.pid()));
    }

    /** Reads the file and does not ask the name service, which may block. */
    private static String readUser(int uid) {
        String number = Integer.toUnsignedString(uid);
        try {
            return Files.readAllLines(Path.of("/etc/passwd"), StandardCharsets.ISO_8859_1).stream().map(line -> line.split(":", -1))
                    .filter(fields -> fields.length > 2 && fields[2].equals(number)).map(fields -> fields[0]).findFirst().orElse(number);
        } catch (IOException unknown) {
            return number;
        }
    }

    private String readProgram() {
        String command = readCommand();
        return command == null ? "uid " + Integer.toUnsignedString(process.uid()) : printable(command) + "[" + process.pid() + "]";
    }

    /** Null if it is unknown: a process in another PID namespace has the id 0, and one of another user may be hidden. */
    private String readCommand() {
        try {
            return new String(Files.readAllBytes(Path.of("/proc/" + process.pid() + "/comm")), StandardCharsets.UTF_8).strip();
        } catch (IOException unknown) {
            return null;
        }
    }

    private static String printable(String text) {
        return ClientIdentity.printable(text.substring(0, Math.min(text.length(), LENGTH_LIMIT)));
    }
}
