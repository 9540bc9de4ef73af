package dev.understudy.endtoend.packages;

import dev.understudy.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Runs a shell script with processes, mounts and a network of its own. Everything that the script starts ends with it. */
final class Sandbox {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** Any user can reach the checkout and the working directory, wherever they really are. */
    private static final String PROLOGUE = """
            mount -t tmpfs sandbox /run
            mkdir /run/checkout /run/work
            mount --bind "$0" /run/checkout
            mount --bind . /run/work
            cd /run/work
            chmod 777 .
            ip link set lo up
            export OVS_RUNDIR=$PWD OVS_LOGDIR=$PWD OVS_DBDIR=$PWD PATH=/run/checkout/appliance/bin:/usr/sbin:/usr/bin:/sbin:/bin
            schema=/run/checkout/appliance/resources/dev/understudy/sample/theatre.ovsschema
            await() { for _ in $(seq 300); do if "$@" > /dev/null 2>&1; then return; fi; sleep 0.2; done; tail ./*.log >&2 || true; "$@"; }
            """;

    private Sandbox() {
    }

    /** Returns the script's output. A command that fails ends the script and fails the test. */
    static String run(Path directory, String script) throws IOException {
        Path work = Files.createDirectories(directory);
        return Program.of("unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-euxc", PROLOGUE + script,
                Path.of("").toAbsolutePath().toString()).in(work).limit(LIMIT).output();
    }
}
