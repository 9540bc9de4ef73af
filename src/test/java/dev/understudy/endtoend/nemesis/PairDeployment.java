package dev.understudy.endtoend.nemesis;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A pair without a witness, started by plain command lines as in docs/failover.md. The subclasses start it in other ways. */
class PairDeployment extends HostedDeployment {
    private static final String UNREACHABLE = "127.0.0.9:9";
    private static final Set<Fault> FAULTS = EnumSet.of(Fault.KILL, Fault.STOP, Fault.PAUSE, Fault.FULL, Fault.POWER_CUT);

    /** The servers that get --active at their next start. */
    volatile List<HostedNode> configuredActive;
    /** Whether servers get an unreachable source at their next start. */
    volatile boolean isMisled;

    PairDeployment(Setup setup) throws IOException {
        super(setup);
    }

    @Override
    public void start(Action beginning) throws IOException {
        members.addAll(List.of(addHost("a"), addHost("b")));
        active = members.getFirst();
        configuredActive = List.of(active);
        for (HostedNode node : members) {
            install(node);
        }
        if (beginning != Action.BEGIN) {
            String schema = beginning == Action.BEGIN_IN_VERSIONS ? Queries.schema(0).replaceFirst("version\":\"[0-9.]+", "version\":\"0.0.1")
                    : Queries.schema(0).replaceFirst("cksum\":\"[0-9]+", "cksum\":\"1");
            partner(active).createDatabase(sharedFile("other.ovsschema", schema, "rw-------").toString());
        }
        for (HostedNode node : members) {
            node.start();
        }
        Recovery.poll("an active server", () -> reconcile().isEmpty() && leader().isPresent());
    }

    /** Prepares a host for its first start. */
    void install(HostedNode node) throws IOException {
        node.createDatabase(schemaFile(0));
    }

    /** The server that a node is told to follow, as HOST:PORT. */
    String source(HostedNode node) {
        return isMisled ? UNREACHABLE : partner(node).host().forMembers() + ":" + partner(node).address().getPort();
    }

    List<String> roleOptions(HostedNode node) {
        return configuredActive.contains(node) ? List.of("--server-name=" + node, "--active") : List.of("--server-name=" + node);
    }

    @Override
    ProcessHandle launch(HostedNode node) throws IOException {
        return node.spawn(node.server().with("--sync-from=tcp:" + source(node)).with(roleOptions(node)));
    }

    void promote(HostedNode node) throws IOException {
        node.understudy("promote");
    }

    /** Promotes the backup of a server that is down. Without evidence the operator has to force that; the history shows whether anything was lost. */
    void replace(HostedNode node) throws IOException {
        try {
            promote(node);
        } catch (IOException refused) {
            if (!String.valueOf(refused.getMessage()).contains("which was active last, does not answer")) {
                throw refused;
            }
            forcePromotion(node);
        }
    }

    void demote(HostedNode node) throws IOException {
        node.understudy("demote");
    }

    @Override
    void switchOver(HostedNode from) throws IOException {
        from.understudy("switchover");
    }

    @Override
    Situation outcome(Situation left) {
        return left;
    }

    /** Without --pair-model=clustered, _Server does not show which server is active. */
    @Override
    public Optional<Node> leader() {
        return servers().stream().filter(StatusChecker::isActive).findFirst();
    }

    @Override
    public List<Action> actions() {
        return Stream.concat(Stream.of(Action.NONE, Action.SWITCHOVER, Action.COMPACT, Action.CONVERT),
                Stream.of(Action.values()).filter(action -> action.isProcedure && !action.isMaintenance())).toList();
    }

    /** An interrupted switchover can leave two backups, and only an operator would promote one. */
    @Override
    public boolean survives(Action action, Fault fault, Target target) {
        return fault == Fault.NONE || (FAULTS.contains(fault) && (action == Action.NONE || action == Action.COMPACT));
    }

    @Override
    public boolean canSpareOne(Action action) {
        return false;
    }

    /** No server starts under a fault, so one that has ended is not restarted. */
    @Override
    public List<String> reconcile() throws IOException {
        return List.of();
    }
}
