package dev.understudy.cli.instance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsArgumentsTest {
    @ParameterizedTest
    @CsvSource({
        "--private-key k db -cc -C a, --private-key=k --certificate=c --ca-cert=a",
        "--priv=k=1 --cert c --b=a, --private-key=k=1 --certificate=c --bootstrap-ca-cert=a",
        "--ssl-ciphers=a --ssl-ciphersu b --ssl-p c, --ssl-ciphers=a --ssl-ciphersuites=b --ssl-protocols=c",
        "-p one -p two, --private-key=two",
        "--pidfile --config-file=c - --p=k -- -p k, ''",
        "--private-key, ''",
    })
    void eachFormIsFound(String arguments, String options) {
        assertEquals(options, String.join(" ", TlsArguments.words(TlsArguments.find(List.of(arguments.split(" "))))));
    }
}
