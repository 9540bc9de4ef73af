package dev.understudy.cli.witness;

import dev.understudy.cli.ProgramExit;
import java.util.List;

/** Entry point of {@code understudy witness} (understudy-witness(8)). */
public final class WitnessMain {
    private WitnessMain() {}

    public static void main(String[] arguments) {
        String program = System.getProperty("understudy.program", WitnessOptions.MANUAL);
        ProgramExit.end(new WitnessProgram(program, System.getenv()).run(List.of(arguments)));
    }
}
