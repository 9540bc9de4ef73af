package dev.understudy.relay.replication;

import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.net.wire.MessagePart;

/** What a {@link Follower} is told. */
public sealed interface Event {
    /**
     * A connection to a source is open.
     *
     * @param source what it is called in logs
     */
    record Connected(String source) implements Event {}

    /** The connection is gone. */
    record Disconnected() implements Event {}

    /** The source sent a message. */
    record Received(JsonRpcMessage message) implements Event {}

    /** The source sent some rows of a message that has not ended. */
    record ReceivedPart(MessagePart part) implements Event {}

    /** The contents of the last {@link Effect.Install} are served. */
    record Installed() implements Event {}

    /** The contents of the last {@link Effect.Load} or {@link Effect.Install} could not be used. Not reported for a download that was abandoned. */
    record InstallFailed(String why) implements Event {}

    /** An {@link Effect.Apply} could not be made, nor any after it. */
    record ApplyFailed(String why) implements Event {}

    /** The {@link Follower#deadlineMs deadline} has come. */
    record Tick() implements Event {}
}
