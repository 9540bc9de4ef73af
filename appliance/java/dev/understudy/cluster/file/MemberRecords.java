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
    /** @param number of its record, from 1 */
    private record Transaction(long number, long index, boolean isConversion) {}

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
            List<Transaction> transactions = snapshot.position().id().equals(last) ? List.of() : list(records);
            if (transactions == null || transactions.stream().anyMatch(Transaction::isConversion)) {
                return false;
            }
            snapshot.visit(channel, visitor);
            afterRecord.run();
            records.rewind();
            long number = -1;
            for (Transaction transaction : transactions) {
                for (; number < transaction.number(); number++) {
                    records.next();
                }
                RecordFile.visit(((ClusterRecord.Entry) ClusterReader.record(records.text())).data().transaction(), visitor);
                afterRecord.run();
            }
            return true;
        }
    }

    /** Without those that later entries have replaced. Null if the last one is not there: the snapshot is later, or it is not written yet. */
    private List<Transaction> list(RecordFile records) {
        List<Transaction> transactions = new ArrayList<>();
        for (long number = 1; records.next(); number++) {
            if (!(ClusterReader.record(records.text()) instanceof ClusterRecord.Entry entry)) {
                continue;
            }
            while (!transactions.isEmpty() && transactions.getLast().index() >= entry.index()) {
                transactions.removeLast();
            }
            if (entry.data() != null && (entry.data().schema() != null || entry.data().transaction() != null)) {
                transactions.add(new Transaction(number, entry.index(), entry.data().schema() != null));
            }
            if (entry.data() != null && entry.data().id().equals(last)) {
                return transactions;
            }
        }
        return null;
    }
}
