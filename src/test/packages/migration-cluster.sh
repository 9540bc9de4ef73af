# shellcheck shell=sh
# OVN's southbound database moves from a running cluster of Open vSwitch's to instances and back, under ovn-northd, ovn-controller and a writer.
dpkg -i /packages/understudy_*.deb
export OVS_RUNDIR=/run/theirs OVN_RUNDIR=/run/theirs
mkdir /run/theirs
cd /run/theirs || exit
schema=/usr/share/ovn/ovn-sb.ovsschema
south=tcp:127.0.0.1:6601,tcp:127.0.0.1:6602,tcp:127.0.0.1:6603
ours() { env -u OVS_RUNDIR understudy "$@"; }
serve() { ovsdb-server "$1.db" --remote="punix:/run/theirs/$1.sock" --unixctl="$1.ctl" --pidfile="$1.pid" --detach --no-chdir -vconsole:off; }
north() { ovn-nbctl --timeout=60 --db=unix:/run/theirs/nb.sock "$@"; }

# usage: their_cluster NAME PORTS
their_cluster() {
    ovsdb-tool --election-timer=5000 create-cluster "${1}1.db" "$schema" "tcp:127.0.0.1:${2}1"
    for i in 1 2 3; do
        [ $i = 1 ] || ovsdb-tool join-cluster "$1$i.db" OVN_Southbound "tcp:127.0.0.1:$2$i" "tcp:127.0.0.1:${2}1"
        serve "$1$i"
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
        [ -z "$(comm -23 acknowledged there)" ]
    done
    awk 'NR > 1 && $2 - last > most { most = $2 - last } { last = $2 } END { print NR " writes, longest pause " most " s" }' ledger
}

their_cluster old 661
for i in 1 2 3; do ovs-appctl -t /run/theirs/old$i.ctl ovsdb-server/add-remote ptcp:660$i; done
ovsdb-tool create nb.db /usr/share/ovn/ovn-nb.ovsschema && serve nb
ovsdb-tool create db.db /usr/share/openvswitch/vswitch.ovsschema && serve db
ovs-vsctl --no-wait init -- set Open_vSwitch . external-ids:system-id=hv1 "external-ids:ovn-remote=\"$south\"" external-ids:ovn-encap-type=geneve \
    external-ids:ovn-encap-ip=127.0.0.1 -- add-br br-int -- set bridge br-int datapath-type=dummy
ovs-vswitchd --enable-dummy --disable-system --pidfile --detach -vconsole:off
ovn-northd --ovnnb-db=unix:/run/theirs/nb.sock --ovnsb-db="$south" --detach -vconsole:off
ovn-controller --detach -vconsole:off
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
for i in 1 2 3; do ours migrate sb$i --back-to=/run/theirs/back$i.ctl; done
if systemctl is-active understudy@sb1; then exit 1; fi
ovsdb-client list-dbs unix:/run/theirs/old1.sock
check back
