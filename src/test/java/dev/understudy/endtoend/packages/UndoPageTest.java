package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/undo.md do what the page says, on a server of this checkout in the place of the instance. */
class UndoPageTest {
    @TempDir
    Path directory;

    @Test
    void itsCommandsRun() throws IOException {
        Path file = DatabaseFile.create(ServerKind.OURS, directory, "ovn-nb", DatabaseFile.NORTHBOUND);
        List<Command> commands = Page.commands(Path.of("docs/undo.md")).stream().filter(command -> command.place().startsWith("docs/undo.md")).toList();
        assertTrue(commands.size() > 10, commands::toString);
        try (ServerProcess server = ServerProcess.plan(ServerKind.OURS, directory).database(file).option("--archive").start()) {
            for (Command command : commands) {
                String text = command.text().replace("/run/understudy/ovn-nb.sock", server.socket().toString())
                        .replace("/var/lib/understudy", directory.toString());
                String output = Program.of("bash", "-e", "-o", "pipefail", "-c", "understudy() { \"$PROGRAM\" \"$@\" -t \"$CONTROL\"; }\n" + text).in(directory)
                        .environment("PROGRAM", Path.of("appliance/bin/understudy").toAbsolutePath().toString())
                        .environment("CONTROL", server.control().toString()).output();
                assertTrue(command.isDone(new Machine.Answer(output, 0)), () -> command.place() + " printed:\n" + output);
            }
        }
    }
}
