/**
 * Two servers as processes, what may befall them, and the reckoning afterwards: which of the writes that were acknowledged are still there.
 *
 * <p>A {@link Pair} is made of {@link Member}s, each on a {@link Host} of its own: a directory
 * on the loopback, or a network namespace with cables that can be pulled and a disk whose power can be cut. Both programs can play: ours and
 * Open vSwitch's. {@link Writers} write all the while and keep a {@link Ledger} of every acknowledged write; a
 * {@link Round} does the harm, waits for the takeover, brings the lost server back, and compares what the survivor holds with the ledger.
 *
 * <p>The benchmark, the demonstration, the nemesis and the tests of failover are made of this. It uses none of the product's own
 * classes: a mistake there must not hide itself here. A power cut is real as far as the disk goes: the file system on a loop device is shut down by the kernel
 * without writing anything back, so what was not synced is gone when it is mounted again, as ext4's own crash tests do it.
 */
package dev.understudy.support.pair;
