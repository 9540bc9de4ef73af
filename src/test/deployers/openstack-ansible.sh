# shellcheck shell=bash disable=SC2046 # Options are split at blanks.
# OpenStack-Ansible: each run deletes the database directory unless the file is clustered, and finds the leader in the status.
# shellcheck source=hosts.sh
. "${0%/*}/hosts.sh"

deploy() {
    on "$1" true
    if ! ovsdb-tool db-is-clustered "$(file "$1")"; then
        ctl "$1" stop_nb_ovsdb
        rm -r "h$1/db"
    fi
    ctl "$1" $(member_options "$@") start_nb_ovsdb
}

# The package starts a standalone server.
ctl 1 start_nb_ovsdb
deploy 1
for host in 2 3; do deploy $host 1; done
settle 1 2 3
add 1 installed
cluster=$(ovsdb-tool db-cid "$(file 1)")

# Later runs meet members that are running, compacted, stopped, or killed in the middle of a write.
control 1 ovsdb-server/compact
deploy 1
ctl 2 stop_nb_ovsdb
deploy 2 1
kill -KILL $(ps -o ppid= "$(pid 3)")
end 3 KILL
printf 'OVSDB CLUSTER 300 0123456789012345678901234567890123456789\n{"term":' >> "$(file 3)"
new_schema
deploy 3 1
settle 1 2 3
eventually current_leader 1 2 3
for host in 1 2 3; do
    [ "$(ovsdb-tool db-cid "$(file $host)")" = "$cluster" ]
    eventually is_upgraded $host
    holds $host installed
done
