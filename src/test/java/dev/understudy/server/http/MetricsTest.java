package dev.understudy.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.vlog.Durations;
import dev.understudy.support.Json;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The numbers behind the names: what a few transactions and monitors change. */
@Timeout(60)
class MetricsTest {
    private static final String SINCE = "['T','m%d',{'a':{}},'%s']";

    @TempDir
    Path directory;

    @Test
    void workIsCounted() throws IOException {
        try (ObservedServer observed = new ObservedServer(directory, null).started()) {
            observed.serve("T");
            observed.server.addRemote("punix:" + directory.resolve("sock"));
            try (JsonRpcClient client = JsonRpcClient.connect(directory.resolve("sock"))) {
                for (int i = 0; i < 10; i++) {
                    client.transact("['T',{'op':'insert','table':'a','row':{'k':" + i + "}}]");
                }
                String last = client.call("monitor_cond_since", Json.of(SINCE.formatted(1, "00000000-0000-0000-0000-000000000000")))
                        .expectResult().get(1).asText();
                client.call("monitor_cond_since", Json.of(SINCE.formatted(2, last))).expectResult();
                client.call("monitor_cond_since", Json.of(SINCE.formatted(3, "12345678-0000-0000-0000-000000000000"))).expectResult();
                String told = observed.ask("GET", "/metrics").body();
                assertEquals("10 10 10 10", value(told, "understudy_commits_total") + " " + value(told, "understudy_execute_seconds_count") + " "
                        + value(told, "understudy_reply_seconds_count") + " " + value(told, "understudy_write_seconds_count"));
                assertEquals("1 1 2", value(told, "understudy_monitor_resumed_total") + " " + value(told, "understudy_monitor_forgotten_total") + " "
                        + value(told, "understudy_monitor_dumps_total"));
                assertFalse(told.contains("ovn_db_e2e_timestamp"), "contents need authorization");
                assertFalse(told.contains("understudy_table_"), "figures about rows need authorization");
            }
        }
    }

    @Test
    void databasesThatAreOneComponentAreToldOfTogether() {
        try (ObservedServer observed = new ObservedServer(directory, null).started()) {
            observed.serve("T");
            observed.serve("U");
            String told = observed.ask("GET", "/metrics").body();
            assertEquals(1, Pattern.compile("(?m)^ovn_cluster_enabled\\{component=\"ovsdb-server\",.*} 0").matcher(told).results().count(), told);
        }
    }

    @Test
    void promotionsAreNotCountedBeforeTheReignIsKnown() {
        try (ObservedServer observed = new ObservedServer(directory, null).started()) {
            String file = directory.resolve("joining.db").toString();
            Program.of(ServerKind.OURS.tool(), "join-cluster", file, "T", "tcp:127.0.0.1:" + Ports.free(), "tcp:127.0.0.1:" + Ports.free()).output();
            observed.server.addDatabase(file);
            String told = observed.ask("GET", "/metrics").body();
            assertEquals(0, value(told, "understudy_epoch"));
            assertFalse(told.contains("understudy_promotions_total"), told);
        }
    }

    private static int value(String told, String name) {
        Matcher matcher = Pattern.compile("(?m)^" + name + "\\{database=\"T\"} ([0-9.]+)$").matcher(told);
        assertTrue(matcher.find(), name + "\n" + told);
        return (int) Double.parseDouble(matcher.group(1));
    }

    @Test
    void durationsFallIntoClassesByTheirLimits() {
        Durations durations = new Durations();
        for (int i = 0; i < Durations.CLASSES - 1; i++) {
            long limitNs = Math.round(Durations.limitSeconds(i) * 1e9);
            durations.add(limitNs);
            assertEquals(i == 0 ? 1 : 2, durations.count(i));
            durations.add(limitNs + 1);
        }
        assertEquals(1, durations.count(Durations.CLASSES - 1));
        durations.add(0);
        durations.add(Long.MAX_VALUE);
        assertEquals(2, durations.count(0));
        assertEquals(2, durations.count(Durations.CLASSES - 1));
    }
}
