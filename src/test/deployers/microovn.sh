# shellcheck shell=bash disable=SC2046 # Options are split at blanks.
# MicroOVN: TLS between the members, an upgrade that it coordinates itself, and a backup that is the renamed file of a member that has left.
# shellcheck source=hosts.sh
. "${0%/*}/hosts.sh"

start() {
    on "$1" true
    (ctl "$1" $(member_options "$@") --db-nb-cluster-{local,remote}-proto=ssl --ovn-nb-db-ssl-key="$top/server-key.pem" --db-cluster-schema-upgrade=no \
        --ovn-nb-db-ssl-cert="$top/server-cert.pem" --ovn-nb-db-ssl-ca-cert="$top/authority-cert.pem" run_nb_ovsdb || true) &
    eventually control "$1" version
    ovsdb-client --timeout=60 wait "$(socket "$1")" $name connected
}

# leave HOST [last]
leave() {
    control "$1" cluster/leave $name || true
    [ "${2:-}" = last ] || ovsdb-client --timeout=60 wait "$(socket "$1")" $name removed
    mv "$(file "$1")" "h$1/db/ovnnb_db_backup.db"
    end "$1"
    mv "h$1/db" "h$1/backup"
    ovsdb-tool cluster-to-standalone "standalone-$1.db" "h$1/backup/ovnnb_db_backup.db"
    saved "standalone-$1.db" installed
}

start 1
for host in 2 3; do start $host 1; done
settle 1 2 3
add 2 installed
holds 3 installed
end 3
start 3 1

new_schema
ovsdb-tool compare-versions "$(ovsdb-client get-schema-version "$(socket 2)" $name)" '<' "$(ovsdb-tool schema-version "$schema")"
ovsdb-client --timeout=60 convert "$(socket 2)" "$schema"
for host in 1 3; do eventually is_upgraded $host; done
# Open vSwitch's tool cannot read past a conversion, and a member compacts sooner or later.
for host in 1 2 3; do control $host ovsdb-server/compact; done

settle 1 2 3
leave 3
settle 1 2
leave "$(leader 1 2)"
for host in 1 2; do
    if [ -e "$(file $host)" ]; then
        settle $host
        leave $host last
    fi
done
