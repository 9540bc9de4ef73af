package dev.understudy.serve.role;

import dev.understudy.store.record.Position;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/**
 * How a server's part stands, for those who show it.
 *
 * @param condition whether it does what its role is for
 * @param state what it does, or what is wrong, in words for people
 * @param epoch the latest epoch that it knows of
 * @param register the last value of the register that it knows of
 * @param policy when it acknowledges writes while it is active
 * @param source whom it follows; null when nobody
 * @param last the end of its log
 * @param durable up to which index it has everything on disk
 * @param released up to which index everything is committed and may be shown
 * @param hasLost whether it lacks something that it once had, so that it is promoted only by force until it has caught up
 * @param partners the other servers that were ever active or in sync, unless an operator had them forgotten
 * @param followers who follows it, or is expected to
 */
public record RoleStatus(Role role, Condition condition, String state, Epoch epoch, Register register, CommitPolicy policy, ServerId source, Position last,
        long durable, long released, boolean hasLost, Set<ServerId> partners, List<FollowerStatus> followers) {
    /** Ends the state of a backup that holds its source's resignation. */
    public static final String RESIGNED = "has resigned";

    /** What a server is for a database. */
    public enum Role {
        /** It takes writes. */
        ACTIVE,
        /** It is about to. */
        PROMOTING,
        /** It follows the active server, and may take its place. */
        BACKUP,
        /** It is only read from. */
        REPLICA;

        /** The role in one word, which programs read. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Whether a server does what its role is for. */
    public enum Condition {
        /** It does: an active one takes writes, any other gets what the active one commits. */
        WORKING,
        /** It is on the way there, and needs nobody for that. */
        WAITING,
        /** It is active, and refuses writes or lets them wait for the register. */
        REFUSING,
        /** It cannot go on by itself. */
        BROKEN
    }

    public RoleStatus withoutFollowers(Predicate<ServerId> hidden) {
        return new RoleStatus(role, condition, state, epoch, register, policy, source, last, durable, released, hasLost, partners,
                followers.stream().filter(follower -> !hidden.test(follower.id())).toList());
    }

    public boolean isActive() {
        return role == Role.ACTIVE;
    }

    public boolean isBroken() {
        return condition == Condition.BROKEN;
    }

    /** Whether the server, whose part this is, holds every acknowledged write as far as it knows. */
    public boolean isInSync(ServerId self) {
        return register.inSync().contains(self) && !hasLost;
    }

    /** Whether it is not active, and gets what the active server commits. */
    public boolean isFollowing() {
        return condition == Condition.WORKING && (role == Role.BACKUP || role == Role.REPLICA);
    }
}
