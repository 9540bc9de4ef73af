package dev.understudy.cli.understudy;

import dev.understudy.cli.FatalException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The ways to run an instance, from which docs/models.md helps to choose. */
enum DeploymentModel {
    /** One server. */
    ALONE("one server", List.of(), List.of("schema", "listen", "server-name")),
    /** Two servers, without anybody who decides. */
    PAIR("two servers with manual failover", List.of("partner", "active"), List.of("schema", "listen", "server-name")),
    /** Servers that vote, perhaps with a witness. */
    GROUP("two servers and a witness, or more servers, with automatic failover", List.of("group", "group-secret"),
            List.of("schema", "listen", "server-name")),
    /** The voter that has no database. */
    WITNESS("a group's witness, which votes but has no database", List.of("witness"), List.of("group", "group-secret", "server-name")),
    /** Servers of which a majority has each write. */
    CLUSTER("a Raft cluster of three or more servers", List.of("cluster", "address", "join", "cluster-secret"), List.of("schema", "listen")),
    /** A replica that archives another server's transactions. */
    RECORDER("a recorder, which archives the transactions of any OVSDB server or cluster", List.of("follow"), List.of());

    /** The options that apply to every model with a database. */
    static final List<String> CERTIFICATE_NAMES = List.of("ssl-server-certificates", "ssl-admin-certificates");

    private final String description;
    /** The options that only this one has, but for those that another one names, too. */
    private final List<String> own;
    private final List<String> others;

    DeploymentModel(String description, List<String> own, List<String> others) {
        this.description = description;
        this.own = own;
        this.others = others;
    }

    /** What it is called in questions and answers. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** All of them, a line each. */
    static String descriptions() {
        return String.join("\n", Stream.of(values()).map(model -> "  %-8s %s".formatted(model.word(), model.description)).toList());
    }

    /** Reads its word. */
    static DeploymentModel read(String word) {
        return Stream.of(values()).filter(model -> model.word().equals(word)).findFirst()
                .orElseThrow(() -> new FatalException("'" + word + "' is not one of " + String.join(", ",
                Stream.of(values()).map(DeploymentModel::word).toList())));
    }

    /** The one that options speak of, by their names; null when they may be about any. */
    static DeploymentModel of(Set<String> options) {
        return Stream.of(RECORDER, WITNESS, CLUSTER, GROUP, PAIR).filter(model -> model.own.stream().anyMatch(options::contains)).findFirst().orElse(null);
    }

    /** Refuses options that say nothing of it. */
    void check(Map<String, String> given) {
        for (String option : given.keySet()) {
            if (!own.contains(option) && !others.contains(option) && (this == WITNESS || !CERTIFICATE_NAMES.contains(option))) {
                throw new FatalException("--" + option + " does not apply to " + description + "; omit it"
                        + own.stream().filter(given::containsKey).findFirst().map(chosen -> ", or omit --" + chosen + ", which selects that model").orElse(""));
            }
        }
    }
}
