package dev.understudy.archive;

import dev.understudy.schema.TableSchema;
import dev.understudy.value.UuidAtom;

/** Identifies a row among those of one schema. */
public record RowKey(TableSchema table, UuidAtom uuid) {}
