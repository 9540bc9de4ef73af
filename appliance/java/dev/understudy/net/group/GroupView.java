package dev.understudy.net.group;

import java.util.List;

/** The group as one server sees it. Any thread may call; nothing waits. */
public interface GroupView {
    /** After how long a silence a member is suspected to be gone, at most, in milliseconds. */
    long SUSPICION_LIMIT_MS = FailureDetector.SILENCE_LIMIT_MS + FailureDetector.HEARTBEAT_MS;

    /** This server's name. */
    String self();

    /** All members of the list, in its order, this server too. */
    List<Member> members();

    /** The member with this name, or null. */
    Member member(String name);

    /** Who is active for a database, or null when no member has told. */
    ActiveServer active(String database);

    /** Adds a listener; it is told at once of every member and every active server that is known. */
    void listen(GroupListener listener);
}
