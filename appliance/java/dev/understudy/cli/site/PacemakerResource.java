package dev.understudy.cli.site;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.instance.ResourceServers;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/**
 * The promotable clone that serves one database, as one node sees it. Each node has its own parameters, so that {@code apply} restarts only its own server.
 * A node attribute admits the resource to the nodes on which {@code apply} has checked the files.
 */
record PacemakerResource(Surroundings surroundings, String name, String node) {
    private static final String ADMISSION = "understudy-site-";
    private static final Pattern ADMITTED = Pattern.compile("name=\"" + ADMISSION + "([\\w-]+)\"");
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final String CONFIGURATION = """
            <configuration><resources><clone id="@NAME-clone">
              <meta_attributes id="@NAME-clone-meta">
                <nvpair id="@NAME-promotable" name="promotable" value="true"/><nvpair id="@NAME-interleave" name="interleave" value="true"/>
              </meta_attributes>
              <primitive id="@NAME" class="ocf" provider="understudy" type="ovsdb">@FIRST
                <instance_attributes id="@NAME-on-@NODE" score="1">
                  <rule id="@NAME-on-@NODE-rule" score="0"><expression id="@NAME-on-@NODE-is" attribute="#uname" operation="eq" value="@NODE"/></rule>
                  @PARAMETERS
                </instance_attributes>
              </primitive>
            </clone></resources>
            <constraints><rsc_location id="@NAME-applied" rsc="@NAME-clone">
              <rule id="@NAME-applied-rule" score="-INFINITY"><expression id="@NAME-applied-not" attribute="@ADMISSION" operation="not_defined"/></rule>
            </rsc_location></constraints></configuration>""";
    /** Written only with a new resource, so that an operator's timeouts stay. */
    private static final String FIRST = """
            <instance_attributes id="@NAME-all"><nvpair id="@NAME-all-databases" name="databases" value="@DATABASE"/></instance_attributes>
            <meta_attributes id="@NAME-meta"><nvpair id="@NAME-failure-timeout" name="failure-timeout" value="5min"/></meta_attributes>
            <operations>
              <op id="@NAME-start" name="start" interval="0" timeout="60s"/><op id="@NAME-stop" name="stop" interval="0" timeout="20s"/>
              <op id="@NAME-promote" name="promote" interval="0" timeout="30s"/><op id="@NAME-demote" name="demote" interval="0" timeout="15s"/>
              <op id="@NAME-monitor-promoted" name="monitor" interval="2s" role="Promoted" timeout="10s"/>
              <op id="@NAME-monitor-unpromoted" name="monitor" interval="3s" role="Unpromoted" timeout="10s"/>
            </operations>""";

    /** The resources that {@code apply} has admitted to this node; none if Pacemaker does not run here. */
    static List<PacemakerResource> ofThisNode(Surroundings surroundings) {
        try {
            String node = surroundings.host().run("crm_node", "--name").getFirst();
            return surroundings.host().run("cibadmin", "--query", "--xpath", "//nodes/node[@uname='" + node + "']").stream().map(ADMITTED::matcher)
                    .filter(Matcher::find).map(found -> new PacemakerResource(surroundings, found.group(1), node)).toList();
        } catch (FatalException noPacemaker) {
            return List.of();
        }
    }

    /** The server's control socket. */
    String control() {
        return new ResourceServers(surroundings.directories()).controlSocket(name).toString();
    }

    boolean isRunning() {
        return surroundings.host().attempt(control(), "understudy/ranking");
    }

    /** {@code ROLE ACTIVE [CANDIDATE]...} */
    List<String> ranking() {
        return List.of(surroundings.host().control(control(), "understudy/ranking").getFirst().split(" "));
    }

    boolean exists() {
        return has("//primitive[@id='" + name + "']");
    }

    /** Whether {@code apply} has created it. */
    boolean isOurs() {
        return has("//rsc_location[@id='" + name + "-applied']");
    }

    private boolean has(String path) {
        return surroundings.host().succeeds("cibadmin", "--query", "--xpath", path);
    }

    /** Those of this node; none before its first {@code apply}. */
    Map<String, String> parameters() {
        String path = "//instance_attributes[@id='" + name + "-on-" + node + "']";
        Map<String, String> parameters = new LinkedHashMap<>();
        if (has(path)) {
            try {
                String xml = String.join("\n", surroundings.host().run("cibadmin", "--query", "--xpath", path));
                NodeList pairs = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(xml)))
                        .getElementsByTagName("nvpair");
                for (int i = 0; i < pairs.getLength(); i++) {
                    Element pair = (Element) pairs.item(i);
                    parameters.put(pair.getAttribute("name"), pair.getAttribute("value"));
                }
            } catch (IOException | SAXException | ParserConfigurationException e) {
                throw new FatalException("cannot parse the output of cibadmin: " + e.getMessage(), e);
            }
        }
        return parameters;
    }

    /** Creates the resource if need be, and sets this node's parameters, in one update. */
    void configure(Path database, Map<String, String> parameters) {
        String pairs = parameters.entrySet().stream().map(pair -> "<nvpair id=\"%s-on-%s-%s\" name=\"%3$s\" value=\"%s\"/>"
                .formatted(name, node, pair.getKey(), escaped(pair.getValue()))).collect(Collectors.joining());
        surroundings.host().run("cibadmin", "--modify", "--xml-text", CONFIGURATION.replace("@FIRST", exists() ? "" : FIRST).replace("@NAME", name)
                .replace("@NODE", node).replace("@ADMISSION", ADMISSION + name).replace("@DATABASE", escaped(database.toString()))
                .replace("@PARAMETERS", pairs));
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
    }

    /** Admits the resource to this node. Pacemaker must probe again, since it may have looked for the agent before the package was installed. */
    void start() {
        surroundings.host().run("crm_resource", "--refresh", "--resource", name, "--node", node);
        surroundings.host().run("crm_attribute", "--node", node, "--name", ADMISSION + name, "--update", "yes");
        awaitRunning();
    }

    void awaitRunning() {
        if (!surroundings.await(START_LIMIT, this::isRunning)) {
            throw new FatalException(name + ": Pacemaker has not started the server within " + START_LIMIT.toSeconds()
                    + " s; check quorum, fencing, standby and failed actions with: crm_mon -1rf");
        }
    }

    void stop() {
        surroundings.host().run("crm_attribute", "--node", node, "--name", ADMISSION + name, "--delete");
        if (!surroundings.await(START_LIMIT, () -> !isRunning())) {
            throw new FatalException(name + ": Pacemaker has not stopped the server; see: crm_mon -1rf");
        }
        awaitIdle();
    }

    void awaitIdle() {
        surroundings.host().run("crm_resource", "--wait", "--timeout=" + START_LIMIT.toSeconds() + "s");
    }

    /** Has Pacemaker promote another server if this one is active, and moves the clients. */
    void drain() {
        List<String> ranking = ranking();
        boolean isStopped = false;
        if (ranking.getFirst().equals("active")) {
            if (ranking.stream().skip(2).allMatch(node::equals)) {
                throw new FatalException(name + ": cannot drain: no other server is in sync; see: understudy status -t " + control());
            }
            // The ban expires in case this command is interrupted.
            surroundings.host().run("crm_resource", "--resource", name + "-clone", "--ban", "--promoted", "--node", node, "--lifetime", "PT5M", "--quiet");
            try {
                surroundings.await(START_LIMIT, this::hasGivenWay);
                isStopped = !isRunning();
                awaitIdle();
            } finally {
                surroundings.host().run("crm_resource", "--resource", name + "-clone", "--clear", "--node", node, "--quiet");
            }
        }
        if (!isStopped) {
            surroundings.drain(control());
        }
    }

    /** Pacemaker may stop a banned server as well as demote it. Its clients have then moved. */
    private boolean hasGivenWay() {
        try {
            return !List.of(node, "-").contains(ranking().get(1));
        } catch (FatalException stopped) {
            return true;
        }
    }
}
