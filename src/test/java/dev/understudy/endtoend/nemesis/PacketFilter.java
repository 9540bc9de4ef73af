package dev.understudy.endtoend.nemesis;

import java.util.List;

/** The nftables commands that partition a node. They must run in that node's network namespace. */
final class PacketFilter {
    private static final String TABLE = "ip nemesis";

    private PacketFilter() {
    }

    /** @param others the addresses of the other nodes, as an address or a prefix */
    static List<String> drop(Node.Direction direction, String others) {
        String inbound = "add chain %s in { type filter hook input priority 0; }; add rule %s in iifname != lo ip saddr %s "
                + (direction == Node.Direction.NEW_INBOUND ? "tcp flags & (syn | ack) == syn drop; " : "drop; ");
        String outbound = "add chain %s out { type filter hook output priority 0; }; add rule %s out oifname != lo ip daddr %s drop; ";
        return List.of("nft", "add table " + TABLE + "; " + (direction == Node.Direction.OUTBOUND ? "" : inbound.formatted(TABLE, TABLE, others))
                + (direction == Node.Direction.INBOUND || direction == Node.Direction.NEW_INBOUND ? "" : outbound.formatted(TABLE, TABLE, others)));
    }

    /** Succeeds also if there is no partition. */
    static List<String> clear() {
        return List.of("nft", "add table " + TABLE + "; delete table " + TABLE);
    }
}
