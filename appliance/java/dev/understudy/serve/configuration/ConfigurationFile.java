package dev.understudy.serve.configuration;

import dev.understudy.store.disk.IoErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The file that holds the configuration of a server.
 *
 * @param path its full name
 * @param fileNames turns names of database files as they are written into those to be used
 * @param options the names of command-line options that an operator may put into the file by mistake
 */
public record ConfigurationFile(Path path, UnaryOperator<String> fileNames, List<String> options) {
    /**
     * Reads the file as it is now.
     *
     * @throws AdministrationException naming the file and what is wrong with it
     */
    public ParsedConfiguration read() {
        byte[] text;
        try {
            text = Files.readAllBytes(path);
        } catch (IOException e) {
            throw new AdministrationException(IoErrors.of(path + ": reading the configuration failed", e).getMessage(), e);
        }
        try {
            ParsedConfiguration parsed = ConfigurationReader.read(text, fileNames, options);
            return new ParsedConfiguration(parsed.configuration(), parsed.misplaced().stream().map(this::named).toList(),
                    parsed.ignored().stream().map(this::named).toList());
        } catch (AdministrationException e) {
            throw new AdministrationException(named(e.getMessage()), e);
        }
    }

    private String named(String message) {
        return "configuration in " + path + ": " + message;
    }
}
