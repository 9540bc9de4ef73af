package dev.understudy.pair.peering;

import dev.understudy.serve.role.ServerId;

/** Which servers belong together, as far as that is configured. Any thread may ask. */
public interface Membership {
    /** Whether a server is named in the configuration. */
    boolean isNamed(ServerId server);

    /** Whether only servers that are named may become backups; others are replicas. */
    boolean isClosed();

    /**
     * What only who knows the group's secret can say; null when there is none.
     *
     * @param challenge a random text that was made for this one proof
     * @param text what the proof vouches for
     */
    String proof(String challenge, String text);

    /** Checks another server's {@link #proof}. */
    boolean accepts(String proof, String challenge, String text);
}
