package dev.understudy.net.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Program;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The small languages of the TLS options. */
class TlsCiphersTest {
    /** What JDK 25 has, of which an administrator may have forbidden some on this machine. */
    private static final Set<String> SUPPORTED = Set.of("""
            TLS_AES_256_GCM_SHA384 TLS_AES_128_GCM_SHA256 TLS_CHACHA20_POLY1305_SHA256
            TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384 TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256
            TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384 TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256
            TLS_DHE_RSA_WITH_AES_256_GCM_SHA384 TLS_DHE_RSA_WITH_AES_128_GCM_SHA256 TLS_DHE_RSA_WITH_CHACHA20_POLY1305_SHA256
            TLS_DHE_DSS_WITH_AES_256_GCM_SHA384 TLS_DHE_DSS_WITH_AES_128_GCM_SHA256
            TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384 TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256 TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA
            TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384 TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256
            TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA
            TLS_DHE_RSA_WITH_AES_256_CBC_SHA256 TLS_DHE_RSA_WITH_AES_128_CBC_SHA256 TLS_DHE_RSA_WITH_AES_256_CBC_SHA TLS_DHE_RSA_WITH_AES_128_CBC_SHA
            TLS_EMPTY_RENEGOTIATION_INFO_SCSV""".split("\\s+"));

    private static List<String> select(String text) {
        return TlsCiphers.tls12(text, SUPPORTED);
    }

    @Test
    void aSuiteHasTheNameOfOpenSslAndTheStandardOne() {
        List<String> expected = List.of("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
        assertEquals(expected, select("ECDHE-RSA-AES128-GCM-SHA256"));
        assertEquals(expected, select("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"));
        assertEquals(List.of("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_DHE_RSA_WITH_AES_256_CBC_SHA"),
                select("ECDHE-ECDSA-CHACHA20-POLY1305:DHE-RSA-AES256-SHA"));
    }

    @Test
    void everySuiteIsOneThatTheRuntimeHas() throws NoSuchAlgorithmException {
        assertTrue(select("ALL").size() > 20, select("ALL")::toString);
        assertTrue(SUPPORTED.containsAll(select("ALL")));
        Set<String> here = Set.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
        List<String> chosen = TlsCiphers.tls12("ALL", here);
        assertFalse(chosen.isEmpty());
        assertTrue(here.containsAll(chosen), chosen::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            ECDHE+AESGCM         ; ECDHE.*GCM.*
            EECDH+AESGCM:EDH+AESGCM ; (ECDHE|DHE).*GCM.*
            HIGH:!aRSA           ; ECDHE_ECDSA.*
            ALL:!AES             ; .*CHACHA20.*
            kDHE                 ; DHE.*
            DH                   ; DHE.*
            SSLv3                ; DHE.*_SHA
            AES128+SHA256        ; .*AES_128_CBC_SHA256
            CHACHA20             ; .*CHACHA20.*
            """)
    void groups(String text, String pattern) {
        List<String> chosen = select(text);
        assertFalse(chosen.isEmpty());
        for (String name : chosen) {
            assertTrue(name.matches("TLS_" + pattern), text + " chose " + name);
        }
    }

    /** Suites that only one side has are left out of the comparison. */
    @ParameterizedTest
    @ValueSource(strings = {"ALL", "DEFAULT", "HIGH", "MEDIUM", "LOW", "FIPS", "COMPLEMENTOFDEFAULT", "COMPLEMENTOFALL", "RSA", "kRSA", "aRSA", "ECDH", "kECDH",
        "aECDH", "ECDHE", "kECDHE", "EECDH", "kEECDH", "AECDH", "DH", "kDH", "DHE", "kDHE", "EDH", "kEDH", "ADH", "ECDSA", "aECDSA", "DSS", "aNULL", "eNULL",
        "PSK", "SSLv3", "TLSv1", "TLSv1.0", "TLSv1.2", "AES", "AES128", "AES256", "AESGCM", "AESCCM", "CHACHA20", "CBC", "SHA", "SHA1", "SHA256", "SHA384",
        "MD5", "SUITEB128", "SUITEB128ONLY", "SUITEB128C2", "SUITEB192", "HIGH:!aNULL:!MD5", "HIGH:!RSA", "HIGH:!ECDH", "HIGH:!DH", "ECDH+AESGCM:DH+AESGCM",
        "RSA+AES", "AESGCM!ECDSA", "ALL:!DEFAULT", "ECDSA:DEFAULT", "ALL:!TLSv1:!SSLv3", "ALL:+ECDSA", "AES128:AES256@STRENGTH", "ECDHE-RSA-AES128-SHA+AES"})
    void selectsWhatOpenSslSelectsInItsOrder(String text) {
        Set<String> both = new HashSet<>(SUPPORTED);
        both.addAll(List.of("TLS_RSA_WITH_AES_256_GCM_SHA384", "TLS_RSA_WITH_AES_128_CBC_SHA256", "TLS_RSA_WITH_AES_128_CBC_SHA"));
        both.removeIf(name -> TlsCiphers.isTls13(name) || name.contains("DSS"));
        both.retainAll(openssl("ALL"));
        assertTrue(both.size() > 10, both::toString);
        assertEquals(openssl(text).stream().filter(both::contains).toList(), TlsCiphers.tls12(text, both));
    }

    private static List<String> openssl(String text) {
        return Program.of("openssl", "ciphers", "-stdname", text).run().out().lines().map(line -> line.split(" ", 2)[0]).toList();
    }

    @Test
    void anInvalidSecurityLevelDoesNotWeakenTheDefault() {
        assertEquals(1, SecurityLevel.of("DEFAULT:@SECLEVEL=1").level());
        assertEquals(2, SecurityLevel.of("DEFAULT:@SECLEVEL=10").level());
        assertEquals(2, SecurityLevel.of("DEFAULT:@SECLEVEL=1.1").level());
    }

    @Test
    void orderAndBans() {
        assertEquals(List.of(), select("!ALL:HIGH"));
        assertEquals(List.of(), select("BOGUS:RC4:aNULL"));
        List<String> moved = select("HIGH:+CHACHA20");
        assertTrue(moved.getLast().contains("CHACHA20"), moved::toString);
        List<String> sorted = select("AES128+AESGCM:AES256+AESGCM:@STRENGTH");
        assertTrue(sorted.getFirst().contains("AES_256"), sorted::toString);
        assertEquals(select("ALL"), select("DEFAULT:@SECLEVEL=2"));
        assertEquals(select("ALL"), select("DEFAULT@SECLEVEL=2"));
        assertEquals(select("HIGH:-DHE:DHE-RSA-AES256-GCM-SHA384").getLast(), "TLS_DHE_RSA_WITH_AES_256_GCM_SHA384");
    }

    @Test
    void suitesOfTls13AreApart() {
        assertEquals(List.of("TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256"),
                TlsCiphers.tls13("TLS_CHACHA20_POLY1305_SHA256:TLS_AES_128_GCM_SHA256", SUPPORTED));
        assertEquals(List.of(), TlsCiphers.tls13("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", SUPPORTED));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TLSv1.2          | TLSv1.2
            TLSv1.3          | TLSv1.3
            TLSv1.2,TLSv1.3  | TLSv1.2 TLSv1.3
            TLSv1.3 TLSv1.2  | TLSv1.2 TLSv1.3
            TLSv1.2-TLSv1.3  | TLSv1.2 TLSv1.3
            TLSv1.2+         | TLSv1.2 TLSv1.3
            TLSv1.3+         | TLSv1.3
            TLSv1.9          | TLSv1.2 TLSv1.3
            ''               | TLSv1.2 TLSv1.3
            """)
    void protocols(String text, String expected) {
        assertArrayEquals(expected.split(" "), TlsProtocols.parse(text));
        assertArrayEquals(new String[] {"TLSv1.2", "TLSv1.3"}, TlsProtocols.parse(null));
    }
}
