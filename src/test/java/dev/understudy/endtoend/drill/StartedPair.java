package dev.understudy.endtoend.drill;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A pair whose servers are told all there is to say when they are started, by a command each that stays in the foreground. Everything can be done to them. */
abstract class StartedPair implements Way {
    @Override
    public Set<Act> acts() {
        return EnumSet.allOf(Act.class);
    }

    /** What a server is told, as options. */
    static List<String> options(Machine machine, Site site) {
        List<String> options = new ArrayList<>(List.of("--remote=" + machine.listener(), "--server-name=" + machine.name(),
                "--sync-from=" + site.source(machine), machine.http()));
        if (site.isToBeActive(machine)) {
            options.add("--active");
        }
        return options;
    }

    /** What starts a server. */
    abstract List<String> command(Machine machine, Site site);

    @Override
    public Path database(Machine machine) {
        return machine.data().resolve("nb.db");
    }

    @Override
    public ProcessHandle start(Machine machine, Site site) throws IOException {
        return machine.launch(command(machine, site));
    }

    @Override
    public String target(Machine machine) {
        return "ovsdb-server";
    }
}
