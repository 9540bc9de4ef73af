# shellcheck shell=sh
# After a live migration clients keep their access: over TLS, and through a socket as the old server's user. A migration that cannot ensure this changes nothing.
dpkg -i /packages/understudy_*.deb
adduser --system --group --quiet --no-create-home ovn
install -d -o ovn -g ovn /run/theirs
cd /run/theirs || exit
as_ovn() { runuser -u ovn -- "$@"; }
check_access() {
    until ovsdb-client --timeout=20 -p key.pem -c cert.pem -C cert.pem list-dbs ssl:127.0.0.1:6641; do sleep 0.2; done
    as_ovn ovsdb-client --timeout=20 list-dbs unix:/run/theirs/db.sock
}

as_ovn openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=theatre -keyout key.pem -out cert.pem 2> /dev/null
as_ovn ovsdb-tool create db.db /packages/theatre.ovsschema
as_ovn ovsdb-tool transact db.db '["Theatre", {"op": "insert", "table": "Actor", "row": {"name": "cert.pem"}}]'
# It loads the relative TLS files from here, and then moves to "/".
as_ovn env OVS_RUNDIR=/run/theirs ovsdb-server db.db --remote=punix:db.sock --remote=pssl:6641 --unixctl=/run/theirs/db.ctl --detach \
    --private-key key.pem -c /run/theirs/cert.pem --ca-cert=db:Theatre,Actor,name

mv key.pem moved.pem
understudy migrate theatre --control=/run/theirs/db.ctl 2>&1 | grep 'there is no /run/theirs/key.pem'
mv moved.pem key.pem
understudy migrate theatre --control=/run/theirs/db.ctl 2>&1 | grep 'cannot read /run/theirs/key.pem'
[ ! -e /etc/understudy/theatre.conf ]
check_access
chgrp understudy key.pem && chmod 640 key.pem
understudy migrate theatre --control=/run/theirs/db.ctl 2>&1 | grep 'relative name cert.pem'
ovsdb-client transact unix:/run/theirs/db.sock '["Theatre", {"op": "update", "table": "Actor", "where": [], "row": {"name": "/run/theirs/cert.pem"}}]'

# Two dumps that fail are not two equal databases.
client=/usr/lib/understudy/bin/ovsdb-client
cp -p $client /tmp/client
sed -i '1a case " $* " in *" dump "*" Theatre ") exit 1 ;; esac' $client
understudy migrate theatre --control=/run/theirs/db.ctl 2>&1 | grep 'cannot read the database'
mv /tmp/client $client
check_access

(cd / && understudy migrate theatre --control=/run/theirs/db.ctl)
ovs-appctl -t /run/theirs/db.ctl exit
check_access
systemctl restart understudy@theatre
check_access
if runuser -u nobody -- ovsdb-client --timeout=20 list-dbs unix:/run/theirs/db.sock; then exit 1; fi
