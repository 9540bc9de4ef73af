package dev.understudy.cli.tool;

import dev.understudy.cli.Command;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.Option;
import dev.understudy.cluster.file.ClusterData;
import dev.understudy.cluster.file.ClusterHeader;
import dev.understudy.cluster.file.ClusterReader;
import dev.understudy.cluster.file.ClusterRecord;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.store.record.FileKind;
import dev.understudy.store.record.RecordFile;
import dev.understudy.store.record.RecordOutline;
import dev.understudy.store.record.TransactionVisitor;
import java.util.EnumSet;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.function.Consumer;

/** The command that shows the records of a file of either kind: show-log. */
final class ShowLogCommand {
    private final ToolEnvironment surroundings;
    private int verbosity;

    ShowLogCommand(ToolEnvironment surroundings) {
        this.surroundings = surroundings;
    }

    /** {@code --more}: each time it is given, more is shown of each record. */
    Option more() {
        return Option.flag("more", 'm', () -> verbosity++);
    }

    Command showLog() {
        return new Command("show-log", "[db]", 0, 1, arguments -> {
            TransactionPrinter texts = new TransactionPrinter(surroundings.out(), verbosity);
            try (ReadableLog log = ReadableLog.of(surroundings.database(arguments, 0));
                    RecordFile file = RecordFile.open(log.path(), EnumSet.allOf(FileKind.class))) {
                switch (file.kind()) {
                    case STANDALONE -> showStandalone(file, texts);
                    case CLUSTERED -> showClustered(file, texts);
                }
                return 0;
            } finally {
                texts.flush();
                surroundings.out().flush();
            }
        });
    }

    private static void showStandalone(RecordFile file, TransactionPrinter texts) {
        file.next();
        JsonReader first = file.text();
        texts.print("record 0:");
        DatabaseSchema schema = SchemaReader.read(first);
        texts.use(schema);
        texts.print(" \"" + schema.name() + "\" schema, " + versions(schema) + "\n").endRecord();
        for (long number = 1; file.next(); number++) {
            TransactionPrinter.Heading heading = texts.new Heading();
            file.visit(heading);
            texts.print("record " + number + ":");
            heading.print();
            if (texts.showsRows()) {
                file.visit(texts.rows(heading));
            }
            texts.endRecord();
        }
    }

    private static String versions(DatabaseSchema schema) {
        return "version=\"" + schema.version() + "\", cksum=\"" + schema.cksum() + "\"";
    }

    private static void showClustered(RecordFile file, TransactionPrinter texts) {
        for (long number = 0; file.next(); number++) {
            RecordOutline outline = ClusterReader.outline(file);
            JsonReader text = outline.reader();
            Consumer<TransactionVisitor> omitted = outline.omitted() == null ? null : visitor -> file.visit(outline.omitted(), visitor);
            texts.print("record " + number + ":\n");
            try {
                if (number == 0) {
                    show(ClusterReader.header(text), omitted, texts);
                } else {
                    show(ClusterReader.record(text), omitted, texts);
                }
            } catch (UnreadableData e) {
                throw new FatalException(e.getMessage());
            } catch (OvsdbException e) {
                texts.print(e.getMessage() + "\n");
            }
            texts.endRecord();
        }
    }

    private static void show(ClusterHeader header, Consumer<TransactionVisitor> omitted, TransactionPrinter texts) {
        texts.print(" name: \"" + header.name() + "'\n local address: \"" + header.localAddress() + "\"\n");
        showId(" server_id: ", header.serverId(), texts);
        if (header.clusterId() != null) {
            showId(" cluster_id: ", header.clusterId(), texts);
        }
        switch (header.origin()) {
            case ClusterHeader.Joining joining -> {
                texts.print(" remote_addresses:");
                joining.remoteAddresses().forEach(address -> texts.print(" " + address));
                texts.print("\n");
            }
            case ClusterHeader.Member(SortedMap<UuidAtom, String> servers, ClusterHeader.Snapshot snapshot) when snapshot != null -> {
                texts.print(" prev_index: " + Long.toUnsignedString(snapshot.index()) + "\n prev_term: " + Long.toUnsignedString(snapshot.term()) + "\n");
                showServers(" prev_servers: ", servers, texts);
                showId(" prev_eid: ", snapshot.data().id(), texts);
                showData(" prev_", snapshot.data(), omitted, texts);
            }
            case ClusterHeader.Beside beside -> showServers(" prev_servers: ", beside.servers(), texts);
            case ClusterHeader.Member empty -> { }
        }
    }

    private static void show(ClusterRecord record, Consumer<TransactionVisitor> omitted, TransactionPrinter texts) {
        if (record.comment() != null) {
            texts.print(" comment: \"" + record.comment() + "\"\n");
        }
        switch (record) {
            case ClusterRecord.Entry entry -> {
                showTerm(entry.term(), texts);
                texts.print(" index: " + Long.toUnsignedString(entry.index()) + "\n");
                if (entry.servers() != null) {
                    showServers(" servers: ", entry.servers(), texts);
                }
                if (entry.data() != null) {
                    showId(" eid: ", entry.data().id(), texts);
                    showData(" ", entry.data(), omitted, texts);
                }
            }
            case ClusterRecord.Term term -> showTerm(term.term(), texts);
            case ClusterRecord.Vote vote -> {
                showTerm(vote.term(), texts);
                showId(" vote: ", vote.server(), texts);
            }
            case ClusterRecord.Leader leader -> {
                showTerm(leader.term(), texts);
                showId(" leader: ", leader.server(), texts);
            }
            case ClusterRecord.CommitIndex commit -> texts.print(" commit_index: " + Long.toUnsignedString(commit.index()) + "\n");
            case ClusterRecord.Note note -> texts.print(" note: \"" + note.text() + "\"\n");
        }
    }

    private static void showTerm(long term, TransactionPrinter texts) {
        if (term != 0) {
            texts.print(" term: " + Long.toUnsignedString(term) + "\n");
        }
    }

    private static void showId(String label, UuidAtom id, TransactionPrinter texts) {
        texts.print(label + ShortIds.shown(id) + "\n");
    }

    private static void showServers(String label, SortedMap<UuidAtom, String> servers, TransactionPrinter texts) {
        StringJoiner all = new StringJoiner(", ", label, "\n");
        servers.forEach((id, address) -> all.add(ShortIds.shown(id) + "(\"" + address + "\")"));
        texts.print(all.toString());
    }

    /** @param omitted shows the transaction to a visitor if it is too long to be in {@code data}, and is null otherwise */
    private static void showData(String prefix, ClusterData data, Consumer<TransactionVisitor> omitted, TransactionPrinter texts) {
        if (!data.isPair()) {
            texts.print(" ***invalid data***\n");
            return;
        }
        JsonReader schemaText = data.schema();
        if (schemaText != null) {
            DatabaseSchema schema = readSchema(schemaText);
            texts.print(prefix + "schema: \"" + schema.name() + "\", " + versions(schema) + "\n");
            texts.use(schema);
        }
        JsonReader transaction = data.transaction();
        if (transaction != null && transaction.peek() == JsonToken.OBJECT) {
            int start = transaction.position();
            showTransaction(omitted != null ? omitted : visitor -> {
                transaction.seek(start);
                RecordFile.visit(transaction, visitor);
            }, texts);
        }
    }

    private static void showTransaction(Consumer<TransactionVisitor> transaction, TransactionPrinter texts) {
        TransactionPrinter.Heading heading = texts.new Heading();
        transaction.accept(heading);
        heading.print();
        if (texts.showsRows()) {
            transaction.accept(texts.rows(heading));
        }
    }

    private static DatabaseSchema readSchema(JsonReader text) {
        try {
            return SchemaReader.read(text);
        } catch (OvsdbException e) {
            throw new UnreadableData(e.getMessage());
        }
    }

    /** A schema in the data of a record is none: other than a mistake in the record itself, that ends the command. */
    private static final class UnreadableData extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnreadableData(String message) {
            super(message, null, false, false);
        }
    }
}
