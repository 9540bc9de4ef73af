# shellcheck shell=sh
# The Debian package serves OVN over TLS, set up as in docs/install.md and docs/operate.md. OVN's daemons keep working through a restart and a kill.
# shellcheck source=lib/ovn.sh
. /packages/lib/ovn.sh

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
# Only the daemons use TLS, because they retry. The tools give up when a handshake is slow, as the first one is on a busy machine.
export OVN_NB_DB=unix:/run/understudy/ovn-nb.sock OVN_SB_DB=unix:/run/understudy/ovn-sb.sock
start_ovn ssl:127.0.0.1:6641 ssl:127.0.0.1:6642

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
