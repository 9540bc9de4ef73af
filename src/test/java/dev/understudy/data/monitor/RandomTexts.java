package dev.understudy.data.monitor;

import java.util.Random;
import java.util.Set;

/** Random contents of rows, requests for monitors, and conditions, as JSON text with single quotes. */
final class RandomTexts {
    private final Random random;

    RandomTexts(Random random) {
        this.random = random;
    }

    /** One or two columns of a table with their contents. */
    String[] contents(String table) {
        if (table.equals("U")) {
            return random.nextBoolean()
                    ? new String[] {"x", "'" + random.nextInt(3) + "'"}
                    : new String[] {"n", Integer.toString(random.nextInt(3))};
        }
        return switch (random.nextInt(7)) {
            case 0 -> new String[] {"a", Integer.toString(random.nextInt(4))};
            case 1 -> new String[] {"b", "'" + random.nextInt(3) + "\\u0007'", "a", Integer.toString(random.nextInt(4))};
            case 2 -> new String[] {"s", set()};
            case 3 -> new String[] {"o", random.nextBoolean() ? Integer.toString(random.nextInt(3)) : "['set',[]]"};
            case 4 -> new String[] {"m", "['map',[" + pair("k") + (random.nextBoolean() ? "," + pair("l") : "") + "]]"};
            case 5 -> new String[] {"e", Integer.toString(random.nextInt(3))};
            default -> new String[] {"f", set()};
        };
    }

    private String pair(String key) {
        return "['" + key + "','" + random.nextInt(2) + "']";
    }

    private String set() {
        StringBuilder set = new StringBuilder("['set',[");
        String comma = "";
        for (int i = 0; i < 6; i++) {
            if (random.nextInt(3) == 0) {
                set.append(comma).append(i);
                comma = ",";
            }
        }
        return set.append("]]").toString();
    }

    /** Requests without conditions; those are put in where it says WHERE. */
    String request(char table, boolean tellsAll) {
        if (tellsAll && random.nextInt(6) == 0) {
            return "[{WHERE" + table + "}]";
        }
        String[] columns = table == 'T' ? new String[] {"a", "b", "s", "o", "m", "e", "f"} : new String[] {"x", "n"};
        StringBuilder first = new StringBuilder();
        StringBuilder second = new StringBuilder();
        for (String column : columns) {
            boolean rare = column.equals("e") || column.equals("f");
            if (random.nextInt(rare ? 6 : 2) == 0) {
                StringBuilder list = random.nextInt(3) > 0 ? first : second;
                list.append(list.isEmpty() ? "" : ",").append("'").append(column).append("'");
            }
        }
        return "[{'columns':[" + first + "]" + select(tellsAll) + "WHERE" + table + "},{'columns':[" + second + "]" + select(tellsAll) + "}]";
    }

    private String select(boolean tellsAll) {
        if (tellsAll) {
            return "";
        }
        StringBuilder select = new StringBuilder();
        for (MonitorSelect kind : MonitorSelect.values()) {
            if (random.nextInt(3) == 0) {
                select.append(select.isEmpty() ? "" : ",").append("'").append(kind.word()).append("':").append(random.nextBoolean());
            }
        }
        return ",'select':{" + select + "}";
    }

    /** Any function on a column of any type. Those that have an index of their own kind come more often. */
    private String clause(char table) {
        String function = pick("==", "==", "includes", "includes", "!=", "excludes");
        String number = Integer.toString(random.nextInt(3));
        String column = table == 'U' ? pick("n", "x", "_uuid") : pick("a", "a", "b", "s", "s", "o", "o", "m", "m", "_uuid", pick("e", "a"));
        if (Set.of("a", "n", "o").contains(column) && random.nextInt(4) == 0) {
            return "['" + column + "','" + pick("<", "<=", ">", ">=") + "'," + number + "]";
        }
        String argument = switch (column) {
            case "b" -> "'" + number + "\\u0007'";
            case "x" -> "'" + number + "'";
            case "s" -> pick(number, number, set());
            case "o" -> pick(number, "['set',[]]");
            case "m" -> "['map',[" + pick(pair("k"), pair("l"), pair("k") + "," + pair("l"), "") + "]]";
            case "_uuid" -> "['uuid','" + TheatreDatabase.uuid(random.nextInt(3)) + "']";
            default -> number;
        };
        return "['" + column + "','" + function + "'," + argument + "]";
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** A condition. */
    String where(char table) {
        StringBuilder clauses = new StringBuilder();
        for (int i = random.nextInt(5); i > 0; i--) {
            clauses.append(clauses.isEmpty() ? "" : ",").append(random.nextInt(12) == 0 ? "false" : clause(table));
        }
        return "[" + clauses + "]";
    }
}
