# shellcheck shell=bash disable=SC2046 # Options are split at blanks.
# What sos collects, what hotsos counts in the logs, and what the exporters parse.
# shellcheck source=hosts.sh
. "${0%/*}/hosts.sh"

ctl 1 $(member_options 1) --db-nb-create-insecure-remote=yes --db-nb-addr=127.0.0.1 start_nb_ovsdb
for host in 2 3; do ctl $host $(member_options $host 1) start_nb_ovsdb; done
settle 1 2 3
add 1 installed

# sos copies the file by its name.
holds 2 installed
cp "$(file 2)" collected.db
has installed ovsdb-tool -m show-log collected.db
ovsdb-tool cluster-to-standalone standalone.db collected.db
saved standalone.db installed

# The exporters.
for line in 'Name: OVN_Northbound' 'Cluster ID: .... \([0-9a-f-]{36}\)' 'Server ID: .... \([0-9a-f-]{36}\)' 'Address: tcp:127.0.0.1:6643' \
    'Role: (leader|follower)' 'Term: [0-9]+' 'Vote: .*' 'Election timer: 1000' 'Log: \[[0-9]+, [0-9]+\]' 'Entries not yet committed: [0-9]+' \
    'Entries not yet applied: [0-9]+' 'Connections:( (->|<-)....){4}' 'Disconnections: [0-9]+'; do
    eventually has "^$line$" status 1
done
has 'cells:[0-9]+' control 1 memory/show
has 'Event coverage' control 1 coverage/show
has 'cluster/status' control 1 list-commands
has '0100007F:19F1 0{8}:0000 0A' cat "/proc/$(pid 1)/net/tcp"
exec 3<> /dev/tcp/127.0.0.1/6641
echo '{"method":"list_dbs","params":[[]],"id":1}' >&3
read -r -d '}' -t 30 -u 3 reply
[[ $reply == *OVN_Northbound* ]]

# hotsos. A leader that ends hands over the lead.
ctl "$(leader 1 2 3)" stop_nb_ovsdb
for line in 'raft\|INFO\|received leadership transfer from [0-9a-f]{4} in term [0-9]+' 'raft\|INFO\|term [0-9]+: (.*, )?starting election' \
    'raft\|INFO\|term [0-9]+: elected leader by 2\+ of 3 servers'; do
    eventually has "^[0-9-]+T[0-9:.]+Z\|[0-9]+\|$line" cat h?/log/ovsdb-server-nb.log
done
