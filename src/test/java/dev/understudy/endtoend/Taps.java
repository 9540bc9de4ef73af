package dev.understudy.endtoend;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;

/** Ways to all servers of a database, on which dumps are counted. */
record Taps(List<Tap> taps) implements AutoCloseable {
    static Taps to(List<InetSocketAddress> servers) {
        return new Taps(servers.stream().map(Tap::new).toList());
    }

    String remotes() {
        return taps.stream().map(Tap::remote).collect(Collectors.joining(","));
    }

    /** How often everything was sent to a client that had asked for what is new to it. */
    long uncalledForDumps() {
        return Math.max(0, taps.stream().mapToInt(Tap::dumps).sum() - asked().stream().filter(WatchingClient.ZERO::equals).count());
    }

    /** The transactions since which clients asked. */
    List<String> asked() {
        return taps.stream().flatMap(tap -> tap.asked().stream()).toList();
    }

    @Override
    public void close() {
        taps.forEach(Tap::close);
    }
}
