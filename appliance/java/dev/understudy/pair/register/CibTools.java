package dev.understudy.pair.register;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Reads and changes the CIB with Pacemaker's command-line tools, until a deadline. */
final class CibTools implements Cib {
    private static final int ANSWER_LIMIT_SECONDS = 1;
    /** A cluster that is losing a node responds later than this. */
    private static final int CHANGE_LIMIT_SECONDS = 3;
    /** The exit status of cibadmin for an unknown option. */
    private static final int USAGE_ERROR = 64;
    /** Old versions wait for a change only with --sync-call, and later ones count "++" only with --score. */
    private static final List<List<String>> CHANGE_OPTIONS = List.of(List.of("--score", "--sync-call"), List.of("--sync-call"), List.of("--score"));
    private static final String MET = "understudy-met";
    private static final String STATES = "/cib/status/node_state";

    private final String setId;
    private final String registers;
    private final String here;
    private final Subprocess subprocess;
    private final LongSupplier remainingMs;

    CibTools(String resource, String here, Subprocess subprocess, LongSupplier remainingMs) {
        this.setId = "understudy-" + resource;
        this.registers = "/cib/configuration/crm_config/cluster_property_set[@id='" + setId + "']/nvpair";
        this.here = here;
        this.subprocess = subprocess;
        this.remainingMs = remainingMs;
    }

    @Override
    public View read() throws IOException {
        return view(query(List.of()));
    }

    /**
     * Pacemaker plans to remove {@code --node}. Without it, any response of the node is enough: corosync delivers all messages in one order, so the node
     * has every change that was made here before.
     */
    @Override
    public View read(String node) throws IOException {
        Subprocess.Result result = query(List.of("--node=" + node));
        if (result.status() != USAGE_ERROR) {
            return view(result);
        }
        View own = read();
        return run(List.of("crmadmin", "--status=" + node, "--timeout=" + ANSWER_LIMIT_SECONDS + "s")).status() == 0 ? own : null;
    }

    private Subprocess.Result query(List<String> options) throws IOException {
        String xpath = String.join(" | ", "/cib", "/cib/configuration/nodes/node", registers, STATES,
                STATES + "/transient_attributes/instance_attributes/nvpair[@name='" + MET + "']");
        List<String> command = new ArrayList<>(List.of("cibadmin", "--query", "--no-children", "--timeout=" + ANSWER_LIMIT_SECONDS, "--xpath=" + xpath));
        command.addAll(options);
        return run(command);
    }

    private View view(Subprocess.Result result) throws IOException {
        if (result.status() != 0) {
            return null;
        }
        Map<String, List<Map<String, String>>> elements = elements(result.output());
        Map<String, String> values = new HashMap<>();
        boolean hasMet = false;
        for (Map<String, String> pair : elements.getOrDefault("nvpair", List.of())) {
            String name = pair.getOrDefault("name", "");
            hasMet |= name.equals(MET) && here.equals(pair.get("value"));
            if (name.startsWith(setId + "-")) {
                values.put(name.substring(setId.length() + 1), pair.getOrDefault("value", ""));
            }
        }
        List<String> present = new ArrayList<>();
        boolean isAnyGone = false;
        for (Map<String, String> state : elements.getOrDefault("node_state", List.of())) {
            String node = state.getOrDefault("uname", "");
            boolean isOffline = List.of("offline", "0", "").contains(state.getOrDefault("crmd", ""));
            isAnyGone |= !node.equals(here) && isOffline && "down".equals(state.get("expected"));
            if (!node.equals(here) && !isOffline && "member".equals(state.get("join"))) {
                present.add(node);
            }
        }
        boolean hasQuorum = elements.getOrDefault("cib", List.of()).stream().anyMatch(cib -> "1".equals(cib.get("have-quorum")));
        int nodes = (int) elements.getOrDefault("node", List.of()).stream().filter(node -> !"remote".equals(node.get("type"))).count();
        return new View(values, hasQuorum, nodes, present, isAnyGone, hasMet);
    }

    /** The attributes of all elements, by element name. */
    private static Map<String, List<Map<String, String>>> elements(String xml) throws IOException {
        Map<String, List<Map<String, String>>> elements = new HashMap<>();
        try {
            XMLStreamReader reader = XMLInputFactory.newDefaultFactory().createXMLStreamReader(new StringReader("<matches>" + xml + "</matches>"));
            while (reader.hasNext()) {
                if (reader.next() == XMLStreamConstants.START_ELEMENT) {
                    Map<String, String> attributes = new HashMap<>();
                    for (int i = 0; i < reader.getAttributeCount(); i++) {
                        attributes.put(reader.getAttributeLocalName(i), reader.getAttributeValue(i));
                    }
                    elements.computeIfAbsent(reader.getLocalName(), _ -> new ArrayList<>()).add(attributes);
                }
            }
        } catch (XMLStreamException e) {
            throw new IOException("the output of cibadmin is not XML: " + e.getMessage().replace('\n', ' '), e);
        }
        return elements;
    }

    @Override
    public boolean compareAndSet(Map<String, String> expected, Map<String, String> changes) throws IOException {
        StringBuilder xpath = new StringBuilder("--xpath=/cib");
        expected.forEach((database, text) -> {
            String register = registers + "[@id='" + setId + "-" + database + "'";
            xpath.append(text == null ? "[not(" + register + "])]" : "[" + register + " and @value='" + text + "']]");
        });
        StringBuilder xml = new StringBuilder("--xml-text=<cib admin_epoch=\"admin_epoch++\"><configuration><crm_config>");
        xml.append("<cluster_property_set id=\"").append(setId).append("\">");
        changes.forEach((database, text) -> xml.append("<nvpair id=\"%1$s-%2$s\" name=\"%1$s-%2$s\" value=\"%3$s\"/>".formatted(setId, database, text)));
        xml.append("</cluster_property_set></crm_config></configuration></cib>");
        for (List<String> options : CHANGE_OPTIONS) {
            List<String> command = new ArrayList<>(List.of("cibadmin", "--modify", "--timeout=" + CHANGE_LIMIT_SECONDS, xpath.toString(), xml.toString()));
            command.addAll(options);
            int status = run(command).status();
            if (status != USAGE_ERROR) {
                return status == 0;
            }
        }
        return false;
    }

    @Override
    public void noteMeeting() throws IOException {
        run(List.of("attrd_updater", "--name=" + MET, "--update=" + here));
    }

    private Subprocess.Result run(List<String> command) throws IOException {
        long limitMs = remainingMs.getAsLong();
        if (limitMs <= 0) {
            throw new IOException("Pacemaker has not answered in time");
        }
        return subprocess.run(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD), "", limitMs);
    }
}
