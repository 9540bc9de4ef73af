package dev.understudy.endtoend.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.understudy.support.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The script that a container runs, from the checkout. {@link ContainerIT} runs the image. */
@Tag("long")
class ContainerScriptTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"--private-key KEY --certificate CERT --ca-cert CA", "-p KEY -cCERT -C CA", "--priv=KEY --cert CERT --ca=CA"})
    void everyFormOfTheTlsOptionsMakesThePortSpeakTls(String options) throws IOException {
        Certificates.make(directory);
        assertEquals("pssl:6641\nTheatre\n_Server\n", Sandbox.run(directory, """
                container.sh serve $schema OPTIONS > server.log 2>&1 &
                await container.sh probe readyz
                /usr/bin/ovs-appctl -t ovsdb-server ovsdb-server/list-remotes | grep :6641
                /usr/bin/ovsdb-client -p client-key.pem -c client-cert.pem -C CA list-dbs ssl:127.0.0.1:6641
                """.replace("OPTIONS", options).replace("KEY", "server-key.pem").replace("CERT", "server-cert.pem").replace("CA", "authority-cert.pem")));
    }

    /** The members are given by name, as in the StatefulSet, or by address, as with hostNetwork. */
    @ParameterizedTest
    @ValueSource(strings = {"db-1 db-2", "2001:db8::1 2001:db8::2"})
    void aClusterFormsWithIpv6Alone(String members) throws IOException {
        assertEquals("Theatre\n_Server\n", Sandbox.run(directory, """
                printf '%s\\n' '127.0.0.1 localhost' '2001:db8::1 db-1' '2001:db8::2 db-2' > hosts
                mount --bind hosts /etc/hosts
                ip link add switch up type bridge
                ip address add 2001:db8::ff/64 dev switch nodad
                export UNDERSTUDY_MEMBERS='MEMBER_HOSTS'
                n=0
                for host in $UNDERSTUDY_MEMBERS; do
                    n=$((n + 1))
                    ip netns add pod$n
                    ip link add pod$n up master switch type veth peer name eth0 netns pod$n
                    ip -n pod$n address add 2001:db8::$n/64 dev eth0 nodad
                    for link in lo eth0; do ip -n pod$n link set $link up; done
                    mkdir $n
                    OVS_DBDIR=$PWD/$n OVS_RUNDIR=$PWD/$n UNDERSTUDY_HOST=$host nsenter --net=/run/netns/pod$n container.sh serve $schema > $n.log 2>&1 &
                done
                for n in 1 2; do await nsenter --net=/run/netns/pod$n container.sh probe readyz; done
                /usr/bin/ovsdb-client list-dbs 'tcp:[2001:db8::2]:6641'
                """.replace("MEMBER_HOSTS", members)));
    }

    @Test
    void withAnIpv6AddressBothFamiliesAreServed() throws IOException {
        assertEquals("Theatre\n_Server\nTheatre\n_Server\n", Sandbox.run(directory, """
                ip address add 2001:db8::1/128 dev lo
                container.sh serve $schema > server.log 2>&1 &
                await container.sh probe readyz
                for host in 127.0.0.1 '[2001:db8::1]'; do /usr/bin/ovsdb-client list-dbs "tcp:$host:6641"; done
                """));
    }
}
