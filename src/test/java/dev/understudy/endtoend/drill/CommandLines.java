package dev.understudy.endtoend.drill;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Plain command lines, as docs/failover.md has them. */
final class CommandLines extends StartedPair {
    @Override
    public String sentence() {
        return "a pair, by command lines";
    }

    @Override
    public void prepare(Site site) throws IOException {
        for (Machine machine : site.machines()) {
            machine.command("understudy", "tool", "create", database(machine).toString(), Book.SCHEMA.toString());
        }
    }

    @Override
    List<String> command(Machine machine, Site site) {
        List<String> command = new ArrayList<>(List.of("understudy", "server", database(machine).toString(), "--pidfile", "--log-file", "-vconsole:warn"));
        command.addAll(options(machine, site));
        return command;
    }
}
