package dev.understudy.pair.vote;

/**
 * One that has a voice in the register.
 *
 * @param name that of the server or witness in its group
 * @param host where it listens to the other voters
 * @param port a TCP port there
 */
public record Voter(String name, String host, int port) {
    /** Where it is, as {@code HOST:PORT}. */
    public String address() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
