package dev.understudy.store.record;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.schema.DatumWriter;
import dev.understudy.data.value.AtomType;
import dev.understudy.data.value.Datum;

/**
 * Writes values so that reading gives the same again. That takes more digits than the 15 which clients see for some reals; with 15, two
 * elements of a set could become one.
 */
public final class ExactDatumWriter {
    private ExactDatumWriter() {}

    /** Writes a value of a type. */
    public static void write(JsonWriter writer, ColumnType type, Datum datum) {
        if (type.key().type() != AtomType.REAL && (type.value() == null || type.value().type() != AtomType.REAL)) {
            DatumWriter.write(writer, datum);
        } else {
            DatumWriter.writeExact(writer, datum);
        }
    }
}
