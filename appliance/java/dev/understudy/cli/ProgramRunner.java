package dev.understudy.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs other programs to their end: those of the system, and those beside this one. */
public final class ProgramRunner {
    /** The launchers of this installation. */
    private final Path directory = Path.of(System.getProperty("understudy.bin", ""));

    /** The command line of a program of this installation. */
    public List<String> own(String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(directory.resolve(program).toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Runs a program that has to succeed, and returns the lines that it printed; if it fails, what it complained about is the message of the exception. */
    public List<String> ask(List<String> command) {
        try {
            Process process = new ProcessBuilder(command).start();
            process.getOutputStream().close();
            List<String> lines = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines().toList();
            String complaints = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new FatalException(complaints.strip());
            }
            System.err.print(complaints);
            return lines;
        } catch (IOException e) {
            throw new FatalException("cannot run " + command.getFirst() + ": " + e.getMessage()
                    + "; this command needs that program, so check that it is installed and in PATH");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FatalException("interrupted");
        }
    }

    /** The lines that a program prints, or none if it fails. */
    public List<String> answerOrNothing(List<String> command) {
        try {
            return ask(command);
        } catch (FatalException e) {
            return List.of();
        }
    }

    /** Whether a program succeeds. */
    public boolean succeeds(List<String> command) {
        try {
            ask(command);
            return true;
        } catch (FatalException e) {
            return false;
        }
    }
}
