package dev.understudy.endtoend.nemesis;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** Something that a client or the nemesis did or saw. A connection's name is unique in a history, and names the client and the server. */
sealed interface Event {
    /** The grant of a write that asserts no lock. */
    long UNFENCED = 0;

    /** Recorded before the write is sent. A write without a later outcome may or may not have been applied. */
    record Invoked(String connection, long write) implements Event {}

    /** The write was committed on top of the state {@code before}. */
    record Acknowledged(String connection, long write, State before, long grant) implements Event {}

    /** The server replied with an error that means that the write was not applied. */
    record Refused(String connection, long write, String error) implements Event {}

    record Read(String connection, State state) implements Event {}

    record Granted(String connection, long grant) implements Event {}

    /** A monitor's replica after a message. {@code rows} and {@code rowSum} are the count and the sum of the ids in its table Entry. */
    record Replica(String monitor, String connection, boolean isDownload, State state, long rows, long rowSum) implements Event {}

    /** A monitor accepted this index from _Server. */
    record IndexSeen(String monitor, String connection, long index) implements Event {}

    /** A server returned this state, and after that reported itself as the connected leader with this index. */
    record LeaderIndex(String server, State state, long index) implements Event {}

    /** The health of every server, sampled while no write was acknowledged. */
    record HealthSample(Map<String, String> health) implements Event {}

    /** The nemesis paused or resumed the writers. */
    record WritersPaused(boolean isPaused) implements Event {}

    /** One server's whole database after the clients have stopped. */
    record Dump(String server, State state, List<Long> writes, boolean isBlobIntact) implements Event {}

    /** A forced promotion took the database back to this state. No client was connected. */
    record RolledBack(State state) implements Event {}

    /** The writes that servers have saved to files after a rollback. */
    record Saved(Set<Long> writes) implements Event {}

    /** A line for the reader of a failed history. */
    record Note(String text) implements Event {}
}
