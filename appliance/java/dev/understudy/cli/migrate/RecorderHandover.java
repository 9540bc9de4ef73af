package dev.understudy.cli.migrate;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.TextFiles;
import dev.understudy.cli.instance.TlsArguments;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Turns a recorder into the backup with which a live migration starts. Its database file and its archive stay. */
final class RecorderHandover {
    private static final String FOLLOW = "--follow=";
    private static final Set<String> CLIENT_TLS = Set.of("private-key", "certificate", "ca-cert");

    private final Target target;
    private final List<String> lines;
    private boolean isReleased;

    RecorderHandover(Target target) {
        this.target = target;
        this.lines = TextFiles.read(target.configuration);
    }

    static boolean isRecorder(Target target) {
        return Files.exists(target.configuration) && target.arguments().stream().anyMatch(word -> word.startsWith(FOLLOW));
    }

    /**
     * Stops the recorder, and removes the options by which it reached its source. Its certificate is a client's.
     *
     * @param source the old server
     */
    void release(String source, String database) {
        if (!target.control.attempt("ovsdb-server/list-dbs")) {
            throw new FatalException("the recorder is not running; start it first: systemctl start " + target.unit());
        } else if (!List.of(database).equals(Target.databases(target.control))
                || !target.client("get-schema", source, database).equals(target.client("get-schema", "unix:" + target.socket, database))) {
            throw new FatalException("instance " + target.name + " does not record " + database + " with the old server's schema"
                    + "; check --control, and run: understudy status -t " + target.name);
        }
        requireRecorded(source, database);
        isReleased = true;
        target.systemctl("stop", target.unit());
        TextFiles.write(target.configuration, Stream.concat(lines.stream().filter(line -> !isOfRecorder(line.strip())),
                Stream.of("--archive").filter(option -> target.arguments().stream().noneMatch(word -> word.equals(option) || word.startsWith(option + "="))))
                .toList());
    }

    /** Otherwise a later undo or restore would write another database's rows. Each process gives its rows in {@code _Server} random UUIDs. */
    private void requireRecorded(String source, String database) {
        String followed = target.arguments().stream().filter(word -> word.startsWith(FOLLOW)).toList().getLast().substring(FOLLOW.length());
        String query = "[\"_Server\",{\"op\":\"select\",\"table\":\"Database\",\"columns\":[\"_uuid\"],\"where\":[[\"name\",\"==\",\"" + database + "\"]]}]";
        Map<String, String> tls = TlsArguments.find(target.arguments());
        tls.computeIfAbsent("ca-cert", _ -> tls.get("bootstrap-ca-cert"));
        tls.keySet().retainAll(CLIENT_TLS);
        String[] ofRecorder = Stream.concat(TlsArguments.words(tls).stream(), Stream.of("transact", followed, query)).toArray(String[]::new);
        if (!target.client("transact", source, query).equals(target.client(ofRecorder))) {
            throw new FatalException("instance " + target.name + " records " + followed + ", which is not the old server"
                    + "; check --control, or migrate to a new instance without this history");
        }
    }

    /** A replica could not be promoted, and the lists of certificates require each other and a key. */
    static boolean isOfRecorder(String line) {
        return line.equals("--replica") || Stream.of(FOLLOW, "--ssl-server-certificates=", "--ssl-admin-certificates=").anyMatch(line::startsWith)
                || line.startsWith("--") && !TlsArguments.find(List.of(line)).isEmpty();
    }

    /** Stops the instance after a failure, unless it is still the recorder. */
    void stop() {
        if (isReleased) {
            target.programs.succeeds(List.of("systemctl", "stop", target.unit()));
        }
    }

    /** Makes it a running recorder again. */
    void resume() {
        if (isReleased) {
            TextFiles.write(target.configuration, lines);
            TextFiles.delete(target.facts()); // If the old server was Understudy, the two have been a pair.
            if (!target.programs.succeeds(List.of("systemctl", "start", target.unit()))) {
                Target.warn("the recorder did not start again; for the cause, run: understudy status -t " + target.name);
            }
        }
    }
}
