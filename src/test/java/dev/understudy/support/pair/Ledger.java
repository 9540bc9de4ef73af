package dev.understudy.support.pair;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * What one writer knows of its writes: each has a serial number, was sent once, and was acknowledged, refused, or has an unknown outcome. Written by its
 * writer's thread; read by others while it runs, too.
 */
public final class Ledger {
    private final int writer;
    private int sent;
    private int[] serials = new int[1024];
    private long[] times = new long[1024];
    private byte[] servers = new byte[1024];
    private int acknowledged;

    Ledger(int writer) {
        this.writer = writer;
    }

    /** A write as it stands in the database. */
    public record Entry(long writer, long serial) {}

    synchronized int next() {
        return ++sent;
    }

    /** @param server the number of the server that said so */
    synchronized void acknowledge(int serial, int server, long time) {
        if (acknowledged == serials.length) {
            serials = Arrays.copyOf(serials, 2 * acknowledged);
            times = Arrays.copyOf(times, 2 * acknowledged);
            servers = Arrays.copyOf(servers, 2 * acknowledged);
        }
        serials[acknowledged] = serial;
        times[acknowledged] = time;
        servers[acknowledged++] = (byte) server;
    }

    public synchronized int acknowledged() {
        return acknowledged;
    }

    /** All acknowledgements so far, in their order. */
    synchronized List<Acknowledgement> acknowledgements() {
        List<Acknowledgement> all = new ArrayList<>(acknowledged);
        for (int i = 0; i < acknowledged; i++) {
            all.add(new Acknowledgement(times[i], servers[i]));
        }
        return all;
    }

    /** The acknowledged writes that are not among these. */
    public synchronized List<Entry> missing(Set<Entry> present) {
        List<Entry> missing = new ArrayList<>();
        for (int i = 0; i < acknowledged; i++) {
            Entry entry = new Entry(writer, serials[i]);
            if (!present.contains(entry)) {
                missing.add(entry);
            }
        }
        return missing;
    }

    /** When this server first acknowledged something after this time, on {@link System#nanoTime}'s clock; -1 if it has not. */
    synchronized long firstAfter(long time, int server) {
        for (int i = 0; i < acknowledged; i++) {
            if (servers[i] == server && times[i] > time) {
                return times[i];
            }
        }
        return -1;
    }

    /** The longest time, in nanoseconds, between two acknowledgements of which the second came after this time; 0 if there is none. */
    synchronized long longestPauseSince(long time) {
        long longest = 0;
        for (int i = 1; i < acknowledged; i++) {
            if (times[i] > time) {
                longest = Math.max(longest, times[i] - times[i - 1]);
            }
        }
        return longest;
    }
}
