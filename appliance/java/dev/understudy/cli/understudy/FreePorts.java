package dev.understudy.cli.understudy;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.instance.Instance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Which TCP ports of this machine a new instance may have: those that no other has, whether it runs or not, and on which nobody listens. */
final class FreePorts {
    private final Map<Integer, String> owners = new HashMap<>();

    FreePorts(List<Instance> others) {
        others.forEach(other -> other.ports().forEach(port -> reserve(port, other.name())));
    }

    /** From now on a port is that of an instance. */
    void reserve(int port, String name) {
        owners.put(port, name);
    }

    /** The first one from a number on that is free. */
    int free(int from) {
        int port = from;
        while (owners.containsKey(port) || !ThisHost.isFree(port)) {
            port++;
        }
        return port;
    }

    /** Reads one, and refuses that of an instance. */
    int read(String text) {
        int port = ListenAddress.port(text);
        check(port);
        return port;
    }

    /** Refuses that of an instance. */
    void check(int port) {
        if (owners.containsKey(port)) {
            throw new FatalException("port " + port + " is assigned to instance " + owners.get(port) + "; choose another, such as " + free(port));
        }
    }

    /** That somebody listens on a port now; empty when nobody does. */
    String use(int port) {
        return ThisHost.isFree(port) ? "" : "port " + port + " is in use ('ss -ltnp' shows the process); " + free(port) + " is free";
    }
}
