package dev.understudy.cli.understudy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.net.tls.Tls;
import dev.understudy.server.assembly.TestServer;
import dev.understudy.support.DatabaseFile;
import dev.understudy.support.ServerKind;
import dev.understudy.support.pair.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The check of an instance that is not running. In the options, @ stands for the test's directory and PORT for a free port. */
class StartTrialTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void create() throws IOException {
        Path database = DatabaseFile.create(ServerKind.PEER, directory, "a", TestServer.SCHEMA);
        Files.writeString(directory.resolve("cut.db"), Files.readString(database) + DatabaseFile.record("{\"a\":{},\"b\":{}}").replace("\"b\":{}}\n", ""));
        Files.writeString(directory.resolve("a.json"), "{\"remotes\":null,\"databases\":{\"" + directory + "/a.bd\":null}}");
    }

    private List<String> faults(String options) {
        List<String> arguments = List.of(options.replace("@", directory.toString()).replace("PORT", Integer.toString(Ports.free())).split(" "));
        DefaultDirectories directories = new DefaultDirectories(Map.of("OVS_RUNDIR", directory + "/run", "OVS_DBDIR", directory.toString()));
        List<String> faults = new ArrayList<>();
        try {
            new StartTrial(new Instance("a", Instance.SERVER, arguments, List.of()), directories, ServiceAccount.ofOwner(directory, new ProgramRunner()), 0,
                    new Tls(Runnable::run), finding -> faults.add(finding.reason())).ofServer();
        } catch (FatalException e) {
            faults.add(e.getMessage());
        }
        return faults;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            @/a.db --remote=ptpc:PORT                                        | unknown method
            @/a.db --remote=ptcp:127.0.0.1:PORT                              | bad port number
            @/a.db --remote=db:T,a,nope                                      | has no column
            @/a.db --remote=ptcp:PORT:203.0.113.1                            | cannot listen on ptcp:
            @/a.db --remote=ptcp:PORT:127.0.0.1 --http=PORT                  | is in use
            @/a.db --remote=punix:@/nowhere/s                                | cannot write to
            @/a.db --remote=pssl:PORT:127.0.0.1                              | needs --private-key
            @/a.db --sync-from=tpc:127.0.0.1:1                               | invalid source
            @/a.db --private-key=@/a.db --certificate=@/a.db --ca-cert=none  | private key
            @/a.db --private-key=db:T,a,nope                                 | has no column
            @/a.db --archive=@/a.db/archive                                  | cannot create the directory
            @/a.db --log-file=@/nowhere/log                                  | cannot write to
            @/a.db -vconsole:wran                                            | no destination, level, or module
            @/cut.db                                                         | the file is incomplete
            @/a.json                                                         | unexpected file format
            --config-file=a.json                                             | a.bd: open failed
            """)
    void anUnusableOptionIsFound(String options, String fault) {
        List<String> faults = faults(options);
        assertTrue(faults.size() == 1 && faults.getFirst().contains(fault), faults::toString);
    }

    @Test
    void usableOptionsPassAndCreateNothing() {
        List<String> before = Stream.of(directory.toFile().list()).sorted().toList();
        assertEquals(List.of(), faults("@/a.db relay:R:tcp:127.0.0.1:1 --remote=ptcp:0:127.0.0.1 --remote=punix:s --remote=db:T,a,n --remote=db:R,any,thing"
                + " --log-file=@/log --archive=@/new/archive -vjsonrpc:dbg"));
        assertEquals(List.of(), faults("@/a.db --record=@/recording"));
        assertEquals(before, Stream.of(directory.toFile().list()).sorted().toList());
    }
}
