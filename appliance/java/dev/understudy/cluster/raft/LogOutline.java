package dev.understudy.cluster.raft;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;

/** All that consensus needs to know of a log: which entries it has, their terms, and those that name the members. It does not grow with the others. */
final class LogOutline {
    /** By the index with which each begins. */
    private final TreeMap<Long, Long> terms = new TreeMap<>();
    private final TreeMap<Long, LogEntryProto> configurations = new TreeMap<>();
    private long start;
    private long next;

    /** The index of the first entry, or of the next one when there is none. */
    long start() {
        return start;
    }

    long next() {
        return next;
    }

    void add(LogEntryProto entry) {
        if (terms.isEmpty() || terms.lastEntry().getValue() != entry.getTerm()) {
            terms.put(entry.getIndex(), entry.getTerm());
        }
        if (entry.hasConfigurationEntry()) {
            configurations.put(entry.getIndex(), entry);
        }
        start = start == next ? entry.getIndex() : start;
        next = entry.getIndex() + 1;
    }

    /** Null when the log does not have that entry. */
    TermIndex termIndex(long index) {
        return index < start || index >= next ? null : new LogPlace(terms.floorEntry(index).getValue(), index);
    }

    /** Null when that entry does not name the members. */
    LogEntryProto configuration(long index) {
        return configurations.get(index);
    }

    LogEntryHeader header(long index) {
        return LogEntryHeader.valueOf(termIndex(index),
                configurations.containsKey(index) ? LogEntryBodyCase.CONFIGURATIONENTRY : LogEntryBodyCase.STATEMACHINELOGENTRY);
    }

    Collection<LogEntryProto> configurations() {
        return configurations.values();
    }

    /** Null when no entry names the members. */
    LogEntryProto lastConfiguration() {
        return configurations.isEmpty() ? null : configurations.lastEntry().getValue();
    }

    /** Forgets the entries from an index on. */
    void cut(long index) {
        terms.tailMap(index).clear();
        configurations.tailMap(index).clear();
        next = index;
        start = Math.min(start, index);
    }

    /** Forgets the entries before an index. If that is all, the next one has that index. */
    void dropBefore(long index) {
        start = Math.max(start, index);
        next = Math.max(next, index);
        Map.Entry<Long, Long> term = terms.floorEntry(start);
        terms.headMap(term == null ? start : term.getKey()).clear();
        configurations.headMap(start).clear();
    }
}
