package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cli.FatalException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenAddressTest {
    @ParameterizedTest
    @CsvSource({"nb1,nb1:7", "ssl:8,ssl:8", "::1,[::1]:7", "[fe80::1%eth9]:8,[fe80::1%eth9]:8"})
    void readsAHostWithAnOptionalPort(String text, String expected) {
        assertEquals(expected, ListenAddress.read(text, 7).toString());
    }

    @ParameterizedTest
    @CsvSource({"tcp:nb1:8,leave out", "tcp:127.0.0.1,leave out", "ptcp:8:127.0.0.1,is not HOST", "ptcp:8,is not HOST", "nb1:8:9,is not HOST"})
    void refusesARemoteOrExtraColons(String text, String expected) {
        String message = assertThrows(FatalException.class, () -> ListenAddress.read(text, 7)).getMessage();
        assertTrue(message.contains(expected), message);
    }
}
