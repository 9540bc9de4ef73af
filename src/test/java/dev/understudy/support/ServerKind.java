package dev.understudy.support;

import java.nio.file.Path;

/** Which program serves: ours from this checkout, or the peer's from its Debian package. */
public enum ServerKind {
    /** {@code appliance/bin/ovsdb-server} of the checkout that the tests run in. */
    OURS("appliance/bin/ovsdb-server", "appliance/bin/ovsdb-tool", "appliance/bin/ovsdb-client", "appliance/bin/ovs-appctl"),
    /** Open vSwitch's server, the oracle of every comparison. */
    PEER(installed("/usr/sbin/ovsdb-server"), installed("/usr/bin/ovsdb-tool"), installed("/usr/bin/ovsdb-client"), installed("/usr/bin/ovs-appctl"));

    /** System property that names the server under test: {@code ours} (default) or {@code peer}. */
    public static final String PROPERTY = "understudy.server";
    /** System property that names what {@code src/test/bin/newest-peer} has made, if the peer is to be its newest version and not that of this machine. */
    public static final String NEWEST_PROPERTY = "understudy.newest";
    /** Whether the peer is its newest version. */
    public static final boolean PEER_IS_NEWEST = System.getProperty(NEWEST_PROPERTY) != null;

    private static final String DEFAULT = "ours";

    private final String server;
    private final String tool;
    private final String client;
    private final String appctl;

    ServerKind(String server, String tool, String client, String appctl) {
        this.server = server;
        this.tool = tool;
        this.client = client;
        this.appctl = appctl;
    }

    /** Absolute path of a file that Debian's packages of the peer or of OVN install under this name. */
    public static String installed(String name) {
        return Path.of(System.getProperty(NEWEST_PROPERTY, "") + name).toAbsolutePath().toString();
    }

    /** A program of src/test/python, with the peer's library for Python. */
    public static Program python(String name) {
        return Program.of("/usr/bin/python3", Path.of("src/test/python", name).toAbsolutePath().toString())
                .environment("PYTHONPATH", PEER_IS_NEWEST ? installed("/python") : "");
    }

    /** The server that the tests are about. */
    public static ServerKind underTest() {
        return valueOf(System.getProperty(PROPERTY, DEFAULT).toUpperCase(java.util.Locale.ROOT));
    }

    /** A value of {@code PATH} by which a shell finds these programs. */
    public String path() {
        return Path.of(server()).getParent() + ":" + Path.of(tool()).getParent() + ":" + System.getenv("PATH");
    }

    /** Absolute path of the server program. */
    public String server() {
        return Path.of(server).toAbsolutePath().toString();
    }

    /** Absolute path of the database tool that makes this server's files. */
    public String tool() {
        return Path.of(tool).toAbsolutePath().toString();
    }

    /** Absolute path of the client that comes with this server. */
    public String client() {
        return Path.of(client).toAbsolutePath().toString();
    }

    /** Absolute path of the program that talks to the control socket. */
    public String appctl() {
        return Path.of(appctl).toAbsolutePath().toString();
    }
}
