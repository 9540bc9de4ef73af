package dev.understudy.server.session;

import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.serve.access.Principal;
import java.util.HashMap;
import java.util.Map;

/** Limits the locks of each certificate with a role. A server reports all of its locks to the leader in one message, which must stay small. Thread-safe. */
final class LockQuotas {
    static final int CERTIFICATE_LIMIT_LOCKS = 64;
    static final int NAME_LIMIT_CHARACTERS = 256;

    /** The requests for locks, by the certificate's name, which may be null. */
    private final Map<String, Integer> counts = new HashMap<>();

    /** @throws OvsdbException past a limit */
    synchronized void take(Principal principal, String lock) {
        if (principal.kind() != Principal.Kind.CLIENT) {
            return;
        } else if (lock.length() > NAME_LIMIT_CHARACTERS || counts.getOrDefault(principal.name(), 0) >= CERTIFICATE_LIMIT_LOCKS) {
            throw new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED, "a certificate with an RBAC role may request up to " + CERTIFICATE_LIMIT_LOCKS
                    + " locks at a time, with names of up to " + NAME_LIMIT_CHARACTERS + " characters");
        }
        counts.merge(principal.name(), 1, Integer::sum);
    }

    synchronized void release(Principal principal) {
        if (principal.kind() == Principal.Kind.CLIENT) {
            counts.computeIfPresent(principal.name(), (_, count) -> count == 1 ? null : count - 1);
        }
    }
}
