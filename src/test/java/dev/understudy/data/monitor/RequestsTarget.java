package dev.understudy.data.monitor;

import dev.understudy.base.memory.MemoryBudget;
import dev.understudy.data.engine.AccessControl;
import dev.understudy.data.engine.Conversion;
import dev.understudy.data.engine.Database;
import dev.understudy.data.engine.EffortLimit;
import dev.understudy.data.engine.Provenance;
import dev.understudy.data.engine.TransactOutcome;
import dev.understudy.data.engine.TransactRequest;
import dev.understudy.data.engine.TransactionContext;
import dev.understudy.data.json.JsonException;
import dev.understudy.data.json.JsonReader;
import dev.understudy.data.json.JsonWriter;
import dev.understudy.data.schema.DatabaseSchema;
import dev.understudy.data.schema.OvsdbException;
import dev.understudy.data.schema.SchemaReader;
import dev.understudy.data.value.UuidAtom;
import dev.understudy.fuzz.FuzzTarget;
import dev.understudy.fuzz.Inputs;
import dev.understudy.net.wire.BadMessageException;
import dev.understudy.net.wire.JsonRpcMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;

/** A line with a schema, and lines with a method and its parameters, which run on an empty database. Every reply and update must be JSON. */
public final class RequestsTarget implements FuzzTarget {
    private static final Pattern REQUEST = Pattern.compile("\\d+ ((?:transact|convert|monitor|monitor_cond\\w*) \\[.*)");
    private static final int SEED_REQUESTS = 4;
    private static final TransactionContext CONTEXT = new TransactionContext(false, false, "held"::equals, AccessControl.NONE, 0, EffortLimit.UNLIMITED);

    /** Parts of the conversations, each after the first request, which inserts rows. */
    @Override
    public List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        for (String name : List.of("conditions", "conversion", "indexes", "monitors", "mutations", "operations", "references", "values")) {
            List<String> lines = Files.readAllLines(Path.of("src/test/resources/conversations", name + ".txt"));
            List<String> requests = lines.stream().map(REQUEST::matcher).filter(Matcher::matches).map(request -> request.group(1)).toList();
            requests.stream().gather(Gatherers.windowFixed(SEED_REQUESTS))
                    .forEach(part -> seeds.add(Inputs.json(String.join("\n", lines.getFirst(), requests.getFirst(), String.join("\n", part)))));
        }
        return seeds;
    }

    @Override
    public boolean accepts(byte[] input) {
        List<byte[]> lines = Inputs.split(input, "\n");
        DatabaseSchema schema;
        try {
            schema = SchemaReader.read(lines.isEmpty() ? input : lines.getFirst());
        } catch (JsonException | OvsdbException refused) {
            return false;
        }
        FuzzTarget.check(Arrays.equals(schema.text(), SchemaReader.read(schema.text()).text()), "a schema reads back as it was written");
        Client client = new Client(schema);
        lines.stream().skip(1).forEach(client::request);
        client.monitors.close();
        return true;
    }

    private static void checkJson(byte[] text) {
        JsonReader reader = new JsonReader(text);
        reader.skipValue();
        reader.expectEnd();
    }

    private static void check(Update update) {
        if (update != null) {
            checkJson(TestSink.textOf(update));
        }
    }

    private static final class Client {
        private final Random random = new Random(1);
        private final History history = new History(UuidAtom.of(1, 1));
        private final Monitors monitors = new Monitors(history, MonitorLimits.DEFAULT, new MemoryBudget(1L << 30));
        private final List<Monitor> open = new ArrayList<>();
        private final Database database;

        Client(DatabaseSchema schema) {
            database = new Database(schema, random::nextLong);
        }

        void request(byte[] line) {
            String text = "{\"id\":0,\"method\":\"" + new String(line, StandardCharsets.ISO_8859_1).replaceFirst(" ", "\",\"params\":") + "}";
            JsonRpcMessage request;
            try {
                request = JsonRpcMessage.parse(text.getBytes(StandardCharsets.ISO_8859_1));
            } catch (JsonException | BadMessageException refused) {
                return;
            }
            try {
                execute(request);
            } catch (OvsdbException refused) {
                JsonWriter error = new JsonWriter();
                refused.write(error);
                checkJson(error.toByteArray());
            }
        }

        private void execute(JsonRpcMessage request) {
            // A session finds the database by the first parameter.
            List<Integer> positions = MonitorParameters.positions(request.params());
            switch (positions.isEmpty() ? "" : request.method()) {
                case "transact" -> transact(request.params());
                case "convert" -> Conversion.prepare(database,
                        SchemaReader.read(new JsonReader(request.text(), positions.getLast(), request.paramsTo())));
                case "monitor" -> monitor(MonitorMethod.MONITOR, request.params());
                case "monitor_cond" -> monitor(MonitorMethod.MONITOR_COND, request.params());
                case "monitor_cond_since" -> monitor(MonitorMethod.MONITOR_COND_SINCE, request.params());
                case "monitor_cond_change" -> change(ConditionChange.read(request.params()));
                default -> { }
            }
        }

        private void transact(JsonReader params) {
            JsonWriter results = new JsonWriter();
            TransactOutcome outcome = TransactRequest.execute(database, CONTEXT, params, results);
            if (!(outcome instanceof TransactOutcome.Waiting)) {
                checkJson(results.toByteArray());
            }
            if (outcome instanceof TransactOutcome.Committed committed && !committed.changes().isEmpty()) {
                history.append(UuidAtom.of(random.nextLong(), 1), ChangeDigest.of(committed.changes()), committed.changes().isPersistent(), true,
                        Provenance.NONE);
                open.forEach(monitor -> check(monitor.flush(history.head())));
            }
        }

        private void monitor(MonitorMethod method, JsonReader params) {
            Monitor monitor = monitors.open(MonitorParameters.read(method, params).request(database.schema()));
            monitor.begin(moment());
            check(monitor.dump(moment(), UuidAtom.ZERO));
            open.add(monitor);
        }

        /** Ignores the id, which the fuzzer would rarely keep equal in two requests. */
        private void change(ConditionChange change) {
            if (!open.isEmpty()) {
                ConditionSwitch next = open.getLast().prepare(change);
                if (!next.isEmpty()) {
                    check(next.catchUp(moment()));
                    next.run();
                }
                check(next.finish());
            }
        }

        private HistorySnapshot moment() {
            return new HistorySnapshot(database.snapshot(), history.head());
        }
    }
}
