package dev.understudy.base.vlog;

import java.util.Arrays;
import java.util.Locale;
import java.util.Set;

/** Which modules there are before anything has logged, and which module a logger's name belongs to. */
final class LogModules {
    /**
     * The peer's modules in ovsdb-server 4.0.0. Scripts name them in {@code -v} whether or not our code has a use for them, so all are known
     * from the start. Byte order, as {@code vlog/list} prints them.
     */
    static final String[] NAMES = {
        "backtrace", "command_line", "cooperative_multitasking", "coverage", "daemon", "daemon_unix", "dns_resolve", "dp_packet_gso",
        "entropy", "fatal_signal", "hmap", "jsonrpc", "lockfile", "memory", "ovs_rcu", "ovs_replay", "ovs_thread", "ovsdb", "ovsdb_cs",
        "ovsdb_error", "ovsdb_file", "ovsdb_jsonrpc_server", "ovsdb_log", "ovsdb_monitor", "ovsdb_rbac", "ovsdb_server", "ovsdb_util",
        "poll_loop", "process", "raft", "raft_rpc", "reconnect", "relay", "replication", "sha1", "signals", "socket_util",
        "socket_util_unix", "storage", "stream", "stream_fd", "stream_replay", "stream_ssl", "stream_tcp", "stream_unix", "svec",
        "timeval", "transaction", "transaction_forward", "trigger", "unixctl", "util", "uuid", "vlog",
    };

    /**
     * The peer's modules for switches. Some builds of its {@code ovsdb-server} have them, although nothing logs by them there; so options may name them, which
     * makes them.
     */
    private static final Set<String> OF_SWITCHES = Set.of(
        "bundle", "conntrack", "conntrack_tp", "ct_dpif", "dpdk", "dpif", "dpif_lookup_autovalidator", "dpif_lookup_generic",
        "dpif_mfex_extract_study", "dpif_netdev", "dpif_netdev_dpcls", "dpif_netdev_extract", "dpif_netdev_impl", "dpif_netdev_lookup",
        "dpif_netlink", "dpif_netlink_rtnl", "dpif_offload", "dpif_offload_dummy", "dpif_offload_tc", "dpif_offload_tc_netdev", "flow", "ipf",
        "meta_flow", "native_tnl", "netdev", "netdev_afxdp", "netdev_dummy", "netdev_linux", "netdev_offload", "netdev_offload_tc", "netdev_vport",
        "netlink", "netlink_conntrack", "netlink_notifier", "netlink_socket", "nx_match", "odp_execute", "odp_execute_impl", "odp_util",
        "ofp_actions", "ofp_bundle", "ofp_connection", "ofp_ct", "ofp_errors", "ofp_flow", "ofp_group", "ofp_match", "ofp_meter", "ofp_monitor",
        "ofp_msgs", "ofp_packet", "ofp_port", "ofp_protocol", "ofp_queue", "ofp_table", "ofp_util", "ovs_numa", "ovs_router", "ovsdb_idl",
        "ox_stat", "pcap", "pmd_perf", "route_table", "tc", "userspace_tso");

    /** Modules that the peer does not have. */
    static final String[] OWN_NAMES = {"event", "failover", "group", "http", "vote"};

    /** Libraries that log through SLF4J: the start of their loggers' names, and the module these belong to. */
    private static final String[][] LIBRARIES = {
        {"io.netty.", "netty"}, {"org.jgroups.", "jgroups"}, {"dev.understudy.net.group.FailureDetector", "jgroups"}, {"org.apache.ratis.", "ratis"},
    };

    /** The module of every logger of a library not listed. */
    private static final String OTHER_LIBRARY = "library";

    /**
     * Warns of every attempt to reach a member that is away, and calls an error what it gets over by itself, such as a message that comes while it ends. What a
     * member cannot go on with the program itself tells.
     */
    private static final String TALKATIVE_LIBRARY = "ratis";

    private LogModules() {
    }

    /** What a library may say unless an operator names its module. */
    static Level libraryLevel(String module) {
        return module.equals(TALKATIVE_LIBRARY) ? Level.EMER : Level.WARN;
    }

    /** The name of the module that the named logger belongs to: a plain name is one already, a class name means a library. */
    static String moduleOf(String logger) {
        if (!isLibrary(logger)) {
            return logger;
        }
        for (String[] library : LIBRARIES) {
            if (logger.startsWith(library[0])) {
                return library[1];
            }
        }
        return OTHER_LIBRARY;
    }

    /** Says whether a module is that of a library, which is made when somebody names it or when the library logs. */
    static boolean isOfLibrary(String module) {
        return Arrays.stream(LIBRARIES).anyMatch(library -> library[1].equalsIgnoreCase(module)) || OTHER_LIBRARY.equalsIgnoreCase(module);
    }

    /** Says whether a module is one of the peer's for switches, which is made when somebody names it. */
    static boolean isOfSwitches(String module) {
        return OF_SWITCHES.contains(module.toLowerCase(Locale.ROOT));
    }

    /** Says whether the named logger is a library's: only those are named after classes. */
    static boolean isLibrary(String logger) {
        return logger.indexOf('.') >= 0;
    }
}
