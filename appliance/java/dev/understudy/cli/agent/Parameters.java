package dev.understudy.cli.agent;

import static dev.understudy.cli.agent.OcfException.Status.ARGS;
import static dev.understudy.cli.agent.OcfException.Status.CONFIGURED;
import static dev.understudy.cli.agent.OcfException.Status.INSTALLED;
import static dev.understudy.cli.agent.OcfException.Status.PERM;

import dev.understudy.data.json.JsonWriter;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The resource's parameters, which ocf/metadata.xml describes. The agent script sets the defaults. */
final class Parameters {
    private static final int PORT_MAX = 65_535;
    private static final int LAG_MAX_RECORDS = 999_999_999;
    private static final Pattern ADDRESS = Pattern.compile("((?:\\d+\\.){3}\\d+|.*:.*)/(\\d{1,3})");
    /** As ocf_is_true. */
    private static final Set<String> TRUE = Set.of("yes", "true", "1", "YES", "TRUE", "True", "ja", "on", "ON");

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

    static boolean isTrue(String value) {
        return TRUE.contains(value);
    }

    boolean isAsync() {
        return get("commit_policy").equals("async");
    }

    /** The server's {@code --config-file}, with everything that can change while it runs. */
    String configuration() {
        JsonWriter json = new JsonWriter().beginObject().name("remotes").beginObject();
        words("remotes").forEach(remote -> json.name(remote).nullValue());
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

    /** @throws OcfException for the first invalid parameter. Faults of the whole resource come before those of this node. */
    void validate(String node, Supplier<Map<String, String>> members) {
        CONFIGURED.unless(!words("databases").isEmpty(), "databases is not set: which database files shall be served?");
        CONFIGURED.unless(!get("databases").matches("(?s).*[\"\\\\].*"), "databases: a name cannot have quotation marks or backslashes");
        CONFIGURED.unless(!get("remotes").matches("(?s).*[\"\\\\].*"), "remotes: none can have quotation marks or backslashes");
        for (String database : words("databases")) {
            CONFIGURED.unless(database.startsWith("/"), "databases: " + database + " is no absolute path");
            CONFIGURED.unless(!Files.isDirectory(Path.of(database)), "databases: " + database + " is a directory");
        }
        validatePorts();
        words("members").forEach(member -> CONFIGURED.unless(member.matches(".+=.+"), "members: " + member + " is not NAME=ADDRESS"));
        CONFIGURED.unless(get("address").isEmpty() || isAddressWithPrefix(get("address")),
                "address: " + get("address") + " is not ADDRESS/PREFIX, such as 192.0.2.1/24");
        CONFIGURED.unless(get("commit_policy").matches("sync(-strict)?(:[1-9])?|async"),
                "commit_policy: " + get("commit_policy") + " is neither sync, sync-strict nor async");
        if (isAsync()) {
            number("maximum_lag", get("maximum_lag"), LAG_MAX_RECORDS, "number of records");
        }
        CONFIGURED.unless(get("log_level").matches("emer|err|warn|info|dbg"), "log_level: " + get("log_level") + " is neither emer, err, warn, info nor dbg");
        CONFIGURED.unless(get("CRM_meta_promoted_max").matches("1?"), "promoted-max must be 1: one server is active");
        CONFIGURED.unless(!isTrue(get("CRM_meta_globally_unique")), "globally-unique must be false: a node has one server");
        validateNode(node, members.get());
    }

    private void validatePorts() {
        List<String> listeners = words("remotes").stream().filter(remote -> remote.matches("p(tcp|ssl):.*")).toList();
        CONFIGURED.unless(!listeners.isEmpty(), "remotes: none is ptcp:PORT or pssl:PORT, and the other servers need one");
        long port = number("remotes", listeners.getFirst().split(":", -1)[1], PORT_MAX, "port");
        CONFIGURED.unless(port != number("group_port", get("group_port"), PORT_MAX, "port"), "group_port: " + port + " is the port of the databases");
    }

    private static long number(String parameter, String text, int most, String what) {
        long number = text.matches("\\d{1,9}") ? Long.parseLong(text) : 0;
        CONFIGURED.unless(number >= 1 && number <= most, parameter + ": " + text + " is no " + what);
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

    private void validateNode(String node, Map<String, String> members) {
        ARGS.unless(members.containsKey(node), "members: this node, " + node + ", is not among the members: " + String.join(" ", members.keySet()));
        ARGS.unless(get("interface").isEmpty() || Files.exists(Path.of("/sys/class/net", get("interface"))),
                "interface: there is no interface " + get("interface") + " on this node");
        for (Path program : List.of(Path.of(get("bin"), "ovsdb-server"), Path.of(get("bin"), "ovsdb-tool"))) {
            INSTALLED.unless(Files.isExecutable(program), "bin: there is no program " + program);
        }
        Path secret = Path.of(get("group_secret"));
        INSTALLED.unless(Files.exists(secret), "group_secret: there is no file " + secret + "; it must be the same on all nodes");
        PERM.unless(Files.isReadable(secret), "group_secret: " + secret + " cannot be read");
        words("schemas").forEach(schema -> INSTALLED.unless(Files.isReadable(Path.of(schema)), "schemas: " + schema + " cannot be read"));
        words("databases").stream().skip(words("schemas").size()).forEach(database ->
                INSTALLED.unless(Files.exists(Path.of(database)), "databases: " + database + " is missing, and schemas names none to make it from"));
    }
}
