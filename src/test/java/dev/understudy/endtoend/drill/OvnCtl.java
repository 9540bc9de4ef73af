package dev.understudy.endtoend.drill;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Debian's {@code ovn-ctl} with our programs first in PATH. It knows of an active server only what it is told at each start: the one to be active is told of no
 * other, the other one where that is.
 */
final class OvnCtl implements Way {
    private static final String PROGRAM = "/usr/share/ovn/scripts/ovn-ctl";

    @Override
    public String sentence() {
        return "a pair, by ovn-ctl";
    }

    @Override
    public Set<Act> acts() {
        // Whoever starts a server there has to know which was active last.
        return EnumSet.complementOf(EnumSet.of(Act.START_SECOND, Act.GO_BACK, Act.CHANGE_OPTIONS));
    }

    @Override
    public boolean mayHandOver() {
        return true;
    }

    @Override
    public void prepare(Site site) {
        // It makes a database that is missing.
    }

    @Override
    public Path database(Machine machine) {
        return machine.data().resolve("ovnnb_db.db");
    }

    /** @param source the server that is followed, as {@code tcp:HOST:PORT} */
    private static List<String> following(String source) {
        String[] parts = source.split(":");
        return List.of("--db-nb-sync-from-addr=" + parts[1], "--db-nb-sync-from-port=" + parts[2]);
    }

    private static void run(Machine machine, List<String> options, String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of(PROGRAM));
        words.addAll(options);
        words.addAll(List.of(command));
        machine.command(words);
    }

    @Override
    public ProcessHandle start(Machine machine, Site site) throws IOException {
        List<String> options = new ArrayList<>(List.of("--db-nb-create-insecure-remote=yes", "--db-nb-addr=" + machine.host(),
                "--db-nb-port=" + machine.port()));
        if (machine != site.active() || site.isMisled()) {
            options.addAll(following(site.source(machine)));
        }
        run(machine, options, "start_nb_ovsdb", "--", machine.http());
        return machine.process("ovnnb_db.pid");
    }

    @Override
    public void stop(Machine machine, Site site) throws IOException {
        run(machine, List.of(), "stop_nb_ovsdb");
        machine.awaitEnd();
    }

    @Override
    public void promote(Machine machine, Site site) throws IOException {
        run(machine, List.of(), "promote_ovnnb");
    }

    @Override
    public void demote(Machine machine, Site site) throws IOException {
        run(machine, following(site.source(machine)), "demote_ovnnb");
    }

    @Override
    public String target(Machine machine) {
        return machine.run().resolve("ovnnb_db.ctl").toString();
    }
}
