/**
 * Servers that hold copies of the same databases, and talk to each other about them.
 *
 * <p>{@link dev.understudy.pair.protocol} decides; this package lets it: a {@link dev.understudy.pair.peering.Participation} gives one
 * {@link dev.understudy.pair.protocol.Participant} its time, its events one after the other, and carries out what it says on a
 * {@link dev.understudy.pair.protocol.LocalCopy}, the register, and the connections. {@link dev.understudy.pair.peering.Peers} keeps the connections: those
 * that this server makes to the servers it was told of, and those that others make to its remotes. They are ordinary OVSDB connections. What the servers say to
 * each other are notifications whose methods begin with {@code understudy.}, after one request, {@code understudy.hello}, by which each learns who the other
 * is and which databases both have. A connection serves both directions: a server that was active follows later on the same connection.
 *
 * <p>What holds always:
 * <ul>
 * <li>What a participant is told about one other server is in order: connected, what was said, disconnected. Of several connections between two
 * servers both use the same one, whoever made them.
 * <li>The state of the connections changes on one executor. Time comes from a {@link dev.understudy.pair.peering.PeerClock}, and the network is a
 * {@link dev.understudy.pair.peering.PeerChannel}, so the simulator runs this package from a seed.
 * <li>What must be on disk before the next effect is there before; nobody else waits for that: neither an I/O loop nor a writer.
 * <li>Records travel as they are in the file, byte for byte, and whoever gets them finds their positions anew by hashing. If the hash of the last
 * is not what the sender says, nothing is taken over, now or later, until a person has looked: the copy is broken.
 * <li>A copy of a whole database waits on disk, and is thrown away whole unless it came whole.
 * <li>A name proves nothing. Only a peer that {@link dev.understudy.pair.peering.PeerTrust} has authenticated may name a later epoch, hand over or be a source.
 * Any other may at most follow.
 * <li>What waits for a slow server is bounded: records by how many may be unacknowledged, parts of a copy likewise.
 * </ul>
 *
 * <p>The package knows neither sessions nor service models, nor how a server is configured.
 */
package dev.understudy.pair.peering;
