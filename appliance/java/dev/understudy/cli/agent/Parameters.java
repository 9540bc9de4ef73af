package dev.understudy.cli.agent;

import static dev.understudy.cli.agent.OcfException.Status.ARGS;
import static dev.understudy.cli.agent.OcfException.Status.CONFIGURED;
import static dev.understudy.cli.agent.OcfException.Status.INSTALLED;
import static dev.understudy.cli.agent.OcfException.Status.PERM;

import dev.understudy.data.json.JsonWriter;
import dev.understudy.pair.register.PacemakerValues;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The resource's parameters, which ocf/metadata.xml describes. The agent script sets the defaults. */
final class Parameters {
    private static final int PORT_MAX = 65_535;
    private static final int LAG_MAX_RECORDS = 999_999_999;
    private static final Pattern ADDRESS = Pattern.compile("((?:\\d+\\.){3}\\d+|.*:.*)/(\\d{1,3})");
    /** From this OCF_CHECK_LEVEL on, validate-all examines the node too. */
    private static final int NODE_CHECK_LEVEL = 10;

    private final Map<String, String> environment;

    Parameters(Map<String, String> environment) {
        this.environment = environment;
    }

    String get(String name) {
        return environment.getOrDefault("OCF_RESKEY_" + name, "");
    }

    List<String> words(String name) {
        return Stream.of(get(name).split("\\s+")).filter(word -> !word.isEmpty()).toList();
    }

    boolean isNodeCheckRequested() {
        String level = environment.getOrDefault("OCF_CHECK_LEVEL", "");
        return level.matches("\\d{1,9}") && Integer.parseInt(level) >= NODE_CHECK_LEVEL;
    }

    boolean isAsync() {
        return get("commit_policy").equals("async");
    }

    /** The server's {@code --config-file}, with everything that can change while it runs. */
    String configuration() {
        JsonWriter json = new JsonWriter().beginObject().name("remotes").beginObject();
        words("remotes").forEach(remote -> writeRemote(json.name(remote), remote));
        json.endObject().name("databases").beginObject();
        words("databases").forEach(database -> json.name(database).beginObject().name("service-model").value("active-backup").name("backup").value(true)
                .name("source").beginObject().name("group").nullValue().endObject().endObject());
        json.endObject().name("understudy").beginObject().name("databases").beginObject();
        for (String database : words("databases")) {
            json.name(database).beginObject().name("commit-policy").value(get("commit_policy"));
            if (isAsync()) {
                json.name("maximum-lag").value(number("maximum_lag", get("maximum_lag"), LAG_MAX_RECORDS, "number of records"));
            }
            json.endObject();
        }
        return json.endObject().endObject().endObject().toString();
    }

    private void writeRemote(JsonWriter json, String remote) {
        boolean hasRole = remote.startsWith("pssl:") && !get("ssl_role").isEmpty();
        boolean hasProbe = remote.matches("p(tcp|ssl):.*") && !get("inactivity_probe").isEmpty();
        if (!hasRole && !hasProbe) {
            json.nullValue();
            return;
        }
        json.beginObject();
        if (hasRole) {
            json.name("role").value(get("ssl_role"));
        }
        if (hasProbe) {
            json.name("inactivity-probe").value(Long.parseLong(get("inactivity_probe")));
        }
        json.endObject();
    }

    /** @throws OcfException for a parameter that is invalid on any node. Pacemaker then stops the resource everywhere, so this must not examine the node. */
    void validate() {
        CONFIGURED.unless(!words("databases").isEmpty(), "databases is not set: set it to the absolute paths of the database files");
        CONFIGURED.unless(!get("databases").matches("(?s).*[\"\\\\].*"), "databases: a path must not contain quotation marks or backslashes");
        CONFIGURED.unless(!get("remotes").matches("(?s).*[\"\\\\].*"), "remotes: a remote must not contain quotation marks or backslashes");
        for (String database : words("databases")) {
            CONFIGURED.unless(database.startsWith("/"), "databases: " + database + " is not an absolute path");
        }
        validatePorts();
        CONFIGURED.unless(get("inactivity_probe").matches("\\d{0,9}"), "inactivity_probe: " + get("inactivity_probe") + " is not a number of milliseconds");
        CONFIGURED.unless(get("ssl_role").isEmpty() || get("remotes").contains("pssl:"), "ssl_role: add a pssl:PORT remote, to which the role applies");
        words("members").forEach(member -> CONFIGURED.unless(member.matches(".+=.+"), "members: " + member + " is not NAME=ADDRESS"));
        CONFIGURED.unless(get("address").isEmpty() || isAddressWithPrefix(get("address")),
                "address: " + get("address") + " is not ADDRESS/PREFIX, such as 192.0.2.1/24");
        CONFIGURED.unless(get("commit_policy").matches("sync(-strict)?(:[1-9])?|async"),
                "commit_policy: " + get("commit_policy") + " is not sync, sync-strict or async, nor sync:N or sync-strict:N with N from 1 to 9");
        if (isAsync()) {
            number("maximum_lag", get("maximum_lag"), LAG_MAX_RECORDS, "number of records");
        }
        CONFIGURED.unless(get("log_level").matches("emer|err|warn|info|dbg"), "log_level: " + get("log_level") + " is not emer, err, warn, info or dbg");
        CONFIGURED.unless(get("CRM_meta_promoted_max").matches("1?"), "promoted-max must be 1: only one server can be active");
        CONFIGURED.unless(!PacemakerValues.isTrue(get("CRM_meta_globally_unique")), "globally-unique must be false: each node runs only one server");
    }

    private void validatePorts() {
        List<String> listeners = words("remotes").stream().filter(remote -> remote.matches("p(tcp|ssl):.*")).toList();
        CONFIGURED.unless(!listeners.isEmpty(), "remotes: add a ptcp:PORT or pssl:PORT remote, which the other servers need for replication");
        long port = number("remotes", listeners.getFirst().split(":", -1)[1], PORT_MAX, "port");
        CONFIGURED.unless(port != number("group_port", get("group_port"), PORT_MAX, "port"), "group_port: " + port + " is already used in remotes");
    }

    private static long number(String parameter, String text, int most, String what) {
        long number = text.matches("\\d{1,9}") ? Long.parseLong(text) : 0;
        CONFIGURED.unless(number >= 1 && number <= most,
                parameter + ": " + (text.isEmpty() ? "an empty value" : text) + " is not a " + what + " from 1 to " + most);
        return number;
    }

    private static boolean isAddressWithPrefix(String text) {
        Matcher parts = ADDRESS.matcher(text);
        try {
            return parts.matches() && Integer.parseInt(parts.group(2)) <= InetAddress.ofLiteral(parts.group(1)).getAddress().length * Byte.SIZE;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** @throws OcfException for a fault that rules out only this node */
    void validateNode(String node, Map<String, String> members) {
        words("databases").forEach(database -> ARGS.unless(!Files.isDirectory(Path.of(database)), "databases: " + database + " is a directory"));
        ARGS.unless(members.containsKey(node), "members: this node, " + node + ", is not among the members"
                + (words("members").isEmpty() ? " in corosync's nodelist; set members to NAME=ADDRESS for each node"
                        : " (" + String.join(" ", members.keySet()) + "); add it as " + node + "=ADDRESS"));
        ARGS.unless(get("interface").isEmpty() || Files.exists(Path.of("/sys/class/net", get("interface"))),
                "interface: there is no interface " + get("interface") + " on this node");
        for (Path program : List.of(Path.of(get("bin"), "ovsdb-server"), Path.of(get("bin"), "ovsdb-tool"))) {
            INSTALLED.unless(Files.isExecutable(program), "bin: there is no program " + program);
        }
        Path secret = Path.of(get("group_secret"));
        INSTALLED.unless(Files.exists(secret), "group_secret: there is no file " + secret + "; it must be the same on all nodes");
        PERM.unless(Files.isReadable(secret), "group_secret: " + secret + " cannot be read");
        words("schemas").forEach(schema ->
                INSTALLED.unless(Files.isReadable(Path.of(schema)), "schemas: " + schema + " cannot be read; check that it is installed on this node"));
        words("databases").stream().skip(words("schemas").size()).forEach(database -> INSTALLED.unless(Files.exists(Path.of(database)),
                "databases: " + database + " is missing, and schemas has no entry to create it from; list one schema per database, in the same order"));
    }
}
