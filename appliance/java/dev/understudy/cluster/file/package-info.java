/**
 * The file of one server of a cluster, in Open vSwitch's clustered format (ovsdb(5)). It holds all of a member's state; docs/decisions/member-file.md has the
 * mapping.
 *
 * <p>{@link dev.understudy.cluster.file.ClusterFile} is the file of a running member, and {@link dev.understudy.cluster.file.MemberLogFile} its snapshot and
 * entries. {@link dev.understudy.cluster.file.ClusterReader} parses the records of either program, {@link dev.understudy.cluster.file.ClusterCreator} writes
 * the first ones, and {@link dev.understudy.cluster.file.StandaloneExtract} makes a standalone database of them.
 *
 * <p>A file is only appended to, or replaced by a rename, so a copy is valid at any moment. Everything beside it may be deleted. Nothing here takes part in a
 * cluster, or knows how its servers agree.
 */
package dev.understudy.cluster.file;
