package dev.understudy.cli.migrate;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramRunner;
import java.io.IOException;

/** A running {@code understudy mirror}, which copies a database to an empty one and keeps that up to date. */
final class Mirror {
    private final Process process;

    /** Starts copying. */
    Mirror(ProgramRunner programs, String from, String to, String database) {
        try {
            process = new ProcessBuilder(programs.own("understudy", "mirror", from, to, database)).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        } catch (IOException e) {
            throw new FatalException("cannot start 'understudy mirror' to copy the database: " + e.getMessage(), e);
        }
    }

    /** Waits for the first complete copy, and returns false if that fails. */
    boolean awaitCopy() {
        try {
            return process.inputReader().readLine() != null;
        } catch (IOException e) {
            return false;
        }
    }

    /** Copies what is committed by now and stops. Returns whether that succeeded. */
    boolean finish() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            process.destroy();
        }
        return process.onExit().join().exitValue() == 0;
    }
}
