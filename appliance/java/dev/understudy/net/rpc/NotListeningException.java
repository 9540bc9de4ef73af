package dev.understudy.net.rpc;

import java.io.IOException;

/** The other process runs, but cannot take the call now. Unlike a {@link RefusedCallException}, this means no more than a closed port would. */
final class NotListeningException extends IOException {
    private static final long serialVersionUID = 1;

    NotListeningException(String reason) {
        super(reason);
    }
}
