package dev.understudy.cli.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cli.FatalException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A site file is read as people save it, each mistake is reported with its line, and the defaults are secure. */
class SiteFileTest {
    private static final String SITE = """
            failover: witness
            servers: [nb1, nb2]
            witness: w1
            administrators: [control]
            """;

    @TempDir
    Path directory;

    private Site read(String text) throws IOException {
        return new SiteFile(Files.writeString(directory.resolve("site.yaml"), text)).site();
    }

    private void assertRefused(String text, String expected) {
        String message = assertThrows(FatalException.class, () -> read(text)).getMessage().replace(directory + "/site.yaml", "");
        assertTrue(message.startsWith(expected), message);
    }

    private List<String> lines(String text, String host) throws IOException {
        Site site = read(text);
        List<String> lines = new SiteOptions(site, host, site.databases().getLast()).lines(Path.of("/votes"), false);
        return lines.subList(1, lines.size());
    }

    @Test
    void theWayOfSavingDoesNotMatter() throws IOException {
        assertEquals(read(SITE), read("\ufeff" + """
                ---
                # Our site
                "failover": 'witness'   # or cluster
                servers:
                  - "nb1"
                  - nb2 # the second
                witness: "w1"
                databases: [ovn-nb, {name: ovn-sb, port: "6642"}]
                administrators: ['control']
                tls: {ca: "/etc/ovn/cacert.pem"}
                """.replace("\n", "\r\n")));
        assertEquals(lines(SITE, "nb1"), lines(SITE.replace("nb1, nb2", "nb2, nb1"), "nb1"));
    }

    @Test
    void malformedFilesAreRefusedWithTheirLine() throws IOException {
        assertRefused("# nothing\n", " has no keys");
        assertRefused("\n" + SITE.replace("witness: w1", "wittness: w1"), ", line 4: wittness: unknown key");
        assertRefused(SITE + "tls:\n  ca: /a\n  cert: /b\n", ", line 7: tls.cert: unknown key; the keys here are ca, certificate, crl, key");
        assertRefused(SITE + "servers: [a, b]\n", ", line 5: servers: is already given in line 2");
        assertRefused(SITE + "tls: {ca: /a,\n ca: /b}\n", ", line 6: tls.ca: is already given in line 5");
        assertRefused(SITE.replace("[nb1, nb2]", "nb1"), ", line 2: servers: must be a list");
        assertRefused(SITE.replace("w1", "[w1]"), ", line 3: witness: must be a single value");
        assertRefused(SITE.replace("failover: witness", "failover: 0"), ", line 1: failover: must be one of witness, pacemaker, cluster, manual");
        assertRefused(SITE.replace("failover: witness", "failover: '2'"), ", line 1: failover: must be one of");
        assertRefused(SITE + "inactivity-probe: 1.5\n", ", line 5: inactivity-probe: must be a whole number");
        assertRefused(SITE + "inactivity-probe: 99999999999\n", ", line 5: inactivity-probe: ");
        assertRefused(SITE + "tls: false\n", ", line 5: tls: must be a mapping");
        assertRefused(SITE + "tls: non\n", ", line 5: tls: must be a mapping of keys, or the word none");
        assertRefused(SITE + "tls:\n", ", line 5: tls: has no value");
        assertRefused(SITE + "relays: [r1, ~]\n", ", line 5: relays: has no value");
        assertRefused(SITE.replace("w1", "&w w1") + "relays: [*w]\n", ", line 5: relays: aliases are not supported");
        assertRefused(SITE + "---\ntls: none\n", ", line 6: a site file has only one YAML document");
        assertRefused(SITE + "\ttls: none\n", ", line 5: invalid YAML");
        Path wide = Files.writeString(directory.resolve("wide.yaml"), SITE, StandardCharsets.UTF_16);
        assertTrue(assertThrows(FatalException.class, () -> new SiteFile(wide)).getMessage().contains("save it as UTF-8"));
    }

    @Test
    void impossibleSitesAreRefusedWithTheirLine() {
        assertRefused(SITE.replace("failover: witness\n", ""), ": failover: is required");
        assertRefused(SITE.replace("administrators: [control]\n", ""), ": administrators: is required");
        assertRefused(SITE.replace("w1", "nb2"), ", line 3: witness: nb2 is named twice");
        assertRefused(SITE.replace("failover: witness", "failover: cluster"), ", line 2: servers: 'failover: cluster' needs at least three servers");
        assertRefused(SITE.replace("failover: witness", "failover: manual"), ", line 3: witness: applies only");
        assertRefused(SITE + "databases:\n- ovn-nb\n- ovn-bs\n", ", line 7: databases: ovn-bs is not one of OVN's databases");
        assertRefused(SITE + "databases:\n- ovn-nb\n- name: ovn-sb\n  port: 7800\n", ", line 8: databases.port: port 7800 is already used by ovn-nb");
        assertRefused(SITE + "databases: [{name: own, port: 6640}]\n", ", line 5: databases.http-port: is required");
        assertRefused(SITE + "addresses:\n  nb1: 192.0.2.1\n  nb22: 192.0.2.2\n", ", line 7: addresses.nb22: is not a host of this site\ndid you mean 'nb2'?");
        assertRefused(SITE + "addresses: {nb1: '2001:db8::1'}\n", ", line 5: addresses.nb1: an IPv6 address needs");
        assertRefused(SITE + "tls: none\n", ", line 4: administrators: needs certificates");
        assertRefused(SITE + "tls: {ca: none}\n", ", line 5: tls.ca: must be an absolute path");
        assertRefused(SITE + "secret: \"/a\\n--remote=ptcp:1\"\n", ", line 5: secret: must be an absolute path");
        assertRefused(SITE + "options: [--active]\n", ", line 5: options: --active is set by the other keys");
        assertRefused(SITE + "follow: [db1]\n", ", line 1: failover: does not apply to recorders");
    }

    @Test
    void theDefaultsAreThoseOfProduction() throws IOException {
        assertEquals(List.of("--remote=pssl:6642", "--inactivity-probe=60000", "--ssl-role=ovn-controller", "--server-name=nb2",
                "--group=nb1=nb1:7802,nb2=nb2:7802,w1=w1:7802", "--group-secret=/etc/ovn/site.secret", "--vote-directory=/votes", "--sync-from=group",
                "--failover=vote", "--pair-model=clustered", "--forward-writes", "--private-key=/etc/ovn/nb2-privkey.pem",
                "--certificate=/etc/ovn/nb2-cert.pem", "--ca-cert=/etc/ovn/cacert.pem", "--crl=/etc/ovn/crl.pem", "--ssl-server-certificates=nb1,nb2",
                "--ssl-admin-certificates=control", "--http=0.0.0.0:9642", "--archive"), lines(SITE, "nb2"));
        assertTrue(lines(SITE, "w1").containsAll(List.of("witness", "/votes", "--crl=/etc/ovn/crl.pem", "--http-reader=control")));
    }

    @Test
    void theOtherKeysBecomeOptions() throws IOException {
        String site = SITE + """
                relays: [r1]
                listen: "::"
                addresses: {nb1: "2001:db8::1"}
                backup: "store:ovn"
                http: {readers: [prometheus]}
                options: [-J-Xmx4g, --archive-max-age=30d]
                """;
        assertTrue(lines(site, "nb1").containsAll(List.of("--remote=pssl:6642:[::]", "--http=[::]:9642", "--http-reader=prometheus", "-J-Xmx4g",
                "--ssl-admin-certificates=control,r1", "--backup-to=store:ovn", "--archive-max-age=30d")));
        List<String> relay = lines(site, "r1");
        assertTrue(relay.containsAll(List.of("relay:OVN_Southbound:ssl:[2001:db8::1]:6642,ssl:nb2:6642", "--ssl-role=ovn-controller", "-J-Xmx4g")));
        assertFalse(String.join(" ", relay).contains("--archive"));
        assertEquals(List.of("--remote=ptcp:6642", "--inactivity-probe=60000", "--server-name=a", "--http=9642", "--archive"),
                lines("{failover: manual, servers: [a], tls: none}", "a"));
        assertEquals(List.of("--follow=tcp:db1:6642,tcp:db2:6642", "--archive"), lines("{servers: [a], follow: [db1, db2], tls: none, http: none}", "a"));
    }
}
