package dev.understudy.serve.configuration;

/**
 * How a remote is configured that is not in a database.
 *
 * @param connection how its connections are kept
 * @param readOnly whether its clients may change nothing
 * @param role the role by which access control judges its clients; empty for none
 */
public record RemoteSettings(ConnectionSettings connection, boolean readOnly, String role) {
    /** Nothing is said. */
    public static final RemoteSettings DEFAULT = new RemoteSettings(ConnectionSettings.DEFAULT, false, "");
}
