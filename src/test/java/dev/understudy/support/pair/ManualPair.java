package dev.understudy.support.pair;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Two servers whom nobody but their operator promotes, by control commands. Of Open vSwitch there is no other kind. */
public final class ManualPair extends Pair {
    /** A remote on which nobody listens: while a server of the peer follows it, it is read-only. OVN's resource agent does the same. */
    private static final String NOBODY = "tcp:127.0.0.1:1";

    private final boolean ours;
    private final List<String> options;

    /** @param options for both servers, beside those that say whom to follow */
    public ManualPair(Database database, List<Member> members, List<String> options) {
        super(database, members);
        this.options = List.copyOf(options);
        ours = members.getFirst().program().isOurs();
    }

    private List<String> with(String... more) {
        List<String> all = new ArrayList<>(options);
        all.addAll(List.of(more));
        return all;
    }

    @Override
    public void start() throws IOException {
        active().start(with());
        restartBackup();
    }

    /** Only the operator changes the roles. */
    @Override
    boolean refreshRoles() {
        return true;
    }

    @Override
    public void takeOver() throws IOException {
        backup().control("ovsdb-server/disconnect-active-ovsdb-server");
        swap();
    }

    @Override
    public void switchOver() throws IOException {
        if (ours) {
            active().control("understudy/switchover", database().name());
            swap();
        } else {
            follow(active(), NOBODY);
            takeOver();
            // A backup of Open vSwitch 4.0 keeps its source until it is promoted or restarted.
            backup().stop();
            restartBackup();
        }
    }

    private static void follow(Member member, String remote) throws IOException {
        member.control("ovsdb-server/set-active-ovsdb-server", remote);
        member.control("ovsdb-server/connect-active-ovsdb-server");
    }

    @Override
    public void restartBackup() {
        backup().start(with("--sync-from=" + active().remote()));
    }

    @Override
    public void reconcileBackup() throws IOException {
        follow(backup(), active().remote());
    }

    @Override
    public void restartBoth() {
        active().start(with());
        restartBackup();
    }
}
