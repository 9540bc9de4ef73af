package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.MemberLogFile;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** The entries of a log on the disk. One thread at a time changes them, and none after a failure; any thread may read meanwhile. */
interface LogStore extends Closeable {
    /** Makes ready to write, behind what there is or behind a snapshot. */
    void open(long snapshot) throws IOException;

    /** Adds entries, durably: {@link MemberLogFile#UNSYNCED_LIMIT_ENTRIES} at most. */
    void append(List<LogEntryProto> entries) throws IOException;

    /** Removes the entries from an index on, which the store has. */
    void cut(long index) throws IOException;

    /** Null when the store does not have it. */
    LogEntryProto read(long index) throws IOException;

    /** The index of the first entry that the store has or will have, given the last snapshot. */
    long start(long snapshot);

    /** Removes some of what a snapshot stands for. Returns false when nothing more can be removed. */
    boolean removeReplaced(long snapshot) throws IOException;

    /** A snapshot from the leader is in place. It replaces all entries, unless they continue it. */
    void installed(boolean isContinued) throws IOException;

    /** The last entry that was saved as committed; less than any entry when none was. */
    long committed();

    /** Keeps some space for the next entries, if the store does not do that when it writes. Any thread that may wait for the disk. */
    void reserve();

    /** Remembers that an entry is committed, if the store can. Any thread that may wait for the disk; a failure is ignored. */
    void saveCommitted(long index);

    /** Whether the members are saved with the snapshot and the entries. If not, Ratis must save them. */
    boolean savesMembers();

    /** The entry that names the members before the first one in the store does; null when Ratis knows that, or when there is none. */
    LogEntryProto firstMembers() throws IOException;
}
