/**
 * The members of a group: which of them are present, and what each reports about itself.
 *
 * <p>The list of members is fixed by {@code --group}, so there is no discovery and no agreement on a view. Each member keeps one connection to each other
 * member ({@link dev.understudy.net.rpc.SharedNetwork}), authenticated by a key that is derived from the group's secret. The other member sends its
 * {@link dev.understudy.net.group.Heartbeat heartbeats} on it, and the voters' calls share it. A member thus believes only the process that answers at the
 * configured address.
 *
 * <p>A member is suspected if its address refuses the connection, or if JGroups finds it silent ({@link dev.understudy.net.group.FailureDetector}).
 * A suspicion causes no request: each heartbeat already names the members that its sender misses. A suspicion can be wrong, and both sides of a cut link
 * suspect each other, so nothing here decides a role (docs/failover.md).
 *
 * <p>No type of JGroups leaves this package, and JGroups parses no bytes from the network. The package knows neither OVSDB's messages, nor logs and registers.
 */
package dev.understudy.net.group;
