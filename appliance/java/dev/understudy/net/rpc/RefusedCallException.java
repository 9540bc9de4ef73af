package dev.understudy.net.rpc;

import java.io.IOException;

/** The other member was reached, and answered with an error. The message is its reason. */
public final class RefusedCallException extends IOException {
    private static final long serialVersionUID = 1;

    public RefusedCallException(String reason) {
        super(reason);
    }
}
