package dev.understudy.net.group;

import java.util.List;

/**
 * Who is active for a database, according to the latest epoch that any member has published. An active server of this server's history comes first.
 *
 * @param name the name of the server, which need not be a member
 * @param epoch the number of its epoch
 * @param remotes where it can be reached, best first; empty while it has not said so
 */
public record ActiveServer(String name, long epoch, List<String> remotes) {
    public ActiveServer {
        remotes = List.copyOf(remotes);
    }
}
