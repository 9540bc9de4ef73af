package dev.understudy.net.socket;

import io.netty.channel.ChannelException;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** A UNIX socket on which whoever started this process listens already, as systemd does (sd_listen_fds(3)). */
public final class InheritedSocket {
    private static final int SOL_SOCKET = 1;
    private static final int SO_ACCEPTCONN = 30;
    private static final int SO_DOMAIN = 39;
    private static final int AF_UNIX = 1;
    private static final int F_SETFL = 4;
    private static final int O_NONBLOCK = 0x800;

    private InheritedSocket() {}

    /**
     * Makes it one from which an I/O loop can accept.
     *
     * @throws IOException when the descriptor is no such socket
     */
    public static void prepare(int descriptor) throws IOException {
        Socket socket = socket(descriptor);
        if (socket.getIntOpt(SOL_SOCKET, SO_DOMAIN) != AF_UNIX || socket.getIntOpt(SOL_SOCKET, SO_ACCEPTCONN) == 0) {
            throw new IOException("Invalid argument");
        }
        unblock(descriptor);
    }

    private static Socket socket(int descriptor) throws IOException {
        try {
            return new Socket(descriptor);
        } catch (ChannelException none) {
            throw new IOException(none.getMessage().replaceFirst(".*: ", ""), none);
        }
    }

    /** fcntl(2): whoever opened the socket may have left it as one that waits. */
    @SuppressWarnings("restricted")
    private static void unblock(int descriptor) {
        Linker linker = Linker.nativeLinker();
        MethodHandle fcntl = linker.downcallHandle(linker.defaultLookup().findOrThrow("fcntl"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT),
                Linker.Option.firstVariadicArg(2));
        try {
            int result = (int) fcntl.invokeExact(descriptor, F_SETFL, O_NONBLOCK);
            assert result == 0 : descriptor;
        } catch (Throwable impossible) {
            throw new AssertionError(impossible);
        }
    }
}
