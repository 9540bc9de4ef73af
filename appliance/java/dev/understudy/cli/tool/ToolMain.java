package dev.understudy.cli.tool;

import dev.understudy.cli.ProgramExit;
import dev.understudy.cli.ProgressBar;
import java.util.List;

/** Entry point of {@code ovsdb-tool}; see {@link ToolProgram}. */
public final class ToolMain {
    private ToolMain() {
    }

    /** Runs the tool and ends the process with its exit status. */
    public static void main(String[] arguments) {
        String program = System.getProperty("understudy.program", "ovsdb-tool");
        ProgressBar.enable();
        int status = new ToolProgram(program, System.getenv()).run(List.of(arguments));
        ProgressBar.end();
        ProgramExit.end(status);
    }
}
