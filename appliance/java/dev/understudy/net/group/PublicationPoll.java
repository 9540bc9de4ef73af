package dev.understudy.net.group;

import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests a member's publication directly for as long as JGroups delivers none. Probes already detect failures without JGroups, so members that can
 * connect to each other work as a group even if they never share a view. Call only on the group's thread.
 */
final class PublicationPoll {
    private static final Logger LOG = LoggerFactory.getLogger("group");
    /** In Base64, this leaves room for the rest of a {@link GreetingAnswer}. */
    private static final int PUBLICATION_LIMIT_BYTES = GreetingAnswer.LIMIT_BYTES * 2 / 3;

    private final Roster roster;
    private final LivenessProbe probe;
    private final Executor groupThread;
    private final Duration patience;
    private final long startNanos = System.nanoTime();
    private final Map<String, Long> deliveredNanos = new HashMap<>();
    private final Set<String> pending = new HashSet<>();

    /** @param patience how long JGroups may deliver nothing from a member before it is polled */
    PublicationPoll(Roster roster, LivenessProbe probe, Executor groupThread, Duration patience) {
        this.roster = roster;
        this.probe = probe;
        this.groupThread = groupThread;
        this.patience = patience;
    }

    /** The reply to a poll, which is empty if the encoded publication does not fit. Thread-safe. */
    static String reply(byte[] publication) {
        return publication.length > PUBLICATION_LIMIT_BYTES ? "" : Base64.getEncoder().encodeToString(publication);
    }

    /** Records that JGroups has delivered a message from this member. */
    void delivered(String member) {
        deliveredNanos.put(member, System.nanoTime());
    }

    void pollOverdue() {
        for (Member member : roster.members()) {
            if (isOverdue(member) && pending.add(member.name())) {
                Thread.ofPlatform().daemon().name("group-poll").start(() -> {
                    LivenessProbe.Outcome outcome = probe.poll(member.address());
                    groupThread.execute(() -> conclude(member.name(), outcome));
                });
            }
        }
    }

    /** A member that is suspected or has left becomes present through a probe first. */
    private boolean isOverdue(Member member) {
        return !member.isSelf() && (member.presence() == Presence.UNSEEN || member.presence() == Presence.PRESENT)
                && System.nanoTime() - deliveredNanos.getOrDefault(member.name(), startNanos) >= patience.toNanos();
    }

    /** A message or a suspicion that arrived during the poll may be newer than the reply, and takes precedence. Version 1.0.0 replies with nothing. */
    private void conclude(String member, LivenessProbe.Outcome outcome) {
        pending.remove(member);
        if (outcome instanceof LivenessProbe.Outcome.Reached(GreetingAnswer answer) && !answer.content().isEmpty() && isOverdue(roster.member(member))) {
            try {
                byte[] bytes = Base64.getDecoder().decode(answer.content());
                roster.told(answer.incarnation(), PublicationCodec.decode(bytes, 0, bytes.length));
                LOG.debug("polled the status of member {}, because JGroups does not deliver it", member);
            } catch (IOException | IllegalArgumentException malformed) {
                LOG.debug("cannot read the polled status of member {}: {}", member, malformed.toString());
            }
        }
    }
}
