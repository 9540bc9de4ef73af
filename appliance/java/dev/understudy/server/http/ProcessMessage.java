package dev.understudy.server.http;

import dev.understudy.net.tls.TlsSettings;
import dev.understudy.server.metrics.CopyStatus;
import java.io.Serializable;
import java.util.List;

/** What a server and the process that speaks HTTP for it tell each other. */
sealed interface ProcessMessage extends Serializable {
    /**
     * By the server, when it has changed, and every {@link HttpProcess#HEARTBEAT_MS} anyway.
     *
     * @param copies what the server is for each database; null as long as some are missing that shall be there
     */
    record Health(List<CopyStatus> copies) implements ProcessMessage {}

    /** By the server: what handshakes use from now on; null when there is nothing usable. */
    record Certificates(TlsSettings settings) implements ProcessMessage {}

    /** By the server, with the number of what was asked. */
    record Reply(long number, HttpAnswer answer) implements ProcessMessage {}

    /** To the server. */
    record Asked(long number, EndpointRequest request) implements ProcessMessage {}

    /** To the server: clients can connect to this port. */
    record Listening(int port) implements ProcessMessage {}

    /** To the server: clients cannot connect, and why; it is tried again. */
    record NotListening(String reason) implements ProcessMessage {}
}
