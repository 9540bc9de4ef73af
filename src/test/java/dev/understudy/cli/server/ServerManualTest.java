package dev.understudy.cli.server;

import dev.understudy.base.vlog.CoverageRates;
import dev.understudy.base.vlog.Vlog;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.LogOptions;
import dev.understudy.cli.ManualCheck;
import dev.understudy.cli.manual.Section;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.server.assembly.Configurator;
import dev.understudy.server.control.Command;
import dev.understudy.server.control.FakeAdministration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The manual of ovsdb-server names what the program has. */
class ServerManualTest {
    private static ServerCommandLine commandLine() {
        DefaultDirectories directories = new DefaultDirectories(Map.of());
        return new ServerCommandLine("ovsdb-server", directories, new LogOptions(Vlog.system(), directories, "ovsdb-server"));
    }

    @Test
    void everyOptionIsInTheManual() {
        ManualCheck.options("ovsdb-server", commandLine().options());
    }

    @Test
    void everyControlCommandIsInTheManual() {
        ServerSettings settings = commandLine().read(List.of("--disable-file-column-diff", "--disable-file-no-data-conversion"));
        FakeAdministration server = new FakeAdministration();
        ManualCheck.commands("ovsdb-server", Section.Kind.CONTROL_COMMANDS,
                ServerProgram.commands("ovsdb-server", server, new Configurator(server, FailoverSettings.DEFAULT, configuration -> { }), settings,
                        CoverageRates.start(), () -> { },
                        name -> name).all().stream().map(Command::name).toList());
    }
}
