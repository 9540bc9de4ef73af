#!/bin/bash
# What a container runs; docs/containers.md says more.
#
# usage: container.sh serve SCHEMA [OPTION]...   makes the database when there is none, and becomes its server, with these options of ovsdb-server(1)
#        container.sh probe livez|readyz|primary   asks that server; the exit status is the answer
#
# In the environment:
#   UNDERSTUDY_PORT        for clients (6641); they need TLS when the options name a --private-key
#   UNDERSTUDY_HTTP_PORT   for probes and metrics, on the loopback (9641)
#   UNDERSTUDY_MEMBERS     for a cluster: the hosts of all its members, with blanks between them, in the same order everywhere
#   UNDERSTUDY_HOST        which of them this is
#   UNDERSTUDY_RAFT_PORT   where they reach each other (6643)
set -euo pipefail

answer_limit_seconds=5
bin=$(dirname "$(readlink -f "$0")")
port=${UNDERSTUDY_PORT:-6641} http_port=${UNDERSTUDY_HTTP_PORT:-9641} raft_port=${UNDERSTUDY_RAFT_PORT:-6643}
# shellcheck source=tls-options.sh
. "$bin/tls-options.sh"
read -r -a members <<< "${UNDERSTUDY_MEMBERS:-}"

# Prints a host as a connection method needs it: an IPv6 address stands in brackets.
bracketed() {
    case $1 in \[*) echo "$1" ;; *:*) echo "[$1]" ;; *) echo "$1" ;; esac
}

die() {
    echo "container.sh: $1" >&2
    exit 1
}

probe() {
    exec 3<> "/dev/tcp/127.0.0.1/$http_port"
    printf 'GET /%s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' "$1" >&3
    read -r -t "$answer_limit_seconds" _ status _ <&3
    [ "$status" = 200 ] || die "/$1 answers $status"
}

# Whether none of some hosts is in a cluster. Waits until one says that it is, or all say that they are not: a first member that has lost its volume must not
# begin a second, empty cluster while the others are away.
are_all_new() {
    question='["_Server", {"op": "select", "table": "Database", "where": [["model", "==", "clustered"]], "columns": ["cid"]}]'
    while :; do
        silent=
        for host; do
            case $("$bin/ovsdb-client" --timeout="$answer_limit_seconds" "${tls[@]}" query "$scheme:$(bracketed "$host"):$port" "$question" 2> /dev/null) in
                *00000000-0000-0000-0000-000000000000*) ;;
                *'"cid"'*) return 1 ;;
                *) silent="$silent $host" ;;
            esac
        done
        [ -n "$silent" ] || return 0
        echo "container.sh: waiting for$silent to say whether there is a cluster already" >&2
        sleep 1
    done
}

make_member() {
    others=() addresses=()
    for host in "${members[@]}"; do
        [ "$host" = "${UNDERSTUDY_HOST:-}" ] || others+=("$host") addresses+=("$scheme:$(bracketed "$host"):$raft_port")
    done
    [ "${#others[@]}" -lt "${#members[@]}" ] || die "UNDERSTUDY_HOST='${UNDERSTUDY_HOST:-}' is none of UNDERSTUDY_MEMBERS"
    address=$scheme:$(bracketed "$UNDERSTUDY_HOST"):$raft_port
    if [ "$UNDERSTUDY_HOST" = "${members[0]}" ] && are_all_new "${others[@]}"; then
        "$bin/ovsdb-tool" create-cluster "$database" "$schema" "$address"
    else
        "$bin/ovsdb-tool" join-cluster "$database" "$name" "$address" "${addresses[@]}"
    fi
}

serve() {
    schema=$1 scheme=tcp tls=() everywhere=
    shift
    while IFS= read -r option; do
        tls+=("$option")
        case $option in --private-key=* | --certificate=* | --*ca-cert=*) scheme=ssl ;; esac
    done < <(printf '%s\n' "$@" | tls_options)
    # With a global IPv6 address, listen on both families. The default is IPv4 alone.
    ! grep -q -s -E '^([^ ]+ ){3}00 ' /proc/net/if_inet6 || everywhere=':[::]'
    # Process 1 ignores the signals that it does not ask for.
    trap 'exit 143' TERM INT
    name=$("$bin/ovsdb-tool" schema-name "$schema")
    database=$OVS_DBDIR/$name.db
    if [ ! -e "$database" ]; then
        if [ "${#members[@]}" = 0 ]; then "$bin/ovsdb-tool" create "$database" "$schema"; else make_member; fi
    fi
    export UNDERSTUDY_OWN_CGROUP=${UNDERSTUDY_OWN_CGROUP-yes}
    exec "$bin/ovsdb-server" "$database" --remote="p$scheme:$port$everywhere" --remote="punix:$OVS_RUNDIR/db.sock" --http="$http_port" --pidfile \
        -vsyslog:off -vconsole:info "$@"
}

case ${1:-}:${2:+given} in
    serve:given | probe:given) "$@" ;;
    *) die "usage: container.sh serve SCHEMA [OPTION]... | container.sh probe livez|readyz|primary" ;;
esac
