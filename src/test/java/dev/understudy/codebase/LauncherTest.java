package dev.understudy.codebase;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.cli.ManualCheck;
import dev.understudy.cli.manual.Section;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launchers, copied into a checkout of their own, with a Java that only says how it was called. */
class LauncherTest {
    private record Outcome(int status, String output, String errors) {}

    @TempDir
    Path directory;

    private Path bin;

    @BeforeEach
    void copyTheLaunchers() throws IOException {
        bin = Files.createDirectories(directory.resolve("a checkout/appliance/bin"));
        try (Stream<Path> files = Files.list(Repository.ROOT.resolve("appliance/bin"))) {
            for (Path file : files.toList()) {
                Files.copy(file, bin.resolve(file.getFileName()));
            }
        }
        Files.createDirectories(target());
        Files.createFile(target().resolve("understudy.jar"));
    }

    @Test
    void theProgramGetsItsArgumentsUntouched() throws Exception {
        Path home = javaSaying("25.0.3", "for argument; do echo \"<$argument>\"; done");
        Outcome outcome = run(Map.of("UNDERSTUDY_JAVA", home.toString()), "ovsdb-tool", "create", "a b", "", "*");
        assertEquals(0, outcome.status(), outcome.errors());
        assertTrue(outcome.output().endsWith("<dev.understudy.cli.tool.ToolMain>\n<create>\n<a b>\n<>\n<*>\n"), outcome.output());
        assertTrue(outcome.output().contains("<-Dunderstudy.program=ovsdb-tool>"), outcome.output());
    }

    @Test
    void aServersJvmDoesNotDependOnItsArguments() throws Exception {
        Map<String, String> environment = Map.of("UNDERSTUDY_JAVA", javaSaying("25", "all=$*; echo \"${all%%ServerMain*}\"").toString());
        Path large = Files.writeString(directory.resolve("large.db"), "OVSDB CLUSTER 3 x\n");
        try (RandomAccessFile file = new RandomAccessFile(large.toFile(), "rw")) {
            file.setLength(1L << 30);
        }
        assertEquals(run(environment, "ovsdb-server", "--config-file=a.json"), run(environment, "ovsdb-server", "--group=a=h:1", large.toString()));
    }

    @Test
    void theProgramIsCalledWhatTheUserCalledIt() throws Exception {
        Path home = javaSaying("25", "for argument; do echo \"<$argument>\"; done");
        Path link = Files.createSymbolicLink(directory.resolve("ovsdb-server-sb"), bin.resolve("ovsdb-server"));
        Outcome outcome = run(Map.of("UNDERSTUDY_JAVA", home + "/bin/java"), link, List.of());
        assertTrue(outcome.output().contains("<-Dunderstudy.program=ovsdb-server-sb>"), outcome.output() + outcome.errors());
    }

    @Test
    void aCopyBesideTheOthersIsTheSameProgramUnderAnotherName() throws Exception {
        Path home = javaSaying("25", "for argument; do echo \"<$argument>\"; done");
        Path copy = Files.copy(bin.resolve("ovsdb-tool"), bin.resolve("dbtool"));
        Outcome outcome = run(Map.of("UNDERSTUDY_JAVA", home.toString()), copy, List.of("x"));
        assertTrue(outcome.output().contains("<-Dunderstudy.program=dbtool>"), outcome.output() + outcome.errors());
        assertTrue(outcome.output().endsWith("<dev.understudy.cli.tool.ToolMain>\n<x>\n"), outcome.output());
    }

    @Test
    void aProgramIsFoundThroughLinksPathsAndDirectories() throws Exception {
        Path home = javaSaying("25", "for argument; do echo \"<$argument>\"; done");
        Map<String, String> environment = Map.of("UNDERSTUDY_JAVA", home.toString(),
                "PATH", Files.createSymbolicLink(directory.resolve("linked bin"), bin) + ":" + System.getenv("PATH"));
        Path link = Files.createSymbolicLink(directory.resolve("one"), Files.createSymbolicLink(directory.resolve("two"), bin.resolve("ovs-appctl")));
        for (String way : List.of("'" + link + "'", "ovs-appctl", "cd '" + bin + "'; sh ovs-appctl",
                "cd '" + directory + "'; 'a checkout/appliance/bin/ovs-appctl'")) {
            Outcome outcome = run(environment, List.of("sh", "-c", way));
            assertEquals(0, outcome.status(), way + outcome.errors());
            assertTrue(outcome.output().contains("<-cp>\n<" + target() + "/understudy.jar>"), way + outcome.output());
        }
    }

    @Test
    void understudyIsEveryProgram() throws Exception {
        Map<String, String> environment = Map.of("UNDERSTUDY_JAVA", javaSaying("25", "for argument; do echo \"<$argument>\"; done").toString());
        for (String word : List.of("server", "tool", "appctl")) {
            String program = (word.equals("appctl") ? "ovs-" : "ovsdb-") + word;
            assertEquals(run(environment, program, "a", "b c"), run(environment, "understudy", word, "a", "b c"));
        }
        assertTrue(run(environment, "understudy", "--help").output().endsWith("<dev.understudy.cli.understudy.UnderstudyMain>\n<--help>\n"));
        for (String word : List.of("status", "history", "promote", "demote", "switchover", "rejoin", "top", "mirror", "replay", "help", "setup", "remove",
                "staus")) {
            assertTrue(run(environment, "understudy", word, "b c").output().endsWith("UnderstudyMain>\n<" + word + ">\n<b c>\n"));
        }
        assertEquals(new Outcome(1, "", "understudy: missing command name; use --help for help\n"), run(environment, "understudy"));
    }

    @Test
    void theManualOfUnderstudyHasTheCommandsOfItsLauncher() {
        ManualCheck.commands("understudy", Section.Kind.COMMANDS, List.of("server", "tool", "client", "appctl", "witness", "setup", "remove", "migrate",
                "apply", "forget", "status", "history", "promote", "demote", "switchover", "rejoin", "top", "clients", "mirror", "replay", "help",
                "log", "show", "diff", "undo", "restore", "backup", "verify", "check", "reset-votes", "drain", "rebalance"));
    }

    @Test
    void theFileOfAnInstanceIsReadAsPeopleSaveIt() throws Exception {
        Path database = Files.createFile(directory.resolve("a b.db"));
        String plain = """
                # Instance one
                -J-Xmx4g
                --remote=ptcp:6641
                -vPATTERN:console:%m#"%N"
                --active
                %s
                """.replace("%s", database.toString());
        Outcome meant = instance(plain);
        String read = "<--remote=ptcp:6641>\n<-vPATTERN:console:%m#\"%N\">\n<--active>\n<" + database + ">\n";
        assertTrue(meant.output().contains("<-Xmx4g>\n") && meant.output().endsWith(read), meant::toString);
        assertFalse(meant.output().contains("MaxNewSize"), meant::toString);
        assertTrue(instance(database + "\n").output().contains("MaxNewSize"));
        assertEquals(meant, instance("\ufeff" + plain));
        assertEquals(meant, instance("\ufeff--remote=ptcp:6641\n" + plain.replace("--remote=ptcp:6641\n", "")));
        assertEquals(meant, instance(plain.replace("\n", "\r\n")));
        assertEquals(meant, instance(plain.replace("ptcp:6641", "\"ptcp:6641\"").replace(database.toString(), "'" + database + "'")));
        assertEquals(meant, instance(plain.replaceAll("([^e])\n", "$1 \t # it's \"checked\"\n")));
        assertTrue(instance("--unixctl=it's $HOME `a`\n" + database).output().contains("<--unixctl=it's $HOME `a`>\n"));
        Path odd = Files.createFile(directory.resolve("a #1.db"));
        assertTrue(instance(odd + "\n").output().endsWith("<" + odd + ">\n"), "a file of that name is there");
    }

    @Test
    void aValueMayFollowItsOptionAfterABlank() throws Exception {
        Path database = Files.createFile(directory.resolve("a.db"));
        Outcome meant = instance("--remote=ptcp:6641\n--group=a=h:1\n--unixctl=a b\n-pkey.pem\n-J-Xmx4g\n--active\n" + database);
        assertTrue(meant.output().contains("<--remote=ptcp:6641>\n<--group=a=h:1>\n<--unixctl=a b>\n<-pkey.pem>\n<--active>\n"), meant::toString);
        assertEquals(meant, instance("--remote ptcp:6641 # a=b\n--group \t a=h:1\n--unixctl 'a b'\n-p key.pem\n-J -Xmx4g\n--active # a=b\n" + database));
        assertTrue(instance("-vPATTERN:console:%p %m\n" + database).output().contains("<-vPATTERN:console:%p %m>"));
    }

    @Test
    void twoServersFitIntoTheMemoryThatTheyShare() throws Exception {
        String home = javaSaying("25", "for argument; do echo \"<$argument>\"; done").toString();
        // The limit is the same for both versions of control groups.
        String script = """
                mount -t tmpfs groups /sys/fs/cgroup && mkdir /sys/fs/cgroup/memory
                echo "$1" | tee /sys/fs/cgroup/memory.max > /sys/fs/cgroup/memory/memory.limit_in_bytes
                exec "$0"
                """;
        for (String row : List.of("no 1073741824 35", "yes 1073741824 70", "yes max 35", "yes 9223372036854771712 35")) {
            List<String> words = List.of(row.split(" "));
            Outcome outcome = run(Map.of("UNDERSTUDY_JAVA", home, "UNDERSTUDY_OWN_CGROUP", words.get(0)),
                    List.of("unshare", "--mount", "sh", "-euc", script, bin.resolve("ovsdb-server").toString(), words.get(1)));
            assertEquals(List.of("<-XX:MaxRAMPercentage=" + words.get(2) + ">"), outcome.output().lines().filter(line -> line.contains("MaxRAM")).toList(),
                    row + outcome.errors());
        }
    }

    @Test
    void aLineOfAnInstanceThatCannotBeReadIsNamed() throws Exception {
        String file = directory.resolve("one.conf").toString();
        assertEquals(new Outcome(1, "", "instance.sh: " + file + ", line 2: the quotation mark \" is not closed\n"), instance("\n--remote=\"ptcp:1 # x\n"));
        assertEquals(new Outcome(1, "", "instance.sh: " + file + ", line 1: 'b' follows the closing quotation mark\n"), instance("--remote='a' b\n"));
        assertEquals(new Outcome(1, "", "instance.sh: " + file
                + ", line 1: the line contains a carriage return; save the file with Unix line endings\n"), instance("# one\r--remote=ptcp:1\r"));
    }

    @Test
    void rootKeepsJsvcsFilesOutOfTheServiceUsersDirectories() throws Exception {
        Path programs = Files.createDirectory(directory.resolve("programs"));
        Files.setPosixFilePermissions(Files.writeString(programs.resolve("jsvc"), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n"),
                PosixFilePermissions.fromString("rwx------"));
        Path run = Files.createDirectory(directory.resolve("run"));
        Outcome outcome = run(Map.of("UNDERSTUDY_JAVA", javaSaying("25", "echo kind=server").toString(), "PATH", programs + ":" + System.getenv("PATH"),
                "OVS_RUNDIR", run.toString(), "OVS_LOGDIR", directory + "/log/"), "instance.sh", "--jsvc", "one");
        List<String> files = outcome.output().lines().filter(word -> word.matches(".*/one\\.\\w+")).map(word -> word.replace(directory + "/", "")).toList();
        assertEquals(List.of("run-jsvc/one.pid", "log-jsvc/one.err", "-XX:VMOptionsFile=run-jsvc/one.options"), files, outcome.errors());
        assertEquals(0, run.toFile().list().length);
    }

    /** What Java is started with for an instance whose file has these contents. */
    private Outcome instance(String contents) throws Exception {
        Files.writeString(directory.resolve("one.conf"), contents);
        Files.write(directory.resolve("one.db"), new byte[0]);
        String home = javaSaying("25", """
                case $* in *InstanceMain*)
                    until [ "$1" = -cp ]; do shift; done
                    shift 2
                    exec '%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s/target/understudy.jar' "$@" ;;
                esac
                for argument; do echo "<$argument>"; done""".formatted(System.getProperty("java.home"), Repository.ROOT)).toString();
        return run(Map.of("UNDERSTUDY_JAVA", home, "UNDERSTUDY_CONFDIR", directory.toString(), "OVS_RUNDIR", directory.toString()), "instance.sh", "one");
    }

    @ParameterizedTest
    @CsvSource({"ovsdb-tool, -XX:+UseG1GC", "ovsdb-client, -XX:+UseParallelGC", "ovs-appctl, -XX:+UseZGC", "understudy-witness, -XX:+UseG1GC -Xms96m"})
    void jvmOptionsThatSuitAServerSuitTheOtherPrograms(String program, String options) throws Exception {
        Outcome outcome = run(Map.of("UNDERSTUDY_JAVA", System.getProperty("java.home"), "UNDERSTUDY_JVM_OPTIONS", options + " --version"), program);
        assertEquals(0, outcome.status(), outcome::toString);
    }

    @Test
    void namesOfFilesAreUtf8WhateverTheLocale() throws Exception {
        Path home = javaSaying("25", "echo $LC_ALL");
        assertEquals("C.UTF-8\n", run(Map.of("UNDERSTUDY_JAVA", home.toString(), "LC_ALL", "C"), "ovsdb-tool").output());
    }

    @Test
    void aCacheIsUsedOnlyWhenItWasMadeFromTheJar() throws Exception {
        Path home = javaSaying("25.0.3", "for argument; do echo \"<$argument>\"; done");
        Map<String, String> environment = Map.of("UNDERSTUDY_JAVA", home.toString());
        assertTrue(!run(environment, "ovsdb-server").output().contains("AOTCache"));
        Path cache = Files.createFile(target().resolve("server.jsa"));
        Files.setLastModifiedTime(cache, FileTime.fromMillis(1_000));
        assertTrue(!run(environment, "ovsdb-server").output().contains("AOTCache"));
        Files.setLastModifiedTime(target().resolve("understudy.jar"), FileTime.fromMillis(500));
        assertTrue(run(environment, "ovsdb-server").output().contains("<-XX:AOTCache=" + target() + "/server.jsa>"));
    }

    @Test
    void aCacheThatIsNoneIsPassedOverInSilence() throws Exception {
        Path built = Repository.ROOT.resolve("target");
        Files.copy(built.resolve("understudy.jar"), target().resolve("understudy.jar"), StandardCopyOption.REPLACE_EXISTING);
        Path libraries = Files.createDirectory(target().resolve("lib"));
        try (Stream<Path> files = Files.list(built.resolve("lib"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, libraries.resolve(file.getFileName()));
            }
        }
        Path cache = target().resolve("tool.jsa");
        for (String content : List.of("", "half a cache")) {
            Files.writeString(cache, content);
            Files.setLastModifiedTime(cache, FileTime.fromMillis(System.currentTimeMillis() + 60_000));
            Outcome outcome = run(Map.of(), "ovs-appctl", "--version");
            assertEquals(0, outcome.status(), outcome.errors());
            assertEquals("", outcome.errors());
            assertTrue(outcome.output().startsWith("ovs-appctl (Open vSwitch) "), outcome.output());
        }
    }

    @Test
    void anotherJavaIsRefusedInOneLine() throws Exception {
        Path home = javaSaying("21.0.8", "echo never");
        Outcome outcome = run(Map.of("UNDERSTUDY_JAVA", home.toString()), "ovsdb-server");
        assertEquals(1, outcome.status());
        assertEquals("ovsdb-server: UNDERSTUDY_JAVA=" + home + " is not a Java 25\n", outcome.errors());
    }

    @Test
    void aCheckoutThatIsNotBuiltSaysHowToBuildIt() throws Exception {
        Files.delete(target().resolve("understudy.jar"));
        Path home = javaSaying("25.0.3", "echo never");
        Outcome outcome = run(Map.of("UNDERSTUDY_JAVA", home.toString()), "ovsdb-tool", "create");
        assertEquals(1, outcome.status());
        assertTrue(outcome.errors().contains("run 'make build'"), outcome.errors());
        assertEquals(1, outcome.errors().lines().count(), outcome.errors());
    }

    @Test
    void detachReturnsWhenTheDaemonIsReadyAndLeavesItRunning() throws Exception {
        Path pid = directory.resolve("pid");
        Path home = javaSaying("25.0.3", "echo $$ > '" + pid + "'; exec < /dev/null > /dev/null 2>&1; echo > /dev/fd/9; exec sleep 60");
        Outcome outcome = run(Map.of("UNDERSTUDY_JAVA", home.toString()), "ovsdb-server", "a.db", "--detach");
        ProcessHandle daemon = ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
        try {
            assertEquals(0, outcome.status(), outcome.errors());
            assertTrue(daemon.isAlive());
            String session = Files.readString(Path.of("/proc", Long.toString(daemon.pid()), "stat")).split(" ")[5];
            assertEquals(Long.toString(daemon.pid()), session, "the daemon leads a session of its own");
            String ignored = Files.readAllLines(Path.of("/proc", Long.toString(daemon.pid()), "status")).stream()
                    .filter(line -> line.startsWith("SigIgn:")).findFirst().orElseThrow();
            assertTrue(ignored.endsWith("0"), "the daemon ignores an early signal such as SIGINT: " + ignored);
        } finally {
            daemon.destroyForcibly();
        }
    }

    @Test
    void detachReportsTheStatusOfADaemonThatFails() throws Exception {
        Path home = javaSaying("25.0.3", "echo 'cannot open a.db' >&2; exit 7");
        Outcome outcome = run(Map.of("UNDERSTUDY_JAVA", home.toString()), "ovsdb-server", "a.db", "--detach");
        assertEquals(7, outcome.status());
        assertEquals("cannot open a.db\n", outcome.errors());
    }

    @Test
    void detachReportsADaemonThatIsKilled() throws Exception {
        Path home = javaSaying("25.0.3", "kill -9 $$");
        assertEquals(137, run(Map.of("UNDERSTUDY_JAVA", home.toString()), "ovsdb-server", "--detach").status());
    }

    @Test
    void helpDoesNotDetach() throws Exception {
        Path home = javaSaying("25.0.3", "for argument; do echo \"<$argument>\"; done");
        Outcome outcome = run(Map.of("UNDERSTUDY_JAVA", home.toString()), "ovsdb-server", "--detach", "--help");
        assertTrue(!outcome.output().contains("understudy.ready.fd"), outcome.output());
    }

    /** A home directory whose release file gives {@code version}, and whose java is {@code script}. */
    private Path javaSaying(String version, String script) throws IOException {
        Path home = Files.createDirectories(directory.resolve("a java"));
        Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"Nobody\"\nJAVA_VERSION=\"" + version + "\"\n");
        Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        return home;
    }

    private Path target() {
        return directory.resolve("a checkout/target");
    }

    private Outcome run(Map<String, String> environment, String program, String... arguments) throws Exception {
        return run(environment, bin.resolve(program), List.of(arguments));
    }

    private Outcome run(Map<String, String> environment, Path program, List<String> arguments) throws Exception {
        return run(environment, Stream.concat(Stream.of(program.toString()), arguments.stream()).toList());
    }

    private Outcome run(Map<String, String> environment, List<String> command) throws Exception {
        Path output = directory.resolve("output");
        Path errors = directory.resolve("errors");
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        builder.redirectOutput(output.toFile()).redirectError(errors.toFile());
        int status = builder.start().waitFor();
        return new Outcome(status, Files.readString(output), Files.readString(errors));
    }

    /** JDK-8380060: with compact object headers, the optimizing compiler can zero the first four bytes of a copy of a cloned array. */
    @Test
    void aServersJvmCopiesArraysCorrectly() throws Exception {
        Path classes = Path.of(Copier.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        String options = "-Xbatch -cp " + classes + " " + Copier.class.getName();
        assertEquals(new Outcome(0, "0 wrong copies\n", ""), run(Map.of("UNDERSTUDY_JVM_OPTIONS", options), "ovsdb-server"));
    }

    static final class Copier {
        private Copier() {}

        static void main() {
            byte[] text = "sixteen letters.".getBytes(StandardCharsets.US_ASCII);
            System.out.println(IntStream.range(0, 40_000).filter(_ -> !Arrays.equals(text, copy(text, text.length))).count() + " wrong copies");
        }

        private static byte[] copy(byte[] text, int length) {
            byte[] padded = new byte[32];
            System.arraycopy(text, 0, padded, 0, 16);
            byte[] cloned = padded.clone();
            byte[] result = new byte[length];
            System.arraycopy(cloned, 0, result, 0, length);
            return result;
        }
    }
}
