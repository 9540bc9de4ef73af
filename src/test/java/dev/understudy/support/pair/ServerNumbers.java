package dev.understudy.support.pair;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Numbers servers in the order in which they are met, by what they answer to "get_server_id": a server that was started anew is another one. */
public final class ServerNumbers {
    private final List<Object> ids = new ArrayList<>();

    /** The number of the server at the other end. */
    int of(Client client, Duration limit) throws IOException {
        Object id = client.call("get_server_id", "[]", limit);
        synchronized (ids) {
            if (!ids.contains(id)) {
                ids.add(id);
            }
            return ids.indexOf(id);
        }
    }
}
