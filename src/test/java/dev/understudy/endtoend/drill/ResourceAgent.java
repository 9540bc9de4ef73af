package dev.understudy.endtoend.drill;

import dev.understudy.support.pair.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The resource agent, called as Pacemaker calls it. What Pacemaker decides is decided here, by the same rule: when no server is active, the best is promoted. A
 * file that all share has the place of the cluster's configuration.
 */
final class ResourceAgent implements Way {
    private static final String AGENT = "../../ocf/understudy";
    private static final String SECRET = "0123456789abcdef0123456789abcdef";
    private static final String REGISTER = """
            #!/bin/sh
            exec 9>> "$0.lock"
            flock 9
            while read -r what database value; do
                present=0
                [ ! -e "$0.$database" ] || read -r present < "$0.$database"
                if [ "$what" = propose ] && [ "${value%% *}" = $((${present%% *} + 1)) ]; then
                    echo "$value" > "$0.$database"
                    present=$value
                fi
                echo "$database $present"
            done
            """;

    private final int groupPort = Ports.free();

    @Override
    public String sentence() {
        return "a pair, by the resource agent";
    }

    @Override
    public Set<Act> acts() {
        // A server that is killed is started again by the agent itself, and by nobody else.
        return EnumSet.of(Act.BEGIN, Act.BEGIN_IN_VERSIONS, Act.BEGIN_WITH_CKSUMS, Act.STOP_BACKUP, Act.CUT_BACKUP, Act.START_AGAIN, Act.STOP_ACTIVE,
                Act.CUT_ACTIVE, Act.START_FORMER, Act.RESTART_BACKUP, Act.RESTART_ACTIVE, Act.RESTART_ALL, Act.BLACKOUT, Act.SWITCH_OVER, Act.EXCHANGE_BACKUP,
                Act.EXCHANGE_ACTIVE, Act.CONVERT, Act.COMPACT, Act.COMPACT_FILE, Act.FILL_BACKUP, Act.WIPE_BACKUP, Act.AGE_BACKUP, Act.RESTORE_BACKUP,
                Act.PAUSE_BACKUP);
    }

    @Override
    public boolean takesOver() {
        return true;
    }

    private static Path register(Site site) {
        return site.machines().getFirst().configuration().resolve("register");
    }

    @Override
    public void prepare(Site site) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(register(site), REGISTER), PosixFilePermissions.fromString("rwxr-xr-x"));
        for (Machine machine : site.machines()) {
            Files.writeString(machine.configuration().resolve("secret"), SECRET);
        }
    }

    private void call(Machine machine, Site site, String action) throws IOException {
        List<String> words = new ArrayList<>(List.of("OCF_ROOT=/usr/lib/ocf", "OCF_RESOURCE_INSTANCE=server", "HA_RSCTMP=" + machine.run(),
                "HA_LOGFILE=" + machine.run().resolve("agent.log"), "OCF_RESKEY_CRM_meta_on_node=" + machine.name(),
                "OCF_RESKEY_databases=" + database(machine), "OCF_RESKEY_schemas=" + Book.SCHEMA,
                "OCF_RESKEY_remotes=" + machine.listener(),
                "OCF_RESKEY_members=" + site.machines().stream().map(each -> each.name() + "=" + each.host()).collect(Collectors.joining(" ")),
                "OCF_RESKEY_group_port=" + groupPort, "OCF_RESKEY_group_secret=" + machine.configuration().resolve("secret"),
                "OCF_RESKEY_log_file=" + machine.logDirectory().resolve("server.log"),
                "OCF_RESKEY_options=--register-program=" + register(site) + " " + machine.http()));
        words.add(machine.programs().resolve(AGENT).normalize().toString());
        words.add(action);
        machine.command(words);
    }

    @Override
    public Path database(Machine machine) {
        return machine.data().resolve("nb.db");
    }

    private static String state(String file) {
        return "understudy-server/" + file;
    }

    @Override
    public ProcessHandle start(Machine machine, Site site) throws IOException {
        call(machine, site, "start");
        return machine.process(state("pid"));
    }

    @Override
    public void stop(Machine machine, Site site) throws IOException {
        call(machine, site, "stop");
        machine.awaitEnd();
    }

    @Override
    public void kill(Machine machine) throws IOException {
        // It would start the server again.
        machine.process(state("supervisor")).destroyForcibly();
        machine.kill();
    }

    @Override
    public void promote(Machine machine, Site site) throws IOException {
        call(machine, site, "promote");
    }

    @Override
    public void switchOver(Machine machine, Site site) throws IOException {
        call(machine, site, "demote");
        call(site.partner(machine), site, "promote");
    }

    @Override
    public void tend(Site site) throws IOException {
        for (Machine machine : site.running()) {
            // ROLE ACTIVE [SERVER]...
            List<String> ranking = List.of(site.control(machine, "understudy/ranking").strip().split(" "));
            if (ranking.getFirst().equals("active") || !ranking.get(1).equals("-")) {
                return;
            }
            if (ranking.size() > 2 && ranking.get(2).equals(machine.name())) {
                promote(machine, site);
                return;
            }
        }
    }

    @Override
    public String target(Machine machine) {
        return machine.run().resolve(state("control")).toString();
    }
}
