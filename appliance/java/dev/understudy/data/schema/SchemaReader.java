package dev.understudy.data.schema;

import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.BaseType.IntegerRange;
import dev.understudy.data.schema.BaseType.LengthRange;
import dev.understudy.data.schema.BaseType.Range;
import dev.understudy.data.schema.BaseType.RealRange;
import dev.understudy.data.schema.BaseType.Reference;
import dev.understudy.data.value.AtomType;
import dev.understudy.data.value.Datum;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.RealAtom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads database schemas (RFC 7047 section 3.2). */
public final class SchemaReader {
    /** Where numbers of elements end: the peer counts in 32 bits, and the last of these numbers means "unlimited" there. */
    private static final long LIMIT_END = 0xFFFF_FFFFL;
    private static final String UUID = ColumnSchema.UUID.name();
    private static final String VERSION = ColumnSchema.VERSION.name();

    private final JsonReader reader;
    private final Interner interner = new Interner(64);

    private SchemaReader(JsonReader reader) {
        this.reader = reader;
    }

    /**
     * Reads the schema that comes next.
     *
     * @throws OvsdbException when it breaks the rules of a schema
     * @throws JsonException when the text is not JSON
     */
    public static DatabaseSchema read(JsonReader reader) {
        return new SchemaReader(reader).readDatabase();
    }

    /** Reads a schema from its text. */
    public static DatabaseSchema read(byte[] text) {
        JsonReader reader = new JsonReader(text);
        DatabaseSchema schema = read(reader);
        reader.expectEnd();
        return schema;
    }

    /** A table while the other tables are still unknown. */
    private record TableDraft(
            String name, Map<String, ColumnDraft> columns, boolean mutable, long maxRows, boolean root, List<List<String>> indexes) {}

    private record ColumnDraft(ColumnType type, boolean mutable, boolean ephemeral) {}

    private DatabaseSchema readDatabase() {
        JsonMembers members = new JsonMembers(reader, "database schema");
        String name = members.requireId("name");
        boolean hasVersion = members.find("version", JsonToken.STRING);
        String version = hasVersion ? reader.readString() : "";
        if (hasVersion && !isVersion(version)) {
            throw members.wrong("schema version \"" + version + "\" not in format x.y.z");
        }
        String cksum = members.find("cksum", JsonToken.STRING) ? reader.readString() : "";
        members.require("tables", JsonToken.OBJECT);
        Map<String, Integer> positions = namesOf();
        members.finish();
        int end = reader.position();
        Map<String, TableDraft> drafts = new TreeMap<>();
        positions.forEach((table, position) -> {
            checkName(members, table);
            reader.seek(position);
            drafts.put(table, readTable(table));
        });
        reader.seek(end);
        return build(name, version, cksum, drafts);
    }

    /** The members of the object that comes next, by name, in the order of the names. */
    private Map<String, Integer> namesOf() {
        Map<String, Integer> positions = new TreeMap<>();
        reader.beginObject();
        while (reader.nextMember()) {
            positions.put(reader.name(), reader.position());
            reader.skipValue();
        }
        return positions;
    }

    /** Checks the name of a table or column of the object whose members are given. */
    private static void checkName(JsonMembers members, String name) {
        if (name.startsWith("_")) {
            throw members.wrong("names beginning with \"_\" are reserved");
        } else if (!Identifier.isValid(name)) {
            throw members.wrong("name must be a valid id");
        }
    }

    /** Whether a text is three unsigned numbers separated by dots. */
    static boolean isVersion(String version) {
        String[] parts = version.split("\\.", -1);
        if (parts.length != 3) {
            return false;
        }
        for (String part : parts) {
            if (part.isEmpty() || !part.chars().allMatch(c -> c >= '0' && c <= '9')) {
                return false;
            }
        }
        return true;
    }

    private TableDraft readTable(String name) {
        JsonMembers members = new JsonMembers(reader, "table schema for table " + name);
        members.require("columns", JsonToken.OBJECT);
        Map<String, Integer> positions = namesOf();
        boolean mutable = !members.find("mutable", JsonToken.BOOLEAN) || reader.readBoolean();
        long maxRows = members.find("maxRows", JsonToken.NUMBER) ? readInteger(members, "maxRows") : TableSchema.UNLIMITED_ROWS;
        boolean root = members.find("isRoot", JsonToken.BOOLEAN) && reader.readBoolean();
        boolean indexed = members.find("indexes", JsonToken.ARRAY);
        int indexes = reader.position();
        members.finish();
        if (maxRows <= 0) {
            throw members.wrong("maxRows must be at least 1");
        } else if (positions.isEmpty()) {
            throw members.wrong("table must have at least one column");
        }
        Map<String, ColumnDraft> columns = new TreeMap<>();
        positions.forEach((column, position) -> {
            checkName(members, column);
            reader.seek(position);
            columns.put(column, readColumn(column));
        });
        reader.seek(indexes);
        return new TableDraft(name, columns, mutable, Math.min(maxRows, TableSchema.UNLIMITED_ROWS), root,
                indexed ? readIndexes(members, columns) : List.of());
    }

    private List<List<String>> readIndexes(JsonMembers table, Map<String, ColumnDraft> columns) {
        List<List<String>> indexes = new ArrayList<>();
        reader.beginArray();
        while (reader.nextElement()) {
            List<String> index = readNames(columns);
            if (index.isEmpty()) {
                throw table.wrong("index must have at least one column");
            }
            for (String column : index) {
                if (column.equals(VERSION) || !column.equals(UUID) && columns.get(column).ephemeral()) {
                    throw table.wrong("ephemeral columns (such as " + column + ") may not be indexed");
                }
            }
            // No two rows have one UUID.
            if (!index.contains(UUID)) {
                indexes.add(index);
            }
        }
        return indexes;
    }

    private List<String> readNames(Map<String, ColumnDraft> columns) {
        int start = reader.position();
        List<String> names = new ArrayList<>();
        boolean distinct = reader.peek() == JsonToken.ARRAY;
        if (distinct) {
            reader.beginArray();
        }
        while (distinct && reader.nextElement()) {
            distinct = reader.peek() == JsonToken.STRING;
            String name = distinct ? reader.readString() : null;
            if (distinct && !columns.containsKey(name) && !name.equals(UUID) && !name.equals(VERSION)) {
                throw OvsdbException.syntax(reader, start, name + " is not a valid column name");
            }
            distinct &= !names.contains(name);
            names.add(name);
        }
        if (!distinct) {
            throw OvsdbException.syntax(reader, start, "array of distinct column names expected");
        }
        return names;
    }

    private ColumnDraft readColumn(String name) {
        JsonMembers members = new JsonMembers(reader, "schema for column " + name);
        boolean mutable = !members.find("mutable", JsonToken.BOOLEAN) || reader.readBoolean();
        boolean ephemeral = members.find("ephemeral", JsonToken.BOOLEAN) && reader.readBoolean();
        members.require("type", JsonToken.STRING, JsonToken.OBJECT);
        ColumnType type = readType();
        members.finish();
        return new ColumnDraft(type, mutable || type.hasWeakReferences(), ephemeral);
    }

    private ColumnType readType() {
        if (reader.peek() == JsonToken.STRING) {
            return ColumnType.scalar(readBaseType());
        }
        JsonMembers members = new JsonMembers(reader, "ovsdb type");
        members.require("key", JsonToken.STRING, JsonToken.OBJECT);
        BaseType key = readBaseType();
        BaseType value = members.find("value", JsonToken.STRING, JsonToken.OBJECT) ? readBaseType() : null;
        long min = members.find("min", JsonToken.NUMBER) ? readLimit(members, "min") : 1;
        long max = members.find("max", JsonToken.NUMBER, JsonToken.STRING) ? readLimit(members, "max") : 1;
        if (min > 1 || max < 1) {
            throw members.wrong("ovsdb type fails constraint checks");
        }
        members.finish();
        return new ColumnType(key, value, (int) min, (int) max);
    }

    private long readLimit(JsonMembers members, String name) {
        int start = reader.position();
        if (reader.peek() == JsonToken.NUMBER) {
            long limit = readInteger(members, name);
            if (limit >= 0 && limit < LIMIT_END) {
                return Math.min(limit, ColumnType.UNLIMITED);
            }
        } else if (reader.readString().equals("unlimited")) {
            return ColumnType.UNLIMITED;
        }
        throw OvsdbException.syntax(reader, start, "bad min or max value");
    }

    private BaseType readBaseType() {
        if (reader.peek() == JsonToken.STRING) {
            return BaseType.of(readAtomType());
        }
        JsonMembers members = new JsonMembers(reader, "ovsdb type");
        members.require("type", JsonToken.STRING);
        AtomType type = readAtomType();
        Datum enumeration = null;
        if (members.find("enum", JsonToken.values())) {
            ColumnType set = new ColumnType(BaseType.of(type), null, 1, ColumnType.UNLIMITED);
            enumeration = new DatumReader(reader, null, interner).read(set);
            if (type == AtomType.REAL) {
                enumeration = new DatumReader(asStored(enumeration), null, interner).read(set);
            }
        }
        Range range = enumeration != null ? null : readRange(members, type);
        Reference reference = type == AtomType.UUID ? readReference(members) : null;
        members.finish();
        return new BaseType(type, enumeration, range, reference);
    }

    private AtomType readAtomType() {
        int start = reader.position();
        String word = reader.readString();
        AtomType type = AtomType.ofWord(word);
        if (type == null) {
            throw OvsdbException.syntax(reader, start, "\"" + word + "\" is not an atomic-type");
        }
        return type;
    }

    private Range readRange(JsonMembers members, AtomType type) {
        return switch (type) {
            case INTEGER -> {
                long min = members.find("minInteger", JsonToken.NUMBER) ? readInteger(members, "minInteger") : Long.MIN_VALUE;
                long max = members.find("maxInteger", JsonToken.NUMBER) ? readInteger(members, "maxInteger") : Long.MAX_VALUE;
                checkOrder(members, min > max, "minInteger exceeds maxInteger");
                yield min == Long.MIN_VALUE && max == Long.MAX_VALUE ? null : new IntegerRange(min, max);
            }
            case REAL -> {
                double min = members.find("minReal", JsonToken.NUMBER) ? readBound() : -Double.MAX_VALUE;
                double max = members.find("maxReal", JsonToken.NUMBER) ? readBound() : Double.MAX_VALUE;
                checkOrder(members, min > max, "minReal exceeds maxReal");
                yield min == -Double.MAX_VALUE && max == Double.MAX_VALUE ? null : new RealRange(min, max);
            }
            case STRING -> {
                long min = members.find("minLength", JsonToken.NUMBER) ? readLength(members, "minLength") : 0;
                long max = members.find("maxLength", JsonToken.NUMBER) ? readLength(members, "maxLength") : LengthRange.MAX_LENGTH_CHARACTERS;
                checkOrder(members, min > max, "minLength exceeds maxLength");
                yield min == 0 && max == LengthRange.MAX_LENGTH_CHARACTERS ? null : new LengthRange(min, max);
            }
            case BOOLEAN, UUID -> null;
        };
    }

    private double readBound() {
        return asStored(RealAtom.of(reader.readDouble())).readDouble();
    }

    /** A stored schema has reals of 15 digits. Rounding them at once keeps a restart from changing the constraints. */
    private static JsonReader asStored(Datum reals) {
        JsonWriter text = new JsonWriter();
        DatumWriter.write(text, reals);
        return new JsonReader(text.toByteArray());
    }

    private long readInteger(JsonMembers members, String name) {
        if (!reader.readNumber()) {
            throw members.typeMismatch(name);
        }
        return reader.longValue();
    }

    private long readLength(JsonMembers members, String name) {
        int start = reader.position();
        long length = readInteger(members, name);
        if (length < 0 || length > LengthRange.MAX_LENGTH_CHARACTERS) {
            throw OvsdbException.syntax(reader, start, name + " out of valid range 0 to " + LengthRange.MAX_LENGTH_CHARACTERS);
        }
        return length;
    }

    private static void checkOrder(JsonMembers members, boolean wrong, String details) {
        if (wrong) {
            throw members.wrong(details);
        }
    }

    private Reference readReference(JsonMembers members) {
        if (!members.find("refTable", JsonToken.STRING)) {
            return null;
        }
        String table = reader.readString();
        if (!Identifier.isValid(table)) {
            throw members.typeMismatch("refTable");
        }
        if (!members.find("refType", JsonToken.STRING)) {
            return new Reference(table, true);
        }
        String kind = reader.readString();
        if (!Identifier.isValid(kind)) {
            throw members.typeMismatch("refType");
        }
        if (!kind.equals("strong") && !kind.equals("weak")) {
            throw members.wrong("refType must be \"strong\" or \"weak\" (not \"" + kind + "\")");
        }
        return new Reference(table, kind.equals("strong"));
    }

    private DatabaseSchema build(String name, String version, String cksum, Map<String, TableDraft> drafts) {
        boolean allRoot = drafts.values().stream().noneMatch(TableDraft::root);
        drafts.values().forEach(draft -> draft.columns().forEach((columnName, column) -> {
            checkReference(columnName + " key", column.type().key(), drafts);
            checkReference(columnName + " value", column.type().value(), drafts);
        }));
        Map<String, Integer> ranks = ReferenceOrder.of(references(drafts));
        List<TableSchema> tables = new ArrayList<>();
        for (TableDraft draft : drafts.values()) {
            List<ColumnSchema> columns = new ArrayList<>();
            draft.columns().forEach((columnName, column) -> {
                boolean keepsRows = !allRoot && (refersToNonRoot(column.type().key(), drafts) || refersToNonRoot(column.type().value(), drafts));
                columns.add(new ColumnSchema(columnName, column.type(), column.mutable(), column.ephemeral() && !keepsRows, columns.size()));
            });
            tables.add(new TableSchema(draft.name(), tables.size(), ranks.get(draft.name()), columns, draft.mutable(), draft.maxRows(),
                    allRoot || draft.root(), indexesOf(draft, columns)));
        }
        return new DatabaseSchema(name, version, cksum, tables);
    }

    private static void checkReference(String part, BaseType type, Map<String, TableDraft> drafts) {
        if (type != null && type.reference() != null && !drafts.containsKey(type.reference().table())) {
            throw new OvsdbException(ErrorTag.SYNTAX_ERROR, "column " + part + " refers to undefined table " + type.reference().table());
        }
    }

    /** The tables to which the columns of each table refer. */
    private static Map<String, Set<String>> references(Map<String, TableDraft> drafts) {
        Map<String, Set<String>> references = new HashMap<>();
        drafts.forEach((name, draft) -> references.put(name, draft.columns().values().stream()
                .flatMap(column -> Stream.of(column.type().key(), column.type().value()))
                .filter(type -> type != null && type.reference() != null)
                .map(type -> type.reference().table())
                .collect(Collectors.toSet())));
        return references;
    }

    private static boolean refersToNonRoot(BaseType type, Map<String, TableDraft> drafts) {
        return type != null && type.isStrongReference() && !drafts.get(type.reference().table()).root();
    }

    private static List<List<ColumnSchema>> indexesOf(TableDraft draft, List<ColumnSchema> columns) {
        return draft.indexes().stream()
                .map(index -> index.stream().map(name -> columns.stream().filter(column -> column.name().equals(name)).findAny().orElseThrow()).toList())
                .toList();
    }
}
