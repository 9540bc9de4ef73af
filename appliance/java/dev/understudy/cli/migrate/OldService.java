package dev.understudy.cli.migrate;

import dev.understudy.cli.FatalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The systemd service that ran the other server. After a migration it must not start again, because its file is outdated. */
final class OldService {
    /** OVN's packages serve these files, also if the server was started by hand this time. */
    private static final Map<Path, String> OVN_UNITS = Map.of(Path.of("/var/lib/ovn/ovnnb_db.db"), "ovn-ovsdb-server-nb.service",
            Path.of("/var/lib/ovn/ovnsb_db.db"), "ovn-ovsdb-server-sb.service");
    private static final Path LOCAL_UNITS = Path.of("/etc/systemd/system");

    private final Target target;
    private final List<String> units;

    private OldService(Target target, Stream<String> candidates) {
        this.target = target;
        this.units = candidates.distinct().filter(this::isOnlyTheServer).toList();
    }

    /** A mask would also keep the units that require this one from starting, such as ovs-vswitchd. */
    private boolean isOnlyTheServer(String unit) {
        List<String> properties = target.programs.ask(List.of("systemctl", "show", "--property=ExecStart,RequiredBy,BoundBy", unit));
        return properties.containsAll(List.of("RequiredBy=", "BoundBy=")) && properties.stream().anyMatch(line -> line.matches("ExecStart=.*ovsdb.*"));
    }

    static OldService of(Target target, Path file) {
        return new OldService(target, ovnUnits(file));
    }

    /** A unit that also runs other programs is left alone. */
    static OldService of(Target target, OtherProcess server) {
        return new OldService(target, Stream.concat(server.ownUnit().stream(), server.operands().flatMap(OldService::ovnUnits)));
    }

    private static Stream<String> ovnUnits(Path file) {
        return OVN_UNITS.entrySet().stream().filter(entry -> isSameFile(entry.getKey(), file)).map(Map.Entry::getValue);
    }

    private static boolean isSameFile(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException missing) {
            return false;
        }
    }

    /** A copy of a served file would lack the later writes. */
    void checkStopped() {
        units.stream().filter(unit -> target.programs.succeeds(List.of("systemctl", "is-active", "--quiet", unit))).findFirst().ifPresent(unit -> {
            throw new FatalException(unit + " still serves that file; stop it first, or migrate the running server with --control");
        });
    }

    /** Stops and masks the service. Disabling it would not do, because another unit, such as ovn-central, may start it. */
    void retire() {
        for (String unit : units) {
            Path local = LOCAL_UNITS.resolve(unit);
            target.systemctl("stop", unit);
            if (Files.exists(local, LinkOption.NOFOLLOW_LINKS)) {
                target.programs.ask(List.of("mv", "--backup=numbered", local.toString(), local + ".migrated"));
                System.out.println("Moved " + local + " to " + local + ".migrated, for the mask. To go back, unmask it and restore that name.");
            }
            target.systemctl("mask", unit);
            System.out.println("Stopped and masked " + unit + ", which would have served the outdated file.");
        }
        if (units.isEmpty()) {
            System.out.println("Found no service to mask. If something starts the old server at boot, remove it there, because its file is outdated.");
        }
    }
}
