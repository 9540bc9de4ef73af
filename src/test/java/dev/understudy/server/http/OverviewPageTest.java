package dev.understudy.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.base.memory.Reservation;
import dev.understudy.net.group.Health;
import dev.understudy.serve.health.Finding;
import dev.understudy.serve.health.FindingCode;
import dev.understudy.serve.role.Remedy;
import org.junit.jupiter.api.Test;

class OverviewPageTest {
    @Test
    void onlyTheCommandsOfARemedyCanBeCopied() {
        Html html = new Html(Reservation.unlimited());
        OverviewPage.write(new Finding(FindingCode.TOO_FEW_BACKUPS, Health.DEGRADED, "<b>\u202e",
                Remedy.of("start x: echo forged #").then("test it", "ovsdb-client", "list-dbs", "<x>; y")), html);
        assertEquals("<p class=\"finding warn\">&lt;b&gt;\\u202e <small>TOO_FEW_BACKUPS</small><span class=\"remedy\">start x: echo forged #</span>"
                + "<span class=\"remedy\">test it: <code>ovsdb-client list-dbs &#39;&lt;x&gt;; y&#39;</code> <button class=\"copy\">Copy</button></span></p>",
                html.toString());
    }
}
