package dev.understudy.endtoend.drill;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** As docs/install.md sets up a pair: {@code understudy setup} writes a file on each machine, and {@code instance.sh} is run as systemd runs it. */
final class Installed extends StartedPair {
    private static final String INSTANCE = "nb";

    @Override
    public String sentence() {
        return "a pair, as the package sets it up";
    }

    @Override
    public void prepare(Site site) throws IOException {
        for (Machine machine : site.machines()) {
            Machine partner = site.partner(machine);
            // Root would give the files to a user that only the package makes.
            List<String> command = new ArrayList<>(List.of("unshare", "--user", "understudy", "setup", INSTANCE, "--schema=" + Book.SCHEMA,
                    "--listen=" + machine.port(), "--partner=" + partner.host() + ":" + partner.port(), "--server-name=" + machine.name()));
            if (site.isToBeActive(machine)) {
                command.add("--active");
            }
            machine.command(command);
            Files.write(file(machine), List.of(machine.http()), StandardOpenOption.APPEND);
        }
    }

    private static Path file(Machine machine) {
        return machine.configuration().resolve(INSTANCE + ".conf");
    }

    @Override
    public void configure(Machine machine, Site site) throws IOException {
        Files.write(file(machine), options(machine, site));
    }

    @Override
    List<String> command(Machine machine, Site site) {
        return List.of(machine.programs().resolve("instance.sh").toString(), INSTANCE);
    }

    @Override
    public String target(Machine machine) {
        return INSTANCE;
    }
}
