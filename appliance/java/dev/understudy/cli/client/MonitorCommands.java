package dev.understudy.cli.client;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.JsonArguments;
import dev.understudy.data.engine.Condition;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonStream;
import dev.understudy.data.json.JsonText;
import dev.understudy.data.json.JsonToken;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.DatumReader;
import dev.understudy.data.schema.TableSchema;
import dev.understudy.data.value.Interner;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.net.client.RpcConnection;
import dev.understudy.net.client.SystemError;
import dev.understudy.net.wire.JsonRpcMessage;
import dev.understudy.server.control.Command;
import dev.understudy.server.control.CommandException;
import dev.understudy.server.control.CommandReply;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Commands that print what is in tables, and then every change until the connection ends (RFC 7047 section 4.1.5, ovsdb-server(7)). */
final class MonitorCommands {
    private static final String ALL_TABLES = "ALL";

    private final ClientOptions options;
    private final ClientDaemon daemon;
    private final StandardOutput out;
    private final Gate gate = new Gate();

    MonitorCommands(ClientOptions options, ClientDaemon daemon, StandardOutput out) {
        this.options = options;
        this.daemon = daemon;
        this.out = out;
    }

    /** @param arguments a table, or ALL; then columns */
    void plain(ServerRequests server, List<String> arguments) {
        DatabaseSchema schema = server.schema();
        List<String> columns = arguments.subList(1, arguments.size());
        List<MonitoredTable> tables = new ArrayList<>();
        if (arguments.getFirst().equals(ALL_TABLES)) {
            schema.tables().forEach(table -> tables.add(new MonitoredTable(server, table, columns)));
        } else {
            tables.add(new MonitoredTable(server, table(schema, arguments.getFirst(), server.name() + ": "), columns));
        }
        watch(server, tables, null, null);
    }

    /** @param arguments a condition, a table, and perhaps columns */
    void conditional(ServerRequests server, List<String> arguments) {
        watchRows(server, arguments, null);
    }

    /** @param arguments the id of the last transaction that is known, if any is; then as for {@link #conditional} */
    void since(ServerRequests server, List<String> arguments) {
        boolean given = UuidAtom.parse(arguments.getFirst()) != null;
        List<String> rest = given ? arguments.subList(1, arguments.size()) : arguments;
        if (rest.size() < 2) {
            throw new FatalException("invalid syntax for 'monitor-cond-since' (use --help for help)");
        }
        watchRows(server, rest, given ? arguments.getFirst() : UuidAtom.ZERO.toString());
    }

    private void watchRows(ServerRequests server, List<String> arguments, String lastId) {
        TableSchema table = table(server.schema(), arguments.get(1), "");
        JsonReader condition = JsonArguments.json(arguments.getFirst());
        if (condition.peek() != JsonToken.ARRAY) {
            throw new FatalException("\"" + arguments.getFirst() + "\": a condition must be a JSON array");
        }
        Condition.read(condition, table, new DatumReader(condition, null, new Interner(1)));
        List<String> columns = arguments.subList(2, arguments.size());
        watch(server, List.of(new MonitoredTable(server, table, columns)), JsonText.canonical(JsonArguments.json(arguments.getFirst())), lastId);
    }

    private static TableSchema table(DatabaseSchema schema, String name, String prefix) {
        TableSchema table = schema.table(name);
        if (table == null) {
            throw new FatalException(prefix + schema.name() + " does not have a table named \"" + name + "\"");
        }
        return table;
    }

    /**
     * Watches tables until the connection or the program ends.
     *
     * @param condition which rows, or null for all
     * @param lastId the id after which changes are wanted, or null
     */
    private void watch(ServerRequests server, List<MonitoredTable> tables, byte[] condition, String lastId) {
        if (options.changeAware() == null) {
            server.beChangeAware();
        }
        UpdatePrinter printer = new UpdatePrinter(options.tables(), tables, options.timestamp() ? Instant::now : null, out);
        daemon.start(server.rpc(), commands(server.rpc()), gate::open);
        JsonWriter params = new JsonWriter().beginArray().value(server.database()).nullValue().beginObject();
        tables.forEach(table -> table.writeRequest(params, condition));
        params.endObject();
        String method = condition == null ? "monitor" : lastId == null ? "monitor_cond" : "monitor_cond_since";
        if (lastId != null) {
            params.value(lastId);
        }
        try {
            long request = server.rpc().send(method, params.endArray());
            InitialRows initial = new InitialRows(printer);
            while (!daemon.isEnding()) {
                gate.await();
                JsonRpcMessage message = initial == null ? server.rpc().receive() : server.rpc().receive(initial::read);
                gate.await();
                if (initial != null && message.kind() == JsonRpcMessage.Kind.REPLY && RpcConnection.answers(message, request)) {
                    initial.print(out);
                    initial = null;
                    daemon.ready();
                }
                print(server, message, request, printer);
            }
        } catch (IOException e) {
            if (!daemon.isEnding()) {
                throw new FatalException(server.name() + ": receive failed (" + SystemError.text(e) + ")");
            }
        }
    }

    private void print(ServerRequests server, JsonRpcMessage message, long request, UpdatePrinter printer) throws IOException {
        switch (message.kind()) {
            case REPLY -> { }
            case ERROR -> {
                if (RpcConnection.answers(message, request)) {
                    throw ServerRequests.refused(message);
                }
                ClientProgram.LOG.warn("{}: the server rejected the new condition, so the previous one still applies: {}",
                        server.name(), ServerRequests.text(message.error()));
            }
            case NOTIFICATION -> {
                printNotification(server, message, printer);
                out.flush();
            }
            case REQUEST -> server.rpc().echo(message);
        }
    }

    private void printNotification(ServerRequests server, JsonRpcMessage message, UpdatePrinter printer) {
        JsonReader params = message.params();
        params.beginArray();
        if (!params.nextElement()) {
            return;
        }
        params.skipValue();
        switch (message.method()) {
            case "update", "update2" -> {
                params.nextElement();
                printer.print(printer.read(JsonStream.of(params.text(), params.position()), false));
            }
            case "update3" -> {
                params.nextElement();
                // No end of line: a table begins with an empty line, in the layouts that have one.
                out.text("\nlast_id: ").text(params.readString());
                params.nextElement();
                printer.print(printer.read(JsonStream.of(params.text(), params.position()), false));
            }
            case "monitor_canceled" -> throw new FatalException(server.name() + ": " + server.database() + " database was removed");
            default -> { }
        }
    }

    private List<Command> commands(RpcConnection rpc) {
        return List.of(
                new Command("ovsdb-client/block", "", 0, 0, (replyOptions, words) -> gate.close()),
                new Command("ovsdb-client/unblock", "", 0, 0, (replyOptions, words) -> gate.open()),
                new Command("ovsdb-client/cond_change", "TABLE COND", 2, 2, (replyOptions, words) -> {
                    changeCondition(rpc, words.get(0), words.get(1));
                    return CommandReply.text("condition changed");
                }));
    }

    private static void changeCondition(RpcConnection rpc, String table, String text) {
        try {
            byte[] condition = JsonText.canonical(JsonArguments.json(text));
            JsonWriter params = new JsonWriter().beginArray().nullValue().nullValue().beginObject();
            params.name(table).beginArray().beginObject().name("where").raw(condition).endObject().endArray();
            rpc.send("monitor_cond_change", params.endObject().endArray());
        } catch (FatalException e) {
            throw new CommandException(e.getMessage());
        } catch (IOException e) {
            throw new CommandException(SystemError.text(e));
        }
    }

    /** The reply to the monitor request, which may be as long as the database. It is turned into tables while it arrives. */
    private static final class InitialRows {
        private final UpdatePrinter printer;
        private String heading = "";
        private List<PrintableTable> tables;

        InitialRows(UpdatePrinter printer) {
            this.printer = printer;
        }

        /** Reads an object of updates, or an array of whether the id was found, the last id, and the updates. */
        void read(JsonStream result) {
            if (result.peek() != JsonToken.ARRAY) {
                tables = printer.read(result, true);
                return;
            }
            result.beginArray();
            result.nextElement();
            boolean found = result.value().readBoolean();
            result.nextElement();
            heading = "found: " + found + ", last_id: " + result.value().readString() + "\n";
            result.nextElement();
            tables = printer.read(result, true);
            while (result.nextElement()) {
                result.value();
            }
        }

        void print(StandardOutput out) {
            out.text(heading);
            printer.print(tables);
        }
    }

    /** Holds up the printing while an operator wants it held up, or until the program is to end. */
    private static final class Gate {
        private boolean closed;

        synchronized CommandReply close() {
            boolean before = closed;
            closed = true;
            return CommandReply.text(before ? "already blocking" : "");
        }

        synchronized CommandReply open() {
            boolean before = closed;
            closed = false;
            notifyAll();
            return CommandReply.text(before ? "" : "already unblocked");
        }

        synchronized void await() {
            try {
                while (closed) {
                    wait();
                }
            } catch (InterruptedException e) {
                throw new FatalException("interrupted", e);
            }
        }
    }
}
