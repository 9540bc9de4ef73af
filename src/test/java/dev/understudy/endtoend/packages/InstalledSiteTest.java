package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The site of docs/ovn-site.md, set up from the package with {@code understudy apply}, fails over. {@link OvnSiteIT} goes on to rebuild the lost server. */
@Tag("long")
class InstalledSiteTest {
    private static final List<String> PAIR = List.of("nb1", "nb2");

    @Test
    void theStandbyReplacesAKilledServerAndNothingIsLost(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path packages) throws IOException {
        try (OvnSite site = new OvnSite(packages)) {
            site.followThePage("witness");
            List<String> daemons = site.daemons();
            site.startWriters();
            site.awaitHealth(PAIR);
            site.assertNothingLost(PAIR);

            String lost = site.active("sb", PAIR);
            List<String> survivors = PAIR.stream().filter(server -> !server.equals(lost)).toList();
            // Unlike the loss of the host, a kill lets the clients notice at once. The stop keeps systemd from restarting the servers.
            site.run(lost, "systemctl kill --signal=KILL 'understudy@*' && systemctl stop 'understudy@*'");

            site.bindPort();
            assertEquals(survivors, List.of(site.active("sb", PAIR)));
            site.assertNothingLost(survivors);
            assertEquals(daemons, site.daemons(), "systemd restarted ovn-northd or ovn-controller");
        }
    }
}
