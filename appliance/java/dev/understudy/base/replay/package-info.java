/**
 * What a process gets from outside, written down and given to it again in the same order, so that what went wrong can be looked at as often as one likes
 * ({@code --record} and {@code --replay} of Open vSwitch's programs).
 *
 * <p>A {@link dev.understudy.base.replay.Tape} is what everybody asks for chance and dates. {@link dev.understudy.base.replay.Tape#NONE} takes them as they
 * come; a {@link dev.understudy.base.replay.Recording} writes them down, with the bytes of all connections; a {@link dev.understudy.base.replay.Replay} reads
 * all that.
 *
 * <p>Invariants: while there is a recording to make or to replay, one thing is done after the other, each when all that the one before it brought about is
 * done; otherwise nothing of this stands in the way of a message. The files are laid out as Open vSwitch's own, and either reads the other's. This package
 * opens no connection, and knows nothing of what is said on one.
 */
package dev.understudy.base.replay;
