package dev.understudy.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.understudy.base.vlog.Vlog;
import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.LogOptions;
import dev.understudy.serve.configuration.Configuration;
import dev.understudy.serve.configuration.ConnectionSettings;
import dev.understudy.serve.configuration.DatabaseSettings.InFile;
import dev.understudy.serve.configuration.DatabaseSettings.Relay;
import dev.understudy.serve.configuration.Durability;
import dev.understudy.serve.configuration.FailoverMode;
import dev.understudy.serve.configuration.FailoverSettings;
import dev.understudy.serve.configuration.RemoteSettings;
import dev.understudy.serve.configuration.SourceSettings;
import dev.understudy.serve.configuration.SyncSettings;
import dev.understudy.serve.configuration.TlsNames;
import dev.understudy.serve.role.CommitPolicy;
import dev.understudy.server.http.HttpSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line of a server: defaults, and what each option says. */
class ServerCommandLineTest {
    private final Map<String, String> environment = new HashMap<>();

    private ServerSettings read(String... words) {
        DefaultDirectories directories = new DefaultDirectories(environment);
        return new ServerCommandLine("ovsdb-server", directories, new LogOptions(Vlog.system(), directories, "ovsdb-server"))
                .read(List.of(words));
    }

    @Test
    void defaultsAreThoseOfDebian() {
        ServerSettings settings = read();
        assertEquals(Set.of("/etc/openvswitch/conf.db"), settings.configuration().databases().keySet());
        assertEquals(Path.of("/var/run/openvswitch/ovsdb-server." + ProcessHandle.current().pid() + ".ctl"), settings.unixctl());
        assertNull(settings.daemon().pidfile());
        assertNull(settings.run());
        assertEquals(TlsNames.NONE, settings.tls());
        assertEquals(Durability.ALWAYS, settings.durability());
        assertTrue(settings.columnDiff());
        assertEquals(Path.of("/var/run/openvswitch/ovsdb-server.pid"), read("--pidfile").daemon().pidfile());
    }

    @Test
    void aRoleAndAProbeIntervalApplyToNetworkListeners() {
        Map<String, RemoteSettings> remotes = read("--ssl-role=hv", "--inactivity-probe=60000", "--remote=pssl:1", "--remote=ptcp:2", "--remote=punix:/s")
                .configuration().remotes();
        ConnectionSettings patient = ConnectionSettings.DEFAULT.withProbeInterval(60_000);
        assertEquals(Map.of("pssl:1", new RemoteSettings(patient, false, "hv"), "ptcp:2", new RemoteSettings(patient, false, ""),
                "punix:/s", RemoteSettings.DEFAULT), remotes);
        assertThrows(FatalException.class, () -> read("--ssl-role=hv", "--remote=ptcp:2"));
        assertThrows(FatalException.class, () -> read("--ssl-role=hv", "--config-file=c.json"));
        assertThrows(FatalException.class, () -> read("--ssl-role=", "--remote=pssl:1"));
        assertThrows(FatalException.class, () -> read("--inactivity-probe=1m"));
    }

    @Test
    void theEnvironmentOverridesDirectories() {
        environment.putAll(Map.of("OVS_RUNDIR", "/r", "OVS_DBDIR", "/d", "OVS_SYSCONFDIR", "/s"));
        assertEquals(Set.of("/d/conf.db"), read().configuration().databases().keySet());
        assertEquals(Path.of("/r/x"), read("--unixctl=x").unixctl());
        assertEquals(Path.of("/x"), read("--unixctl=/x").unixctl());
        assertEquals(Path.of("/r/p"), read("--pidfile=p").daemon().pidfile());
        environment.put("OVS_DBDIR", "");
        assertEquals(Set.of("/s/openvswitch/conf.db"), read().configuration().databases().keySet());
    }

    @Test
    void optionsSayWhatTheySay() {
        ServerSettings settings = read("a.db", "--remote=punix:x", "--detach", "--no-chdir", "--remote", "db:a,b,c", "--run=true",
                "--unixctl=none", "--overwrite-pidfile", "--user=u:g", "--durability=peer", "--disable-file-column-diff", "b.db");
        assertEquals(Set.of("a.db", "b.db"), settings.configuration().databases().keySet());
        assertEquals(Set.of("punix:x", "db:a,b,c"), settings.configuration().remotes().keySet());
        assertNull(settings.unixctl());
        assertTrue(settings.daemon().detach() && settings.daemon().overwritePidfile());
        assertFalse(settings.daemon().changeDirectory() || settings.columnDiff());
        assertEquals("true", settings.run());
        assertEquals("u:g", settings.daemon().user());
        assertEquals(Durability.PEER, settings.durability());
        assertEquals(Set.of(), read("--no-dbs").configuration().databases().keySet());
    }

    @Test
    void aDaemonThatLeavesItsDirectoryNamesFilesInFull() {
        String here = Path.of("").toAbsolutePath().toString();
        ServerSettings settings = read("--detach", "a.db", "-p", "key", "-c", "db:a,b,c", "-C", "none");
        assertEquals(Set.of(here + "/a.db"), settings.configuration().databases().keySet());
        assertEquals(new TlsNames("key", "db:a,b,c", "none", false, null, null, null, null, null, null, null, null), settings.tls());
    }

    @Test
    void tlsOptionsAreHandedOn() {
        assertEquals(new TlsNames("k", "c", "a", false, "e", "p", "i", "s", "n", "m", null, null), read("-pk", "-c", "c",
                "--bootstrap-ca-cert=b", "-C", "a",
                "--peer-ca-cert=e", "--ssl-protocols=p", "--ssl-ciphers=i", "--ssl-ciphersuites=s", "--ssl-server-name=n",
                "--ssl-server-certificates=m").tls());
        assertEquals(new TlsNames(null, null, "db:a,b,c", true, null, null, null, null, null, null, null, null), read("--bootstrap-ca-cert=db:a,b,c").tls());
    }

    @Test
    void aTapeIsForStandaloneDatabasesOnly() {
        assertError("--record is mutually exclusive with --sync-from", "--record", "--sync-from=tcp:a");
        assertError("--replay is mutually exclusive with --config-file", "--replay", "--config-file=c");
        assertError("--record: b: only standalone databases can be recorded and replayed", "--record", "a.db", "relay:b:tcp:c");
        assertTrue(read("a.db").tape().isLive());
    }

    @Test
    void relaysAreNotFiles() {
        Configuration configuration = read("a.db", "relay:b:tcp:c,tcp:d", "relay:e:", "relay:f").configuration();
        Relay relay = new Relay(new SourceSettings("tcp:c,tcp:d", ConnectionSettings.DEFAULT));
        assertEquals(Map.of("a.db", InFile.ANY, "relay:e:", InFile.ANY, "relay:f", InFile.ANY, "b", relay), configuration.databases());
    }

    @Test
    void followingAnotherServerIsPartOfTheConfiguration() {
        assertEquals(SyncSettings.NONE, read("--active").configuration().sync());
        SyncSettings backup = read("--sync-from=tcp:a", "--sync-exclude-tables=c:d,a:b c:d").configuration().sync();
        assertEquals("tcp:a", backup.source());
        assertEquals("c:d,a:b", backup.excludedTables().toString());
        assertTrue(backup.backup());
        assertFalse(read("--sync-from=tcp:a", "--active").configuration().sync().backup());
        assertError("Can't parse excluded table: x", "--sync-exclude-tables=a:b,x");
        assertError("Can't parse excluded table: :x", "--sync-exclude-tables=:x");
    }

    @Test
    void aConfigurationFileSaysAllOrNothing() {
        environment.put("OVS_DBDIR", "/d");
        ServerSettings settings = read("--config-file=c.json");
        assertEquals(Path.of("/d/c.json"), settings.configurationFile().path());
        assertEquals(Configuration.EMPTY, settings.configuration());
        assertError("--config-file is mutually exclusive with --remote", "--config-file=c", "--remote=punix:x");
        for (String option : List.of("--sync-from=x", "--sync-exclude-tables=a:b", "--active")) {
            assertError("--config-file is mutually exclusive with --sync-from, --sync-exclude-tables and --active", "--config-file=c", option);
        }
        assertError("Databases should be specified in a config file", "--config-file=c", "a.db");
    }

    @Test
    void otherHostsAreAnsweredOverTlsOnly() {
        assertNull(read().http());
        assertEquals(new HttpSettings(new InetSocketAddress("127.0.0.1", 9641), null, Set.of()), read("--http=9641").http());
        assertTrue(read("--http=[::1]:9641").http().isLocal());
        assertError("--http=0.0.0.0:1: a non-loopback address uses TLS, which needs --private-key, --certificate and --ca-cert", "--http=0.0.0.0:1");
        assertFalse(read("--http=[::]:1", "-pk", "-cc", "-Ca").http().isLocal());
        assertError("--http=here:1: \"here\" is not an IP address", "--http=here:1");
        assertError("--http=::1: an IPv6 address must be in square brackets", "--http=::1");
        assertError("--http=65536: \"65536\" is not a valid port number", "--http=65536");
        assertError("--http-token=t: requires --http", "--http-token=t");
        assertError("--http-token=/nonexistent: not a readable file", "--http=1", "--http-token=/nonexistent");
    }

    @Test
    void wrongValuesAreNamed() {
        assertError("processing \"foo\": no destination, level, or module \"foo\"", "-vfoo");
        assertError("processing \"PATTERN:x:y\": unknown destination \"x\"", "--verbose=PATTERN:x:y");
        assertError("unsupported syslog method 'foo'", "--syslog-method=foo");
        assertError("--durability=x: must be \"always\" (sync every write to disk) or \"peer\" (sync if the transaction requests it, as Open vSwitch does)",
                "--durability=x");
        environment.put("OVS_SYSLOG_METHOD", "bar");
        assertError("unsupported syslog method 'bar'");
    }

    private void assertError(String text, String... words) {
        assertEquals(text, assertThrows(FatalException.class, () -> read(words)).getMessage());
    }

    @Test
    void optionsAboutOtherServersAreReadTogether(@TempDir Path directory) throws IOException {
        assertEquals(FailoverSettings.DEFAULT, read().failover());
        assertEquals(new CommitPolicy.Async(7), read("--commit-policy=async", "--maximum-lag=7").failover().policy());
        assertEquals(new CommitPolicy.SyncStrict(2), read("--commit-policy=sync-strict:2").failover().policy());
        assertTrue(read("--failover=external").configuration().sync().backup());
        assertFalse(read("--sync-from=tcp:h:1", "--active").configuration().sync().backup());
        assertTrue(read("--sync-from=tcp:192.0.2.1:6641", "--remote=ptcp:6641:192.0.2.1").configuration().sync().backup());
        assertTrue(read("--sync-from=tcp:h:1", "--replica").configuration().sync().replica());

        String secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef0123456789abcdef").toString();
        String members = "a=10.0.0.1:7000,b=[fd00::2]:7000,w=10.0.0.3:7000";
        FailoverSettings voting = read("--group=" + members, "--group-secret=" + secret, "--server-name=b", "--failover=vote", "--sync-from=group",
                "--remote=pssl:6641", "--remote=punix:x").failover();
        assertEquals(FailoverMode.VOTE, voting.mode());
        assertEquals("b", voting.group().name());
        assertEquals(3, voting.group().members().size());
        assertEquals(Set.of("a", "b", "w"), voting.voters());
        assertNull(voting.remote());
        assertEquals("tcp:x:1", read("--group=" + members, "--group-secret=" + secret, "--server-name=a", "--group-remote=tcp:x:1").failover().remote());
    }

    @Test
    void aVoterKeepsNewStateBesideItsDatabaseAndOldStateWhereItIs(@TempDir Path temporary) throws IOException {
        Path directory = temporary.toRealPath();
        environment.put("OVS_DBDIR", directory.resolve("etc").toString());
        String secret = "--group-secret=" + Files.writeString(directory.resolve("secret"), "0123456789abcdef0123456789abcdef");
        Function<String, Path> votes = database ->
                read("--group=a=h:1000,b=h:2000,w=h:3000", secret, "--server-name=a", "--failover=vote", database).failover().voteDirectory();
        String database = directory.resolve("lib/nb.db").toString();
        Path beside = directory.resolve("lib/a.vote");
        Path old = directory.resolve("etc/a.vote");
        Path file = Files.writeString(directory.resolve("configuration"), "{\"remotes\":null,\"databases\":{\"" + database + "\":null}}");
        assertEquals(beside, votes.apply(database));
        assertEquals(beside, votes.apply("--config-file=" + file));
        assertEquals(old, votes.apply("--no-dbs"));

        Files.setLastModifiedTime(Files.createFile(Files.createDirectories(old).resolve("member")), FileTime.fromMillis(1_000));
        assertEquals(old, votes.apply(database));
        Files.createDirectories(beside);
        assertEquals(old, votes.apply(database));
        Files.createFile(beside.resolve("member"));
        assertEquals(beside, votes.apply(database), "the voter has joined there later");
    }

    @Test
    void whatIsWrongWithThemIsSaidInOneLine(@TempDir Path directory) throws IOException {
        String secret = "--group-secret=" + Files.writeString(directory.resolve("secret"), "0123456789abcdef0123456789abcdef");
        String three = "--group=a=h:1000,b=h:2000,c=h:3000";
        assertWrong("--commit-policy=often: must be \"async\"", "--commit-policy=often");
        assertWrong("--commit-policy=sync:0: must be", "--commit-policy=sync:0");
        assertWrong("--commit-policy=async:1: must be", "--commit-policy=async:1");
        assertWrong("--maximum-lag=5: requires --commit-policy=async", "--maximum-lag=5");
        assertWrong("--maximum-lag=none: must be a number of records", "--maximum-lag=none", "--commit-policy=async");
        assertWrong("--failover=luck: must be \"manual\", \"external\" or \"vote\"", "--failover=luck");
        assertWrong("--failover=vote: requires --group", "--failover=vote");
        assertWrong("--active is mutually exclusive with --failover=external", "--active", "--failover=external");
        assertWrong("--replica: requires --sync-from", "--replica");
        assertWrong("--replica is mutually exclusive with --active", "--replica", "--active", "--sync-from=tcp:h:1");
        assertWrong("--sync-from=group: requires --group", "--sync-from=group");
        assertWrong("--sync-from=unix:x: Self replicating is not allowed: that is this server's own --remote=punix:x",
                "--sync-from=unix:x", "--remote=punix:x");
        assertWrong("--sync-from=tcp:127.0.0.1:6641: Self replicating is not allowed: that is this server's own --remote",
                "--sync-from=tcp:127.0.0.1:6641", "--remote=ptcp:6641");
        assertWrong("--server-name=a b: ", "--server-name=a b");
        assertWrong("--group=a=h:1: requires --server-name", "--group=a=h:1");
        assertWrong("--group=a=h:1: requires --group-secret", "--group=a=h:1", "--server-name=a");
        assertWrong("--group-secret=/no/where: not a readable file", "--group=a=h:1", "--server-name=a", "--group-secret=/no/where");
        assertWrong("--group=a=h:1: this server, b, is not among the members", "--group=a=h:1", "--server-name=b", secret);
        assertWrong("--group=a=h:1,a=h:2: member a is listed twice", "--group=a=h:1,a=h:2", "--server-name=a", secret);
        assertWrong("--group=a: \"a\" is not NAME=HOST:PORT", "--group=a", "--server-name=a", secret);
        assertWrong("--group-remote=tcp:h:1: requires --group", "--group-remote=tcp:h:1");
        assertWrong("--group-remote=ptcp:1: must be a remote to connect to", "--group-remote=ptcp:1", three, "--server-name=a", secret);
        assertWrong("--ssl-server-certificates=a: requires TLS, which is off without --private-key", "--ssl-server-certificates=a");
        assertWrong("--ssl-server-certificates=a: requires certificate verification", "--ssl-server-certificates=a", "-pk", "-cc", "-Cnone");
        assertWrong("--ssl-admin-certificates=a: requires --ssl-server-certificates", "--ssl-admin-certificates=a", "-pk", "-cc", "-Ca");
        assertWrong("--ssl-admin-certificates=: \"\" is not a valid", "--ssl-admin-certificates=", "--ssl-server-certificates=a", "-pk", "-cc", "-Ca");
        assertWrong("--ssl-server-certificates=a,a: \"a\" is named twice", "--ssl-server-certificates=a,a", "-pk", "-cc", "-Ca");
        assertWrong("--vote-directory=d: requires --failover=vote", "--vote-directory=d");
        assertWrong("--voters=a,b,c: requires --failover=vote", "--voters=a,b,c", three, "--server-name=a", secret);
        assertWrong("--voters=a,b: --failover=vote needs 3 voters or more", "--voters=a,b", three, "--server-name=a", secret, "--failover=vote");
        assertWrong("--voters=a,b,x: \"x\" is not a member", "--voters=a,b,x", three, "--server-name=a", secret, "--failover=vote");
        assertWrong("--voters=a,b,b: \"b\" is named twice", "--voters=a,b,b", three, "--server-name=a", secret, "--failover=vote");
        assertWrong("--group=a=h:1,b=h:3: --failover=vote needs 3 voters or more", "--group=a=h:1,b=h:3", "--server-name=a", secret, "--failover=vote");
        assertWrong("--config-file is mutually exclusive with --sync-from", "--config-file=x", "--replica", "--sync-from=tcp:h:1");
    }

    private void assertWrong(String text, String... words) {
        String message = assertThrows(FatalException.class, () -> read(words)).getMessage();
        assertTrue(message.startsWith(text) && message.indexOf('\n') < 0, message);
    }
}
