package dev.understudy.serve.readiness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** When a probe opens a new connection. */
class ConnectionTestsTest {
    private final AtomicLong nowMs = new AtomicLong();
    private final ConnectionTests tests = new ConnectionTests(nowMs::get);
    private final List<Long> connectedMs = new ArrayList<>();

    private void connect() {
        connectedMs.add(nowMs.get());
    }

    @Test
    void aTestThatPassesIsRepeatedOnceAMinute() throws IOException {
        for (; nowMs.get() < 130_000; nowMs.addAndGet(10_000)) {
            tests.run("b:7800", "profile", this::connect);
        }
        assertEquals(List.of(0L, 60_000L, 120_000L), connectedMs);
    }

    @Test
    void theFirstConnectionToAnAddressCountsAsItsFirstTest() throws IOException {
        tests.repeat("b:7800", "profile", this::connect);
        assertEquals(List.of(), connectedMs);
        tests.forget();
        tests.repeat("b:7800", "profile", this::connect);
        assertEquals(List.of(0L), connectedMs);
    }

    @Test
    void aChangeMakesItDue() throws IOException {
        tests.run("b:7800", "profile", this::connect);
        tests.run("b:7800", "another profile", this::connect);
        tests.run("b:7801", "another profile", this::connect);
        tests.forget();
        tests.run("b:7800", "another profile", this::connect);
        assertEquals(4, connectedMs.size());
    }

    @Test
    void aFailureStandsWhileItsRetriesBackOff() {
        for (; nowMs.get() < 30_000; nowMs.addAndGet(250)) {
            assertThrows(IOException.class, () -> tests.run("b:7800", "profile", () -> {
                connect();
                throw new IOException("Connection refused");
            }));
        }
        assertEquals(List.of(0L, 500L, 1_500L, 3_500L, 7_500L, 15_500L, 23_500L), connectedMs);
        assertEquals(Optional.of("Connection refused"), tests.failure());
    }

    @Test
    void aTestThatIsStillRunningHasNotPassedAndDoesNotOutliveAChange() throws IOException {
        tests.run("b:7800", "profile", () -> {
            assertEquals(Optional.of("a new connection to b:7800 gets no answer"), tests.failure());
            tests.forget();
        });
        tests.run("b:7800", "profile", this::connect);
        assertEquals(List.of(0L), connectedMs);
        assertEquals(Optional.empty(), tests.failure());
    }
}
