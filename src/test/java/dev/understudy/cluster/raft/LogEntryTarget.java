package dev.understudy.cluster.raft;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.fuzz.FuzzTarget;
import dev.understudy.fuzz.Inputs;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** An entry of a cluster's log, as the leader sends it. */
public final class LogEntryTarget implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
        UuidAtom id = UuidAtom.of(1, 2);
        byte[] records = Inputs.json("{'_date':1}\n{'_date':2}\n");
        List<Entry.Reply> replies = List.of(new Entry.Reply("origin", 1, Inputs.json("{'id':0,'result':[],'error':null}")));
        return Stream.of(Entry.barrier(), new Entry.Transactions(1, id, id, replies, records, 0, records.length), new Entry.ElectionTimer(1, 1_000),
                new Entry.Conversion(1, id, Inputs.json("{'name':'db','tables':{}}")), new Entry.Imported(1, id, Inputs.json("[null,{}]")))
                .map(Entry::encode).toList();
    }

    @Override
    public boolean accepts(byte[] input) {
        Entry entry;
        try {
            entry = Entry.decode(input);
        } catch (JsonException | IllegalStateException refused) {
            return false;
        }
        byte[] written = entry.encode();
        FuzzTarget.check(Arrays.equals(written, Entry.decode(written).encode()), "an entry reads back as it was written");
        return true;
    }
}
