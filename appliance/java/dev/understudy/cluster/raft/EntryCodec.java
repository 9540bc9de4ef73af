package dev.understudy.cluster.raft;

import dev.understudy.cluster.file.EntryMark;
import dev.understudy.cluster.file.EntryRecords;
import dev.understudy.cluster.file.MemberLogFile;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.rpc.Address;
import dev.understudy.store.record.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Translates between Ratis' entries and the records of a member's file. The records of an entry depend only on the log up to it, so all members agree. */
final class EntryCodec {
    private final Address own;

    /** @param own the address of this member, whose form those of the others get */
    EntryCodec(Address own) {
        this.own = own;
    }

    /** Appends the next entry. */
    void append(MemberLogFile log, LogEntryProto entry) throws IOException {
        if (entry.getIndex() != log.lastIndex() + 1) {
            throw new IOException("cannot append Raft log entry " + entry.getIndex() + ": the file ends with entry " + log.lastIndex());
        }
        log.append(entry.getTerm(), records -> {
            if (entry.hasConfigurationEntry()) {
                records.markMembers(entry.toByteArray(), entry.getConfigurationEntry().getOldPeersCount() > 0 ? null : servers(entry));
            } else {
                write(log, entry, records);
            }
        });
    }

    /** The servers that an entry names. Open vSwitch knows no listeners, so they are among them. */
    SortedMap<UuidAtom, String> servers(LogEntryProto entry) {
        RaftConfigurationProto members = entry.getConfigurationEntry();
        SortedMap<UuidAtom, String> servers = new TreeMap<>();
        Stream.of(members.getPeersList(), members.getListenersList(), members.getOldPeersList(), members.getOldListenersList()).flatMap(List::stream)
                .forEach(peer -> servers.put(UuidAtom.parse(peer.getId().toStringUtf8()), MemberSet.addressOf(peer, own)));
        return servers;
    }

    /** An entry that names some voters. */
    static LogEntryProto members(long term, long index, SortedMap<UuidAtom, String> servers) {
        Map<String, String> addresses = new TreeMap<>();
        servers.forEach((id, address) -> addresses.put(id.toString(), address));
        RaftConfigurationProto.Builder members = RaftConfigurationProto.newBuilder();
        MemberSet.peers(addresses).forEach(peer -> members.addPeers(peer.getRaftPeerProto()));
        return LogEntryProto.newBuilder().setTerm(term).setIndex(index).setConfigurationEntry(members).build();
    }

    /** An entry with data, in one piece. In Ratis' format, each is a numbered request of some client. */
    static LogEntryProto whole(long term, long index, byte[] entry) {
        ByteString client = ByteString.copyFrom(ByteBuffer.allocate(2 * Long.BYTES).putLong(term).putLong(index).array());
        return LogEntryProto.newBuilder().setTerm(term).setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(EntryChunks.whole(entry)).setClientId(client).setCallId(index))
                .build();
    }

    @SuppressWarnings("IfChainToSwitch") // The first use of a switch over types takes 10 ms.
    private void write(MemberLogFile log, LogEntryProto proto, EntryRecords records) throws IOException {
        byte[] text = proto.hasStateMachineLogEntry() ? completed(log, proto) : null;
        Entry entry = text == null ? null : counting(text, proto.getTerm(), records.position());
        if (entry instanceof Entry.Transactions all) {
            writeTransactions(proto, all, records);
        } else if (entry instanceof Entry.Conversion conversion) {
            records.mark(wholeMark(proto, 1));
            records.conversion(conversion.schema());
        } else if (entry instanceof Entry.ElectionTimer timer) {
            records.markTimer(wholeMark(proto, 0), timer.timerMs());
        } else if (entry instanceof Entry.Imported imported) {
            records.markImported(wholeMark(proto, 0), imported.id(), imported.data());
        } else {
            records.mark(wholeMark(proto, 0));
        }
    }

    /** Null when the entry changes nothing if it is committed, or when only a later version understands it. */
    private static Entry counting(byte[] text, long term, Position position) {
        try {
            Entry entry = Entry.decode(text);
            return entry.follows(term, position.id()) ? entry : null;
        } catch (IllegalStateException | JsonException unknown) {
            return null;
        }
    }

    private static void writeTransactions(LogEntryProto proto, Entry.Transactions entry, EntryRecords records) {
        byte[] text = entry.text();
        int[] ends = new int[1];
        int count = 0;
        for (int at = entry.from(); at < entry.to(); at++) {
            if (text[at] == '\n') {
                ends = count == ends.length ? Arrays.copyOf(ends, 2 * count) : ends;
                ends[count++] = at;
            }
        }
        // The pieces of a large entry are kept as they are: other members may need any of them.
        records.mark(EntryChunks.isWhole(proto.getStateMachineLogEntry().getLogData())
                ? new EntryMark(EntryMark.Form.LINE, count, new String(text, 0, entry.from() - 1, StandardCharsets.UTF_8)) : wholeMark(proto, count));
        for (int i = 0; i < count; i++) {
            // Only the last one gets its true id. Hashing the others here would cost a tenth of the CPU time of a write.
            UuidAtom id = UuidAtom.of(entry.after().high(), entry.after().low() - (count - 1 - i));
            records.transaction(text, i == 0 ? entry.from() : ends[i - 1] + 1, ends[i], id);
        }
    }

    private static EntryMark wholeMark(LogEntryProto proto, int dataRecords) {
        return new EntryMark(EntryMark.Form.WHOLE, dataRecords, Base64.getEncoder().encodeToString(proto.toByteArray()));
    }

    /** The entry that a piece completes, with the pieces before it in the file; or null. */
    private byte[] completed(MemberLogFile log, LogEntryProto last) throws IOException {
        ByteString piece = last.getStateMachineLogEntry().getLogData();
        if (!EntryChunks.isEnd(piece)) {
            return null;
        }
        ArrayDeque<ByteString> pieces = new ArrayDeque<>(List.of(piece));
        for (long index = log.lastIndex(); !EntryChunks.isStart(pieces.getFirst()); index--) {
            LogEntryProto earlier = read(log, index);
            if (earlier == null || earlier.getTerm() != last.getTerm()) {
                return null;
            } else if (earlier.hasStateMachineLogEntry()) {
                pieces.addFirst(earlier.getStateMachineLogEntry().getLogData());
            }
        }
        EntryChunks chunks = new EntryChunks();
        byte[] whole = null;
        for (ByteString next : pieces) {
            whole = chunks.add(last.getTerm(), next);
        }
        return whole;
    }

    /** Null when the file does not have it. */
    LogEntryProto read(MemberLogFile log, long index) throws IOException {
        MemberLogFile.Found found = log.read(index);
        return found == null ? null
                : found.line() == null ? LogEntryProto.parseFrom(Base64.getDecoder().decode(found.mark().text())) : whole(found.term(), index, found.line());
    }
}
