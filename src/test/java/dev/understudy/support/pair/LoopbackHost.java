package dev.understudy.support.pair;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A directory and two free ports on the loopback. It has no cables to pull. */
public final class LoopbackHost implements Host {
    private final String name;
    private final Path directory;
    private final int port = Ports.free();
    private final int groupPort = Ports.free();
    private final List<String> prefix;

    /** Makes a directory of this name in the given one. */
    public LoopbackHost(Path parent, String name) {
        this(parent, name, List.of());
    }

    /** @param prefix the command that runs the host's programs */
    public LoopbackHost(Path parent, String name, List<String> prefix) {
        this.prefix = prefix;
        this.name = name;
        try {
            directory = Files.createDirectories(parent.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Path runDirectory() {
        return directory;
    }

    @Override
    public Path disk() {
        return directory;
    }

    @Override
    public List<String> prefix() {
        return prefix;
    }

    @Override
    public String listen() {
        return "127.0.0.1";
    }

    @Override
    public InetSocketAddress forClients() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public String forMembers() {
        return "127.0.0.1";
    }

    @Override
    public int port() {
        return port;
    }

    @Override
    public int groupPort() {
        return groupPort;
    }

    @Override
    public void cutFromMembers() {
        throw new UnsupportedOperationException("the loopback has no cable to pull");
    }

    @Override
    public void reconnect() {
        // Never unplugged.
    }

    @Override
    public void cutPower() {
        throw new UnsupportedOperationException("the loopback's power is ours");
    }

    @Override
    public void restorePower() {
        // Never cut.
    }

    @Override
    public long receivedBytes() {
        throw new UnsupportedOperationException("on the loopback nobody counts");
    }

    @Override
    public void close() {
        // The directory belongs to whoever gave it.
    }
}
