package dev.understudy.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.Program;
import dev.understudy.support.Program.Outcome;
import dev.understudy.support.ServerKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An instance that has lost its database, as with a new disk: its start says which command makes it anew, and that leaves everything else as it is. */
class InstanceDatabaseTest {
    private static final String CONFIGURATION = "# Instance nb\r\n--remote=ptcp:0:127.0.0.1  # any\r\n";

    @TempDir
    Path directory;

    private Path schema;
    private Path configuration;

    @BeforeEach
    void write() throws IOException {
        schema = Files.writeString(directory.resolve("schema"), "{\"name\":\"D\",\"version\":\"1.0.0\",\"tables\":{}}");
        configuration = Files.writeString(directory.resolve("nb.conf"), CONFIGURATION);
    }

    private Outcome run(String... command) {
        Program program = Program.of(command).in(directory);
        for (String variable : List.of("UNDERSTUDY_CONFDIR", "OVS_RUNDIR", "OVS_LOGDIR", "OVS_DBDIR")) {
            program.environment(variable, directory.toString());
        }
        return program.run();
    }

    /** Not as root, who would give the files to a user that only the package makes. */
    private Outcome setup(String... options) {
        return run(Program.of("unshare", "--user", program("understudy"), "setup").with(options).words().toArray(String[]::new));
    }

    private static String program(String name) {
        return Path.of(ServerKind.OURS.server()).resolveSibling(name).toString();
    }

    private void assertMadeAnew(Path database) throws IOException {
        Outcome start = run(program("instance.sh"), "nb");
        assertEquals("instance.sh: " + database + " is missing; put it back or, if it is lost, "
                + "create an empty one with: understudy setup nb --schema=FILE\n", start.err());
        assertEquals(1, start.status());
        Outcome setup = setup("nb", "--schema=" + schema);
        assertEquals(0, setup.status(), setup::toString);
        assertEquals("D\n", Program.of(ServerKind.OURS.tool(), "db-name", database.toString()).output());
    }

    /** A value that stands behind its option is no database. */
    @Test
    void optionsOfTheCallerMayHaveTheirValuesBehindThem() {
        Outcome start = run(program("instance.sh"), "nb", "--remote", "ptcp:0:127.0.0.1");
        assertTrue(start.err().startsWith("instance.sh: " + directory.resolve("nb.db") + " is missing"), start::toString);
    }

    @Test
    void theDatabaseAloneIsMade() throws IOException {
        assertMadeAnew(directory.resolve("nb.db"));
        assertEquals(CONFIGURATION, Files.readString(configuration));
        assertTrue(setup("nb", "--schema=" + schema).err().endsWith("nb.conf already exists; edit it, or choose another name\n"));
    }

    @Test
    void itIsMadeWhereTheInstanceHasIt() throws IOException {
        Path place = Files.createDirectory(directory.resolve("new disk")).resolve("x.db");
        Files.writeString(configuration, CONFIGURATION + "\"" + place + "\" # on its own disk\n");
        assertMadeAnew(place);
        assertFalse(Files.exists(directory.resolve("nb.db")));
    }

    @Test
    void optionsThatSayNothingThenAreRefused() throws IOException {
        Outcome outcome = setup("nb", "--schema=" + schema, "--listen=6641");
        assertEquals(1, outcome.status());
        assertTrue(outcome.err().endsWith("nb.conf already exists; to recreate its missing database, give only --schema\n"), outcome::toString);
        assertFalse(Files.exists(directory.resolve("nb.db")));
        assertEquals(CONFIGURATION, Files.readString(configuration));
    }
}
