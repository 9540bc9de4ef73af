package dev.understudy.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Browser;
import dev.understudy.support.JsonRpcClient;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What people are shown of the contents of databases. */
@Timeout(120)
class ContentPagesTest {
    private static final String TOKEN = "0123456789abcdef0123";

    @TempDir
    Path directory;

    @Test
    void aTextIsFoundAsItIsAndAsItIsWritten() throws IOException {
        try (ObservedServer observed = serve()) {
            assertEquals("2 1 1 1 1 1 0", String.join(" ", found(observed, ""), found(observed, "say \"hi\""), found(observed, "say \\\"hi\\\""),
                    found(observed, "C:\\x"), found(observed, "two\nlines"), found(observed, "\"plain"), found(observed, "\"hi there")));
        }
    }

    @Test
    void whatIsGoneIsNotShownAsIfItWereThere() throws IOException {
        try (ObservedServer observed = serve(); Browser browser = new Browser(directory)) {
            browser.open("http://anybody:" + TOKEN + "@127.0.0.1:" + observed.port() + "/rows?db=T&table=a");
            browser.await("document.querySelectorAll('tbody tr').length == 2");
            observed.server.removeDatabase("T");
            browser.await("document.querySelector('main.old') != null");
            String told = browser.ask("document.getElementById('lost').innerText");
            assertTrue(told.startsWith("This server has returned “there is no such database on this server; check the name” since "), told);
            observed.server.addDatabase(directory.resolve("T.db").toString());
            browser.await("document.querySelector('main.old') == null && document.getElementById('lost').hidden");
        }
    }

    @Test
    void whoMayNotSeeContentsIsToldHowToSeeThem() throws IOException {
        try (ObservedServer observed = new ObservedServer(directory, null).started()) {
            String page = observed.ask("GET", "/tables?db=T").body();
            assertTrue(page.contains("the server has none") && page.contains("--http-token=/etc/openvswitch/http-token"), page);
        }
        try (ObservedServer observed = serve()) {
            assertTrue(observed.ask("GET", "/tables?db=T").body().contains("This page needs the token"));
            assertEquals("authorization required: send the token from the server's --http-token file; a token shorter than 16 bytes is always rejected\n",
                    observed.ask("GET", "/tables?db=T&part=1").body());
        }
    }

    @Test
    void rowsAreTurnedOverAndColumnsChosen() throws IOException {
        try (ObservedServer observed = serve(); JsonRpcClient client = JsonRpcClient.connect(directory.resolve("sock"))) {
            client.transact("['T'" + ",{'op':'insert','table':'a','row':{'n':'plain'}}".repeat(199) + "]");
            String second = page(observed, "&from=100&column=k");
            assertTrue(second.contains("201 rows, 101 to 200 shown") && second.contains("<th data-column=\"k\">") && !second.contains("<th data-column=\"n\">"),
                    second);
            assertTrue(second.contains("from=0&amp;") && second.contains("from=200&amp;"), second);
            assertTrue(page(observed, "&find=plain&in=k").contains("201 rows, none found"));
        }
    }

    /** A server whose database has two rows. */
    private ObservedServer serve() throws IOException {
        ObservedServer observed = new ObservedServer(directory, Files.writeString(directory.resolve("token"), TOKEN)).started();
        observed.serve("T");
        observed.server.addRemote("punix:" + directory.resolve("sock"));
        try (JsonRpcClient client = JsonRpcClient.connect(directory.resolve("sock"))) {
            client.transact("""
                    ['T',{'op':'insert','table':'a','row':{'n':'say \\"hi\\" of C:\\\\x\\ntwo\\nlines'}},
                    {'op':'insert','table':'a','row':{'n':'plain text'}}]""");
        }
        return observed;
    }

    /** How many rows are found that hold a text. */
    private static String found(ObservedServer observed, String text) {
        return Integer.toString(page(observed, "&find=" + URLEncoder.encode(text, StandardCharsets.UTF_8)).split("<tr id=", -1).length - 1);
    }

    /** The rows of the table for which some more parameters ask. */
    private static String page(ObservedServer observed, String parameters) {
        return observed.ask("GET", "/rows?db=T&table=a" + parameters, "authorization", "Bearer " + TOKEN).body();
    }
}
