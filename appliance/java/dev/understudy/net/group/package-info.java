/**
 * The servers that belong together: who of them is there, who is suspected to be gone, and what each tells of itself.
 *
 * <p>{@link dev.understudy.net.group.Group} is this server's membership. It promises that others are heard of ({@link
 * dev.understudy.net.group.Member}), that a member whose process dies is suspected within some hundredths of a second and one that falls silent within
 * about two seconds ({@link dev.understudy.net.group.Suspicion}), and that whoever follows "the active server" learns who that is ({@link
 * dev.understudy.net.group.ActiveServer}). It does not promise that a suspicion is true, nor that two members see the same: both sides of a cut
 * link see the other gone. So nothing here decides a role; who decides one asks for more proof (docs/failover.md).
 *
 * <p>JGroups does the membership: joining, views, heartbeats, merging. It is kept behind two walls. Towards the rest of the program: no type of JGroups
 * leaves this package. Towards the network: JGroups gets no byte that was not sent by a member. Every connection, whatever it is for, begins with TLS
 * and then with a proof, bound to that TLS session, that the other side knows the group's secret ({@link dev.understudy.net.group.Handshake});
 * only then is it handed on. So nobody else reaches JGroups' parsers, its object streams or its memory. What members send each other through JGroups
 * are byte arrays of a format of ours ({@link dev.understudy.net.group.PublicationCodec}); objects are never deserialized.
 *
 * <p>The same connections serve for asking a member directly whether it lives ({@link dev.understudy.net.group.LivenessProbe}), beside JGroups and its views.
 * That confirms a suspicion before anybody is told, and answers another member that asks. If JGroups delivers nothing from a member, its publication is
 * requested in the same way ({@link dev.understudy.net.group.PublicationPoll}).
 *
 * <p>The package knows connections' TLS from {@code wire}; it knows neither OVSDB's messages, nor logs and registers, nor who should be active.
 */
package dev.understudy.net.group;
