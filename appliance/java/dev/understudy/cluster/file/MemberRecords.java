package dev.understudy.cluster.file;

import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.disk.LocalDisk;
import dev.understudy.store.record.CompactFile;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.StoredRecords;
import dev.understudy.store.record.TransactionVisitor;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** The snapshot of a running member's file, and the transactions after it up to one that is committed. */
public record MemberRecords(ClusterFile file, UuidAtom last) implements StoredRecords {
    /** An entry that replaces those before it from its index on. Its record has a number, from 1. */
    private record Replacement(long number, long index) {}

    /** The records up to a number, without the entries that later ones have replaced. */
    private record Extent(long lastNumber, List<Replacement> replacements) {
        boolean keeps(long number, long index) {
            return replacements.stream().noneMatch(later -> later.number() > number && later.index() <= index);
        }
    }

    @Override
    public boolean read(TransactionVisitor visitor, Runnable afterRecord) throws IOException {
        MemberLogFile log = file.log();
        try (FileChannel channel = LocalDisk.channel(file.path(), StandardOpenOption.READ);
                RecordFile records = RecordFile.openChecked(file.path(), EnumSet.of(FileKind.CLUSTERED))) {
            if (log == null || file.log() != log || !log.isInPlace() || !records.next()) {
                return false;
            }
            records.verify();
            CompactFile snapshot = log.snapshot().layout();
            Extent extent = snapshot.position().id().equals(last) ? new Extent(0, List.of()) : extent(records);
            if (extent == null) {
                return false;
            }
            snapshot.visit(channel, visitor);
            afterRecord.run();
            records.rewind();
            records.next();
            for (long number = 1; number <= extent.lastNumber() && records.next(); number++) {
                if (ClusterReader.record(records.text()) instanceof ClusterRecord.Entry entry && entry.data() != null && entry.data().transaction() != null
                        && extent.keeps(number, entry.index())) {
                    RecordFile.visit(entry.data().transaction(), visitor);
                    afterRecord.run();
                }
            }
            return true;
        }
    }

    /** Null if a conversion comes first, or if the last transaction is not there: the snapshot is later, or it is not written yet. */
    private Extent extent(RecordFile records) {
        List<Replacement> replacements = new ArrayList<>();
        long index = 0;
        long conversionIndex = Long.MAX_VALUE;
        for (long number = 1; records.next(); number++) {
            if (!(ClusterReader.record(records.text()) instanceof ClusterRecord.Entry entry)) {
                continue;
            }
            if (entry.index() <= index) {
                replacements.add(new Replacement(number, entry.index()));
            }
            index = entry.index();
            if (index <= conversionIndex) {
                conversionIndex = entry.data() != null && entry.data().schema() != null ? index : Long.MAX_VALUE;
            }
            if (entry.data() != null && entry.data().id().equals(last)) {
                return conversionIndex == Long.MAX_VALUE ? new Extent(number, replacements) : null;
            }
        }
        return null;
    }
}
