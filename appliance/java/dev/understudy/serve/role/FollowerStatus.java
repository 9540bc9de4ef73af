package dev.understudy.serve.role;

/**
 * How a server stands that follows another one.
 *
 * @param isReplica whether it is only read from
 * @param isStreaming whether it is connected and gets records
 * @param held up to which index it has everything on disk, as it said; -1 when that is not known
 * @param lagRecords how many records it does not have on disk, of those that it shall have; -1 when that is not known
 * @param lagMs for about how long it has not had the oldest of them; 0 when it lacks none, -1 when that is not known
 */
public record FollowerStatus(ServerId id, boolean isReplica, boolean isStreaming, long held, long lagRecords, long lagMs) {}
