package dev.understudy.net.group;

/**
 * What a member publishes about its copy of a database. Texts may be cut to {@link #TEXT_LIMIT_BYTES} on their way.
 *
 * @param database its name
 * @param role what this member is for it
 * @param lineage the history that its log belongs to, as text
 * @param epoch the number of the latest epoch that it knows of
 * @param active the active server of that epoch, empty before the first
 * @param durable the index up to which its log is on its disk
 * @param released the index up to which clients are shown its contents
 * @param isInSync whether it holds every acknowledged write, as far as it knows
 * @param policy the commit policy, in the words of the option
 * @param health how well it does its part
 * @param state what is the matter, in a few words; when nothing is, what it is doing
 * @param sinceMs when it took its role, in milliseconds of the UNIX epoch; 0 when that is not known
 * @param reason why it took its role
 * @param source whom it follows, and gets everything from that is committed; empty when nobody
 * @param isFit whether it says that it is able to do what an active server does; whether it has everything for that is another matter
 */
public record DatabaseReport(String database, Role role, String lineage, long epoch, String active, long durable, long released,
        boolean isInSync, String policy, Health health, String state, long sinceMs, String reason, String source, boolean isFit) {
    /** No text is longer when it arrives, counted in UTF-8. */
    public static final int TEXT_LIMIT_BYTES = 512;

    /** What a member is for a database. */
    public enum Role {
        /** It executes transactions. */
        ACTIVE("active"),
        /** It is about to be active. */
        PROMOTING("promoting"),
        /** It follows, and may be promoted. */
        BACKUP("backup"),
        /** It follows, and is only read from. */
        REPLICA("replica"),
        /** It has a vote and no copy. */
        WITNESS("witness");

        private final String word;

        Role(String word) {
            this.word = word;
        }

        /** For tables and log lines. */
        public String word() {
            return word;
        }
    }
}
