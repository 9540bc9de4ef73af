package dev.understudy.serve.role;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

/**
 * The time from the promotion of one active server to that of the next. A later one has a higher number; with a register that all agree on, no two have the
 * same. Where none can (a person promoted two servers that do not see each other), the name decides, so that one of them gives way when they meet.
 *
 * @param number counts from 1
 * @param active the server that was promoted
 */
public record Epoch(long number, @JsonSetter(nulls = Nulls.FAIL) ServerId active) implements Comparable<Epoch> {
    /** Before the first promotion. */
    public static final Epoch NONE = new Epoch(0, new ServerId(""));

    /** The epoch of a server after this one. */
    public Epoch next(ServerId server) {
        return new Epoch(number + 1, server);
    }

    /** Whether this epoch came after another one. */
    public boolean isAfter(Epoch other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Epoch other) {
        int order = Long.compare(number, other.number);
        return order != 0 ? order : active.compareTo(other.active);
    }

    @Override
    public String toString() {
        return number + "/" + active;
    }
}
