package dev.understudy.pair.register;

import dev.understudy.pair.register.PacemakerValues.Fencing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that Pacemaker would fail over to this node. It only reads, because Pacemaker logs every write on every node, even one that changes nothing.
 *
 * <p>Constraints and rules are left to Pacemaker's scheduler: {@code crm_simulate} runs on a copy of the CIB in which the other nodes have lost their
 * promotion scores, as they do when their servers die. Not thread-safe.
 */
final class PacemakerReadiness {
    /** Leaves room for more than a thousand failovers. */
    private static final long ADMIN_EPOCH_WARNING_STEPS = 10_000;
    /** Makes the scheduler's result depend on the time. Without it, an unchanged CIB needs no new simulation. */
    private static final String TIME_RULE = "<date_expression";
    private static final Pattern TOTAL_VOTES = Pattern.compile("(?m)^Total votes: +(\\d+)");
    private static final Pattern QUORUM = Pattern.compile("(?m)^Quorum: +(\\d+)");
    /** Node 0 is the quorum device. */
    private static final Pattern NODE_VOTES = Pattern.compile("(?m)^ *[1-9]\\d* +(\\d+) ");

    private record Simulation(String input, XmlElement output) {}

    private final String resource;
    private final String here;
    private final Path directory;
    private Simulation last;

    /** @param directory is created for the simulation's copy of the CIB */
    PacemakerReadiness(String resource, String here, Path directory) {
        this.resource = resource;
        this.here = here;
        this.directory = directory;
    }

    /** @throws IOException with the first obstacle as its message */
    void check(Cib.View view, CibTools.Runner tools) throws IOException {
        if (view.nodes() > 1) {
            checkQuorum(view, output(tools, "", "corosync-quorumtool", "-s"));
        }
        String text = output(tools, "", "cibadmin", "--query");
        XmlElement cib = XmlElement.parse(text).first("cib");
        XmlElement plan = simulate(tools, withoutOtherScores(text));
        XmlElement before = plan.first("cluster_status");
        require(instances(before).allMatch(instance -> instance.is("managed")),
                "Pacemaker does not manage " + resource + ": it is unmanaged or blocked, or maintenance mode is on");
        checkFencing(view, cib, before);
        checkPromotion(cib, before, plan.first("revised_cluster_status"));
        long stepsLeft = CibTools.SCORE_MAX - cib.number("admin_epoch");
        require(stepsLeft < 0 || stepsLeft > ADMIN_EPOCH_WARNING_STEPS, "Pacemaker's admin_epoch stops at " + CibTools.SCORE_MAX
                + ", and is at or near that limit, where a configuration change on an isolated node could undo a failover"
                + "; once all servers run this release and all nodes are online, run: cibadmin --modify --xml-text '<cib admin_epoch=\""
                + (CibTools.SCORE_MAX + 1) + "\"/>'");
    }

    /** Corosync counts votes, and the register counts the nodes on which Pacemaker runs. */
    private static void checkQuorum(Cib.View view, String votes) throws IOException {
        int total = largest(TOTAL_VOTES, votes);
        int quorum = largest(QUORUM, votes);
        require(total - largest(NODE_VOTES, votes) >= quorum,
                "the cluster would lose quorum if one more node failed: it has " + total + " votes and needs " + quorum + "; see corosync-quorumtool");
        require(view.present().size() >= (view.nodes() == 2 ? 1 : view.nodes() / 2 + 1),
                "Pacemaker runs on only " + (view.present().size() + 1) + " of " + view.nodes() + " nodes, so it cannot tolerate another node failure");
    }

    private static int largest(Pattern number, String text) {
        return number.matcher(text).results().mapToInt(match -> Integer.parseInt(match.group(1))).max().orElse(0);
    }

    private void checkFencing(Cib.View view, XmlElement cib, XmlElement status) throws IOException {
        XmlElement properties = cib.first("crm_config");
        if (PacemakerValues.fencing(name -> value(properties, name)) == Fencing.OFF) {
            require(view.nodes() != 2, "fencing is off, so neither of the two nodes would continue without the other; configure and enable fencing");
        } else if (!PacemakerValues.isTrue(value(properties, "have-watchdog"))) {
            List<XmlElement> devices = status.all("resource").stream().filter(one -> one.get("resource_agent").startsWith("stonith:")).toList();
            require(!devices.isEmpty(), "fencing is on, but there is no fence device, so Pacemaker cannot fail over from a dead node; configure one");
            List<XmlElement> configured = cib.all("primitive").stream().filter(one -> one.get("class").equals("stonith")).toList();
            // A device that is made from a template has no class of its own.
            require(configured.isEmpty() || configured.stream().anyMatch(this::mayFenceThisNode),
                    "no fence device lists " + here + " in pcmk_host_list or pcmk_host_map, so it cannot be fenced; add it to one");
            Set<String> running = running(status);
            for (XmlElement device : devices) {
                require(running.contains(id(device)), "the fence device " + id(device) + " is not running");
            }
        }
    }

    /** A device without a static list is asked only when a node has to be fenced. */
    private boolean mayFenceThisNode(XmlElement device) {
        List<String> lists = Stream.of(value(device, "pcmk_host_list"), value(device, "pcmk_host_map")).filter(list -> !list.equals(PacemakerValues.UNSET))
                .toList();
        return lists.isEmpty() || !List.of(PacemakerValues.UNSET, "static-list").contains(value(device, "pcmk_host_check"))
                || lists.stream().flatMap(Pattern.compile("[\\s,;:=]+")::splitAsStream).anyMatch(here::equalsIgnoreCase);
    }

    private void checkPromotion(XmlElement cib, XmlElement before, XmlElement after) throws IOException {
        if (instances(after).noneMatch(instance -> instance.get("role").matches("Promoted|Master") && instance.first("node").get("name").equals(here))) {
            throw new IOException("Pacemaker would not promote " + resource + " on " + here + ": " + likelyCause(cib));
        }
        Set<String> remaining = running(after);
        for (String other : running(before)) {
            require(remaining.contains(other), "Pacemaker would stop " + other + " with " + resource + " promoted on " + here
                    + ": check its constraints and fail count");
        }
    }

    private String likelyCause(XmlElement cib) {
        if (cib.all("node_state").stream().anyMatch(node -> node.get("uname").equals(here) && value(node, scoreName()).equals(PacemakerValues.UNSET))) {
            return "the node has no promotion score; check that its server is running and in sync";
        }
        List<String> clones = cib.all("clone").stream().filter(clone -> id(clone.first("primitive")).equals(resource)).map(PacemakerReadiness::id).toList();
        List<String> constraints = cib.all("rsc_location").stream().filter(one -> one.get("rsc").equals(resource) || clones.contains(one.get("rsc")))
                .map(PacemakerReadiness::id).toList();
        return constraints.isEmpty() ? "check fail counts, standby, target-role and colocations" : "check the constraint " + String.join(", ", constraints);
    }

    private String withoutOtherScores(String cib) {
        String score = "<nvpair[^>]* name=\"" + Pattern.quote(scoreName()) + "\"[^>]*/>";
        return Pattern.compile("(?=<node_state )").splitAsStream(cib)
                .map(part -> part.contains(" uname=\"" + here + "\"") ? part : part.replaceAll(score, "")).collect(Collectors.joining());
    }

    private XmlElement simulate(CibTools.Runner tools, String cib) throws IOException {
        if (last == null || !last.input.equals(cib) || cib.contains(TIME_RULE)) {
            // The copy has the passwords of the fence devices. By default it would be synced to disk, and stay there after a kill.
            Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            last = new Simulation(cib, XmlElement.parse(
                    output(tools, cib, "crm_simulate", "--xml-pipe", "--simulate", "--output-as=xml", "--save-output=" + directory.resolve("cib.xml"))));
        }
        return last.output;
    }

    private String scoreName() {
        return "master-" + resource;
    }

    private Stream<XmlElement> instances(XmlElement status) {
        return status.all("resource").stream().filter(one -> id(one).equals(resource));
    }

    private static Set<String> running(XmlElement status) {
        return status.all("resource").stream().filter(one -> one.is("active")).map(PacemakerReadiness::id).collect(Collectors.toSet());
    }

    /** Without the instance number of a clone. */
    private static String id(XmlElement element) {
        return element.get("id").split(":", 2)[0];
    }

    private static String value(XmlElement parent, String name) {
        return parent.all("nvpair").stream().filter(pair -> pair.get("name").equals(name)).map(pair -> pair.get("value")).findFirst()
                .orElse(PacemakerValues.UNSET);
    }

    private static String output(CibTools.Runner tools, String input, String... command) throws IOException {
        Subprocess.Result result = tools.run(List.of(command), input);
        require(result.status() == 0, command[0] + " failed with status " + result.status());
        return result.output();
    }

    private static void require(boolean condition, String obstacle) throws IOException {
        if (!condition) {
            throw new IOException(obstacle);
        }
    }
}
