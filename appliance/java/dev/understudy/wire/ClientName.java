package dev.understudy.wire;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.unix.PeerCredentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Who is at the other end of a connection, for operators: the name in its certificate, or the local program. Thread-safe. */
final class ClientName {
    private static final int LENGTH_LIMIT = 64;

    /** Null unless it is a UNIX socket. */
    private final PeerCredentials process;
    private volatile String program;

    /** Call on the loop of the channel. */
    ClientName(Channel channel) {
        process = channel instanceof EpollDomainSocketChannel socket ? credentials(socket) : null;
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

    /** A process in another PID namespace has the id 0, and one of another user may be hidden. */
    private String readProgram() {
        try {
            byte[] name = Files.readAllBytes(Path.of("/proc/" + process.pid() + "/comm"));
            return printable(new String(name, StandardCharsets.UTF_8).strip()) + "[" + process.pid() + "]";
        } catch (IOException unknown) {
            return "uid " + Integer.toUnsignedString(process.uid());
        }
    }

    private static String printable(String text) {
        StringBuilder printable = new StringBuilder();
        text.codePoints().limit(LENGTH_LIMIT)
                .forEach(c -> printable.appendCodePoint(Character.isISOControl(c) || Character.getType(c) == Character.FORMAT ? '?' : c));
        return printable.toString();
    }
}
