package dev.understudy.data.schema;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.value.Atom;

/** How single values are written, be they alone or in a set or map. */
@FunctionalInterface
public interface AtomWriter {
    void write(JsonWriter writer, Atom atom);
}
