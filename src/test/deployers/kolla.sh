# shellcheck shell=bash disable=SC2046 # Options are split at blanks.
# kolla-ansible: containers in the foreground, whose client port comes only from a Connection row. And the database of the switch.
# shellcheck source=hosts.sh
. "${0%/*}/hosts.sh"

clients() { echo "tcp:127.0.0.$1:6641"; }
is_open() { : 2> /dev/null < "/dev/tcp/127.0.0.$1/6641"; }

start() {
    on "$1" true
    (ctl "$1" $(member_options "$@") run_nb_ovsdb || true) &
    eventually control "$1" version
}

start 1
for host in 2 3; do start $host 1; done
settle 1 2 3
# The hosts share one network, so only one of them gets the port. The others keep trying.
eventually ovn-nbctl --db="$(socket 1),$(socket 2),$(socket 3)" --inactivity-probe=60000 set-connection ptcp:6641:0.0.0.0
eventually is_open 1
add 1 installed
holds 3 installed

# All were down. The lookup must not take the first that is back for a new deployment.
for host in 1 2 3; do end $host; done
start 3 1
eventually is_open 3
eventually has '"connected":false' query_server "$(clients 3)" connected
has '"leader":false' query_server "$(clients 3)" leader
start 1
start 2 1
settle 1 2 3

# A host has lost its volume.
end 2 KILL
rm -r h2/db
eventually current_leader 1 3
id=$(status 1 | sed -n 's/^ *\(....\) (.... at tcp:127.0.0.2:6643).*/\1/p')
eventually control "$(leader 1 3)" cluster/kick $name "$id"
settle 1 3
start 2 "$(leader 1 3)"
settle 1 2 3
holds 2 installed

# The upgrade restarts the first host with the new schema.
new_schema
end 1
start 1
eventually is_upgraded 2

on 4 ovsdb-server --remote="p$(socket 4)" --unixctl="$top/h4/run/ovnnb_db.ctl" --log-file "relay:$name:$(socket 1),$(socket 2),$(socket 3)" 2> /dev/null &
add 4 relayed
holds 3 relayed

on 5 ovsdb-tool create "$top/h5/db/conf.db"
has '^no$' on 5 ovsdb-tool needs-conversion "$top/h5/db/conf.db"
on 5 ovsdb-tool convert "$top/h5/db/conf.db"
on 5 ovsdb-server "$top/h5/db/conf.db" --remote="punix:$top/h5/run/db.sock" --pidfile --log-file 2> /dev/null &
eventually has '^Open_vSwitch$' on 5 ovsdb-client list-dbs
switch=$(cat h5/run/ovsdb-server.pid)
on 5 ovs-appctl -t "$top/h5/run/ovsdb-server.$switch.ctl" exit
eventually is_gone "$switch"
