package dev.understudy.endtoend.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Browser;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What is seen of a cluster: over HTTP, in the status, and in a browser. */
@Timeout(180)
@Tag("long")
class ObservationTest {
    private static final Path PICTURES = Path.of("target").toAbsolutePath();

    @TempDir
    Path directory;

    @Test
    void eachMemberTellsWhoLeadsAndHowFarItIs() throws IOException {
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3, "--http=0")) {
            cluster.write(0, 1, 1);
            int leader = cluster.leader();
            int follower = (leader + 1) % 3;
            awaitAnswer(cluster, leader, "/primary", 200);
            awaitAnswer(cluster, follower, "/replica?lag=0", 200);
            awaitAnswer(cluster, follower, "/primary", 503);

            String told = ask(cluster, leader, "/metrics");
            assertEquals("3 1 1 2", String.join(" ", value(told, "ovn_cluster_role"), value(told, "ovn_cluster_leader_self"),
                    value(told, "ovn_cluster_status"), value(told, "ovn_cluster_peer_count")));
            String status = cluster.control(leader, "cluster/status", "Ledger");
            assertTrue(status.contains("\nTerm: " + value(told, "ovn_db_cluster_term") + "\n"), status);
            assertTrue(status.contains("Election timer: " + value(told, "ovn_db_cluster_election_timer") + "\n"), status);
            assertTrue(told.contains("cluster_id=\"" + cluster.control(leader, "cluster/cid", "Ledger").strip() + "\""), told);
            assertTrue(Long.parseLong(value(told, "ovn_db_cluster_log_index_next")) > 1 && Long.parseLong(value(told, "understudy_file_bytes")) > 0, told);
            assertEquals("1", value(ask(cluster, follower, "/metrics"), "ovn_cluster_role"));

            String following = "following " + cluster.control(leader, "cluster/sid", "Ledger").substring(0, 4) + "\n";
            awaitStatus(cluster, follower, "database Ledger: ok", following, "leads the cluster");
            awaitStatus(cluster, leader, "database Ledger: ok", following, "read and write");

            try (Browser browser = new Browser(directory)) {
                browser.open("http://127.0.0.1:" + cluster.server(follower).httpPort() + "/");
                browser.await("document.querySelectorAll('.node').length == 3 && document.querySelectorAll('.follows').length == 2");
                assertEquals("backup", browser.ask("document.querySelector('.node.self').dataset.role"));
                browser.photograph(1280, 800, false, PICTURES.resolve("page-cluster-wide.png"));
                browser.photograph(390, 800, true, PICTURES.resolve("page-cluster-phone.png"));
                String led = browser.ask("document.querySelector('.node.active').dataset.server");
                cluster.server(leader).kill();
                browser.await("document.querySelector('.node.active') != null && document.querySelector('.node.active').dataset.server != '" + led + "'");
            }
        }
    }

    @Test
    void aMemberIsToldOfThatIsGone() throws IOException {
        try (Cluster cluster = Cluster.ofPatientLedger(directory, 3, "--http=0")) {
            int leader = cluster.leader();
            int gone = (leader + 1) % 3;
            int next = (leader + 2) % 3;
            String name = cluster.control(gone, "cluster/sid", "Ledger").substring(0, 4);
            Pattern lag = Pattern.compile("understudy_follower_lag_\\w+\\{database=\"Ledger\",server=\"" + name + "\"} [1-9]");
            cluster.server(gone).kill();
            cluster.write(leader, 1, 1);
            Waiting.until(Cluster.LIMIT, () -> lag.matcher(ask(cluster, leader, "/metrics")).results().count() == 2, () -> "it does not lag");
            awaitStatus(cluster, next, "database Ledger: degraded", "no response from " + name);

            // The next leader has never heard of it.
            cluster.control(leader, "cluster/transfer-leadership", "Ledger", cluster.member(next).address());
            awaitAnswer(cluster, next, "/primary", 200);
            String figures = cluster.control(next, "understudy/figures");
            assertTrue(figures.contains("{\"server\":\"" + name + "\",\"in_sync\":false,\"streaming\":false,"), figures);
            String told = ask(cluster, next, "/metrics");
            assertEquals("2", value(told, "ovn_cluster_peer_count"));
            assertFalse(told.contains("database=\"Ledger\",server=\"" + name), told);
        }
    }

    @Test
    void aMemberSaysWhenItsFileIsTakenAway() throws IOException {
        try (Cluster cluster = Cluster.ofLedger(directory, 1)) {
            Path file = cluster.member(0).file();
            Path aside = directory.resolve("aside");
            awaitStatus(cluster, 0, "database Ledger: ok");
            Files.move(file, aside);
            awaitStatus(cluster, 0, "database Ledger: degraded", file + " was removed or replaced");
            Files.move(aside, file);
            awaitStatus(cluster, 0, "database Ledger: ok");
        }
    }

    private static void awaitStatus(Cluster cluster, int server, String... texts) {
        Supplier<String> status = () -> cluster.control(server, "understudy/status");
        Waiting.until(Cluster.LIMIT, () -> Stream.of(texts).allMatch(status.get()::contains), status);
    }

    private static void awaitAnswer(Cluster cluster, int server, String path, int wanted) {
        Waiting.until(Cluster.LIMIT, () -> open(cluster, server, path) == wanted, () -> path + " is not " + wanted + cluster.server(server).tail());
    }

    private static int open(Cluster cluster, int server, String path) {
        try {
            return connection(cluster, server, path).getResponseCode();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static HttpURLConnection connection(Cluster cluster, int server, String path) throws IOException {
        return (HttpURLConnection) URI.create("http://127.0.0.1:" + cluster.server(server).httpPort() + path).toURL().openConnection();
    }

    private static String ask(Cluster cluster, int server, String path) {
        try {
            return new String(connection(cluster, server, path).getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The first value of a metric. */
    private static String value(String told, String name) {
        Matcher value = Pattern.compile("(?m)^" + name + "\\{.*} ([0-9.E]+)$").matcher(told);
        assertTrue(value.find(), name + "\n" + told);
        return Long.toString((long) Double.parseDouble(value.group(1)));
    }
}
