package dev.understudy.cli.client;

import dev.understudy.cli.ProgramExit;
import dev.understudy.cli.ProgressBar;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.util.List;

/** Entry point of {@code ovsdb-client}; see {@link ClientProgram}. */
public final class ClientMain {
    private ClientMain() {
    }

    /** Runs one command and ends the process with its exit status. */
    public static void main(String[] arguments) {
        String program = System.getProperty("understudy.program", "ovsdb-client");
        StandardOutput out = new StandardOutput(new FileOutputStream(FileDescriptor.out));
        ProgressBar.enable();
        int status = new ClientProgram(program, System.getenv(), out).run(List.of(arguments));
        ProgressBar.end();
        ProgramExit.end(status);
    }
}
