package dev.understudy.net.group;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.pair.Waiting;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which proofs a member accepts, as its files change. */
class SecretFilesTest {
    private static final String SECRET = "correct horse battery staple";

    @TempDir
    Path directory;

    private static boolean accepts(SecretFiles judge, SecretFiles prover) {
        return new Secret(judge::secrets).accepts(new Secret(prover::secrets).proof("challenge", "text"), "challenge", "text");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkMakesNoDifference(String charset) throws Exception {
        try (SecretFiles plain = new SecretFiles(Files.writeString(directory.resolve("plain"), SECRET));
                SecretFiles marked = new SecretFiles(Files.writeString(directory.resolve("marked"), "\ufeff" + SECRET + "\r\n", Charset.forName(charset)))) {
            assertTrue(accepts(plain, marked) && accepts(marked, plain));
            assertEquals(plain.state().fingerprint(), marked.state().fingerprint());
        }
    }

    @Test
    void binarySecretsAreComparedExactly() throws Exception {
        try (SecretFiles one = new SecretFiles(Files.writeString(directory.resolve("one"), "\u0080\n" + SECRET, StandardCharsets.ISO_8859_1));
                SecretFiles other = new SecretFiles(Files.writeString(directory.resolve("other"), "\u0081\n" + SECRET, StandardCharsets.ISO_8859_1))) {
            assertArrayEquals(Files.readAllBytes(directory.resolve("one")), one.secrets().getFirst());
            assertFalse(accepts(one, other));
        }
    }

    @Test
    void aLostFileIsReportedAndItsSecretStaysInUse() throws Exception {
        Path file = Files.writeString(directory.resolve("secret"), SECRET);
        try (SecretFiles files = new SecretFiles(file)) {
            Files.delete(file);
            files.reload();
            assertEquals("cannot read secret file " + file + ": No such file or directory", files.state().fault());
            assertArrayEquals(SECRET.getBytes(StandardCharsets.UTF_8), files.secrets().getFirst());
            Files.writeString(file, SECRET);
            Waiting.until("the file is reread", () -> files.state().fault() == null);
        }
    }
}
