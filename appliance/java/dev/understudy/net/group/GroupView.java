package dev.understudy.net.group;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The group as one server sees it. Any thread may call; nothing waits. */
public interface GroupView {
    /** After how long a silence a member is suspected to be gone, at most, in milliseconds. */
    long SUSPICION_LIMIT_MS = JGroupsChannel.SILENCE_LIMIT_MS + GroupTimeouts.DEFAULT.probeMs();

    /** This server's name. */
    String self();

    /** All members of the list, in its order, this server too. */
    List<Member> members();

    /** The member with this name, or null. */
    Member member(String name);

    /** Who is active for a database, or null when no member has told. */
    ActiveServer active(String database);

    /**
     * Asks every other member whether it suspects a member too; each that does not suspect it
     * already looks for itself, which may take 0.7 s. This server's own answer is among them, found the same way.
     *
     * @param member whom; must be in the list
     * @param limit when to be content with the answers that have come
     * @return by name, true for those who could not reach the member; who did not answer is missing. Never fails.
     */
    CompletableFuture<Map<String, Boolean>> askSuspicion(String member, Duration limit);

    /** Adds a listener; it is told at once of every member and every active server that is known. */
    void listen(GroupListener listener);
}
