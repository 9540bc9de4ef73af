package dev.understudy.cli.site;

import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.ServiceAccount;
import dev.understudy.cli.understudy.ListenAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Plans one server that Pacemaker runs. The agent creates a missing database, and the register keeps an empty one from being promoted. */
record ResourcePlanner(Surroundings surroundings, Plan plan, SiteOptions options) {
    /** @param isAdmitted whether an earlier {@code apply} has let the resource run on this node */
    void plan(PacemakerResource resource, boolean isAdmitted) {
        String name = resource.name();
        Path database = surroundings.database(name);
        if (Files.exists(surroundings.instances().description(name))) {
            plan.refuse(name, "systemd runs this database here; first run on every server, the active one last: understudy remove " + name + " --stop");
            return;
        } else if (Instance.membership(database) != null) {
            plan.refuse(name, database + " belongs to a cluster, which Pacemaker cannot run; convert the site to a pair first");
            return;
        } else if (resource.exists() && !resource.isOurs()) {
            plan.refuse(name, "Pacemaker has a resource of this name that was not created from a site file; delete it first");
            return;
        }
        Map<String, String> old = resource.parameters();
        Map<String, String> wanted = options.parameters();
        boolean isRunning = isAdmitted && resource.isRunning();
        if (!isRunning || !old.equals(wanted)) {
            checkStart(isRunning);
        }
        if (!old.equals(wanted)) {
            if (isRunning) {
                planDrain(resource, old);
            }
            plan.add(name, isRunning ? "update Pacemaker's resource, and restart" : "configure Pacemaker's resource", lines(old), lines(wanted), () -> {
                resource.configure(database, wanted);
                if (isRunning) {
                    resource.awaitIdle();
                    resource.awaitRunning();
                    // Pacemaker applies some parameters without a restart.
                    surroundings.host().attempt(resource.control(), "understudy/drain", "--cancel");
                }
            });
        }
        if (!isRunning) {
            plan.add(name, "start", resource::start);
        }
    }

    private void checkStart(boolean isRunning) {
        String name = options.database().name();
        Path schema = options.site().schema(options.database());
        if (!Files.isReadable(schema)) {
            plan.refuse(name, schema + " cannot be read; copy the schema from a host with OVN, or name its directory with the key schemas");
        }
        List<String> arguments = Stream.of(List.of("--no-dbs"), options.clients(), options.common()).flatMap(List::stream).toList();
        // Any process but 0 says that the ports are taken already. The server runs as root.
        surroundings.requireStart(plan, new Instance(name, Instance.SERVER, arguments, List.of()), ServiceAccount.ofOwner(Path.of("/"), new ProgramRunner()),
                isRunning ? ProcessHandle.current().pid() : 0, List.of());
    }

    private void planDrain(PacemakerResource resource, Map<String, String> old) {
        List<String[]> members = Stream.of(old.get("members").split(" ")).map(member -> member.split("=", 2)).toList();
        members.stream().filter(member -> !options.site().servers().contains(member[0])).forEach(member ->
                surroundings.requireGone(plan, resource.name(), new ListenAddress(member[1], Integer.parseInt(old.get("group_port")))));
        surroundings.requireUp(plan, options, options.site().servers());
        // A new node cannot follow this server before the restart.
        if (members.stream().anyMatch(member -> options.otherServers().contains(member[0]))) {
            plan.add(resource.name(), "drain", resource::drain);
        }
    }

    private static List<String> lines(Map<String, String> parameters) {
        return parameters.entrySet().stream().flatMap(parameter -> parameter.getKey().equals("options") ? Stream.of(parameter.getValue().split(" "))
                : Stream.of(parameter.getKey() + "=" + parameter.getValue())).toList();
    }
}
