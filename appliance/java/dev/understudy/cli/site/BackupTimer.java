package dev.understudy.cli.site;

import dev.understudy.cli.TextFiles;
import dev.understudy.cli.instance.InstanceLines;
import java.nio.file.Path;
import java.util.List;

/** Plans the systemd timer that backs up one database's archive. */
record BackupTimer(Surroundings surroundings, String name) {
    /** Refuses the plan if the timer is enabled. A site file that says nothing about backups must not end them. */
    void requireDisabled(Plan plan) {
        if (isEnabled()) {
            plan.refuse(name, timer() + " makes backups, but the site file has no key backup; name their place there, or write 'backup: none' to stop them");
        }
    }

    private String timer() {
        return "understudy-backup@" + name + ".timer";
    }

    private boolean isEnabled() {
        return surroundings.host().succeeds("systemctl", "is-enabled", "--quiet", timer());
    }

    /** @param resource null unless Pacemaker runs the server */
    void plan(Plan plan, boolean isWanted, PacemakerResource resource) {
        Host host = surroundings.host();
        Path dropIn = surroundings.directories().instances().resolveSibling("systemd/system/understudy-backup@" + name + ".service.d/site.conf");
        List<String> old = TextFiles.read(dropIn);
        List<String> wanted = isWanted && resource != null ? ofResource(resource) : List.of();
        if (!old.equals(wanted)) {
            plan.add(name, (wanted.isEmpty() ? "remove " : "write ") + dropIn, old, wanted, () -> {
                if (wanted.isEmpty()) {
                    TextFiles.delete(dropIn);
                } else {
                    TextFiles.write(dropIn, wanted);
                }
                host.run("systemctl", "daemon-reload");
            });
        }
        String timer = timer();
        boolean isEnabled = isEnabled();
        if (isWanted && !(isEnabled && host.succeeds("systemctl", "is-active", "--quiet", timer))) {
            plan.add(name, "enable " + timer, () -> host.run("systemctl", "enable", "--now", "--quiet", timer));
        } else if (!isWanted && isEnabled) {
            plan.add(name, "disable " + timer, () -> {
                host.run("systemctl", "disable", "--now", "--quiet", timer);
                // A server that still runs would report its last backup as overdue.
                host.succeeds("understudy", "backup", "--forget", "--target=" + (resource == null ? name : resource.control()));
            });
        }
    }

    /** Pacemaker's server runs as root, and is no instance. */
    private List<String> ofResource(PacemakerResource resource) {
        return List.of(InstanceLines.MARK, "[Service]", "User=root", "Group=root", "ExecStart=",
                "ExecStart=/usr/lib/understudy/bin/understudy backup --prune --target=" + resource.control());
    }
}
