package dev.understudy.serve.transact;

/**
 * Something that may pile up.
 *
 * @param name what waits, in words
 * @param depth how much of it
 * @param limit how much there may be; {@link #NO_LIMIT} when something else bounds it
 */
public record ObservedQueue(String name, long depth, long limit) {
    public static final long NO_LIMIT = Long.MAX_VALUE;
}
