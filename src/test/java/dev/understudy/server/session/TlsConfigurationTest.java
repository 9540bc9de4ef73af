package dev.understudy.server.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.understudy.net.tls.Tls;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.serve.transact.Databases;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.support.Certificates;
import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key and a certificate that a database names. */
class TlsConfigurationTest {
    private static final String SCHEMA = """
            {"name":"C","version":"1.0.0","tables":{"SSL":{"isRoot":true,"columns":{"key":{"type":"string"},"certificate":{"type":"string"}}}}}""";

    @Test
    void theLoadedPairStaysWhileTheCertificateColumnIsEmpty(@TempDir Path directory) throws IOException {
        Certificates files = Certificates.make(directory);
        TlsNames names = new TlsNames("db:C,SSL,key", "db:C,SSL,certificate", files.authority().toString(), false, null, null, null, null, null, null, null,
                null);
        try (TestServer server = TestServer.start(directory, 1)) {
            server.serve("C", SCHEMA);
            Databases databases = new Databases();
            databases.add(server.served("C"));
            Tls tls = new Tls(Runnable::run);
            TlsConfiguration configuration = new TlsConfiguration(names, tls, databases);
            Supplier<String> subject = () -> {
                configuration.look();
                return tls.current().vitalCertificates().getFirst().getSubjectX500Principal().getName();
            };
            try (JsonRpcClient client = server.connect()) {
                String pair = "'row':{'key':'" + files.key("server") + "','certificate':'" + files.certificate("server") + "'}}]";
                client.transact("['C',{'op':'insert','table':'SSL'," + pair);
                String first = subject.get();
                client.transact("['C',{'op':'update','table':'SSL','where':[],'row':{'key':'/nowhere','certificate':''}}]");
                assertEquals(first, subject.get());
                Files.copy(files.key("client"), files.key("server"), StandardCopyOption.REPLACE_EXISTING);
                Files.copy(files.certificate("client"), files.certificate("server"), StandardCopyOption.REPLACE_EXISTING);
                assertEquals(first, subject.get());
                assertNull(tls.staleFiles());
                client.transact("['C',{'op':'update','table':'SSL','where':[]," + pair);
                assertNotEquals(first, subject.get());
            }
        }
    }
}
