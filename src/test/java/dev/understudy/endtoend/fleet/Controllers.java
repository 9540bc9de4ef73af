package dev.understudy.endtoend.fleet;

import dev.understudy.support.DatabaseFile;
import dev.understudy.support.Json;
import dev.understudy.support.Program;
import dev.understudy.support.ServerKind;
import dev.understudy.support.ServerProcess;
import dev.understudy.support.pair.Servers;
import dev.understudy.support.pair.Waiting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Real ovn-controllers, each with its own switch database. They need no datapath to keep their Chassis rows up to date. */
final class Controllers implements AutoCloseable {
    static final String DATABASE = "OVN_Southbound";

    private final Path directory;
    private final List<ServerProcess> switches = new ArrayList<>();
    private final List<Program.Running> running = new ArrayList<>();

    Controllers(Path directory) {
        this.directory = directory;
    }

    static Path createDatabase(Path directory) {
        Path file = DatabaseFile.create(ServerKind.PEER, directory, "sb", DatabaseFile.SOUTHBOUND);
        String insert = Json.of("['" + DATABASE + "',{'op':'insert','table':'SB_Global','row':{}}]").toString();
        Program.of(ServerKind.PEER.tool(), "transact", file.toString(), insert).output();
        return file;
    }

    static String remotes(Servers servers) {
        return IntStream.range(0, servers.count()).mapToObj(servers::remote).collect(Collectors.joining(","));
    }

    void start(int count, String remotes) {
        for (int i = 0; i < count; i++) {
            int number = switches.size();
            String name = "hv" + number;
            ServerProcess local = ServerProcess.plan(ServerKind.PEER, directory).name(name)
                    .database(DatabaseFile.create(ServerKind.PEER, directory, name, DatabaseFile.SWITCH)).start();
            switches.add(local);
            configure(local, "system-id=" + name, "ovn-remote=\"" + remotes + "\"", "ovn-encap-type=geneve", "ovn-encap-ip=127.0.1." + (number + 1),
                    "ovn-remote-probe-interval=180000");
            running.add(Program.of(ServerKind.installed("/usr/bin/ovn-controller"), local.remote()).in(directory)
                    .environment("OVN_RUNDIR", directory.toString()).environment("OVS_RUNDIR", directory.toString())
                    .environment("OVN_SYSCONFDIR", directory.toString()).start());
        }
    }

    private static void configure(ServerProcess local, String... settings) {
        Program.of(ServerKind.installed("/usr/bin/ovs-vsctl"), "--db=" + local.remote(), "--no-wait", "init", "--", "set", "Open_vSwitch", ".")
                .with(Stream.of(settings).map(setting -> "external_ids:" + setting).toList()).output();
    }

    /** Returns when each controller has written this host name into its row. */
    void write(Servers servers, String hostname) {
        switches.forEach(local -> configure(local, "hostname=" + hostname));
        String select = "{'op':'select','table':'Chassis','where':[['hostname','==','" + hostname + "']],'columns':['name']}";
        Waiting.until("all controllers write " + hostname, () -> servers.transact(servers.leader(), select).at("/0/rows").size() == switches.size());
    }

    /** For each controller, the remotes that it has connected to, oldest first. */
    List<List<String>> connections() {
        Pattern connected = Pattern.compile("(tcp:[0-9.:]+): connected");
        return running.stream().map(controller -> connected.matcher(controller.errSoFar()).results().map(match -> match.group(1)).toList()).toList();
    }

    long countOn(String remote) {
        return connections().stream().filter(all -> all.getLast().equals(remote)).count();
    }

    @Override
    public void close() {
        running.forEach(Program.Running::close);
        switches.forEach(ServerProcess::close);
    }
}
