package dev.understudy.server.control;

import java.util.function.BooleanSupplier;

/** What a connection has set with {@code set-options}. Used by the thread of the connection only. */
public final class ReplyOptions {
    private final BooleanSupplier hasClientLeft;
    private boolean json;

    /** For a caller within the server. */
    public ReplyOptions() {
        this(() -> false);
    }

    ReplyOptions(BooleanSupplier hasClientLeft) {
        this.hasClientLeft = hasClientLeft;
    }

    /** Whether the client can no longer receive the answer to the command that is running. */
    boolean hasClientLeft() {
        return hasClientLeft.getAsBoolean();
    }

    /** Says whether answers are wanted as JSON. */
    public boolean isJson() {
        return json;
    }

    void setJson(boolean json) {
        this.json = json;
    }
}
