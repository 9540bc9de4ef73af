package dev.understudy.data.engine;

import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.ColumnSchema;
import dev.understudy.data.schema.ColumnType;
import dev.understudy.data.schema.DatumReader;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Datum;
import java.util.ArrayList;
import java.util.List;

/**
 * A list of clauses about the rows of one table (RFC 7047 section 5.1, &lt;condition&gt;, and booleans as clauses). Operations ask whether all
 * clauses hold, monitors whether any does; no clauses at all hold for every row either way. Immutable.
 */
public record Condition(List<Clause> clauses) {
    /** Holds for every row. */
    public static final Condition ALL = new Condition(List.of());

    /** One statement about a row. */
    public sealed interface Clause {
        boolean holds(Row row);
    }

    /** A boolean in place of a statement. */
    public record Constant(boolean value) implements Clause {
        @Override
        public boolean holds(Row row) {
            return value;
        }
    }

    /** A comparison of a column. */
    public record Comparison(ColumnSchema column, ConditionFunction function, Datum argument) implements Clause {
        @Override
        public boolean holds(Row row) {
            return switch (function) {
                case EQUAL -> row.holds(column, argument);
                case NOT_EQUAL -> !row.holds(column, argument);
                case INCLUDES -> column.type().isScalar() ? row.holds(column, argument) : row.hasEach(column.index(), argument, true);
                case EXCLUDES -> column.type().isScalar() ? !row.holds(column, argument) : row.hasEach(column.index(), argument, false);
                case LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL -> function.holds(row.get(column), argument);
            };
        }
    }

    public Condition {
        clauses = List.copyOf(clauses);
    }

    /**
     * Reads the array of clauses that comes next.
     *
     * @throws OvsdbException when it is no condition on the table
     */
    public static Condition read(JsonReader reader, TableSchema table, DatumReader datums) {
        List<Clause> clauses = new ArrayList<>(2);
        reader.beginArray();
        while (reader.nextElement()) {
            clauses.add(readClause(reader, table, datums));
        }
        return clauses.isEmpty() ? ALL : new Condition(clauses);
    }

    private static Clause readClause(JsonReader reader, TableSchema table, DatumReader datums) {
        int start = reader.peek() == JsonToken.END ? 0 : reader.position();
        if (reader.peek() == JsonToken.BOOLEAN) {
            return new Constant(reader.readBoolean());
        }
        ColumnSchema column = ClauseReader.readColumn(reader, start, table, "condition");
        reader.nextElement();
        ConditionFunction function = reader.readStringIn(ConditionFunction.BY_WORD);
        if (function == null) {
            throw new OvsdbException(ErrorTag.UNKNOWN_FUNCTION, "No function named " + reader.spanText() + ".");
        }
        ColumnType type = function.argumentType(column.type());
        if (type == null) {
            throw ClauseReader.typeMismatch(reader, start, function.word(), column);
        }
        reader.nextElement();
        Datum argument = datums.read(type);
        reader.nextElement();
        return new Comparison(column, function, argument);
    }

    /** Whether all clauses hold: what "where" of an operation means. */
    public boolean matchesAll(Row row) {
        for (int i = 0; i < clauses.size(); i++) {
            if (!clauses.get(i).holds(row)) {
                return false;
            }
        }
        return true;
    }

    /** Whether there are no clauses or any holds: what "where" of a monitor means. */
    public boolean matchesAny(Row row) {
        for (int i = 0; i < clauses.size(); i++) {
            if (clauses.get(i).holds(row)) {
                return true;
            }
        }
        return clauses.isEmpty();
    }

    /** Whether the test of a row may take more than one {@link Effort} step for each clause. */
    boolean comparesSets() {
        for (Clause clause : clauses) {
            if (clause instanceof Comparison comparison && comparison.argument().size() > 1) {
                return true;
            }
        }
        return false;
    }

    /** At most how many elements the test of a row compares. */
    long elementSteps(Row row) {
        long steps = 0;
        for (int i = 0; i < clauses.size(); i++) {
            if (clauses.get(i) instanceof Comparison comparison) {
                steps += Math.min(comparison.argument().size(), comparison.column().index() < 0 ? 1 : row.size(comparison.column().index()));
            }
        }
        return steps;
    }

    /** What a column must be equal to for all clauses to hold, or null when none says so. */
    Datum requiredValue(int columnIndex) {
        for (Clause clause : clauses) {
            if (clause instanceof Comparison(ColumnSchema column, ConditionFunction function, Datum argument)
                    && column.index() == columnIndex
                    && (function == ConditionFunction.EQUAL || function == ConditionFunction.INCLUDES && column.type().isScalar())) {
                return argument;
            }
        }
        return null;
    }
}
