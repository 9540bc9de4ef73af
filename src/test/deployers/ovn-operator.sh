# shellcheck shell=bash disable=SC2046 # Options are split at blanks.
# OpenStack's operator: pods with host names and a long election timer. Each restart of a pod but the first makes a new member.
# shellcheck source=hosts.sh
. "${0%/*}/hosts.sh"

# The names of the pods all lead to this network's loopback.
address() { echo "tcp:${domain:-localhost}:$((6650 + $1))"; }

start_pod() {
    local options=("--db-nb-cluster-local-addr=${domain:-localhost}" "--db-nb-cluster-local-port=$((6650 + $1))" --db-nb-election-timer=10000)
    rm -f "h$1"/run/* "h$1"/db/.ovnnb_db.db.~lock~
    [ -s "$(file "$1")" ] || rm -f "$(file "$1")"
    if [ "$1" != 1 ]; then
        options+=("--db-nb-cluster-remote-addr=${domain:-localhost}" --db-nb-cluster-remote-port=6651)
    elif [ -e "$(file 1)" ] && ovsdb-tool db-is-clustered "$(file 1)" && [ "$(ovsdb-tool db-local-address "$(file 1)")" != "$(address 1)" ]; then
        ovsdb-tool cluster-to-standalone h1/db/standalone.db "$(file 1)"
        mv h1/db/standalone.db "$(file 1)"
    fi
    (ctl "$1" "${options[@]}" run_nb_ovsdb || true) &
    eventually is_live "$1"
    eventually is_member "$1"
}

is_live() { has "\<$(pid "$1")\>" pidof ovsdb-server; }

stop_pod() {
    if [ "$1" != 1 ]; then
        control "$1" cluster/leave $name
        eventually not has '^Status:' status "$1"
        rm "$(file "$1")"
    fi
    end "$1"
}

for pod in 1 2 3; do start_pod $pod; done
settle 1 2 3
has '^Election timer: 10000$' status 3
add 2 installed

for pod in 3 2; do
    id=$(ovsdb-tool db-sid "$(file $pod)")
    stop_pod $pod
    # Nothing of the database stays behind.
    not grep -rq installed "h$pod/db"
    start_pod $pod
    [ "$(ovsdb-tool db-sid "$(file $pod)")" != "$id" ]
done
settle 1 2 3

new_schema
has '^yes$' ovsdb-client needs-conversion "$(socket 1)" "$schema"
ovsdb-client --timeout=60 convert "$(socket 1)" "$schema"
eventually is_upgraded 3
ovsdb-client monitor "$(socket 1)" $name NB_Global > /dev/null &
eventually pgrep ovsdb-client
kill $!
mkfifo slow.ovsschema
ovsdb-tool schema-name slow.ovsschema &
eventually pgrep ovsdb-tool
kill -KILL $!
eventually not pgrep 'ovsdb-(tool|client)'

ovsdb-client --no-leader-only backup "$(socket 1)" $name > backup.db
add 1 after-backup
# Scaled down to nothing; the two that leave do so together.
stop_pod 2 &
second=$!
stop_pod 3
wait $second
stop_pod 1

# The service has another name now.
domain=127.0.0.1
start_pod 1
holds 1 installed after-backup
stop_pod 1

cp backup.db "$(file 1)"
for pod in 1 2; do start_pod $pod; done
settle 1 2
holds 2 installed
not has after-backup ovn-nbctl --no-leader-only --db="$(socket 2)" ls-list
