# shellcheck shell=bash disable=SC2046 # Options are split at blanks.
# OVN's own script: a standalone database becomes a cluster, which is restarted, upgraded, shrunk and turned back.
# shellcheck source=hosts.sh
. "${0%/*}/hosts.sh"

ctl 1 start_nb_ovsdb
add 1 standalone
first=$(pid 1)
ctl 1 start_nb_ovsdb
[ "$(pid 1)" = "$first" ]
ctl 1 stop_nb_ovsdb

ctl 1 $(member_options 1) start_nb_ovsdb
ovsdb-tool db-is-clustered "$(file 1)"
for host in 2 3; do ctl $host $(member_options $host 1) start_nb_ovsdb; done
settle 1 2 3
add 3 clustered

new_schema
for host in 3 2 1; do
    ctl $host stop_nb_ovsdb
    ctl $host $(member_options $host) start_nb_ovsdb
    settle 1 2 3
done
not grep Killing h?.out
for host in 1 2 3; do
    eventually is_upgraded $host
    holds $host standalone clustered
done

control 3 cluster/leave $name
settle 1 2
ovsdb-client backup "$(socket 1),$(socket 2)" $name > backup.db
for host in 1 2 3; do ctl $host stop_nb_ovsdb; done
mv backup.db "$(file 1)"
ctl 1 start_nb_ovsdb
holds 1 standalone clustered
