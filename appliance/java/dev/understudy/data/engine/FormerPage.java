package dev.understudy.data.engine;

import dev.understudy.data.value.Datum;
import dev.understudy.data.value.UuidAtom;
import java.util.Arrays;

/**
 * A page of rows as it was before a {@link Conversion}, kept as the converted rows and whatever those lack. It answers for the old rows that the history or a
 * snapshot still holds, and for a reader that asked for the old database just before the conversion. Thread-safe.
 */
final class FormerPage {
    static final int DROPPED = -1;

    /**
     * How a new row follows from an old one.
     *
     * @param newIndexes by old column index: the new one, or {@link #DROPPED}
     * @param maskHigh the random bits in which the new version differs from the old one
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Mapping(int[] newIndexes, long maskHigh, long maskLow) {}

    private final Mapping mapping;
    private final Row[] converted;
    /** The old rows that have no new one; null if there are none. */
    private Row[] collected;
    /** By old column index and place in the page: the values that were dropped or replaced. Null where there is none. */
    private final Datum[][] lost;
    /** Where a search starts. Threads may race for it, because any value is right. */
    private int lastPlace;

    /** @param converted the new rows in the places of the old ones; taken over */
    FormerPage(Mapping mapping, Row[] old, Row[] converted) {
        this.mapping = mapping;
        this.converted = converted;
        this.lost = new Datum[mapping.newIndexes.length][];
        for (int i = 0; i < old.length; i++) {
            if (converted[i] != null) {
                keepLostValues(i, old[i]);
            } else if (old[i] != null) {
                collected = collected == null ? new Row[old.length] : collected;
                collected[i] = old[i];
            }
        }
    }

    private void keepLostValues(int place, Row old) {
        for (int column = 0; column < lost.length; column++) {
            int index = mapping.newIndexes[column];
            if (index == DROPPED || converted[place].get(index) != old.get(column)) {
                lost[column] = lost[column] == null ? new Datum[converted.length] : lost[column];
                lost[column][place] = old.get(column);
            }
        }
    }

    /** A value of an old row that was converted. */
    Datum value(UuidAtom uuid, int column) {
        return value(placeOf(uuid), column);
    }

    Datum[] columns(UuidAtom uuid) {
        return columns(placeOf(uuid));
    }

    /** Readers mostly ask for the same row again, or for the next one. */
    private int placeOf(UuidAtom uuid) {
        int place = lastPlace;
        while (converted[place] == null || !converted[place].uuid().equals(uuid)) {
            place = (place + 1) % converted.length;
        }
        lastPlace = place;
        return place;
    }

    private Datum value(int place, int column) {
        return lost[column] != null && lost[column][place] != null ? lost[column][place] : converted[place].get(mapping.newIndexes[column]);
    }

    private Datum[] columns(int place) {
        Datum[] columns = new Datum[lost.length];
        Arrays.setAll(columns, column -> value(place, column));
        return columns;
    }

    /** The old page, of new objects. */
    Row[] rows() {
        Row[] rows = collected == null ? new Row[converted.length] : collected.clone();
        for (int i = 0; i < rows.length; i++) {
            Row now = converted[i];
            if (now != null) {
                rows[i] = new Row(now.uuid(), now.versionHigh() ^ mapping.maskHigh, now.versionLow() ^ mapping.maskLow, columns(i));
            }
        }
        return rows;
    }
}
