package dev.understudy.endtoend.overload;

import static dev.understudy.endtoend.overload.FullServers.Model.BACKUP_OF_OPEN_VSWITCH;
import static dev.understudy.endtoend.overload.FullServers.Model.CLUSTER;
import static dev.understudy.endtoend.overload.FullServers.Model.PAIR;
import static dev.understudy.endtoend.overload.FullServers.Model.RELAY;
import static dev.understudy.endtoend.overload.FullServers.Model.STANDALONE;

import dev.understudy.endtoend.overload.FullServers.Model;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes every service model through every operation that needs memory, with the data just below the limit at which writes are refused. Copies, checks and
 * conversions succeed, other work succeeds or is refused with the cause, and no server dies. The rows of one model share its servers until one fails.
 *
 * <p>{@code -Dunderstudy.overload.rows=PATTERN} selects rows by names such as {@code CLUSTER/CONVERT}.
 */
class FullDatabaseTest {
    private static final int FILLED_PERCENT = 97;
    private static final int SAMPLE_SWITCHES = 100;

    @TempDir
    static Path directory;

    private static Switches contents;
    private static Path file;
    private static FullServers servers;
    private static FullOperations operations;

    /** A relay has no file and no archive. */
    enum Operation {
        FIRST_COPY(FullOperations::requireFull, Model.values()),
        DOWNLOAD(FullOperations::download, STANDALONE, PAIR, CLUSTER, RELAY),
        MIRROR(FullOperations::mirror, STANDALONE),
        DIFF(FullOperations::diff, STANDALONE, PAIR, CLUSTER),
        UNDO(FullOperations::undo, STANDALONE, PAIR, CLUSTER),
        RESTORE(FullOperations::restore, STANDALONE, PAIR, CLUSTER),
        SLOW_HTTP_READERS(FullOperations::readPagesSlowly, STANDALONE, PAIR, CLUSTER, RELAY),
        LARGE_WRITES(FullOperations::writeMuch, STANDALONE, PAIR, CLUSTER, RELAY),
        FROZEN_FOLLOWER(FullOperations::writePastFrozenServer, PAIR, CLUSTER, RELAY),
        VERIFY(FullOperations::verify, STANDALONE, PAIR, CLUSTER, RELAY),
        CRASH(FullOperations::crash, STANDALONE, PAIR, CLUSTER),
        COMPACT(FullOperations::compact, STANDALONE, PAIR, CLUSTER),
        SIMILAR_COPY(FullOperations::replaceBySimilar, PAIR, CLUSTER, RELAY, BACKUP_OF_OPEN_VSWITCH),
        DIFFERENT_COPY(FullOperations::replaceByDifferent, PAIR, CLUSTER, RELAY, BACKUP_OF_OPEN_VSWITCH),
        CONVERT_BEYOND_LIMIT(FullOperations::convertBeyondLimit, STANDALONE, PAIR, CLUSTER),
        CONVERT(FullOperations::convert, STANDALONE, PAIR, CLUSTER, RELAY),
        CONVERT_WITHOUT_FOLLOWER(FullOperations::convertWhileOthersAreDown, CLUSTER),
        CONVERT_AND_CRASH(FullOperations::convertAndCrash, CLUSTER);

        private final ThrowingConsumer<FullOperations> action;
        private final List<Model> models;

        Operation(ThrowingConsumer<FullOperations> action, Model... models) {
            this.action = action;
            this.models = List.of(models);
        }
    }

    static Stream<Arguments> rows() {
        Pattern selected = Pattern.compile(System.getProperty("understudy.overload.rows", ".*"));
        return Stream.of(Model.values()).flatMap(model -> Stream.of(Operation.values())
                .filter(operation -> operation.models.contains(model) && selected.matcher(model + "/" + operation).matches())
                .map(operation -> Arguments.of(model, operation)));
    }

    /** A server measures a sample, and reports its limit. */
    @BeforeAll
    static void fill() throws IOException {
        Path sample = new Switches(SAMPLE_SWITCHES).write(directory.resolve("sample.db"));
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).database(sample).jvmOptions(FullServers.HEAP).start()) {
            Waiting.until("the sample is not measured", () -> FullServers.kilobytes(server, "data") > 0);
            contents = new Switches((int) (SAMPLE_SWITCHES * FullServers.kilobytes(server, "data-limit") * FILLED_PERCENT / 100
                    / FullServers.kilobytes(server, "data")));
        }
        file = contents.write(directory.resolve("full.db"));
    }

    @AfterAll
    static void stop() {
        if (servers != null) {
            servers.close();
            servers = null;
        }
    }

    /** Each of these needs room for a second copy. */
    @Tag("long")
    @ParameterizedTest(name = "{0}/{1}")
    @CsvSource({"STANDALONE,CONVERT", "PAIR,DIFFERENT_COPY", "CLUSTER,CONVERT", "RELAY,DIFFERENT_COPY", "BACKUP_OF_OPEN_VSWITCH,SIMILAR_COPY"})
    void eachModelReplacesAFullDatabase(Model model, Operation operation) {
        noServerRunsOutOfMemory(model, operation);
    }

    @Tag("release")
    @ParameterizedTest(name = "{0}/{1}")
    @MethodSource("rows")
    void noServerRunsOutOfMemory(Model model, Operation operation) {
        try {
            if (servers == null || servers.model() != model) {
                stop();
                servers = new FullServers(model, Files.createTempDirectory(directory, null), contents);
                operations = new FullOperations(servers);
                servers.start(file);
                servers.check();
            }
            operation.action.accept(operations);
            servers.check();
            servers.assertAlive();
        } catch (Throwable e) {
            System.out.printf("%s/%s failed with %s%n%s%n", model, operation, servers.contents(), servers.logs());
            stop();
            throw new AssertionError(model + "/" + operation + ": " + e.getMessage(), e);
        }
    }
}
