package dev.understudy.serve.configuration;

import java.util.regex.Pattern;

/**
 * How a remote is configured that is not in a database.
 *
 * @param connection how its connections are kept
 * @param readOnly whether its clients may change nothing
 * @param role the role by which access control judges its clients; empty for none
 * @param fault why the remote must stay closed: a mistake that may hide a restriction. Null if there is none
 */
public record RemoteSettings(ConnectionSettings connection, boolean readOnly, String role, String fault) {
    /** Nothing is said. */
    public static final RemoteSettings DEFAULT = new RemoteSettings(ConnectionSettings.DEFAULT, false, "");

    private static final Pattern RESTRICTION = Pattern.compile("(?i)(read.?only|role)(=.*)?");

    public RemoteSettings(ConnectionSettings connection, boolean readOnly, String role) {
        this(connection, readOnly, role, null);
    }

    static RemoteSettings closed(String fault) {
        return new RemoteSettings(ConnectionSettings.DEFAULT, false, "", fault);
    }

    /** Whether a word that has no meaning in its place was probably meant to restrict a remote. */
    public static boolean looksLikeRestriction(String word) {
        return RESTRICTION.matcher(word).matches();
    }
}
