package dev.understudy.data.engine;

import dev.understudy.data.value.AtomSet;
import dev.understudy.data.value.Datum;
import java.util.Arrays;

/**
 * A page of rows as it was before a {@link Conversion}, kept as the converted rows and whatever those lack. It answers for the old rows that the history or a
 * snapshot still holds, and for a reader that asked for the old database just before the conversion. Thread-safe.
 */
final class FormerPage {
    static final int DROPPED = -1;
    /** The lost values of one column are packed together for this many rows. */
    private static final int GROUP_ROWS = 8;

    /**
     * How a new row follows from an old one.
     *
     * @param newIndexes by old column index: the new one, or {@link #DROPPED}
     * @param versionMask the random bits in which the new version differs from the old one
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Mapping(int[] newIndexes, long versionMask) {}

    private final Mapping mapping;
    private final Row[] converted;
    /** The old rows that have no new one; null if there are none. */
    private Row[] collected;
    /** By old column index and group of places: the values of a group in which one was dropped or replaced. Null where none was. */
    private final PackedValues[][] lost;
    /** Readers mostly ask for the same row again, or for the next one. Threads may race for these, because any value is right. */
    private volatile Row lastRebuilt;
    private int lastPlace;

    /** @param converted the new rows in the places of the old ones; taken over */
    FormerPage(Mapping mapping, Row[] old, Row[] converted) {
        this.mapping = mapping;
        this.converted = converted;
        this.lost = new PackedValues[mapping.newIndexes.length][];
        for (int i = 0; i < old.length; i++) {
            if (converted[i] != null) {
                keepLostValues(i, old);
            } else if (old[i] != null) {
                collected = collected == null ? new Row[old.length] : collected;
                collected[i] = old[i];
            }
        }
    }

    private void keepLostValues(int place, Row[] old) {
        for (int column = 0; column < lost.length; column++) {
            int index = mapping.newIndexes[column];
            if (lostGroup(column, place) == null && (index == DROPPED || !old[place].isSame(column, converted[place], index))) {
                Datum[] values = new Datum[GROUP_ROWS];
                for (int i = 0, at = place - place % GROUP_ROWS; i < GROUP_ROWS; i++, at++) {
                    values[i] = converted[at] == null ? AtomSet.EMPTY : old[at].get(column);
                }
                lost[column] = lost[column] == null ? new PackedValues[converted.length / GROUP_ROWS] : lost[column];
                lost[column][place / GROUP_ROWS] = new PackedValues(Packer.pack(values));
            }
        }
    }

    private PackedValues lostGroup(int column, int place) {
        return lost[column] == null ? null : lost[column][place / GROUP_ROWS];
    }

    /** The heap that this and the converted rows take if they share nothing. */
    long footprintBytes() {
        long bytes = 0;
        for (Row row : converted) {
            bytes += Integer.BYTES + (row == null ? 0 : row.footprintBytes());
        }
        for (PackedValues[] groups : lost) {
            for (int i = 0; groups != null && i < groups.length; i++) {
                bytes += Integer.BYTES + (groups[i] == null ? 0 : groups[i].footprintBytes());
            }
        }
        return bytes;
    }

    /** A row with the contents that an old one had before it was moved here. */
    Row rebuild(Row old) {
        Row row = lastRebuilt;
        if (row == null || !row.isVersionOf(old)) {
            int place = lastPlace;
            while (converted[place] == null || !converted[place].isVersionOf(old)) {
                place = (place + 1) % converted.length;
            }
            lastPlace = place;
            row = rebuild(place);
            lastRebuilt = row;
        }
        return row;
    }

    private Row rebuild(int place) {
        Datum[] values = new Datum[lost.length];
        Arrays.setAll(values, column -> lostGroup(column, place) == null ? null : lostGroup(column, place).get(place % GROUP_ROWS));
        return converted[place].rearranged(converted[place].versionLow() ^ mapping.versionMask, values, mapping.newIndexes);
    }

    /** The old page, of new objects. */
    Row[] rows() {
        Row[] rows = collected == null ? new Row[converted.length] : collected.clone();
        for (int i = 0; i < rows.length; i++) {
            if (converted[i] != null) {
                rows[i] = rebuild(i);
            }
        }
        return rows;
    }
}
