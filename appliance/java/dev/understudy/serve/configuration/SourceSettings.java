package dev.understudy.serve.configuration;

import dev.understudy.net.wire.Reconnect;
import dev.understudy.net.wire.RemoteOptions;

/**
 * Where the contents of a relay or a backup come from.
 *
 * @param target a remote to connect to; for a relay perhaps several, separated by commas, any of which will do
 * @param connection how the connection to it is kept
 */
public record SourceSettings(String target, ConnectionSettings connection) {
    /** How a relay keeps the connection; one to a UNIX socket is probed, too. */
    public RemoteOptions forRelay() {
        return connection.over(new RemoteOptions(RemoteOptions.PROBE_INTERVAL_MS, Reconnect.MAX_BACKOFF_MS, RemoteOptions.DSCP));
    }

    /** How a backup keeps the connection. */
    public RemoteOptions forBackup() {
        return connection.over(new RemoteOptions(SyncSettings.PROBE_INTERVAL_MS, SyncSettings.MAX_BACKOFF_MS, RemoteOptions.DSCP));
    }
}
