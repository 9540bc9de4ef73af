package dev.understudy.endtoend.drill;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A cluster of three, as docs/raft.md sets it up. The one that leads is the active server; of the others, one is "the backup". */
final class RaftCluster implements Way {
    @Override
    public String sentence() {
        return "a cluster of three servers";
    }

    @Override
    public Set<Act> acts() {
        return EnumSet.of(Act.BEGIN, Act.STOP_BACKUP, Act.KILL_BACKUP, Act.CUT_BACKUP, Act.START_AGAIN, Act.STOP_ACTIVE, Act.KILL_ACTIVE, Act.CUT_ACTIVE,
                Act.START_FORMER, Act.RESTART_BACKUP, Act.RESTART_ACTIVE, Act.RESTART_ALL, Act.BLACKOUT, Act.SWITCH_OVER, Act.EXCHANGE_BACKUP,
                Act.EXCHANGE_ACTIVE, Act.CONVERT, Act.COMPACT, Act.ROTATE, Act.FILL_BACKUP, Act.FILL_ACTIVE, Act.PAUSE_BACKUP, Act.PAUSE_ACTIVE);
    }

    @Override
    public List<String> machines() {
        return List.of("a", "b", "c");
    }

    @Override
    public boolean takesOver() {
        return true;
    }

    @Override
    public boolean isCluster() {
        return true;
    }

    private static String member(Machine machine) {
        return "tcp:" + machine.host() + ":" + machine.groupPort();
    }

    @Override
    public void prepare(Site site) throws IOException {
        Machine first = site.machines().getFirst();
        for (Machine machine : site.machines()) {
            String file = database(machine).toString();
            if (machine == first) {
                machine.command("ovsdb-tool", "create-cluster", file, Book.SCHEMA.toString(), member(machine));
            } else {
                machine.command("ovsdb-tool", "join-cluster", file, Book.DATABASE, member(machine), member(first));
            }
        }
    }

    @Override
    public Path database(Machine machine) {
        return machine.data().resolve("nb.db");
    }

    @Override
    public ProcessHandle start(Machine machine, Site site) throws IOException {
        return machine.launch(List.of("ovsdb-server", database(machine).toString(), "--remote=" + machine.listener(), machine.http(), "--pidfile", "--log-file",
                "-vconsole:warn"));
    }

    @Override
    public void switchOver(Machine machine, Site site) throws IOException {
        site.control(machine, "cluster/transfer-leadership", Book.DATABASE);
    }

    @Override
    public String target(Machine machine) {
        return "ovsdb-server";
    }
}
