# shellcheck shell=sh
# The Debian package serves OVN over TLS, set up as in docs/install.md and docs/operate.md. OVN's daemons keep working through a restart and a kill.
WAIT_LIMIT_SECONDS=120
trap '[ $? = 0 ] || { set +e; journalctl --no-pager -n 40; tail -n 30 /var/log/understudy/*.log /var/log/openvswitch/ovn-*.log; ps -e; }' EXIT
if command -v java; then exit 1; fi

# Without the package lists, which apt would spend seconds reading. The machine has no network anyway.
rm -rf /var/lib/apt/lists/*
apt-get install -y /packages/understudy_*.deb

cd /etc/understudy || exit
ovs-pki --force init
for name in central hv1; do ovs-pki -u req+sign $name; done
cp /var/lib/openvswitch/pki/switchca/cacert.pem .
chown understudy central-privkey.pem
# usage: with_keys NAME COMMAND...
with_keys() {
    name=$1
    shift
    "$@" --private-key="$PWD/$name-privkey.pem" --certificate="$PWD/$name-cert.pem" --ca-cert="$PWD/cacert.pem"
}

with_keys central understudy setup ovn-nb --schema=/usr/share/ovn/ovn-nb.ovsschema --listen=6641
with_keys central understudy setup ovn-sb --schema=/usr/share/ovn/ovn-sb.ovsschema --listen=6642
systemctl enable --now understudy@ovn-nb understudy@ovn-sb
north=ssl:127.0.0.1:6641 south=ssl:127.0.0.1:6642
# Only the daemons use TLS, because they retry. The tools give up when a handshake is slow, as the first one is on a busy machine.
nbctl() { ovn-nbctl --db=unix:/run/understudy/ovn-nb.sock --timeout=$WAIT_LIMIT_SECONDS "$@"; }
sbctl() { ovn-sbctl --db=unix:/run/understudy/ovn-sb.sock --timeout=$WAIT_LIMIT_SECONDS "$@"; }
vsctl() { ovs-vsctl --timeout=$WAIT_LIMIT_SECONDS "$@"; }
nbctl init
nbctl ls-add switch

# Nothing restarts these daemons. The dummy datapath needs no kernel module.
daemon() { "$@" --detach --pidfile --log-file -vconsole:off; }
mkdir -p /run/openvswitch /run/ovn /var/log/openvswitch
ovsdb-tool create /run/openvswitch/conf.db
daemon ovsdb-server /run/openvswitch/conf.db --remote=punix:/run/openvswitch/db.sock
vsctl --no-wait init -- set Open_vSwitch . external-ids:system-id=hv1 external-ids:ovn-remote=$south \
    external-ids:ovn-encap-type=geneve external-ids:ovn-encap-ip=127.0.0.1 -- add-br br-int -- set Bridge br-int datapath-type=dummy fail-mode=secure
daemon ovs-vswitchd --enable-dummy --disable-system
with_keys central daemon ovn-northd --ovnnb-db=$north --ovnsb-db=$south
# ovn-controller 23.03 can crash if it connects before ovn-northd has filled the southbound database.
nbctl --wait=sb sync
with_keys hv1 daemon ovn-controller

# Adds port number $1. It comes up only after both daemons have read from and written to the servers.
bind_port() {
    nbctl lsp-add switch "port$1" -- lsp-set-addresses "port$1" "02:00:00:00:00:0$1 10.0.0.$1"
    vsctl add-port br-int "port$1" -- set Interface "port$1" type=dummy "external-ids:iface-id=port$1"
    nbctl wait-until Logical_Switch_Port "port$1" up=true
    nbctl --wait=hv sync
    for port in $(seq "$1"); do
        [ "$(sbctl get Port_Binding "port$port" chassis)" = "$(sbctl get Chassis hv1 _uuid)" ]
        ovs-ofctl dump-flows br-int | grep "dl_dst=02:00:00:00:00:0$port"
    done
}

bind_port 1
binding=$(sbctl get Port_Binding port1 _uuid)

systemctl restart understudy@ovn-nb understudy@ovn-sb
bind_port 2

systemctl kill --kill-who=main --signal=KILL understudy@ovn-nb understudy@ovn-sb
for unit in understudy@ovn-nb understudy@ovn-sb; do
    timeout $WAIT_LIMIT_SECONDS sh -c "until systemctl show -P NRestarts $unit | grep -qx 1 && systemctl -q is-active $unit; do sleep 0.5; done"
done
bind_port 3
# ovn-northd would refill a southbound database that had lost its rows, but with new UUIDs.
[ "$(sbctl get Port_Binding port1 _uuid)" = "$binding" ]

for instance in ovn-nb ovn-sb; do
    process=$(systemctl show -P MainPID understudy@$instance)
    [ "$(stat -c %U "/proc/$process")" = understudy ]
    readlink "/proc/$process/exe" | grep '/usr/lib/understudy/runtime/bin/java$'
    # The JVM silently ignores a class archive that does not match its options.
    grep -m 1 '/usr/lib/understudy/server\.jsa' "/proc/$process/maps"
done
understudy status -t ovn-sb | grep '^database OVN_Southbound'
