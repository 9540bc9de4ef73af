package dev.understudy.support.pair;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** What writers write, and what a member holds of it. */
public final class Contents {
    public static final Database LEDGER = new Database("Ledger", "{'op':'insert','table':'Mark','row':{'number':NUMBER}}",
            "{'op':'select','table':'Mark','where':[['number','==',NUMBER]]}");
    private static final String SCHEMA = """
            {"name":"Ledger","version":"1.0.0","tables":{
            "Entry":{"isRoot":true,"indexes":[["writer","serial"]],"columns":{
            "writer":{"type":"integer"},"serial":{"type":"integer"},"text":{"type":"string"}}},
            "Mark":{"isRoot":true,"columns":{"number":{"type":"integer"}}}}}
            """;

    private Contents() {
    }

    /** What writers write. */
    static String insert(int writer, int serial) {
        return "['Ledger',{'op':'insert','table':'Entry','row':{'writer':" + writer + ",'serial':" + serial + ",'text':'what writer " + writer
                + " wrote as its " + serial + "'}}]";
    }

    /** Makes an empty database file. */
    public static void create(Member member) throws IOException {
        Path schema = member.host().runDirectory().resolve("ledger.ovsschema");
        Files.writeString(schema, SCHEMA);
        DatabaseFile.create(member.program().tool(), member.database(), schema);
    }

    /** All that writers wrote and this member shows. */
    public static Set<Ledger.Entry> entries(Member member) throws IOException {
        Set<Ledger.Entry> entries = new HashSet<>();
        for (Object row : LEDGER.rows(member, "{'op':'select','table':'Entry','where':[],'columns':['writer','serial']}")) {
            Map<String, Object> columns = Json.map(row);
            if (!entries.add(new Ledger.Entry((Long) columns.get("writer"), (Long) columns.get("serial")))) {
                throw new Trouble("twice in " + member.name() + ": " + columns);
            }
        }
        return entries;
    }

    /** Removes what writers wrote, so that databases stay small. */
    public static void clear(Member member) throws IOException {
        LEDGER.transact(member, "{'op':'delete','table':'Entry','where':[]},{'op':'delete','table':'Mark','where':[]}");
    }
}
