package dev.understudy.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.concurrent.ExecutorService;

/** The ways in which a client of {@link FloodWork} behaves badly. */
enum Flood {
    PIPELINED_UNINDEXED_UPDATES, PIPELINED_SELECTS, PIPELINED_SMALL_WRITES, BLOCKED_WAITS, SLOW_DOWNLOADS, CONDITION_WIDENING, PAUSED_READERS;

    private static final int WAITS_PER_CLIENT = 170;
    private static final int READ_BYTES = 50_000;
    private static final int SLOW_READ_PAUSE_MS = 100;

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Runs one client until its thread is interrupted or the server disconnects it. A second thread sends the requests. */
    void run(Connection client, ExecutorService threads) throws IOException {
        try (client) {
            threads.submit(() -> {
                send(client);
                return null;
            });
            int pauseMs = switch (this) {
                case PIPELINED_UNINDEXED_UPDATES, PIPELINED_SELECTS, PIPELINED_SMALL_WRITES, BLOCKED_WAITS -> 0;
                case SLOW_DOWNLOADS, CONDITION_WIDENING -> SLOW_READ_PAUSE_MS;
                case PAUSED_READERS -> Integer.MAX_VALUE;
            };
            ByteBuffer discarded = ByteBuffer.allocateDirect(READ_BYTES);
            while (client.channel().read(discarded.clear()) >= 0) {
                Pause.millis(pauseMs);
            }
        }
    }

    private void send(Connection client) throws IOException {
        switch (this) {
            case PIPELINED_UNINDEXED_UPDATES -> repeat(client, Integer.MAX_VALUE,
                    request("transact", "'Bench',{'op':'update','table':'Flow','where':[['match','==','none']],'row':{'priority':1}}"));
            case PIPELINED_SELECTS -> repeat(client, Integer.MAX_VALUE,
                    request("transact", "'Bench',{'op':'select','table':'Flow','where':[['table_id','==',5]]}"));
            case PIPELINED_SMALL_WRITES -> repeat(client, Integer.MAX_VALUE, Requests.updatePort());
            case BLOCKED_WAITS -> repeat(client, WAITS_PER_CLIENT,
                    request("transact", "'Bench',{'op':'wait','table':'Port','where':[],'columns':['sequence'],'until':'==','rows':[{'sequence':-1}]}"));
            case SLOW_DOWNLOADS -> repeat(client, 1, Requests.monitorFlows());
            case CONDITION_WIDENING -> {
                repeat(client, 1, monitor("'where':[false]"));
                repeat(client, 1, request("monitor_cond_change", "'m','m',{'Flow':[{'where':[true]}]}"));
            }
            case PAUSED_READERS -> repeat(client, 1, monitor("'select':{'initial':false}"));
        }
    }

    private static Template monitor(String member) {
        return request("monitor_cond", "'Bench','m',{'Flow':[{" + member + "}]}");
    }

    private static Template request(String method, String params) {
        return new Template(("{'id':##########,'method':'" + method + "','params':[" + params + "]}").replace('\'', '"'));
    }

    private static void repeat(Connection client, int count, Template request) throws IOException {
        for (int i = 0; i < count; i++) {
            client.send(request, Template.FIRST_VALUE + i, Template.FIRST_VALUE + i);
            client.flush();
        }
    }
}
