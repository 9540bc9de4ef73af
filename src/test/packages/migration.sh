# shellcheck shell=sh
# A database moves from a running server of Open vSwitch's to an instance, under a client that stays on its port, and back.
dpkg -i /packages/understudy_*.deb
mkdir -p /run/theirs /var/lib/theirs
schema=/packages/theatre.ovsschema
insert() { ovsdb-client --timeout=20 transact "$1" "[\"Theatre\", {\"op\": \"insert\", \"table\": \"Actor\", \"row\": {\"name\": \"$2\"}}]"; }
names() { ovsdb-client --timeout=20 --no-headings dump "$1" Theatre Actor name | sed 1d | sort | tr -d '"' | tr '\n' ' '; }
serve() {
    /usr/sbin/ovsdb-server "$1" --remote=punix:/run/theirs/db.sock --remote=ptcp:6641 --unixctl=/run/theirs/db.ctl --pidfile=/run/theirs/db.pid --detach
}

ovsdb-tool create /var/lib/theirs/db.db "$schema"
printf '[Service]\nExecStart=/usr/sbin/ovsdb-server %s\n' \
    '/var/lib/theirs/db.db --remote=punix:/run/theirs/db.sock --remote=ptcp:6641 --unixctl=/run/theirs/db.ctl' > /etc/systemd/system/theirs.service
systemctl start theirs
until insert tcp:127.0.0.1:6641 first; do sleep 0.2; done
understudy migrate theatre --control=/run/theirs/db.ctl
understudy status -t theatre | grep '^database Theatre: ok'
# The old service is stopped, and cannot return on its outdated file.
if systemctl is-active theirs || systemctl start theirs; then exit 1; fi
[ -f /etc/systemd/system/theirs.service.migrated ]
insert tcp:127.0.0.1:6641 second
[ "$(names unix:/run/theirs/db.sock)" = 'first second ' ]
systemctl restart understudy@theatre
# The old name of the socket is there again after the machine has started anew.
rm /run/theirs/db.sock
systemd-tmpfiles --create --boot
[ "$(names unix:/run/theirs/db.sock)" = 'first second ' ]

# When there is no place for the file, the instance goes on.
if understudy migrate theatre --back-to=/proc/back.db; then exit 1; fi
[ "$(names unix:/run/understudy/theatre.sock)" = 'first second ' ]
understudy migrate theatre --back-to=/var/lib/theirs/back.db
[ ! -e /etc/tmpfiles.d/understudy-theatre.conf ]
serve /var/lib/theirs/back.db
[ "$(names tcp:127.0.0.1:6641)" = 'first second ' ]
ovs-appctl -t /run/theirs/db.ctl exit

understudy migrate again --from=/var/lib/theirs/back.db
systemctl start understudy@again
[ "$(names unix:/run/understudy/again.sock)" = 'first second ' ]

# When it cannot be done, the other server goes on.
if understudy migrate again --control=/run/theirs/db.ctl; then exit 1; fi
if understudy migrate more --from=/script; then exit 1; fi
[ ! -e /var/lib/understudy/more.db ]
if understudy migrate more --control=/run/theirs/none.ctl; then exit 1; fi
[ ! -e /etc/understudy/more.conf ]

# A recorder takes its server's place, and can still undo what it recorded.
delete() { ovsdb-client --timeout=20 transact "$1" '["Theatre", {"op": "delete", "table": "Actor", "where": [["name", "==", "first"]]}]'; }
# usage: record NAME; leaves the id of a recorded deletion in the file NAME.id
record() {
    echo --follow=tcp:127.0.0.1:6641 > "/etc/understudy/$1.conf"
    systemctl start "understudy@$1"
    until understudy status --check -t "$1"; do sleep 0.2; done
    delete tcp:127.0.0.1:6641
    until understudy log -t "$1" | awk '/client unknown/ { print $3 }' | grep . > "/run/theirs/$1.id"; do sleep 0.2; done
}
serve /var/lib/theirs/back.db
record heir
# It refuses the place of a server that it has not recorded.
ovsdb-tool create /var/lib/theirs/other.db "$schema"
/usr/sbin/ovsdb-server /var/lib/theirs/other.db --remote=punix:/run/theirs/other.sock --unixctl=/run/theirs/other.ctl --detach
if understudy migrate heir --control=/run/theirs/other.ctl 2> /run/theirs/refusal; then exit 1; fi
grep 'records tcp:127.0.0.1:6641, which is not the old server' /run/theirs/refusal
ovs-appctl -t /run/theirs/other.ctl exit
understudy migrate heir --control=/run/theirs/db.ctl
ovs-appctl -t /run/theirs/db.ctl exit
understudy undo -t heir "$(cat /run/theirs/heir.id)" --yes
[ "$(names tcp:127.0.0.1:6641)" = 'first second ' ]
systemctl stop understudy@heir

# A new cluster continues the archive of the old one's recorder.
ovsdb-tool create-cluster /var/lib/theirs/cluster.db "$schema" tcp:127.0.0.1:6643
serve /var/lib/theirs/cluster.db
insert tcp:127.0.0.1:6641 first
insert tcp:127.0.0.1:6641 second
record history
understudy setup member --cluster --schema="$schema" --listen=none --address=127.0.0.1:6653
systemctl start understudy@member
ovsdb-client wait unix:/run/understudy/member.sock Theatre connected
# It refuses the history of another database with the same name.
if understudy migrate member --control=/run/theirs/db.ctl --history=/var/lib/understudy/heir.db.archive 2> /run/theirs/refusal; then exit 1; fi
grep 'the old cluster lacks its rows' /run/theirs/refusal
understudy migrate member --control=/run/theirs/db.ctl --history=/var/lib/understudy/history.db.archive
understudy undo -t member "$(cat /run/theirs/history.id)" --yes
[ "$(names tcp:127.0.0.1:6641)" = 'first second ' ]
