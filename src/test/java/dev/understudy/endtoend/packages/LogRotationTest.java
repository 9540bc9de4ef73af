package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Our ovs-appctl has logs reopened under MemoryDenyWriteExecute, which logrotate's service sets and under which no JVM starts. */
class LogRotationTest {
    /** Refuses mmap(2) of writable and executable memory, as systemd's filter does. Unlike PR_SET_MDWE, this works on every kernel. */
    private static final String CONFINED = """
            gcc -o confined -x c - << 'END'
            #include <errno.h>
            #include <linux/filter.h>
            #include <linux/seccomp.h>
            #include <stddef.h>
            #include <sys/mman.h>
            #include <sys/prctl.h>
            #include <sys/syscall.h>
            #include <unistd.h>
            int main(int argc, char **argv) {
                struct sock_filter rules[] = {
                    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
                    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_mmap, 0, 4),
                    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args[2])),
                    BPF_STMT(BPF_ALU | BPF_AND | BPF_K, PROT_WRITE | PROT_EXEC),
                    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PROT_WRITE | PROT_EXEC, 0, 1),
                    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM),
                    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
                struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
                return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) ? 126 : execvp(argv[1], argv + 1);
            }
            END
            if ./confined ovs-appctl --version > /dev/null; then exit 1; fi
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"understudy, /run/checkout/appliance/package/logrotate/understudy", "ovn, /etc/logrotate.d/ovn-common",
        "openvswitch, /etc/logrotate.d/openvswitch-switch"})
    void theLogsOfBothServersAreReopened(String name, String configuration) throws IOException {
        assertEquals("/var/log/" + name + "/ours.log\n/var/log/" + name + "/theirs.log\n", Sandbox.run(directory, CONFINED + """
                mount -t tmpfs -o mode=755 logs /var/log
                export OVS_RUNDIR=/run/NAME OVS_LOGDIR=/var/log/NAME
                mkdir $OVS_RUNDIR $OVS_LOGDIR
                serve() { "$1" --no-dbs --detach --pidfile="$2.pid" --log-file="$OVS_LOGDIR/$2.log"; }
                ln -s /run/checkout/appliance/bin/ovsdb-server ours
                ln -s /usr/sbin/ovsdb-server theirs
                for server in ours theirs; do serve ./$server $server; done
                # The socket of a daemon that was killed.
                /usr/sbin/ovsdb-server --no-dbs --detach --pidfile=dead.pid
                kill -KILL "$(cat $OVS_RUNDIR/dead.pid)"
                sed 's,/usr/lib/understudy,/run/checkout/appliance,; /su understudy/d' CONFIGURATION > rotate.conf
                chmod 644 rotate.conf
                env -u OVS_RUNDIR -u OVS_LOGDIR ./confined logrotate --force --state=/dev/null rotate.conf
                for server in ours theirs; do readlink "/proc/$(cat $OVS_RUNDIR/$server.pid)"/fd/* | grep '^/var/log'; done
                """.replace("NAME", name).replace("CONFIGURATION", configuration)));
    }

    @Test
    void failuresHaveTheUsualExitStatus() throws IOException {
        assertEquals("1\n1\n2\n142\n", Sandbox.run(directory, CONFINED + """
                reopen() { ./confined ovs-appctl "$@" vlog/reopen || echo $?; }
                reopen -t nobody
                reopen --target=/run/nobody.ctl
                /usr/sbin/ovsdb-server --no-dbs --detach --pidfile
                reopen -tovsdb-server
                kill -STOP "$(cat ovsdb-server.pid)"
                reopen --timeout 1 -t ovsdb-server
                """));
    }
}
