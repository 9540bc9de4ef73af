package dev.understudy.pair.protocol;

import dev.understudy.store.record.LogEntry;
import java.util.ArrayDeque;
import java.util.List;

/** What a server knows of one that follows it, under the present epoch. */
final class Follower {
    /** A message that was sent and not yet answered. */
    private record Underway(long last, long bytes) {}

    /** Whether it is only read from. */
    boolean isReplica;
    /** Whether it asked for records and is connected. */
    boolean isStreaming;
    /** Whether it has asked where the logs part since it asked for records. It discards records until it asks for them again. */
    boolean isComparing;
    /** Whether it lacks something that it had on disk, as it said. */
    boolean hasLost;
    /** Whether it is gone, and had proved nothing. */
    boolean hasLeft;
    /** Up to where records were sent. */
    long sent;
    /** Up to where it has everything on disk, as it said. */
    long held;
    /** Up to where it was told that everything is committed. */
    long told;
    /** When it was last heard of, or lost. */
    long heardMs;
    /** When it last held everything there was, or made progress towards that. */
    long progressMs;
    private final ArrayDeque<Underway> underway = new ArrayDeque<>();
    private long underwayBytes;
    /** Up to where nothing is under way. */
    private long arrived;

    Follower(long nowMs) {
        heardMs = nowMs;
        progressMs = nowMs;
    }

    void start(boolean replica, long from, long nowMs) {
        isReplica = replica;
        isStreaming = true;
        isComparing = false;
        hasLeft = false;
        sent = from;
        told = 0;
        hasLost |= from < held;
        held = Math.min(held, from);
        arrived = from;
        underway.clear();
        underwayBytes = 0;
        heardMs = nowMs;
        progressMs = nowMs;
    }

    /** A copy of what is committed takes the place of all that it has, which so far counts no more. */
    void replace(long committed) {
        held = Math.min(held, committed);
    }

    void stop(long nowMs) {
        isStreaming = false;
        heardMs = nowMs;
    }

    /** A pause of this server does not count as the follower's silence. */
    void excuse(long durationMs, long nowMs) {
        heardMs = Math.min(nowMs, heardMs + durationMs);
        progressMs = Math.min(nowMs, progressMs + durationMs);
    }

    /** Whether nothing is under way to it. */
    boolean hasAll() {
        return held >= sent;
    }

    /** Whether more may be sent before it reports what it has. */
    boolean hasRoom(long windowBytes) {
        return sent - arrived < Participant.WINDOW_RECORDS && underwayBytes < Math.clamp(windowBytes, 1, Participant.WINDOW_BYTES);
    }

    void send(List<? extends LogEntry> entries) {
        long bytes = 0;
        for (LogEntry entry : entries) {
            bytes += entry.size();
        }
        sent += entries.size();
        underway.add(new Underway(sent, bytes));
        underwayBytes += bytes;
    }

    void hold(long index, boolean isEverything, long nowMs) {
        if (index > held || isEverything) {
            progressMs = nowMs;
        }
        held = Math.max(held, index);
        heardMs = nowMs;
        arrived = Math.max(arrived, index);
        while (!underway.isEmpty() && underway.peek().last() <= index) {
            underwayBytes -= underway.poll().bytes();
        }
    }
}
