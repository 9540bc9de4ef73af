package dev.understudy.endtoend.nemesis;

import dev.understudy.support.Program;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A pair under Debian's {@code ovn-ctl}, with our programs first in PATH. At each start, only the backup is told of the other server. */
final class OvnCtlDeployment extends PairDeployment {
    /** These need an active server that knows its partner at the start. */
    private static final Set<Action> UNSUPPORTED = EnumSet.of(Action.START_SECOND, Action.GO_BACK, Action.CHANGE_OPTIONS);

    OvnCtlDeployment(Setup setup) throws IOException {
        super(setup);
    }

    private static Program ovnCtl(HostedNode node) {
        return Program.of("env", "PATH=" + node.program("") + ":/usr/sbin:/usr/bin:/sbin:/bin", "/usr/share/ovn/scripts/ovn-ctl");
    }

    private List<String> sourceOptions(HostedNode node) {
        String[] source = source(node).split(":");
        return List.of("--db-nb-sync-from-addr=" + source[0], "--db-nb-sync-from-port=" + source[1]);
    }

    /** The script creates a missing database. */
    @Override
    void install(HostedNode node) {
    }

    @Override
    ProcessHandle launch(HostedNode node) throws IOException {
        node.runStartScript(ovnCtl(node).with("--db-nb-file=" + node.database(), "--db-nb-schema=" + schemaFile(0), "--db-nb-create-insecure-remote=yes",
                "--db-nb-port=" + node.address().getPort()).with(node != active || isMisled ? sourceOptions(node) : List.of())
                .with("start_nb_ovsdb", "--").with(node.httpOptions()));
        return node.processIn("ovnnb_db.pid");
    }

    @Override
    void requestStop(HostedNode node, ProcessHandle process) throws IOException {
        node.run(ovnCtl(node).with("stop_nb_ovsdb"));
    }

    @Override
    void promote(HostedNode node) throws IOException {
        node.run(ovnCtl(node).with("promote_ovnnb"));
    }

    @Override
    void demote(HostedNode node) throws IOException {
        node.run(ovnCtl(node).with(sourceOptions(node)).with("demote_ovnnb"));
    }

    /** A server that is told to follow its own backup hands over, if it recognizes the address. */
    @Override
    Situation outcome(Situation left) {
        return left == Situation.DEMOTED ? Situation.UNCERTAIN : left;
    }

    @Override
    String target(HostedNode node) {
        return node.file("ovnnb_db.ctl").toString();
    }

    @Override
    public List<Action> actions() {
        return super.actions().stream().filter(action -> !UNSUPPORTED.contains(action)).toList();
    }
}
