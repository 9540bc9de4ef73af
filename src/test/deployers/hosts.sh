# shellcheck shell=bash
# What the scripts have in common. Host N has the address 127.0.0.N, and the directories hN/db, hN/run and hN/log. They play the northbound database.
set -Eeuo pipefail
top=$PWD
name=OVN_Northbound
schema=$top/ovn-nb.ovsschema
cp /usr/share/ovn/ovn-nb.ovsschema "$schema"
wait_limit_seconds=90

# Prints the ends of the logs.
report() {
    echo "failed at line $1 of ${BASH_SOURCE[1]##*/}, called from line ${BASH_LINENO[-2]}" >&2
    tail -n 15 "$top"/h*/log/* >&2
}
trap '((BASH_SUBSHELL)) || report $LINENO' ERR

# on HOST COMMAND...: runs a command with the directories of a host.
on() {
    local home=$top/h$1
    shift
    mkdir -p "$home"/{db,run,log,etc/ovn,etc/openvswitch}
    env OV{N,S}_RUNDIR="$home/run" OV{N,S}_LOGDIR="$home/log" OV{N,S}_DBDIR="$home/db" OV{N,S}_SYSCONFDIR="$home/etc" "$@"
}

file() { echo "$top/h$1/db/ovnnb_db.db"; }
socket() { echo "unix:$top/h$1/run/ovnnb_db.sock"; }
pid() { cat "$top/h$1/run/ovnnb_db.pid"; }
ctl() { on "$1" PATH="$top/${0%/*}/cached:$PATH" SCHEMA="$schema" /usr/share/ovn/scripts/ovn-ctl --db-nb-schema="$schema" "${@:2}" >> "$top/h$1.out" 2>&1; }
control() { /usr/bin/ovs-appctl -T 30 -t "$top/h$1/run/ovnnb_db.ctl" "${@:2}"; }
status() { control "$1" cluster/status $name; }

# has TEXT COMMAND...: whether the output of a command matches a regular expression. Its exit status does not count.
has() {
    local output
    output=$("${@:2}" 2>&1) || true
    grep -Eq -e "$1" <<< "$output"
}

not() { ! "$@"; }

# Repeats a command until it succeeds.
eventually() {
    local end=$((SECONDS + wait_limit_seconds))
    until "$@" > "$top/last.out" 2>&1; do
        if ((SECONDS > end)); then
            echo "never: $*" >&2
            cat "$top/last.out" >&2
            return 1
        fi
        sleep 0.3
    done
}

is_member() { has '^Status: cluster member$' status "$1" && has '^Leader: (self|[0-9a-f]{4})$' status "$1"; }
counts() { [ "$(status "$1" | grep -c '^    [0-9a-f]\{4\} (')" = "$2" ]; }

# settle HOST...: waits until these hosts, and no others, are the cluster.
settle() {
    local host
    for host; do
        eventually is_member "$host"
        eventually counts "$host" $#
    done
}

# current_leader HOST...: prints the one that leads, and fails during an election.
current_leader() {
    local host
    for host; do
        if has '^Role: leader$' status "$host"; then
            echo "$host"
            return
        fi
    done
    return 1
}

# leader HOST...: the same, but waits for the election.
leader() { eventually current_leader "$@" && cat "$top/last.out"; }

# add HOST SWITCH: writes through a host.
add() { eventually ovn-nbctl --timeout=20 --no-leader-only --db="$(socket "$1")" --may-exist ls-add "$2"; }

# holds HOST SWITCH...: waits until a host shows these switches.
holds() {
    local switch
    for switch in "${@:2}"; do
        eventually has "\($switch\)" ovn-nbctl --timeout=20 --no-leader-only --db="$(socket "$1")" ls-list
    done
}

# saved FILE SWITCH: whether a standalone file has a switch.
saved() { has "\"$2\"" ovsdb-tool query "$1" '["'$name'",{"op":"select","table":"Logical_Switch","where":[],"columns":["name"]}]'; }

# The package brings a schema with one more column.
new_schema() {
    sed -i -e '/"cksum"/d' -e 's/"version": "[0-9.]*"/"version": "99.0.0"/' -e 's/"ephemeral": true/"ephemeral": false/' \
        -e '0,/"nb_cfg":/s//"added": {"type": "string"}, &/' "$schema"
}

is_upgraded() { has '^99\.0\.0$' /usr/bin/ovsdb-client get-schema-version "$(socket "$1")" $name; }

# query_server REMOTE COLUMN: asks _Server about the database.
query_server() {
    ovsdb-client "${@:3}" query "$1" '["_Server",{"op":"select","table":"Database","where":[["name","==","'$name'"]],"columns":["'"$2"'"]}]'
}

is_gone() { ! kill -0 "$1" 2> /dev/null; }

# end HOST [SIGNAL]: ends a server as the end of its container does.
end() {
    local process
    process=$(pid "$1")
    kill "-${2:-TERM}" "$process"
    eventually is_gone "$process"
}

# member_options HOST [THROUGH]: ovn-ctl's options for a member, which joins through another host if that is named.
member_options() {
    echo "--db-nb-cluster-local-addr=127.0.0.$1" ${2:+"--db-nb-cluster-remote-addr=127.0.0.$2"}
}
