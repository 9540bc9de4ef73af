package dev.understudy.pair.register;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads and changes the CIB with Pacemaker's command-line tools. */
final class CibTools implements Cib {
    /**
     * Pacemaker evaluates {@code admin_epoch++} as a score: it stops at this value, and fails above it. Only an operator
     * moves the counter past this value. Until then, the CIB's {@code epoch} orders the copies, which every change of the configuration raises.
     */
    static final long SCORE_MAX = 1_000_000;
    private static final int ANSWER_LIMIT_SECONDS = 1;
    /** A cluster that is losing a node responds later than this. */
    private static final int CHANGE_LIMIT_SECONDS = 3;
    /** The exit status of cibadmin for an unknown option. */
    private static final int USAGE_ERROR = 64;
    /** Old versions wait for a change only with --sync-call, which Pacemaker plans to remove. */
    private static final List<List<String>> CHANGE_OPTIONS = List.of(List.of("--sync-call"), List.of());
    private static final String MET = "understudy-met";
    private static final String STATES = "/cib/status/node_state";

    /** Runs one of Pacemaker's or corosync's programs. */
    interface Runner {
        Subprocess.Result run(List<String> command, String input) throws IOException;
    }

    private final String setId;
    private final String registers;
    private final String here;
    private final Runner runner;
    /** As last read or written. */
    private long adminEpoch;

    CibTools(String resource, String here, Runner runner) {
        this.setId = "understudy-" + resource;
        this.registers = "/cib/configuration/crm_config/cluster_property_set[@id='" + setId + "']/nvpair";
        this.here = here;
        this.runner = runner;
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
        XmlElement matches = XmlElement.parse(result.output());
        XmlElement cib = matches.first("cib");
        adminEpoch = cib.number("admin_epoch");
        Map<String, String> values = new HashMap<>();
        boolean hasMet = false;
        for (XmlElement pair : matches.all("nvpair")) {
            String name = pair.get("name");
            hasMet |= name.equals(MET) && here.equals(pair.get("value"));
            if (name.startsWith(setId + "-")) {
                values.put(name.substring(setId.length() + 1), pair.get("value"));
            }
        }
        List<String> present = new ArrayList<>();
        boolean isAnyGone = false;
        for (XmlElement state : matches.all("node_state")) {
            String node = state.get("uname");
            boolean isOffline = List.of("offline", "0", "").contains(state.get("crmd"));
            isAnyGone |= !node.equals(here) && isOffline && "down".equals(state.get("expected"));
            if (!node.equals(here) && !isOffline && "member".equals(state.get("join"))) {
                present.add(node);
            }
        }
        int nodes = (int) matches.all("node").stream().filter(node -> !"remote".equals(node.get("type"))).count();
        return new View(values, cib.is("have-quorum"), nodes, present, isAnyGone, hasMet);
    }

    @Override
    public boolean compareAndSet(Map<String, String> expected, Map<String, String> changes, boolean raisesAdminEpoch) throws IOException {
        while (true) {
            long before = adminEpoch;
            long after = raisesAdminEpoch && before != SCORE_MAX ? before + 1 : before;
            if (modify(expected, changes, after)) {
                adminEpoch = after;
                return true;
            }
            // Try again if another resource has raised the counter meanwhile.
            if (read() == null || adminEpoch == before) {
                return false;
            }
        }
    }

    private boolean modify(Map<String, String> expected, Map<String, String> changes, long nextAdminEpoch) throws IOException {
        StringBuilder xpath = new StringBuilder("--xpath=/cib[@admin_epoch=").append(adminEpoch).append(']');
        expected.forEach((database, text) -> {
            String register = registers + "[@id='" + setId + "-" + database + "'";
            xpath.append(text == null ? "[not(" + register + "])]" : "[" + register + " and @value='" + text + "']]");
        });
        StringBuilder xml = new StringBuilder("--xml-text=<cib admin_epoch=\"").append(nextAdminEpoch).append("\"><configuration><crm_config>");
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
        return runner.run(command, "");
    }
}
