/**
 * Sockets by their names: where one is, who opens it, and what the operating system says when that fails.
 *
 * <p>A {@link dev.understudy.net.socket.Remote} is a parsed connection method (ovsdb(7), "Connection Methods"). The socket of a UNIX domain has an
 * {@link dev.understudy.net.socket.UnixAddress}, however long its path is, and a {@link dev.understudy.net.socket.SocketFile}, which is one of the
 * {@link dev.understudy.net.socket.OwnFiles} that go with the process; or it is an {@link dev.understudy.net.socket.InheritedSocket}, and somebody else's.
 * {@link dev.understudy.net.socket.SystemErrors} finds the system's own words in exceptions.
 *
 * <p>Invariants: a name of a host stays a name here, and nobody is asked for its address; only a socket is ever removed to make room for another. This package
 * opens no connection, and knows nothing of what is said on one.
 */
package dev.understudy.net.socket;
