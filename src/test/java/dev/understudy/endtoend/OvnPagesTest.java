package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Browser;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.EmbeddedServers;
import dev.understudy.support.JsonRpcClient;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A browser looks at the databases of an OVN with 1,000 switches. It leaves pictures of the pages in target/. */
@Timeout(240)
@Tag("long")
@EmbeddedServers
class OvnPagesTest {
    private static final String TOKEN = "0123456789abcdef";
    private static final int SWITCHES = 1_000;
    private static final int PORTS = 6;
    private static final int LINE_PIXELS = 45;

    @TempDir
    Path directory;

    private String address;

    @Test
    void aSwitchIsFoundAndItsPortFollowed() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), TOKEN);
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).option("--http=0").option("--http-token=" + token).option("--archive")
                .database(DatabaseFile.create(ServerKind.OURS, directory, "nb.db", DatabaseFile.NORTHBOUND),
                DatabaseFile.create(ServerKind.OURS, directory, "sb.db", DatabaseFile.SOUTHBOUND)).start();
                OvnNetwork network = new OvnNetwork(directory, "unix:" + server.socket(), "unix:" + server.socket());
                JsonRpcClient client = server.connect(); Browser browser = new Browser(directory)) {
            address = "http://anybody:" + TOKEN + "@127.0.0.1:" + server.httpPort();
            fill(client);
            network.north("--wait=sb", "sync");

            browser.open(address + "/rows?db=OVN_Northbound&table=Logical_Switch");
            browser.await("document.querySelectorAll('#rows tbody tr').length == 100");
            assertTrue(Integer.parseInt(browser.ask("document.querySelector('#rows tbody tr').offsetHeight")) < LINE_PIXELS, "a row takes more than a line");
            browser.ask("document.querySelector('[name=find]').value = 'net-0042', document.querySelector('[name=find]').dispatchEvent("
                    + "new Event('input', {bubbles: true}))");
            browser.await("document.querySelectorAll('#rows tbody tr').length == 1");
            browser.follow("document.querySelector('#rows tbody a')");
            browser.await("document.querySelector('#row h2')?.textContent == 'net-0042 Logical_Switch'");
            browser.follow("[...document.querySelectorAll('#c-ports a')].find(link => link.textContent == 'net-0042-3')");
            browser.await("document.querySelector('#row h2')?.textContent == 'net-0042-3 Logical_Switch_Port'");
            assertEquals("net-0042", browser.ask("document.querySelector('#by-Logical_Switch-ports a').textContent"));

            browser.open(address + "/rows?db=OVN_Northbound&table=Logical_Switch_Port&in=name&find=net-0042-");
            browser.await("document.querySelectorAll('#rows tbody tr').length == " + PORTS);
            browser.ask("document.querySelector('#rows details').open = true");
            client.transact("['OVN_Northbound',{'op':'update','table':'Logical_Switch_Port','where':[['name','==','net-0042-3']],'row':{'type':'localport'}}]");
            browser.await("document.querySelector('#rows').textContent.includes('localport')");
            assertEquals("type of net-0042-3", browser.ask("document.getAnimations().map(mark => mark.effect.target).map(cell => cell.dataset.column + ' of '"
                    + " + cell.parentNode.querySelector('[data-column=name]').textContent.trim()).join()"));
            assertEquals("true", browser.ask("document.querySelector('#rows details').open"));
            followHistory(browser, client);
            photographAll(browser);
        }
    }

    /** From the timeline to a transaction, and to the history of a row that it has deleted. */
    private void followHistory(Browser browser, JsonRpcClient client) {
        client.transact("['OVN_Northbound',{'op':'delete','table':'Logical_Switch','where':[['name','==','net-0042']]},"
                + "{'op':'comment','comment':'<img src=x id=markup>'}]");
        browser.open(address + "/history?db=OVN_Northbound");
        // A later transaction of ovn-northd may be listed above it.
        String deletion = "[...document.querySelectorAll('#history article')].find(entry => entry.textContent.includes('Logical_Switch_Port: 6 deleted'))";
        browser.await(deletion + " != null");
        assertEquals("true true", browser.ask(deletion + ".textContent.includes('<img src=x') + ' ' + !window.markup"));
        assertEquals("true", browser.ask("/^understudy undo \\w{12} --db=OVN_Northbound$/.test(" + deletion + ".querySelector('code').textContent)"));
        assertEquals("false", browser.ask("document.querySelector('#history').textContent.includes('sb_cfg') || !document.querySelector('.fold')"));
        assertTrue(Integer.parseInt(browser.ask(deletion + ".offsetHeight")) < 2 * LINE_PIXELS, "a transaction takes more than its counts and its comment");
        browser.ask(deletion + ".querySelector('details').open = true");
        PageTest.photograph(browser, "ovn-changes");
        browser.ask("bar = document.querySelector('#activity rect.deleted').parentNode, [[bar.previousSibling, 'mousedown'], [bar, 'mouseup']]"
                + ".forEach(([target, type]) => target.dispatchEvent(new MouseEvent(type, {bubbles: true})))");
        browser.await("location.search.includes('until') && document.readyState == 'complete' && " + deletion + " != null");
        browser.ask("filters.table.value = 'Logical_Switch', filters.table.dispatchEvent(new Event('input', {bubbles: true}))");
        browser.await("document.querySelector('#activity .deleted')?.textContent == '1 deleted'");
        browser.open(address + "/history?db=OVN_Northbound&client=java");
        browser.await(deletion + " != null && !document.querySelector('#history').textContent.includes('ovn-northd')");
        browser.follow(deletion + ".querySelector('a.id')");
        browser.await("document.querySelector('#history pre')?.textContent.includes('deleted Logical_Switch net-0042')");
        browser.follow("[...document.querySelectorAll('#history a')].find(link => link.textContent == 'net-0042')");
        browser.await("document.querySelector('#row')?.textContent.includes('is not in Logical_Switch now')"
                + " && document.querySelector('#history').textContent.includes('inserted Logical_Switch net-0042')");
        browser.open(address + "/history?db=OVN_Southbound");
        browser.ask("search = filters.elements.name, search.value = 'net-0042-3', search.dispatchEvent(new Event('input', {bubbles: true}))");
        browser.await("document.querySelector('#history summary')?.textContent.includes('Port_Binding net-0042-3')");
    }

    private void photographAll(Browser browser) {
        photograph(browser, "/", "ovn");
        photograph(browser, "/tables?db=OVN_Northbound", "ovn-tables");
        // The window still has a phone's width. These pages are only measured, because a picture of 100 rows takes seconds.
        for (String table : List.of("OVN_Northbound&table=Logical_Switch", "OVN_Northbound&table=Logical_Switch_Port", "OVN_Southbound&table=Port_Binding",
                "OVN_Southbound&table=Logical_Flow")) {
            browser.open(address + "/rows?db=" + table);
            browser.await("document.querySelectorAll('#rows tbody tr').length == 100");
            assertEquals("390", browser.ask("document.documentElement.scrollWidth"), table + " is wider than a phone");
        }
    }

    private void photograph(Browser browser, String path, String name) {
        browser.open(address + path);
        PageTest.photograph(browser, name);
        assertEquals("390", browser.ask("document.documentElement.scrollWidth"), name + " is wider than a phone");
    }

    /** Switches as OpenStack makes them. */
    private static void fill(JsonRpcClient client) {
        for (int first = 0; first < SWITCHES; first += 100) {
            StringBuilder operations = new StringBuilder("['OVN_Northbound'");
            for (int i = first; i < first + 100; i++) {
                String name = "net-%04d".formatted(i);
                StringBuilder ports = new StringBuilder();
                for (int port = 0; port < PORTS; port++) {
                    String address = "fa:16:3e:%02x:%02x:%02x 10.%d.%d.%d".formatted(i >> 8, i & 255, port, i >> 8, i & 255, port + 10);
                    operations.append("""
                            ,{'op':'insert','table':'Logical_Switch_Port','uuid-name':'p%d_%d','row':{'name':'%s-%d','addresses':'%s','port_security':'%s',
                            'options':['map',[['requested-chassis','compute-%d.example.net']]],'external_ids':['map',[['neutron:cidrs','10.%d.%d.%d/24'],
                            ['neutron:device_owner','compute:nova'],['neutron:port_name','vm-%d-%d'],['neutron:revision_number','4']]]}}"""
                            .formatted(i, port, name, port, address, address, i % 40, i >> 8, i & 255, port + 10, i, port));
                    ports.append(port == 0 ? "" : ",").append("['named-uuid','p%d_%d']".formatted(i, port));
                }
                operations.append("""
                        ,{'op':'insert','table':'Logical_Switch','row':{'name':'%s','ports':['set',[%s]],'external_ids':['map',[['neutron:mtu','1442'],
                        ['neutron:network_name','tenant %d']]],'other_config':['map',[['mcast_snoop','false'],['vlan-passthru','false']]]}}"""
                        .formatted(name, ports, i));
            }
            client.transact(operations.append(']').toString()).forEach(result -> assertTrue(result.has("uuid"), result.toString()));
        }
    }
}
