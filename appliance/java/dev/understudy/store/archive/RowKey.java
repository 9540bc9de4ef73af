package dev.understudy.store.archive;

import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.UuidAtom;

/** Identifies a row among those of one schema. */
public record RowKey(TableSchema table, UuidAtom uuid) {}
