# shellcheck shell=sh
# Serves each of OVN's databases from a pair with a witness. The instances are nb1, nb2, sb1 and sb2, and the witnesses nb3 and sb3.
# shellcheck source-path=SCRIPTDIR/lib source=ovn.sh
. /packages/lib/ovn.sh
export OVN_NB_DB=tcp:127.0.0.1:6611,tcp:127.0.0.1:6612 OVN_SB_DB=tcp:127.0.0.1:6621,tcp:127.0.0.1:6622
INSTANCES='nb1 nb2 nb3 sb1 sb2 sb3'
with_keys() { shift && "$@"; }

# A test without systemd redefines these.
owner=understudy run=/run/understudy
start() { systemctl start --no-block "understudy@$1"; }
crash() { systemctl kill --kill-who=main --signal=KILL "understudy@$1" && systemctl stop "understudy@$1"; }

await() {
    deadline=$(($(date +%s) + WAIT_LIMIT_SECONDS))
    until "$@"; do
        [ "$(date +%s)" -lt $deadline ]
        sleep 1
    done
}

# Sets active to the active server of the database $1, nb or sb.
find_active() {
    for active in "${1}1" "${1}2"; do
        if ovsdb-client --timeout=5 dump "unix:$run/$active.sock" _Server Database leader name | grep '^true  *OVN_'; then return; fi
    done
    return 1
}

in_sync() { find_active "$1" && understudy status -t "$active" | grep '1 backup in sync'; }

# usage: set_up_group DATABASE DIGIT-FOR-PORTS
set_up_group() {
    group=${1}1=127.0.0.1:7${2}10,${1}2=127.0.0.1:7${2}20,${1}3=127.0.0.1:7${2}30
    for number in 1 2; do
        understudy setup "$1$number" --server-name="$1$number" --group="$group" --group-secret=/etc/group.secret \
            --schema="/usr/share/ovn/ovn-$1.ovsschema" --listen="66$2$number"
    done
    understudy setup "${1}3" --server-name="${1}3" --group="$group" --group-secret=/etc/group.secret --witness
}

serve_ovn() {
    (umask 077 && openssl rand -hex 32 > /etc/group.secret)
    chown $owner /etc/group.secret
    set_up_group nb 1
    set_up_group sb 2
    for instance in $INSTANCES; do start "$instance"; done
    for database in nb sb; do await in_sync $database; done
    start_ovn $OVN_NB_DB $OVN_SB_DB
    bind_port 1
    binding=$(sbctl get Port_Binding port1 _uuid)
}

# Kills both active servers and leaves them down. OVN must keep its port, and bind another.
fail_over() {
    for database in nb sb; do
        await in_sync $database
        killed=$active
        [ "$(stat -c %U "/proc/$(cat "$run/$killed.pid")")" = $owner ]
        crash "$killed"
        await find_active $database
        [ "$active" != "$killed" ]
    done
    bind_port 2
    # ovn-northd would refill a southbound database that had lost its rows, but with new UUIDs.
    [ "$(sbctl get Port_Binding port1 _uuid)" = "$binding" ]
}
