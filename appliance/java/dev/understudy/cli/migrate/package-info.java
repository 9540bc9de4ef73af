/**
 * {@code understudy migrate}: moves a database and its clients from Open vSwitch's server to an instance, and back. It runs as root.
 *
 * <p>Invariants: the old server stops accepting writes before the new one starts to, and until then a failure or a signal restores the old server's remotes.
 * Clients keep their addresses, their TLS settings and their access to the socket.
 */
package dev.understudy.cli.migrate;
