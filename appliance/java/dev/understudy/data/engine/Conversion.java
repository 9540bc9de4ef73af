package dev.understudy.data.engine;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.base.memory.NoRoomException;
import dev.understudy.base.memory.Reservation;
import dev.understudy.base.memory.Use;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.ErrorTag;
import dev.understudy.data.schema.OvsdbException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Brings the contents of a database under another schema (the "convert" request of ovsdb-server(7)). Tables and columns that the new schema
 * lacks are dropped, its new columns have their defaults, all other contents are read again under their new types: so an integer becomes a real or a set of
 * integers, and whatever a type does not allow is an error. Rows keep their UUIDs and get new versions. Garbage is collected and weak references to
 * missing rows are removed, as by a commit.
 *
 * <p>The database is never in memory twice. {@link #prepare} finds every error without keeping a converted row, so {@link #apply} cannot fail, and releases
 * the old rows as it makes the new ones. Both take a time in proportion to the database. Call them on its writer, with no change in between.
 */
public final class Conversion {
    /** How far the result may exceed the data limit. New columns make every row a little larger, and a full database must be able to take an upgrade. */
    private static final int OVER_LIMIT_PERCENT = 10;

    private final Database source;
    private final Database target;
    /** By index in the new schema. */
    private final List<TableConversion> tables;
    private final long growthBytes;

    private Conversion(Database source, DatabaseSchema schema, LongConsumer charge) {
        this.source = source;
        this.target = source.emptyUnder(schema);
        this.tables = TableConversion.of(source.snapshot(), target);
        this.growthBytes = new ConversionCheck(source, tables, charge).run();
    }

    /**
     * Prepares a conversion however much memory it takes. The database stays as it is.
     *
     * @throws OvsdbException when the contents do not fit the new schema: the first such value, or what a commit of all rows would say
     */
    public static Conversion prepare(Database database, DatabaseSchema schema) {
        return new Conversion(database, schema, _ -> { });
    }

    /**
     * The same for a conversion that may still be refused.
     *
     * @param dataBytes what the budget is charged for the rows of this database
     * @throws OvsdbException also "resources exhausted", when the work or its result does not fit
     */
    public static Conversion prepare(Database database, DatabaseSchema schema, MemoryBudget budget, long dataBytes) {
        try (Reservation reservation = budget.reserve("the conversion")) {
            Conversion conversion = new Conversion(database, schema, reservation::grow);
            conversion.requireWithin(budget.dataLimitBytes(), budget.bytes(Use.DATA) - dataBytes);
            reservation.shrink(reservation.bytes());
            reservation.grow(conversion.growthBytes);
            // They would keep the old rows in memory.
            budget.dropCaches();
            return conversion;
        } catch (NoRoomException e) {
            throw new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED, e.getMessage());
        }
    }

    private void requireWithin(long limitBytes, long othersBytes) {
        long bytes = othersBytes + Footprint.of(contents());
        if (bytes > limitBytes + limitBytes / 100 * OVER_LIMIT_PERCENT && bytes > othersBytes + Footprint.of(source.snapshot())) {
            throw new OvsdbException(ErrorTag.RESOURCES_EXHAUSTED, "after the conversion the databases would take " + bytes
                    + " bytes of memory, and exceed their limit of " + limitBytes + " bytes; delete rows, or restart the server with "
                    + MemoryBudget.LARGER_HEAP);
        }
    }

    public DatabaseSchema schema() {
        return target.schema();
    }

    /** The result, whose rows are converted whenever they are read. Valid until {@link #apply}. */
    public DatabaseSnapshot contents() {
        return new DatabaseSnapshot(schema(), tables.stream().map(TableConversion::contents).toList());
    }

    /** Moves the rows into a new database. The old one is good only for {@link Database#snapshot} afterwards. Call once. */
    public Database apply() {
        List<TableSnapshot> former = new ArrayList<>(source.snapshot().tables());
        source.clear();
        BulkLoad load = new BulkLoad(target);
        for (TableConversion table : tables) {
            if (table.from() != null) {
                // The snapshot would keep the old rows in memory.
                former.set(table.from().index(), null);
                former.set(table.from().index(), table.move());
            }
        }
        source.setFormerContents(new DatabaseSnapshot(source.schema(), List.copyOf(former)));
        if (!load.finish()) {
            throw new IllegalStateException("the converted database " + schema().name() + " breaks a constraint that was checked");
        }
        return target;
    }
}
