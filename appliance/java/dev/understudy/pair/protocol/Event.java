package dev.understudy.pair.protocol;

import dev.understudy.serve.role.ClientService;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.Register;
import dev.understudy.serve.role.ServerId;
import dev.understudy.store.record.Position;
import java.util.SortedSet;

/** What happens to a server, as far as the protocol is concerned. */
public sealed interface Event {
    /** Time has passed. */
    record Tick() implements Event {}

    /** Whether this also happens between idle servers. */
    default boolean isRoutine() {
        return this instanceof Tick || this instanceof Answered
                || this instanceof Received(ServerId _, Message message) && (message instanceof Message.Committed || message instanceof Message.Held);
    }

    /** This process did not run for a while, so it could not hear the others. Comes before the next {@link Tick}. */
    record Paused(long durationMs) implements Event {}

    /** The active server's own writer added records, or a fork. */
    record Written(Position last) implements Event {}

    /** Everything in the log up to a position is on disk. */
    record Durable(Position upTo) implements Event {}

    /** There is a connection to another server. */
    record Connected(ServerId peer) implements Event {}

    /** There is none any more. */
    record Disconnected(ServerId peer) implements Event {}

    /** The peer that has just disconnected had proved nothing, so it is not to be remembered as a follower. */
    record Left(ServerId peer) implements Event {}

    /** A server wants to be a backup under a name whose key it lacks. If that name is in sync, it stands for the earlier server, and must leave. */
    record Replaced(ServerId peer) implements Event {}

    /** Another server says something. */
    record Received(ServerId from, Message message) implements Event {}

    /**
     * The register was read, or a proposal of this server was accepted or refused; the value tells which.
     *
     * @param current its value at some moment after it was asked
     * @param askedMs when this server asked
     */
    record Answered(Register current, long askedMs) implements Event {}

    /**
     * What is asked of the register is not answered.
     *
     * @param reason why; null once it answers again
     */
    record Unanswered(String reason) implements Event {}

    /**
     * After {@link ClientService.Draining}: no write is under way any more, and none begins until clients are served otherwise.
     *
     * @param last the end of the log, with all that was written
     */
    record Drained(Position last) implements Event {}

    /** The log was cut at a position, and what followed was put aside. */
    record Cut(Position end) implements Event {}

    /** Something long is coming from a server, a record or a copy; it is not complete yet. */
    record Arriving(ServerId from) implements Event {}

    /** A copy, or a conversion to another schema, took the place of the database; the log begins and ends at its position. */
    record Installed(Position at) implements Event {}

    /** Something that this server was to do to its own copy failed. */
    record Failed(String reason) implements Event {}

    /** The server that this one is told to follow was found, at these remotes. */
    record Reached(SortedSet<String> remotes) implements Event {}

    /** An I/O error had stopped the own copy, and its cause may be gone. */
    record Recovered() implements Event {}

    /**
     * Whom to follow, unless this server is active; null when nobody knows. A replica follows this server and no other from now on, a backup until it
     * learns who is active.
     */
    record Lead(ServerId active) implements Event {}

    /**
     * This server shall become active. Without force it needs evidence that it has every acknowledged write.
     *
     * @param force whether a person accepts that acknowledged writes may be lost
     * @param reason goes into the log
     */
    record Promote(boolean force, String reason) implements Event {}

    /**
     * A cluster manager, which has fenced the other servers, says that this one shall become active. It does unless it is known to lack writes.
     *
     * @param reason goes into the log
     */
    record Appoint(String reason) implements Event {}

    /** An operator says that a server is gone for good. */
    record Forget(ServerId server) implements Event {}

    /**
     * This backup shall take the place of the server that is active as far as it knows. If the register says anything else by now, it does not.
     *
     * @param reason goes into the log
     */
    record Succeed(String reason) implements Event {}

    /** When writes are acknowledged, from now on. */
    record Policy(CommitPolicy policy) implements Event {}

    /**
     * This server, if it follows another or could, shall begin anew whatever was wrong.
     *
     * @param replace whether a copy shall take the place of what it has, whatever that is
     */
    record Rejoin(boolean replace) implements Event {}

    /** This server shall stop being active without having handed over. */
    record Demote() implements Event {}

    /** The process is about to end. The participant resigns if it was active last, and takes no further event. */
    record Stop() implements Event {}

    /** This active server shall hand over to a backup that is in sync. */
    record SwitchOver(ServerId target) implements Event {}
}
