package dev.understudy.endtoend.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Pki;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ports;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Our programs accept and refuse the same peers as Open vSwitch's. The exceptions here are those of docs/compatibility.md.
 * In the release check it compares with both versions, and adds their clients, the Python IDL and libovsdb.
 */
@Tag("long")
class TlsMatrixTest {
    private static final boolean IS_FULL = ServerKind.PEER_IS_NEWEST;
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String ANY_LEVEL = "DEFAULT:@SECLEVEL=0";
    private static final String EXPIRED = "-startdate 20200101000000Z -enddate 20210101000000Z";

    /** BoringSSL lacks these, so a client connects at its second attempt. */
    private static final Pattern NEEDS_RETRY = Pattern.compile("p521|ed25519|ed448|pss-key|AES256-SHA384|X448");

    /** The JDK's security policy forbids these. */
    private static final Pattern UNSUPPORTED = Pattern.compile("md5|brainpool|kRSA|ARIA|CCM");

    /** The host's OpenSSL configuration may forbid these to Open vSwitch. It does not apply to us. */
    private static final Pattern HOST_POLICY = Pattern.compile("ed448|X448");

    private static final List<String> IDENTITIES = new ArrayList<>();

    @TempDir
    static Path directory;

    private static Pki pki;

    private final List<String> differences = new ArrayList<>();
    private final Set<Boolean> verdicts = new HashSet<>();
    private final List<Program.Running> servers = new ArrayList<>();

    @BeforeAll
    static void makeCertificates() throws IOException {
        pki = new Pki(directory);
        Files.writeString(directory.resolve("requests"), "{\"id\":1,\"method\":\"list_dbs\",\"params\":[]}!");
        List<String> trusted = new ArrayList<>(List.of(pki.root("ca"), pki.make("rsa-ca", "rsa-ca", Pki.rsa(3072), "", Pki.CA)));
        Map.of("rsa", Pki.RSA, "rsa1024", Pki.rsa(1024), "rsa3072", "rsa-ca", "p256", Pki.P256, "p384", Pki.curve("P-384"), "p521", Pki.curve("P-521"),
                "ed25519", "-algorithm ED25519", "ed448", "-algorithm ED448", "pss-key", "-algorithm RSA-PSS", "brainpool", Pki.curve("brainpoolP256r1"))
                .forEach((name, key) -> IDENTITIES.add(pki.make(name, "ca", key, "", Pki.LEAF)));
        Map.of("md5", "-md md5", "sha1", "-md sha1", "sha224", "-md sha224", "sha512", "-md sha512", "pss-signed", "-sigopt rsa_padding_mode:pss",
                "pss-sha1", "-md sha1 -sigopt rsa_padding_mode:pss", "expired", EXPIRED, "future", "-startdate 20900101000000Z -enddate 20910101000000Z")
                .forEach((name, options) -> IDENTITIES.add(pki.make(name, "rsa-ca", "p256", options, Pki.LEAF)));
        Map.of("for-clients", "extendedKeyUsage=critical,clientAuth", "for-servers", "extendedKeyUsage=serverAuth", "for-any",
                "extendedKeyUsage=anyExtendedKeyUsage", "for-lists", "keyUsage=cRLSign", "netscape-server", "nsCertType=server", "unknown-critical",
                "1.2.3.4=critical,ASN1:NULL").forEach((name, extension) -> IDENTITIES.add(pki.make(name, "ca", "p256", "", extension)));
        List<String> issuers = List.of(pki.make("old-root", "old-root", Pki.P256, EXPIRED, Pki.CA), pki.make("v1-root", "v1-root", Pki.P256, ""),
                pki.make("small-root", "small-root", "rsa1024", "", Pki.CA), pki.make("sha1-root", "sha1-root", Pki.P256, "-md sha1", Pki.CA),
                pki.leaf("pinned", "pinned"), pki.make("short-root", "short-root", Pki.P256, "", Pki.CA + ",pathlen:0"),
                pki.make("too-deep", "short-root", Pki.P256, "", Pki.CA), pki.make("rootless", pki.root("stranger"), Pki.P256, "", Pki.CA),
                pki.make("known-middle", "ca", Pki.P256, "", Pki.CA), pki.make("renewed@old", "renewed@old", Pki.P256, EXPIRED, Pki.CA));
        issuers.forEach(issuer -> IDENTITIES.add(pki.leaf("under-" + issuer, issuer)));
        trusted.addAll(issuers);
        trusted.add(pki.make("renewed", "renewed", "renewed@old", "", Pki.CA));
        for (String issuer : List.of(pki.make("middle", "ca", Pki.P256, "", Pki.CA), pki.make("old-middle", "ca", Pki.P256, EXPIRED, Pki.CA), "p256",
                pki.make("server-middle", "ca", Pki.P256, "", Pki.CA, "extendedKeyUsage=serverAuth"), "stranger", pki.root("ca@forged"))) {
            IDENTITIES.add(pki.leaf("sends-" + issuer, issuer));
            pki.shell("cat %1$s.pem >> sends-%1$s.pem".formatted(issuer));
        }
        IDENTITIES.addAll(List.of("pinned", "old-root", "stranger", pki.leaf("lacks-middle", "middle"), pki.make("v1", "ca", "p256", "")));
        IDENTITIES.add(pki.make("for-encryption", "ca", "rsa", "", "keyUsage=keyEncipherment"));
        // After one of these, the JDK's engine serves every client on that address.
        IDENTITIES.sort(Comparator.comparing((String name) -> NEEDS_RETRY.matcher(name).find() || name.matches("brainpool|for-lists|for-encryption"))
                .thenComparing(name -> name));
        pki.shell("cat " + String.join(".pem ", trusted) + ".pem > trusted.pem");
        if (IS_FULL) {
            Program.of(inCheckout("src/test/bin/build-libovsdb-client"), inCheckout("target/libovsdb")).limit(Duration.ofMinutes(15)).output();
        }
    }

    @AfterEach
    void thereIsNoDifference() {
        servers.forEach(Program.Running::close);
        assertEquals("", String.join("\n", differences));
        assertEquals(Set.of(true, false), verdicts, "Open vSwitch must accept some peers and refuse others");
    }

    private static String inCheckout(String name) {
        return Path.of(name).toAbsolutePath().toString();
    }

    private static List<String> versions(String program) {
        return Stream.of(program, ServerKind.installed(program)).distinct().toList();
    }

    private int serve(String program, String identity, List<String> options) {
        int port = Ports.free();
        Path file = DatabaseFile.create(ServerKind.PEER, directory, "db" + port, DatabaseFile.SOUTHBOUND);
        Program.Running server = Program.of(program, file.toString(), "--unixctl=none", "-vsyslog:off", "--remote=pssl:" + port + ":127.0.0.1")
                .with(options).with(pki.options(identity, "trusted")).start();
        servers.add(server);
        Waiting.until(LIMIT, () -> server.errSoFar().contains("(Open vSwitch)"), server::errSoFar);
        return port;
    }

    /** The ports of Open vSwitch's servers, and last that of ours. */
    private List<Integer> serveAll(String identity, List<String> options) {
        return Stream.concat(versions("/usr/sbin/ovsdb-server").stream(), Stream.of(ServerKind.OURS.server()))
                .map(program -> serve(program, identity, options)).toList();
    }

    /** The request is followed by a syntax error, on which the server closes the connection. Each case has its own address. */
    private static boolean opensslConnects(int port, String identity, String options) {
        int host = (identity + options).hashCode();
        return Program.of("openssl", "s_client", "-quiet", "-cipher", ANY_LEVEL, "-connect", "127.0.0.1:" + port, "-key", identity + ".key", "-cert",
                identity + ".pem", "-cert_chain", identity + ".pem", "-bind", "127.1." + (host >> Byte.SIZE & 0xff) + "." + (host & 0xff) + ":0")
                .with(options.split(" ")).in(directory).input(directory.resolve("requests")).run().out().contains("_Server");
    }

    private static Map<String, Predicate<Integer>> libraryClients(String identity) {
        Map<String, Predicate<Integer>> clients = new TreeMap<>();
        for (String program : versions("/usr/bin/ovn-sbctl")) {
            clients.put(program, port -> Program.of(program, "--db=ssl:127.0.0.1:" + port, "--ssl-ciphers=" + ANY_LEVEL)
                    .with(pki.options(identity, "trusted")).with("list", "SB_Global").run().status() == 0);
        }
        if (IS_FULL) {
            List<String> files = List.of(pki.file(identity + ".key"), pki.file(identity + ".pem"), pki.file("trusted.pem"));
            clients.put("Python", port -> ServerKind.python("connect.py").with("ssl:127.0.0.1:" + port).with(files).with(DatabaseFile.SOUTHBOUND.toString())
                    .run().status() == 0);
            clients.put("libovsdb", port -> Program.of(inCheckout("target/libovsdb/connect"), "ssl:127.0.0.1:" + port).with(files).run().status() == 0);
        }
        return clients;
    }

    /** @param candidates ours is the last. Where the versions of Open vSwitch disagree, it may follow either */
    private <T> void compare(String subject, List<T> candidates, Predicate<T> connects) {
        List<Boolean> theirs = candidates.subList(0, candidates.size() - 1).stream().map(connects::test).toList();
        boolean ours = connects.test(candidates.getLast()) || NEEDS_RETRY.matcher(subject).find() && connects.test(candidates.getLast());
        verdicts.addAll(theirs);
        if (UNSUPPORTED.matcher(subject).find() ? ours : !theirs.contains(ours) && !(ours && HOST_POLICY.matcher(subject).find())) {
            differences.add(subject + ": we " + (ours ? "accept" : "refuse") + ", Open vSwitch accepts: " + theirs);
        }
    }

    static List<Integer> levels() {
        return IS_FULL ? List.of(0, 1, 2, 3) : List.of(0, 2);
    }

    @ParameterizedTest
    @MethodSource("levels")
    void serversJudgeCertificatesAlike(int level) {
        List<Integer> ports = serveAll("p256", level == 2 ? List.of() : List.of("--ssl-ciphers=DEFAULT:@SECLEVEL=" + level));
        for (String identity : IS_FULL || level == 2 ? IDENTITIES : List.of("rsa1024", "sha1", "expired")) {
            for (String protocol : IS_FULL ? List.of("-tls1_2", "-tls1_3") : List.of("-tls1_2")) {
                compare(identity + " " + protocol, ports, port -> opensslConnects(port, identity, protocol));
            }
            if (level == 2) {
                libraryClients(identity).forEach((name, client) -> compare(identity + " by " + name, ports, client));
            }
        }
    }

    static List<String> settings() {
        List<String> all = List.of("rsa --ssl-ciphers=HIGH:!aNULL:!MD5", "ed25519", "rsa --ssl-protocols=TLSv1.2 --ssl-ciphers=ECDHE+SHA384", "rsa", "p384",
                "p521", "pss-key", "rsa --ssl-protocols=TLSv1.2", "rsa --ssl-protocols=TLSv1.3", "p256 --ssl-ciphers=ECDHE+CHACHA20");
        return IS_FULL ? all : all.subList(0, 3);
    }

    @ParameterizedTest
    @MethodSource("settings")
    void serversAgreeOnTheSameAlgorithms(String settings) {
        List<String> words = List.of(settings.split(" "));
        List<Integer> ports = serveAll(words.getFirst(), words.subList(1, words.size()));
        Stream.concat(Stream.of("-tls1_1", "-tls1_2", "-tls1_3", "-groups X448:P-256", "-tls1_3 -groups X448", "-tls1_3 -groups P-384",
                "-tls1_3 -ciphersuites TLS_CHACHA20_POLY1305_SHA256", "-tls1_3 -ciphersuites TLS_AES_128_CCM_SHA256"),
                Stream.of("ECDHE+AESGCM", "ECDHE+CHACHA20", "ECDHE+SHA1+AES", "ECDHE-RSA-AES256-SHA384", "kRSA", "ARIA")
                        .map(cipher -> "-tls1_2 -cipher " + cipher)).forEach(offer -> compare(offer, ports, port -> opensslConnects(port, "rsa", offer)));
        libraryClients("rsa").forEach((name, client) -> compare(name, ports, client));
    }

    @Test
    void clientsJudgeCertificatesAlike() {
        List<String> clients = Stream.concat(versions("/usr/bin/ovsdb-client").stream(), Stream.of(ServerKind.OURS.client())).toList();
        for (String identity : IS_FULL ? IDENTITIES : List.of("rsa", "ed25519", "under-old-root", "under-small-root", "for-clients", "for-encryption")) {
            int port = serve(ServerKind.PEER.server(), identity, List.of("--ssl-ciphers=" + ANY_LEVEL));
            compare(identity, clients, client -> Program.of(client, "--timeout=30", "list-dbs", "ssl:127.0.0.1:" + port).with(pki.options("rsa", "trusted"))
                    .run().status() == 0);
        }
    }
}
