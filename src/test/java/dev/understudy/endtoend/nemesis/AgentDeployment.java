package dev.understudy.endtoend.nemesis;

import dev.understudy.support.Program;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A pair under the resource agent, without Pacemaker. The nemesis promotes by Pacemaker's rule, and a shared file replaces the cluster's configuration. */
final class AgentDeployment extends PairDeployment {
    private static final String STATE = "understudy-server/";
    private static final String REGISTER = """
            #!/bin/sh
            exec 9>> "$0.lock"
            flock 9
            while read -r what database value; do
                present=0
                [ ! -e "$0.$database" ] || read -r present < "$0.$database"
                if [ "$what" = propose ] && [ "${value%% *}" = $((${present%% *} + 1)) ]; then
                    echo "$value" > "$0.$database"
                    present=$value
                fi
                echo "$database $present"
            done
            """;

    AgentDeployment(Setup setup) throws IOException {
        super(setup);
    }

    private Program agent(HostedNode node, String action) throws IOException {
        return Program.of("env", "OCF_ROOT=/usr/lib/ocf", "OCF_RESOURCE_INSTANCE=server", "HA_RSCTMP=" + node.host().runDirectory(),
                "HA_LOGFILE=" + node.file("agent.log"), "OCF_RESKEY_CRM_meta_on_node=" + node, "OCF_RESKEY_databases=" + node.database(),
                "OCF_RESKEY_schemas=" + schemaFile(0), "OCF_RESKEY_remotes=" + node.listener(), "OCF_RESKEY_group_secret=" + node.secretFile(),
                "OCF_RESKEY_members=" + members.stream().map(member -> member + "=" + member.host().forMembers()).collect(Collectors.joining(" ")),
                "OCF_RESKEY_options=--register-program=" + sharedFile("register", REGISTER, "rwx------") + " " + String.join(" ", node.httpOptions()),
                "OCF_RESKEY_log_file=" + node.file("log"), node.build().resolve("ocf/understudy").toString(), action);
    }

    /** The agent creates a missing database. */
    @Override
    void install(HostedNode node) {
    }

    @Override
    ProcessHandle launch(HostedNode node) throws IOException {
        node.runStartScript(agent(node, "start"));
        node.setSupervisor(node.processIn(STATE + "supervisor"));
        return node.processIn(STATE + "pid");
    }

    @Override
    void requestStop(HostedNode node, ProcessHandle process) throws IOException {
        node.run(agent(node, "stop"));
    }

    @Override
    void promote(HostedNode node) throws IOException {
        node.run(agent(node, "promote"));
    }

    @Override
    void switchOver(HostedNode from) throws IOException {
        from.run(agent(from, "demote"));
        promote(partner(from));
    }

    @Override
    Situation outcome(Situation left) {
        return left == Situation.HEADLESS ? Situation.ALONE : left;
    }

    @Override
    String target(HostedNode node) {
        return node.file(STATE + "control").toString();
    }

    @Override
    public List<Action> actions() {
        return Stream.concat(BASIC_PROCEDURES.stream(), Stream.of(Action.BEGIN, Action.BEGIN_IN_VERSIONS, Action.BEGIN_WITH_CKSUMS, Action.NONE,
                Action.SWITCHOVER, Action.COMPACT, Action.CONVERT, Action.COMPACT_FILE, Action.WIPE_BACKUP, Action.AGE_BACKUP, Action.RESTORE_BACKUP)).toList();
    }

    /** Only Pacemaker's monitor action would replace an active server that is paused or has a full disk. */
    @Override
    public boolean survives(Action action, Fault fault, Target target) {
        return super.survives(action, fault, target) && (target == Target.FOLLOWER || (fault != Fault.PAUSE && fault != Fault.FULL));
    }

    /** Promotes the best server if none is active. */
    @Override
    public List<String> reconcile() throws IOException {
        for (HostedNode node : members.stream().filter(HostedNode::shouldRun).toList()) {
            // ROLE ACTIVE [CANDIDATE]...
            String[] ranking = node.control(COMMAND_LIMIT, "understudy/ranking").strip().split(" ");
            if (ranking[0].equals("active") || !ranking[1].equals("-")) {
                break;
            } else if (ranking.length > 2 && ranking[2].equals(node.toString())) {
                promote(node);
                break;
            }
        }
        return List.of();
    }
}
