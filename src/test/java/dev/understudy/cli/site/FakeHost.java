package dev.understudy.cli.site;

import dev.understudy.cli.DefaultDirectories;
import dev.understudy.cli.FatalException;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.cli.server.ServerSettings;
import dev.understudy.cli.understudy.ListenAddress;
import dev.understudy.cli.witness.WitnessSettings;
import dev.understudy.serve.health.Finding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The host nb1, with a systemd and servers that only keep track of what they are told. */
final class FakeHost implements Host {
    private static final String STATUS = """
            {"databases": [{"health": "ok", "epoch": 3, "active": "%s", "position": 7, "in_sync": ["nb1", "nb2"],
                "servers": [{"server": "nb2", "connected": true, "held": %d%s}], "findings": [%s]}]}""";
    private static final String UNRECORDED = """
            {"code": "REGISTER_PROBE", "commands": [["understudy", "promote", "--force"]]}""";

    /** The other hosts that answer, and under "unix" the local server. */
    final Map<String, Contents> others = new HashMap<>();
    /** The commands that change something. */
    final List<String> commands = new ArrayList<>();
    final Set<String> running = new HashSet<>();
    final List<String> clusterMembers = new ArrayList<>();
    final Set<String> kicked = new HashSet<>();
    /** How often the local member still lists a kicked one. */
    int staleAnswers;
    String active = "nb1";
    int partnerPosition = 7;
    /** Further members of the partner's JSON object. */
    String partnerEpoch = epoch(3, "nb1");
    boolean isUnrecorded;
    int drainRefusals;
    Runnable afterStop = () -> { };

    private final Set<String> enabled = new HashSet<>();
    private final DefaultDirectories directories;

    FakeHost(DefaultDirectories directories) {
        this.directories = directories;
    }

    static String epoch(int number, String active) {
        return ", \"known_epoch\": " + number + ", \"known_active\": \"" + active + "\"";
    }

    @Override
    public List<String> run(String... command) {
        String unit = command[command.length - 1].replace("understudy@", "");
        if (!command[0].equals("systemctl") || command[1].startsWith("is-") && !enabled.contains(unit)) {
            throw new FatalException("failed");
        } else if (command[1].startsWith("is-")) {
            return List.of();
        }
        commands.add(command[1] + " " + unit);
        switch (command[1]) {
            case "enable" -> enabled.add(unit);
            case "restart" -> running.add(unit);
            case "disable" -> enabled.remove(unit);
            default -> afterStop.run();
        }
        running.removeIf(name -> name.equals(unit) && command[1].matches("stop|disable"));
        return List.of();
    }

    @Override
    public List<String> control(String target, String command, String... arguments) {
        if (command.equals("understudy/status")) {
            return List.of(STATUS.formatted(active, partnerPosition, partnerEpoch, isUnrecorded ? UNRECORDED : ""));
        } else if (command.equals("cluster/status")) {
            if (!kicked.isEmpty() && staleAnswers-- <= 0) {
                clusterMembers.removeAll(kicked);
            }
            return clusterMembers.stream().map(address -> "    12ab (12ab at " + address + ") (self)").toList();
        } else if (command.equals("cluster/kick") && !kicked.add(arguments[1])) {
            throw new FatalException("unknown server");
        } else if (command.equals("understudy/drain") && drainRefusals-- > 0) {
            throw new FatalException("cannot drain");
        }
        isUnrecorded &= !command.equals("understudy/promote");
        commands.add((command + " " + String.join(" ", arguments)).strip());
        return List.of();
    }

    @Override
    public boolean isRunning(String instance) {
        return running.contains(instance);
    }

    @Override
    public Set<String> resolve(String name) {
        return name.matches("nb\\d|w1") ? Set.of(name) : Set.of();
    }

    @Override
    public boolean isOwn(String address) {
        return address.equals("nb1");
    }

    @Override
    public String unreachable(ListenAddress place) {
        return others.containsKey(place.host()) ? "" : "Connection refused";
    }

    @Override
    public Contents contents(String remote, String database, Map<String, Path> tlsFiles) {
        return others.getOrDefault(remote.startsWith("unix:") ? "unix" : remote.split(":", -1)[1], Contents.OTHER);
    }

    @Override
    public List<Finding> tryStart(Instance instance, ServiceAccount account, long process) {
        if (instance.kind().equals(Instance.WITNESS)) {
            WitnessSettings.read(instance.name(), directories, instance.arguments());
        } else {
            ServerSettings.read(instance.name(), directories, instance.arguments());
        }
        return List.of();
    }

    @Override
    public void pause(Duration time) {
        // Nothing here takes time.
    }
}
