package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Browser;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.pair.ManualPair;
import dev.understudy.support.pair.Member;
import dev.understudy.support.pair.Product;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A browser looks at a pair while its active server is killed. It leaves pictures of the pages in target/. */
@Tag("long")
class PageTest {
    private static final String TOKEN = "0123456789abcdef";
    private static final int ROWS = 3_000;
    private static final Path PICTURES = Path.of("target").toAbsolutePath();

    @TempDir
    Path directory;

    @Test
    void aPairIsSeenAsItIs() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), TOKEN);
        try (PairStage stage = new PairStage(directory); Browser browser = new Browser(directory)) {
            ManualPair pair = stage.pair(Product.OURS, "--http=0", "--http-token=" + token);
            fill(pair.active());

            browser.open(address(pair.active(), "/"));
            browser.await("document.querySelectorAll('.node').length == 2");
            assertEquals("active", browser.ask("document.querySelector('.node.self').dataset.role"));
            // The charts omit writes that precede the server's first sample.
            AtomicInteger serials = new AtomicInteger(ROWS);
            Waiting.until("the charts show three curves", () -> {
                int serial = serials.incrementAndGet();
                PairStage.write(pair.active(), serial, serial);
                return browser.ask("document.querySelectorAll('polyline').length").equals("3");
            });
            browser.await("document.querySelector('.lag').textContent == 'no lag'");
            photograph(browser, "overview");
            assertEquals("390", browser.ask("document.documentElement.scrollWidth"));

            browser.open(address(pair.backup(), "/"));
            browser.await("document.querySelector('.node.self').dataset.role == 'backup'");
            browser.await("document.querySelector('.node.active:not(.gone)') != null");

            browser.open(address(pair.backup(), "/rows?db=Ledger&table=Entry&find=987654321"));
            browser.await("document.querySelector('#rows h2') != null");
            assertEquals("0", browser.ask("document.querySelectorAll('tbody tr').length"));
            PairStage.write(pair.active(), 987654321, 987654321);
            browser.await("document.querySelectorAll('tbody tr').length == 1");
            assertTrue(browser.ask("document.querySelector('tbody tr').textContent").contains("987654321"));
            browser.open(address(pair.backup(), "/rows?db=Ledger&table=Entry"));
            browser.await("document.querySelectorAll('tbody tr').length == 100");
            photograph(browser, "rows");

            browser.open(address(pair.backup(), "/"));
            browser.await("document.querySelector('.node.active:not(.gone)') != null");
            pair.active().kill();
            browser.await("document.querySelector('.node.active.gone') != null");
            browser.await("document.querySelector('.finding code')?.textContent.trim() == 'understudy promote --force Ledger'");
            assertTrue(browser.ask("document.querySelector('.finding small').textContent").matches("since [-0-9]+ [:0-9]+ UTC, for .*"));
            photograph(browser, "active-killed");
            pair.takeOver();
            browser.await("document.querySelector('.node.self').dataset.role == 'active'");
            pair.active().kill();
            browser.await("!document.getElementById('lost').hidden");
        }
    }

    private static void fill(Member member) {
        String inserts = IntStream.rangeClosed(1, ROWS).mapToObj(serial -> "{'op':'insert','table':'Entry','row':{'serial':" + serial + "}}")
                .collect(Collectors.joining(","));
        try (JsonRpcClient client = PairStage.client(member)) {
            client.transact("['Ledger'," + inserts + "]").forEach(result -> assertTrue(result.has("uuid"), result::toString));
        }
    }

    static void photograph(Browser browser, String name) {
        browser.photograph(1280, 800, false, PICTURES.resolve("page-" + name + "-wide.png"));
        browser.photograph(390, 800, true, PICTURES.resolve("page-" + name + "-phone.png"));
    }

    private static String address(Member member, String path) {
        return "http://anybody:" + TOKEN + "@127.0.0.1:" + HealthTest.port(member) + path;
    }
}
