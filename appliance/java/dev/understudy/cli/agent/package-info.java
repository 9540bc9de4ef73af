/**
 * The decisions of the resource agent {@code ocf/understudy}: whether its parameters are valid, how the server is configured, and which nodes Pacemaker
 * may promote. The shell script supervises the process and moves the address.
 *
 * <p>Invariants: stopping, demoting and a monitor that finds nothing new do not start a JVM. The files in the state directory keep their formats, because
 * an upgraded agent finds the server that its predecessor started.
 */
package dev.understudy.cli.agent;
