package dev.understudy.serve.role;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Objects;

/**
 * One change of what a server is for a database.
 *
 * @param timeMs when, in ms since 1970
 * @param role what it became, in one word
 * @param epoch the epoch in which that was
 * @param reason why, in a few words
 */
public record RoleChange(@JsonProperty("time") long timeMs, String role, Epoch epoch, String reason) {
    public RoleChange {
        role = Objects.requireNonNullElse(role, "");
        epoch = Objects.requireNonNullElse(epoch, Epoch.NONE);
        reason = Objects.requireNonNullElse(reason, "");
    }
}
