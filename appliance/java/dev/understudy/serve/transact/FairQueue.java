package dev.understudy.serve.transact;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.WeakHashMap;

/**
 * Weighted fair queueing: each client has a lane that keeps its order, and all lanes get the same share of time. A client with cheap requests passes those with
 * expensive ones. Where nothing costs anything, the order is that of arrival. Not thread safe.
 */
public final class FairQueue<T> {
    /** A new client is expected to cost what the last new one did, up to this. A storm of them then stays behind known cheap clients. */
    private static final long NEWCOMER_LIMIT_NS = 1_000_000;

    /** An idle lane remembers its costs for as long as its client exists. */
    private final Map<Object, Lane<T>> lanes = new WeakHashMap<>();
    private final PriorityQueue<Lane<T>> ready = new PriorityQueue<>(
            (one, other) -> one.dueNs != other.dueNs ? Long.compare(one.dueNs, other.dueNs) : Long.compare(one.number, other.number));
    /** The time that a client would have had by now if it had always been busy. */
    private long virtualNs;
    private long newcomerCostNs;
    private long lastNumber;
    private long firstNumber;
    private int size;

    private record Numbered<T>(T item, long number) {}

    /** The queue of one client. */
    public static final class Lane<T> {
        private final ArrayDeque<Numbered<T>> items = new ArrayDeque<>(2);
        /** The item that is being served; or null. */
        private T item;
        private long startNs;
        private long dueNs;
        private long lastCostNs;
        /** The highest recent cost; negative before the first. */
        private long peakNs = -1;
        private long number;

        public T item() {
            return item;
        }
    }

    public void add(Object client, T item) {
        Lane<T> lane = lane(client);
        lane.items.addLast(new Numbered<>(item, ++lastNumber));
        size++;
        if (lane.items.size() == 1) {
            schedule(lane);
        }
    }

    /** Puts an item back before all others of its client. */
    void addFirst(Object client, T item) {
        Lane<T> lane = lane(client);
        ready.remove(lane);
        lane.items.addFirst(new Numbered<>(item, --firstNumber));
        size++;
        schedule(lane);
    }

    private Lane<T> lane(Object client) {
        Lane<T> lane = lanes.computeIfAbsent(client, any -> new Lane<>());
        if (lane.items.isEmpty() && lane.item == null) {
            lane.startNs = Math.max(lane.startNs, virtualNs);
        }
        return lane;
    }

    private void schedule(Lane<T> lane) {
        if (lane.item == null && !lane.items.isEmpty()) {
            lane.dueNs = lane.startNs + (lane.peakNs < 0 ? newcomerCostNs : lane.lastCostNs);
            lane.number = lane.items.getFirst().number();
            ready.add(lane);
        }
    }

    /** The lane whose turn it is, with its next {@link Lane#item}; or null. It gets no further turn before {@link #served}. */
    public Lane<T> poll() {
        Lane<T> lane = ready.poll();
        if (lane != null) {
            lane.item = lane.items.removeFirst().item();
            size--;
        }
        return lane;
    }

    public void served(Lane<T> lane, long elapsedNs) {
        // Elapsed time includes pauses of the process. One such outlier is forgiven to a client that has nothing else queued.
        long costNs = lane.items.isEmpty() && lane.peakNs >= 0 ? Math.min(elapsedNs, lane.peakNs) : elapsedNs;
        newcomerCostNs = lane.peakNs < 0 ? Math.min(elapsedNs, NEWCOMER_LIMIT_NS) : newcomerCostNs;
        lane.peakNs = Math.max(elapsedNs, lane.peakNs - lane.peakNs / 4);
        virtualNs = ready.isEmpty() ? Math.max(virtualNs, lane.startNs + costNs) : virtualNs + costNs / (ready.size() + 1);
        lane.startNs += costNs;
        lane.lastCostNs = costNs;
        lane.item = null;
        schedule(lane);
    }

    /** What the next item will probably cost. */
    long nextCostNs() {
        return ready.isEmpty() ? 0 : ready.peek().lastCostNs;
    }

    /** Takes out an item that waits. Returns whether it did. */
    public boolean remove(Object client, T item) {
        Lane<T> lane = lane(client);
        boolean isRemoved = lane.items.removeIf(each -> each.item() == item);
        size -= isRemoved ? 1 : 0;
        if (lane.items.isEmpty()) {
            ready.remove(lane);
        }
        return isRemoved;
    }

    /** How many items wait. */
    public int size() {
        return size;
    }
}
