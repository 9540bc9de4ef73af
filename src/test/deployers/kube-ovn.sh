# shellcheck shell=bash
# kube-ovn: every address in brackets, a repair and a chmod at each start, probes that parse the status, and backups from the live file.
# shellcheck source=hosts.sh
. "${0%/*}/hosts.sh"

clients() { echo "tcp:[127.0.0.$1]:6641"; }
members() { echo "tcp:[127.0.0.$1]:6643"; }

# Its own builds can also keep the server's id. Open vSwitch's cannot, so the old member is removed by hand.
repair() {
    local database id
    database=$(file "$1")
    [ -e "$database" ] || return 0
    if [ "$(ovsdb-tool db-name "$database")" != $name ]; then
        mv "$database" "$database.backup"
    elif ovsdb-tool db-is-clustered "$database" && ! ovsdb-tool check-cluster "$database"; then
        cp "$database" "$database.backup"
        id=$(ovsdb-tool db-sid "$database")
        local join=(--cid "$(ovsdb-tool db-cid "$database")" join-cluster "$database.init" "$name" "$(members "$1")" "$(members 1)")
        if ! ovsdb-tool --sid "$id" "${join[@]}"; then
            eventually control 1 cluster/kick $name "${id:0:4}"
            eventually counts 1 2
            ovsdb-tool "${join[@]}"
        fi
        mv "$database.init" "$database"
    fi
}

start() {
    local config=$top/h$1/db/ovnnb_local_config.db options=("--db-nb-cluster-local-addr=[127.0.0.$1]" "--db-nb-addr=[127.0.0.$1]")
    on "$1" true
    repair "$1"
    rm -f "$config"
    ovsdb-tool create "$config" /usr/share/openvswitch/local-config.ovsschema
    ovsdb-tool transact "$config" '["Local_Config",{"op":"insert","table":"Config","row":{"connections":["named-uuid","c"]}},
        {"op":"insert","table":"Connection","uuid-name":"c","row":{"target":"ptcp:6641:[127.0.0.'"$1"']"}}]' > /dev/null
    [ "$1" = 1 ] || options+=("--db-nb-cluster-remote-addr=[127.0.0.1]")
    ctl "$1" "${options[@]}" --db-nb-create-insecure-remote=yes --db-nb-use-remote-in-db=no start_nb_ovsdb -- \
        --remote=db:Local_Config,Config,connections "$config"
    control "$1" ovsdb-server/memory-trim-on-compaction on
    chmod 600 "h$1"/db/*
}

# ovn-ctl waits for a leader, so the members of a cluster that is down start together.
start_all() {
    local host jobs=()
    for host in 1 2 3; do
        start $host &
        jobs+=($!)
    done
    for host in "${jobs[@]}"; do wait "$host"; done
    settle 1 2 3
}

leader_probe_agrees() { [ "$(query_server "$(clients "$(current_leader 1 2 3)")" leader --timeout 20 2>&1)" = '[{"rows":[{"leader":true}]}]' ]; }

is_healthy() {
    local status
    status=$(status "$1")
    ! grep -Eq '^Status: .*(failed|joining)' <<< "$status" && ! { grep -q '^Status: disconnected' <<< "$status" && grep -q '^Role: candidate' <<< "$status"; }
}

for host in 1 2 3; do start $host; done
settle 1 2 3
add 1 installed
has '^ptcp:6641:\[127\.0\.0\.2\]$' control 2 ovsdb-server/list-remotes
has '\(.... at tcp:\[127\.0\.0\.3\]:6643\)' status 1
eventually leader_probe_agrees
for host in 1 2 3; do
    is_healthy $host
    control $host ovsdb-server/compact
done
add 2 compacted
holds 3 compacted
ovsdb-tool cluster-to-standalone backup.db "$(file 3)"
saved backup.db installed
saved backup.db compacted

# The probe finds a member that has lost its majority, at every look.
for host in 1 2; do ctl $host stop_nb_ovsdb; done
eventually not is_healthy 3
for _ in {1..20}; do
    not is_healthy 3
    sleep 0.1
done
ctl 3 stop_nb_ovsdb
start_all
add 3 restarted

# A record in the middle of a log is damaged.
holds 2 restarted
ctl 2 stop_nb_ovsdb
sed -i 's/"name":"restarted"/"name":"restartex"/' "$(file 2)"
start 2
[ -e "$(file 2).backup" ]
settle 1 2 3
holds 2 installed compacted restarted

# Restore, with a new schema.
holds 1 restarted
for host in 1 2 3; do ctl $host stop_nb_ovsdb; done
ovsdb-tool cluster-to-standalone restored.db "$(file 1)"
for host in 1 2 3; do mv "$(file $host)" "moved-$host.db"; done
ovsdb-tool cluster-to-standalone from-moved.db moved-1.db
saved from-moved.db restarted
mv restored.db "$(file 1)"
new_schema
for host in 1 2 3; do start $host; done
settle 1 2 3
eventually is_upgraded 3
holds 3 installed compacted restarted
