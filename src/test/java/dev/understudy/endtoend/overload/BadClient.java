package dev.understudy.endtoend.overload;

import dev.understudy.support.ServerProcess;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * One badly behaved client. It never grows the database, and the server may refuse or disconnect it at any time.
 *
 * @param since the id of an earlier transaction
 */
record BadClient(Requests requests, Reading reading, long seed, ServerProcess server, String since, int heapMib) {
    static final int ADDRESSES = 10_000;

    enum Requests {
        DOWNLOAD, MANY_CLAUSES, EMPTY_CONDITIONS, CONDITION_CHANGES, RESUME, MANY_MONITORS, MONITOR_CANCELS, MANY_LOCKS, LOCK_CONTENTION, BLOCKED_WAITS,
        CANCELLED_WAITS, ECHOES, SCHEMAS, SMALL_REQUESTS, LARGE_REQUEST, UNFINISHED_REQUEST, SELECTS, SELECTS_WITH_WRITES, SMALL_WRITES, WIDE_WRITES,
        UNINDEXED_UPDATES, SET_REWRITES, RECONNECTS, HALF_CLOSE
    }

    enum Reading { PROMPT, SLOW, STOPPED }

    /** Misbehaves for a time, then closes the connection with whatever is still pending. */
    void run(Deployment deployment, long durationMs) throws Exception {
        try (RawClient client = new RawClient(server)) {
            List<Future<?>> tasks = List.of(deployment.background(() -> send(client, new Random(seed))), deployment.background(() -> read(client)));
            Thread.sleep(durationMs);
            for (Future<?> task : tasks) {
                if (!task.cancel(true) && task.state() == Future.State.FAILED && !(task.exceptionNow() instanceof IOException)) {
                    throw new AssertionError(toString(), task.exceptionNow());
                }
            }
        }
    }

    private void read(RawClient client) throws IOException, InterruptedException {
        while (reading != Reading.STOPPED) {
            client.refill();
            if (reading == Reading.SLOW) {
                Thread.sleep(100);
            }
        }
    }

    private void send(RawClient client, Random random) throws IOException, InterruptedException {
        Supplier<String> stage = () -> Flows.inStage(random.nextInt(Flows.STAGES));
        Supplier<String> wide = () -> "['stage','!='," + random.nextInt(Flows.STAGES) + "]";
        String rows = random.nextBoolean() ? stage.get() : wide.get();
        long bytes = ((long) heapMib << 20) >> random.nextInt(1, 9);
        switch (requests) {
            case DOWNLOAD -> client.send(random.nextBoolean() ? "monitor" : "monitor_cond", "'db',0,{'Flow':[{}],'Group':[{}],'Global':[{}]}");
            case MANY_CLAUSES -> monitor(client, 10, () -> Flows.join(2_000, _ -> "['actions','==','reg0 = " + random.nextInt(100_000) + "; next;']"));
            case EMPTY_CONDITIONS -> monitor(client, 20, () -> Flows.EMPTY_CLAUSES.get(random.nextInt(Flows.EMPTY_CLAUSES.size())));
            case CONDITION_CHANGES -> {
                monitor(client, 1, () -> "false");
                client.send(100, "monitor_cond_change", i -> Flows.change(i % 2 == 0 ? wide.get() : stage.get()));
            }
            case RESUME -> client.send(10, "monitor_cond_since", i -> Flows.monitor(i, wide.get(), since));
            case MANY_MONITORS -> monitor(client, 5_000, () -> "['priority','=='," + random.nextInt(10_000) + "]");
            case MONITOR_CANCELS -> {
                monitor(client, 100, wide);
                client.send(100, "monitor_cancel", Integer::toString);
            }
            case MANY_LOCKS -> client.send(100_000, "lock", _ -> "'lock_" + random.nextLong(Long.MAX_VALUE) + "'");
            case LOCK_CONTENTION -> {
                for (int i = 0; i < 10_000; i++) {
                    client.send(random.nextBoolean() ? "lock" : "steal", "'shared'");
                    client.send("unlock", "'shared'");
                }
            }
            case BLOCKED_WAITS -> transact(client, 20_000, _ -> Flows.BLOCKED_WAIT);
            case CANCELLED_WAITS -> {
                transact(client, 2_000, _ -> Flows.UNINDEXED_UPDATE + "," + Flows.BLOCKED_WAIT);
                for (int id = 1; id <= 2_000; id++) {
                    client.write("{'id':null,'method':'cancel','params':[" + id + "]}");
                }
            }
            case ECHOES -> client.send(20_000, "echo", _ -> "'" + "e".repeat(1 << random.nextInt(18)) + "'");
            case SCHEMAS -> client.send(200_000, "get_schema", _ -> "'db'");
            case SMALL_REQUESTS -> sendSmallRequests(client);
            case LARGE_REQUEST -> {
                client.beginTransaction(bytes);
                client.write(",{'op':'abort'}]}");
            }
            case UNFINISHED_REQUEST -> client.beginTransaction(bytes);
            case SELECTS -> transact(client, 500, _ -> Flows.select(rows));
            case SELECTS_WITH_WRITES -> transact(client, 500, _ -> Flows.select(rows) + "," + Flows.BUMP);
            case SMALL_WRITES -> transact(client, 50_000, _ -> Flows.BUMP);
            case WIDE_WRITES -> transact(client, 200,
                    _ -> "{'op':'update','table':'Flow','where':[" + stage.get() + "],'row':{'priority':" + random.nextInt(1_000) + "}}");
            case UNINDEXED_UPDATES -> transact(client, 5_000, _ -> Flows.UNINDEXED_UPDATE);
            case SET_REWRITES -> transact(client, 500, i -> Flows.rewriteSet(ADDRESSES, i));
            case RECONNECTS -> reconnect(random, wide);
            case HALF_CLOSE -> {
                monitor(client, 1, wide);
                transact(client, 20, i -> i % 2 == 0 ? Flows.select(rows) : Flows.BLOCKED_WAIT);
                client.halfClose();
            }
        }
    }

    private static void sendSmallRequests(RawClient client) throws IOException {
        for (int i = 0; i < 20_000; i++) {
            client.send("list_dbs", "");
            client.send("get_server_id", "");
            client.send("set_db_change_aware", "true");
            client.send("convert", "'db',{'name':'not a schema'}");
            client.send("no_such_method", "");
        }
    }

    private void reconnect(Random random, Supplier<String> clauses) throws IOException, InterruptedException {
        for (int i = 0; i < 2_000; i++) {
            try (RawClient client = new RawClient(server)) {
                monitor(client, 1, clauses);
                Thread.sleep(random.nextInt(10));
            }
        }
    }

    private static void monitor(RawClient client, int count, Supplier<String> clauses) throws IOException {
        client.send(count, "monitor_cond_since", i -> Flows.monitor(i, clauses.get(), Flows.NO_ID));
    }

    private static void transact(RawClient client, int count, IntFunction<String> operations) throws IOException {
        client.send(count, "transact", i -> "'db'," + operations.apply(i));
    }

    @Override
    public String toString() {
        return requests + " on " + server.socket().getFileName() + ", reading " + reading;
    }
}
