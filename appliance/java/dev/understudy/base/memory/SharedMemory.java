package dev.understudy.base.memory;

/** Text that waits for several clients, and exists once. */
public final class SharedMemory {
    private final long bytes;
    private int holders;

    public SharedMemory(long bytes) {
        this.bytes = bytes;
    }

    /** Returns by how many bytes the memory in use changes. */
    synchronized long addHolders(int delta) {
        int before = holders;
        holders += delta;
        return bytes * (Integer.signum(holders) - Integer.signum(before));
    }
}
