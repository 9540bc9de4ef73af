package dev.understudy.cli.witness;

import dev.understudy.base.vlog.Vlog;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.LogOptions;
import dev.understudy.cli.ManualCheck;
import dev.understudy.cli.manual.Section;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The manual of understudy-witness names what the program has. */
class WitnessManualTest {
    @Test
    void everyOptionIsInTheManual() {
        DefaultDirectories directories = new DefaultDirectories(Map.of());
        ManualCheck.options(WitnessOptions.MANUAL,
                new WitnessOptions(WitnessOptions.MANUAL, directories, new LogOptions(Vlog.system(), directories, WitnessOptions.MANUAL)).options());
    }

    @Test
    void everyControlCommandIsInTheManual() {
        List<String> names = new ArrayList<>();
        WitnessProgram.commands(WitnessOptions.MANUAL, null, null, null, () -> { }).all().forEach(command -> names.add(command.name()));
        ManualCheck.commands(WitnessOptions.MANUAL, Section.Kind.CONTROL_COMMANDS, names);
    }
}
