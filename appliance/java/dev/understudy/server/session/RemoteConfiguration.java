package dev.understudy.server.session;

import dev.understudy.net.socket.Remote;
import dev.understudy.net.wire.RemoteOptions;
import dev.understudy.serve.configuration.RemoteSettings;

/** How one remote is to be. */
record RemoteConfiguration(RemoteOptions connection, SessionOptions sessions) {
    static RemoteConfiguration of(RemoteSettings settings, Remote remote) {
        return new RemoteConfiguration(settings.connection().over(RemoteOptions.defaultsFor(remote)), new SessionOptions(settings.readOnly(), settings.role()));
    }
}
