# shellcheck shell=sh
# OVN's southbound database moves from a running cluster of Open vSwitch's to instances and back, under ovn-northd, ovn-controller and a writer.
dpkg -i /packages/understudy_*.deb
export OVS_RUNDIR=/run/theirs OVN_RUNDIR=/run/theirs
mkdir /run/theirs
cd /run/theirs || exit
schema=/usr/share/ovn/ovn-sb.ovsschema
south=tcp:127.0.0.1:6601,tcp:127.0.0.1:6602,tcp:127.0.0.1:6603
ours() { env -u OVS_RUNDIR understudy "$@"; }
serve() {
    server=$1
    shift
    ovsdb-server "$server.db" --remote="punix:/run/theirs/$server.sock" --unixctl="$server.ctl" --pidfile="$server.pid" --detach --no-chdir -vconsole:off "$@"
}
# The TLS options are those of ovn-ctl.
serve_south() {
    serve "$1" --private-key=db:OVN_Southbound,SSL,private_key --certificate=db:OVN_Southbound,SSL,certificate --ca-cert=db:OVN_Southbound,SSL,ca_cert
}
north() { ovn-nbctl --timeout=60 --db=unix:/run/theirs/nb.sock "$@"; }

# usage: their_cluster NAME PORTS
their_cluster() {
    ovsdb-tool --election-timer=5000 create-cluster "${1}1.db" "$schema" "tcp:127.0.0.1:${2}1"
    for i in 1 2 3; do
        [ $i = 1 ] || ovsdb-tool join-cluster "$1$i.db" OVN_Southbound "tcp:127.0.0.1:$2$i" "tcp:127.0.0.1:${2}1"
        serve_south "$1$i"
        ovsdb-client wait "unix:$1$i.sock" OVN_Southbound connected
    done
}

# Every acknowledged write is on each server, and a change gets through to the hypervisor.
check() {
    cut -d ' ' -f 1 ledger | sort > acknowledged
    north --wait=hv ls-add "$1"
    for i in 1 2 3; do
        ovn-sbctl --no-leader-only --db=tcp:127.0.0.1:660$i --bare --columns=name list Chassis | sort > there
        grep -q -x hv1 there
        ovsdb-client --timeout=20 -p key.pem -c cert.pem -C cert.pem list-dbs ssl:127.0.0.1:670$i
        [ -z "$(comm -23 acknowledged there)" ]
    done
    awk 'NR > 1 && $2 - last > most { most = $2 - last } { last = $2 } END { print NR " writes, longest pause " most " s" }' ledger
}

their_cluster old 661
for i in 1 2 3; do
    for remote in ptcp:660$i pssl:670$i; do ovs-appctl -t /run/theirs/old$i.ctl ovsdb-server/add-remote "$remote"; done
done
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=south -keyout key.pem -out cert.pem 2> /dev/null
chgrp understudy key.pem && chmod 640 key.pem
ovn-sbctl --db="$south" set-ssl "$PWD/key.pem" "$PWD/cert.pem" "$PWD/cert.pem"
ovsdb-tool create nb.db /usr/share/ovn/ovn-nb.ovsschema && serve nb
ovsdb-tool create db.db /usr/share/openvswitch/vswitch.ovsschema && serve db
ovs-vsctl --no-wait init -- set Open_vSwitch . external-ids:system-id=hv1 "external-ids:ovn-remote=\"$south\"" external-ids:ovn-encap-type=geneve \
    external-ids:ovn-encap-ip=127.0.0.1 -- add-br br-int -- set bridge br-int datapath-type=dummy
ovs-vswitchd --enable-dummy --disable-system --pidfile --detach -vconsole:off
ovn-northd --ovnnb-db=unix:/run/theirs/nb.sock --ovnsb-db="$south" --pidfile --detach -vconsole:off
ovn-controller --pidfile --detach -vconsole:off
ovn-sbctl --db="$south" wait-until Chassis hv1

# The first host of the new cluster is not the leader of the old one.
for i in 2 1 3; do
    [ $i = 2 ] && begin=--cluster || begin=--join=127.0.0.1:6622
    ours setup sb$i --schema="$schema" --listen=none --address=127.0.0.1:662$i "$begin"
    systemctl start understudy@sb$i
    ovsdb-client wait unix:/run/understudy/sb$i.sock OVN_Southbound connected
done
(
    set +x
    for n in $(seq 10000); do
        ! ovn-sbctl --timeout=2 --no-leader-only --db="$south" chassis-add "c$n" vxlan "ip$n" 2> /dev/null || date "+c$n %s.%N" >> ledger
        sleep 0.1
    done
) &
until [ -s ledger ]; do sleep 0.1; done

# On the wrong host nothing happens.
if ours migrate sb2 --control=/run/theirs/old2.ctl; then exit 1; fi
# Interrupted, the old cluster goes on, and the other hosts refuse.
env -u OVS_RUNDIR understudy migrate sb1 --control=/run/theirs/old1.ctl > said &
until [ -s said ]; do sleep 0.01; done
kill $!
if wait $!; then exit 1; fi
if ours migrate sb3 --control=/run/theirs/old3.ctl; then exit 1; fi
north --wait=hv ls-add interrupted

for i in 1 2 3; do
    ours migrate sb$i --control=/run/theirs/old$i.ctl
    ovs-appctl -t /run/theirs/old$i.ctl exit
done
check moved
systemctl restart understudy@sb1
ovsdb-client wait unix:/run/theirs/old1.sock OVN_Southbound connected
check restarted

their_cluster back 663
# A server without the TLS options would lock clients out.
ovs-appctl -t /run/theirs/back3.ctl exit
while [ -e back3.pid ]; do sleep 0.1; done
serve back3
for i in 1 2; do ours migrate sb$i --back-to=/run/theirs/back$i.ctl; done
ours migrate sb3 --back-to=/run/theirs/back3.ctl 2>&1 | grep 'clients may use TLS'
ovs-appctl -t /run/theirs/back3.ctl exit
while [ -e back3.pid ]; do sleep 0.1; done
serve_south back3
ovsdb-client wait unix:back3.sock OVN_Southbound connected
ours migrate sb3 --back-to=/run/theirs/back3.ctl
if systemctl is-active understudy@sb1; then exit 1; fi
ovsdb-client list-dbs unix:/run/theirs/old1.sock
for client in ovn-northd ovn-controller; do ovn-appctl -t $client sb-cluster-state-reset; done
check back
