/**
 * Clusters that Pacemaker runs, what may befall them, and the reckoning afterwards.
 *
 * <p>A {@link dev.understudy.endtoend.pacemaker.Cluster} is made of nodes that {@code src/test/bin/pacemaker-lab} makes: real corosync and Pacemaker, each node
 * in namespaces of its own, with a cable that can be pulled and a disk whose power can be cut. Two {@link dev.understudy.endtoend.pacemaker.Agent}s can play:
 * ours, and OVN's with Open vSwitch's servers. In a {@link dev.understudy.endtoend.pacemaker.Trial} the writers of package {@code pair} write through the
 * address that Pacemaker moves, an {@link dev.understudy.endtoend.pacemaker.Incident} happens, and nobody but Pacemaker does anything about it. The tests and
 * the benchmark are made of this.
 */
package dev.understudy.endtoend.pacemaker;
