package dev.understudy.store.archive;

import java.util.List;
import java.util.LongSummaryStatistics;

/** Proves that an archive restores: the transactions lead from each snapshot to the next, and to the end. */
public final class ArchiveReplay {
    private ArchiveReplay() {
    }

    /** Returns the number of rows at the end, or throws an {@link ArchiveException}. */
    public static long run(Archive archive) {
        long rows = 0;
        List<Segment> segments = archive.segments();
        for (int index = 0, base = archive.bases(0).getFirst(); index < segments.size(); index++) {
            base = archive.snapshot(index) == null ? base : index;
            boolean isLast = index + 1 == segments.size();
            if (isLast || archive.snapshot(index + 1) != null) {
                LongSummaryStatistics reached = hashes(archive, base, new Point(index, segments.get(index).count()));
                if (!isLast && segments.get(index + 1).start() == Segment.Start.CONTINUES
                        && reached.getSum() != hashes(archive, index + 1, new Point(index + 1, 0)).getSum()) {
                    throw new ArchiveException(archive.snapshot(index + 1) + " differs from the result of the transactions before it"
                            + "; use another server's archive or a backup");
                }
                rows = reached.getCount();
            }
        }
        return rows;
    }

    private static LongSummaryStatistics hashes(Archive archive, int base, Point point) {
        LongSummaryStatistics hashes = new LongSummaryStatistics();
        RowHash hash = new RowHash();
        try (PastContents contents = new PastContents(archive, base, point, archive.parser(point.segment()))) {
            contents.forEachRow(_ -> true, (table, row) -> hashes.accept(hash.of(table, row)));
        }
        return hashes;
    }
}
