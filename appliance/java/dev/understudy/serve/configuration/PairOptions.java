package dev.understudy.serve.configuration;

import dev.understudy.serve.role.CommitPolicy;

/**
 * What a configuration says of one database beyond what Open vSwitch's server knows.
 *
 * @param policy when a write is acknowledged, or null for what the server was told for all
 * @param model what "_Server" tells of it while it is one of several, or null for what the server was told for all
 * @param replica whether the copy here is only read from and never promoted
 */
public record PairOptions(CommitPolicy policy, PairModel model, boolean replica) {
    /** Nothing is said. */
    public static final PairOptions NONE = new PairOptions(null, null, false);
}
