package dev.understudy.store.archive;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Runs rclone 1.60 or later. Each method waits for it, and reports a failure in rclone's words. Used by one thread. */
public class Rclone {
    private static final int DIRECTORY_NOT_FOUND = 3;
    /** Remotes that wrap each other may form a loop. */
    private static final int WRAPPERS_LIMIT = 10;
    private static final Pattern LOG_PREFIX = Pattern.compile("(?m)^\\d{4}/\\d\\d/\\d\\d \\d\\d:\\d\\d:\\d\\d (?:[A-Z]+ ?: )?");
    /** The user and the query of a URL. They can be credentials, and a failure appears in the server's status. */
    private static final Pattern URL_SECRETS = Pattern.compile("(://)(?:[^\\s\"/]*@)?([^\\s\"?]*)(?:\\?[^\\s\"]*)?");

    private final ObjectMapper json = new ObjectMapper();
    private final Path configuration;
    private final Path scratch;

    /** @param date when it was uploaded, where the storage records that */
    record Entry(long sizeBytes, Instant date) {}

    private record Outcome(int status, byte[] output) {}

    /**
     * @param configuration null to let rclone find its own
     * @param scratch an empty private directory, which the caller removes
     */
    public Rclone(Path configuration, Path scratch) {
        this.configuration = configuration;
        this.scratch = scratch;
    }

    Path newDirectory() throws IOException {
        return Files.createTempDirectory(scratch, "");
    }

    /** The path on this host that a remote leads to, perhaps through others such as crypt; null if it leaves the host. */
    public Path localPath(BackupPlace remote) throws IOException {
        JsonNode remotes = json.readTree(run(List.of("config", "dump")));
        BackupPlace place = remote;
        for (int wrappers = 0; place.isRemote() && wrappers < WRAPPERS_LIMIT; wrappers++) {
            String[] nameAndPath = place.text().split(":", 2);
            JsonNode settings = remotes.path(nameAndPath[0]);
            if (settings.path("type").asText().equals("local")) {
                return Path.of(nameAndPath[1]);
            } else if (!settings.has("remote")) {
                return null;
            }
            place = new BackupPlace(settings.path("remote").asText()).resolve(nameAndPath[1]);
        }
        return place.isRemote() ? null : Path.of(place.text());
    }

    /** The files of a directory by name; none if it does not exist. */
    Map<String, Entry> list(BackupPlace directory) throws IOException {
        // On S3, the original dates would cost a request for each file.
        Outcome outcome = attempt(List.of("lsjson", "--files-only", "--no-mimetype", "--use-server-modtime", directory.text()));
        Map<String, Entry> entries = new TreeMap<>();
        if (outcome.status != DIRECTORY_NOT_FOUND) {
            for (JsonNode file : json.readTree(output(outcome))) {
                String date = file.path("ModTime").asText();
                entries.put(file.path("Name").asText(),
                        new Entry(file.path("Size").asLong(), date.isEmpty() ? Instant.MAX : OffsetDateTime.parse(date).toInstant()));
            }
        }
        return entries;
    }

    /** Runs a command on these files of its directories only. It skips files that do not exist. */
    void each(Collection<String> names, String... words) throws IOException {
        if (!names.isEmpty()) {
            List<String> command = new ArrayList<>(List.of(words));
            command.add("--files-from-raw=" + Files.write(scratch.resolve("names"), names));
            run(command);
        }
    }

    byte[] run(List<String> words) throws IOException {
        return output(attempt(words));
    }

    /** The last message is rclone's verdict after its retries. */
    private byte[] output(Outcome outcome) throws IOException {
        if (outcome.status != 0) {
            String[] messages = LOG_PREFIX.split(new String(Files.readAllBytes(scratch.resolve("log")), StandardCharsets.UTF_8));
            String last = messages.length == 0 ? "" : messages[messages.length - 1].strip().replaceAll("\\s+", " ");
            throw new IOException("rclone: " + (last.isEmpty() ? "exit status " + outcome.status : URL_SECRETS.matcher(last).replaceAll("$1$2")));
        }
        return outcome.output;
    }

    private Outcome attempt(List<String> words) throws IOException {
        List<String> command = new ArrayList<>(List.of("rclone", "--ask-password=false"));
        if (configuration != null) {
            command.add("--config=" + configuration);
        }
        command.addAll(words);
        Process process;
        try {
            process = new ProcessBuilder(command).redirectError(scratch.resolve("log").toFile()).start();
        } catch (IOException e) {
            throw new IOException("cannot run rclone, which a remote needs; check that it is installed and in PATH: " + e.getMessage(), e);
        }
        try {
            process.getOutputStream().close();
            byte[] output = process.getInputStream().readAllBytes();
            return new Outcome(process.waitFor(), output);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            process.destroy();
        }
    }
}
