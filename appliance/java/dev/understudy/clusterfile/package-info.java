/**
 * The file of one server of a cluster, in Open vSwitch's clustered format (ovsdb(5)). It holds all of a member's state; docs/decisions/member-file.md has the
 * mapping.
 *
 * <p>{@link dev.understudy.clusterfile.ClusterFile} is the file of a running member, and {@link dev.understudy.clusterfile.MemberLogFile} its snapshot and
 * entries. {@link dev.understudy.clusterfile.ClusterReader} parses the records of either program, {@link dev.understudy.clusterfile.ClusterCreator} writes the
 * first ones, and {@link dev.understudy.clusterfile.StandaloneExtract} makes a standalone database of them.
 *
 * <p>A file is only appended to, or replaced by a rename, so a copy is valid at any moment. Everything beside it may be deleted. Nothing here takes part in a
 * cluster, or knows how its servers agree.
 */
package dev.understudy.clusterfile;
