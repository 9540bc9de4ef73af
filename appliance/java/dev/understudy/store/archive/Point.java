package dev.understudy.store.archive;

/**
 * A place between two transactions of an {@link Archive}.
 *
 * @param segment an index into {@link Archive#segments}
 * @param count how many transactions of that segment come before it
 */
public record Point(int segment, int count) implements Comparable<Point> {
    @Override
    public int compareTo(Point other) {
        return segment != other.segment ? Integer.compare(segment, other.segment) : Integer.compare(count, other.count);
    }
}
