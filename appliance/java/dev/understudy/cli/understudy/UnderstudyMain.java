package dev.understudy.cli.understudy;

import dev.understudy.cli.ProgramExit;
import java.util.List;

/** Entry point of {@code understudy}, when it was called with none of the other programs. */
public final class UnderstudyMain {
    private UnderstudyMain() {
    }

    /** Runs one command, and ends the process. */
    public static void main(String[] arguments) {
        String program = System.getProperty("understudy.program", UnderstudyProgram.MANUAL);
        ProgramExit.end(new UnderstudyProgram(program, System.getenv()).run(List.of(arguments)));
    }
}
