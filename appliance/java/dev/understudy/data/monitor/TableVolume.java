package dev.understudy.data.monitor;

import dev.understudy.data.schema.TableSchema;

/**
 * How much some transactions changed in one table.
 *
 * @param writes the number of transactions
 * @param inserted in rows, like the next two
 * @param addedBytes the memory of the new rows and values, if they share nothing
 * @param removedBytes the same for the old ones
 */
public record TableVolume(TableSchema table, long writes, long inserted, long updated, long deleted, long addedBytes, long removedBytes) {}
