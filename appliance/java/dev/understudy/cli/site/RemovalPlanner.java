package dev.understudy.cli.site;

import dev.understudy.cli.FatalException;
import dev.understudy.cli.ProgramRunner;
import dev.understudy.cli.TextFiles;
import dev.understudy.cli.instance.Instance;
import dev.understudy.cli.instance.Instances;
import dev.understudy.cli.site.Site.Part;
import dev.understudy.cli.understudy.RemoveCommand;
import dev.understudy.cluster.file.MemberSummary;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Plans the end of servers that {@code apply} has set up. Their data stays on the disk. */
record RemovalPlanner(Surroundings surroundings, Plan plan) {
    private static final Duration LEAVE_LIMIT = Duration.ofSeconds(60);

    /** Stops the servers of databases that the site no longer has. Their files stay in place, so that undoing the edit brings them back. */
    void planDropped(List<String> kept, List<PacemakerResource> resources) {
        ownInstances().stream().filter(name -> !kept.contains(name)).forEach(this::planStop);
        resources.stream().filter(resource -> !kept.contains(resource.name())).forEach(this::planStop);
    }

    /** Takes this host out of its site, and leaves it as a new host would be. */
    void planLeave() {
        for (String name : ownInstances()) {
            Instance instance = surroundings.instances().read(name);
            if (surroundings.host().isRunning(name)) {
                planHandover(instance);
            }
            plan.add(name, "stop", () -> surroundings.host().run("systemctl", "stop", "understudy@" + name));
            planSetAside(instance);
            planStop(name);
        }
        for (PacemakerResource resource : PacemakerResource.ofThisNode(surroundings)) {
            if (resource.isRunning()) {
                plan.add(resource.name(), "drain", resource::drain);
            }
            planStop(resource);
            planSetAside(surroundings.instances().parse(resource.name(), List.of()));
        }
    }

    private List<String> ownInstances() {
        Instances instances = surroundings.instances();
        return instances.names().stream().filter(instances::isApplied).toList();
    }

    private void planHandover(Instance instance) {
        String name = instance.name();
        Path file = surroundings.database(name);
        MemberSummary member = instance.kind().equals(Instance.MEMBER) ? Instance.summary(file) : null;
        Part part = InstancePlanner.partOf(instance);
        if (member == null && (part == Part.SERVER || part == Part.RELAY)) {
            plan.add(name, "drain", () -> surroundings.drain(name));
        } else if (member != null && member.form() != MemberSummary.Form.JOINING && !member.hasLeft()) {
            String database = member.identity().header().name();
            if (InstancePlanner.clusterMembers(surroundings.host(), name, database).size() == 1) {
                plan.refuse(name, "this is the last member of its cluster; to stop it for good, run: understudy remove " + name + " --stop");
            }
            plan.add(name, "leave the cluster", () -> {
                // In a cluster of two the drain is refused, but leaving is safe.
                surroundings.host().attempt(name, "understudy/drain");
                surroundings.host().control(name, "cluster/leave", database);
                if (!surroundings.await(LEAVE_LIMIT, () -> Optional.ofNullable(Instance.summary(file)).filter(MemberSummary::hasLeft).isPresent())) {
                    throw new FatalException(name + ": has not left its cluster yet, but keeps trying; check that the other members run, then retry");
                }
            });
        }
    }

    private void planSetAside(Instance instance) {
        RemoveCommand remove = new RemoveCommand(surroundings.directories(), surroundings.instances(), new ProgramRunner());
        Path aside = SetAside.directory(surroundings, instance.name(), System.currentTimeMillis());
        if (!remove.data(instance, true).isEmpty()) {
            plan.add(instance.name(), "move its data to " + aside, () -> SetAside.move(aside, remove.data(instance, true)));
        }
    }

    private void planStop(String name) {
        Path file = surroundings.instances().description(name);
        new BackupTimer(surroundings, name).plan(plan, false, null);
        plan.add(name, "disable the service, and remove " + file, () -> {
            surroundings.host().run("systemctl", "disable", "--now", "--quiet", "understudy@" + name);
            TextFiles.delete(file);
        });
    }

    private void planStop(PacemakerResource resource) {
        new BackupTimer(surroundings, resource.name()).plan(plan, false, null);
        plan.add(resource.name(), "stop Pacemaker's resource on this node", resource::stop);
    }
}
