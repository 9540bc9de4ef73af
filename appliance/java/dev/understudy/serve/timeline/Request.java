package dev.understudy.serve.timeline;

import dev.understudy.data.engine.ClientIdentity;
import dev.understudy.data.engine.Provenance;
import dev.understudy.store.archive.ArchiveException;
import dev.understudy.store.archive.RowKey;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The arguments of a command about the past. A wrong one is an {@link ArchiveException}. */
public final class Request {
    static final int DEFAULT_LIMIT = 100;
    /** The answer is one message in memory. */
    private static final int LIMIT_MAX = 1_000_000;
    /** Every command takes these. The last three are for the program that passes a user's command on. */
    private static final List<String> COMMON = List.of("db", "limit", "json", "zone", "now", "user");
    private static final List<String> FLAGS = List.of("json", "yes", "keep-later", "summary");
    private static final String CHOICES = " [--table|--row|--exclude=WHAT]... [--keep-later] [--yes [--plan=PLAN]]";

    private final Kind kind;
    private final Map<String, List<String>> options = new HashMap<>();
    private final List<String> operands = new ArrayList<>();
    private final TimeText times;
    private final int limit;
    private final List<RowPattern> selected;
    private final Summary.Order order;

    public enum Kind {
        LOG("[TABLE/ROW] [--since=TIME] [--until=TIME] [--table=TABLE] [--client=NAME] [--summary [--sort=KEY]]", 0, 1,
                "since until table client summary sort"),
        SHOW("ID [--table=TABLE]", 1, 1, "table"),
        DIFF("FROM [TO] [--table=TABLE]", 1, 2, "table"),
        UNDO("ID[..ID]... [--client=NAME]" + CHOICES, 1, Integer.MAX_VALUE, "client table row exclude keep-later yes plan"),
        RESTORE("--to=TIME|ID" + CHOICES, 0, 0, "to table row exclude keep-later yes plan");

        private final String usage;
        private final int fewest;
        private final int most;
        private final String options;

        Kind(String usage, int fewest, int most, String options) {
            this.usage = usage;
            this.fewest = fewest;
            this.most = most;
            this.options = options;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        public String usage() {
            return usage + " [--db=DB] [--limit=N] [--json]";
        }

        /** The names of its own options. */
        public List<String> options() {
            return List.of(options.split(" "));
        }

        public boolean writes() {
            return this == UNDO || this == RESTORE;
        }
    }

    public Request(Kind kind, List<String> arguments) {
        this.kind = kind;
        arguments.forEach(this::read);
        if (operands.size() < kind.fewest || operands.size() > kind.most || kind == Kind.RESTORE && option("to") == null) {
            throw new ArchiveException("usage: " + kind.word() + " " + kind.usage());
        } else if (option("sort") != null && option("summary") == null) {
            throw new ArchiveException("--sort needs --summary");
        }
        order = Summary.Order.of(option("sort"));
        selected = Stream.concat(all("table").map(table -> new RowPattern(table, null)), all("row").map(RowPattern::parse)).toList();
        limit = (int) number("limit", DEFAULT_LIMIT, LIMIT_MAX);
        try {
            ZoneId zone = option("zone") == null ? ZoneId.systemDefault() : ZoneId.of(option("zone"));
            times = new TimeText(zone, number("now", System.currentTimeMillis(), Long.MAX_VALUE));
        } catch (DateTimeException e) {
            throw new ArchiveException("--zone: " + e.getMessage(), e);
        }
    }

    private void read(String argument) {
        if (!argument.startsWith("--")) {
            operands.add(argument);
            return;
        }
        String[] parts = argument.substring(2).split("=", 2);
        if (!COMMON.contains(parts[0]) && !kind.options().contains(parts[0])) {
            throw new ArchiveException(kind.word() + " does not accept " + argument + "; usage: " + kind.word() + " " + kind.usage());
        } else if (FLAGS.contains(parts[0]) == (parts.length == 2)) {
            throw new ArchiveException("--" + parts[0] + (parts.length == 2 ? " takes no value" : " needs a value; write " + argument + "=VALUE"));
        }
        options.computeIfAbsent(parts[0], _ -> new ArrayList<>()).add(parts[parts.length - 1]);
    }

    private long number(String name, long absent, long most) {
        String text = option(name);
        if (text != null && !(text.matches("[1-9][0-9]{0,17}") && Long.parseLong(text) <= most)) {
            throw new ArchiveException("--" + name + " must be a number from 1 to " + most);
        }
        return text == null ? absent : Long.parseLong(text);
    }

    public Kind kind() {
        return kind;
    }

    /** Null if it is not given. */
    public String option(String name) {
        return options.containsKey(name) ? options.get(name).getLast() : null;
    }

    private Stream<String> all(String name) {
        return options.getOrDefault(name, List.of()).stream();
    }

    /** Empty for all rows. */
    List<RowPattern> selected() {
        return selected;
    }

    List<RowPattern> excluded() {
        return all("exclude").map(text -> text.matches("\\w+") ? new RowPattern(text, null) : RowPattern.parse(text)).toList();
    }

    boolean keepsLater() {
        return option("keep-later") != null;
    }

    /** Whether it allows a part of the change to be left out. */
    boolean isPartial() {
        return keepsLater() || !selected.isEmpty() || !excluded().isEmpty();
    }

    List<String> operands() {
        return operands;
    }

    TimeText times() {
        return times;
    }

    /** How many transactions, or how many rows, are shown. */
    int limit() {
        return limit;
    }

    Summary.Order order() {
        return order;
    }

    boolean isOfClient(Provenance provenance) {
        return option("client") == null || ClientIdentity.matches(provenance.client(), option("client"));
    }

    /** Whether a row is of a table that was asked for, or none was. */
    boolean isOfTable(RowKey row) {
        return selected.isEmpty() || selected.stream().anyMatch(pattern -> pattern.covers(row.table()));
    }
}
