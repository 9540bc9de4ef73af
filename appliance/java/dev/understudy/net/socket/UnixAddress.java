package dev.understudy.net.socket;

import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The address of a UNIX socket. A path that is too long for one is reached through its directory, held open until this is closed: when a
 * connection is made, or when a listening socket is closed.
 */
public final class UnixAddress implements AutoCloseable {
    private final DomainSocketAddress address;
    private final FileDescriptor directory;

    private UnixAddress(String path, FileDescriptor directory) {
        this.address = new DomainSocketAddress(path);
        this.directory = directory;
    }

    public static UnixAddress of(Path path) throws IOException {
        String text = path.toString();
        if (UnixPath.fits(text)) {
            return new UnixAddress(text, null);
        }
        Path parent = path.toAbsolutePath().getParent();
        int descriptor = UnixPath.open(parent.toString());
        if (descriptor < 0) {
            throw new NoSuchFileException(parent.toString());
        }
        return new UnixAddress("/proc/self/fd/" + descriptor + "/" + path.getFileName(), new FileDescriptor(descriptor));
    }

    public DomainSocketAddress address() {
        return address;
    }

    @Override
    public void close() throws IOException {
        if (directory != null) {
            directory.close();
        }
    }
}
