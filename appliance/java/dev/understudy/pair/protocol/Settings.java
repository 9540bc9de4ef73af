package dev.understudy.pair.protocol;

import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.serve.role.ServerId;

/**
 * What a server is told about its part.
 *
 * @param id its name
 * @param policy when a write is acknowledged, while it is active; {@link Event.Policy} changes it
 * @param timing how long it waits for things
 * @param isReplica whether it is only read from and never promoted
 * @param beginning what it is when it starts
 */
public record Settings(ServerId id, CommitPolicy policy, Timeouts timing, boolean isReplica, InitialRole beginning) {}
