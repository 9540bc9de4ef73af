package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Probes and scripts find the programs with pidof and pgrep, as a user who cannot write to the checkout. */
class ProcessNamesTest {
    private static final String AS_USER = """
            as_user() { setpriv --reuid=nobody --regid=nogroup --clear-groups "$@"; }
            """;

    @TempDir
    Path directory;

    @Test
    void aProgramHasItsNameBeforeAnyJavaCodeRuns() throws IOException {
        assertEquals("ovsdb-server\novsdb-tool\novsdb-client\novs-appctl\novsdb-tool\n", Sandbox.run(directory, AS_USER + """
                export UNDERSTUDY_JVM_OPTIONS="-XX:+UnlockDiagnosticVMOptions -XX:+PauseAtStartup -XX:PauseAtStartupFile=paused"
                find_paused() {
                    name=$1
                    shift
                    as_user "$@" --version > /dev/null &
                    await test -e paused
                    process=$(as_user pidof "$name")
                    [ "$(as_user pgrep "$name")" = "$process" ]
                    cat "/proc/$process/comm"
                    rm paused
                    wait
                }
                for program in ovsdb-server ovsdb-tool ovsdb-client ovs-appctl; do find_paused $program $program; done
                find_paused ovsdb-tool understudy tool
                """));
    }

    @Test
    void aMonitoredDaemonIsFoundAlsoAfterACrash() throws IOException {
        assertEquals("found\nfound\n", Sandbox.run(directory, AS_USER + """
                as_user ovsdb-server --no-dbs --detach --monitor --pidfile
                first=$(cat ovsdb-server.pid)
                [ "$(as_user pidof ovsdb-server)" != "$first" ] || echo found
                kill -XCPU "$first"
                is_back() { [ "$(cat ovsdb-server.pid)" != "$first" ] && /usr/bin/ovs-appctl -t ovsdb-server version; }
                await is_back
                [ "$(as_user pidof ovsdb-server)" != "$(cat ovsdb-server.pid)" ] || echo found
                """));
    }
}
