package dev.understudy.cli.understudy;

import dev.understudy.cli.FatalException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs other programs to their end: those of the system, and those beside this one. */
final class ProgramRunner {
    private final Path directory;

    /** @param directory where the launchers of this installation are */
    ProgramRunner(Path directory) {
        this.directory = directory;
    }

    /** The command line of a program of this installation. */
    List<String> own(String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(directory.resolve(program).toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Runs a program that has to succeed, and returns the lines that it printed; if it fails, what it complained about is the message of the exception. */
    List<String> ask(List<String> command) {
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
            throw new FatalException(command.getFirst() + " cannot be run: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FatalException("interrupted");
        }
    }

    /** Whether a program succeeds. */
    boolean succeeds(List<String> command) {
        try {
            ask(command);
            return true;
        } catch (FatalException e) {
            return false;
        }
    }
}
