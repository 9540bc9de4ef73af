package dev.understudy.server.session;

import dev.understudy.net.wire.RemoteOptions;

/** How one remote is to be. */
record RemoteConfiguration(RemoteOptions connection, SessionOptions sessions) {}
