package dev.understudy.serve.role;

/**
 * Another server that has to do with a database, as this one sees it.
 *
 * @param id its name
 * @param address the name of the connection to it, as in log lines; null while there is none
 * @param role what it said it is: {@code active}, {@code backup}, {@code replica}, {@code standalone}; {@code plain} when it follows row by row, as Open
 *     vSwitch's servers do; {@code witness} when it has no copy; empty when that is not known
 * @param refusal why it takes no writes although it is active, or null
 * @param inSync whether the register says that it holds everything acknowledged
 * @param following how it follows this server, or, not streaming, how far it says that it has come; null when nothing is known of that
 * @param trouble why the two do not share the database, or null
 * @param member what the group tells of it; null when it is no member
 */
public record PeerStatus(ServerId id, String address, String role, String refusal, boolean inSync, FollowerStatus following, String trouble,
        MemberReport member) {
    /** The role of one that follows, and may be promoted. */
    public static final String BACKUP = "backup";
    /** The role of a server that follows row by row. */
    public static final String PLAIN = "plain";
    /** The role of one that votes and has no copy. */
    public static final String WITNESS = "witness";
}
