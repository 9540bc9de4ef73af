package dev.understudy.store.archive;

/**
 * The stretch of time that an archive covers.
 *
 * @param firstNumber that of its first segment
 * @param lastMs the date of its last transaction, in ms since 1970
 * @param isAhead whether a transaction is dated in the future
 * @param isCramped whether the size limit is exceeded, or makes the stretch much shorter than the age limit
 */
public record Window(long firstNumber, long fromMs, long lastMs, long gaps, long sizeBytes, boolean isAhead, boolean isCramped) {}
