package dev.understudy.endtoend.drill;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The file of {@code --config-file} says what is served, and whether as a backup. */
final class ConfigurationFile extends StartedPair {
    @Override
    public String sentence() {
        return "a pair, by --config-file";
    }

    @Override
    public void prepare(Site site) throws IOException {
        for (Machine machine : site.machines()) {
            machine.command("ovsdb-tool", "create", database(machine).toString(), Book.SCHEMA.toString());
            configure(machine, site);
        }
    }

    private static Path file(Machine machine) {
        return machine.configuration().resolve("databases.json");
    }

    @Override
    public void configure(Machine machine, Site site) throws IOException {
        Files.writeString(file(machine), """
                {"remotes": {"%s": null},
                 "databases": {"%s": {"service-model": "active-backup", "backup": %s, "source": {"%s": null}}}}
                """.formatted(machine.listener(), database(machine), !site.isToBeActive(machine), site.source(machine)));
    }

    @Override
    List<String> command(Machine machine, Site site) {
        return List.of("ovsdb-server", "--config-file=" + file(machine), "--server-name=" + machine.name(), machine.http(), "--pidfile", "--log-file",
                "-vconsole:warn");
    }
}
