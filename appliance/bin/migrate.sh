#!/bin/sh
# Takes over the database of one of Open vSwitch's servers, running or not, and gives it back. 'understudy migrate' calls this; docs/migration.md has the whole story.
set -eu
# The server, which runs as its own user, reads what is written here.
umask 022

usage="usage: understudy migrate NAME --from=FILE
       understudy migrate NAME --control=SOCKET
       understudy migrate NAME --back-to=FILE
  NAME              the instance of Understudy that gets the database; it is made when there is none
  --from=FILE       the file of a server that does not run, standalone or clustered; it is copied
  --control=SOCKET  the control socket of a standalone server that runs: its database is followed, then writers are turned away there for a moment, and the
                    instance takes over with everything, on the same TCP ports and unix sockets
  --back-to=FILE    stop the instance and write its database to FILE, for Open vSwitch's server
A cluster needs no migration if you can stop all members and swap the programs. Otherwise it moves to an empty cluster that runs on the same hosts.
Begin on the host that leads Open vSwitch's, then do the same on the others:
  --control=SOCKET  from the member of Open vSwitch's that has this control socket, to the member NAME
  --back-to=SOCKET  from the member NAME, to that of Open vSwitch's"

# How long the instance may take to have a first copy.
follow_limit_seconds=600

program="understudy migrate"
die() {
    echo "$program: $1" >&2
    exit 1
}

name='' from='' control='' back=''
for argument; do
    value=${argument#*=}
    case $argument in
        --from=*) from=$value ;;
        --control=*) control=$value ;;
        --back-to=*) back=$value ;;
        -h | --help) echo "$usage" && exit 0 ;;
        -*) die "unknown option '$argument'; use --help for help" ;;
        *) [ -z "$name" ] || die "one name is enough, and '$argument' is a second" && name=$argument ;;
    esac
done
case $name in '' | *[!a-zA-Z0-9_.-]* | .*) die "'$name' is no name for an instance; use --help for help" ;; esac
case "${from:+1}${control:+1}${back:+1}" in 1) ;; *) die "one of --from, --control and --back-to is wanted; use --help for help" ;; esac

[ "$(id -u)" = 0 ] || die "this takes root"

bin=${0%/*}
configuration=/etc/understudy/$name.conf
database=/var/lib/understudy/$name.db
ours=unix:/run/understudy/$name.sock
links=/etc/tmpfiles.d/understudy-$name.conf
owner_drop_in=/etc/systemd/system/understudy@$name.service.d/socket-owner.conf
# shellcheck source=tls-options.sh
. "$bin/tls-options.sh"
# shellcheck source=migrate-access.sh
. "$bin/migrate-access.sh"

remote_options() {
    for remote in $remotes; do case $remote in punix:*) ;; *) echo "--remote=$remote" ;; esac; done
}

# Clients on this machine go on finding the sockets where they were, also after it has started anew.
link_sockets() {
    for remote in $remotes; do
        socket=${remote#punix:}
        [ "$socket" = "$remote" ] || echo "L+ $(readlink -f "${socket%/*}")/${socket##*/} - - - - ${ours#unix:}"
    done >> "$links"
    keep_socket_owner
    systemd-tmpfiles --create "$links"
}

forget_sockets() {
    rm -f "$links" "$owner_drop_in"
}

if "$bin/ovsdb-tool" db-is-clustered "$database" 2> /dev/null; then
    # shellcheck source=migrate-cluster.sh
    . "$bin/migrate-cluster.sh"
    if [ -n "$control" ]; then
        move_cluster "$control" "${control%/*}" "$name" /run/understudy
        link_sockets
        remote_options >> "$configuration"
        echo "understudy@$name serves $served. Stop and mask the service of the other server (systemctl mask --now UNIT), and continue on the next host."
        exit
    elif [ -S "$back" ]; then
        move_cluster "$name" /run/understudy "$back" "${back%/*}"
        [ ! -e "$links" ] || while read -r _ socket _; do rm -f "$socket" && new ovsdb-server/add-remote "punix:$socket"; done < "$links"
        forget_sockets
        systemctl disable --now "understudy@$name"
        echo "understudy@$name is stopped, and the server at $back serves $served. Go on with the next host. From its next start on it needs:"
        remote_options
        echo "Running clients reject this cluster as stale until they restart. For OVN: ovn-appctl -t DAEMON sb-cluster-state-reset (or nb-...)" >&2
        exit
    fi
fi

if [ -n "$back" ]; then
    [ ! -e "$back" ] || die "$back is there already: put it elsewhere first"
    [ -d "$(dirname "$back")" ] || die "there is no directory for $back"
    [ -e "$database" ] || die "there is no instance $name: $database is missing"
    if systemctl is-active --quiet "understudy@$name"; then
        trap 'rm -f "$back"; systemctl start "understudy@$name"; echo "$program: nothing was changed; the instance goes on" >&2' EXIT
        trap 'exit 1' HUP INT TERM
    fi
    systemctl stop "understudy@$name"
    "$bin/ovsdb-tool" compact "$database" "$back"
    trap - EXIT HUP INT TERM
    systemctl disable "understudy@$name"
    forget_sockets
    echo "understudy@$name is stopped; $back is for Open vSwitch's server to serve. $database stays."
    exit
fi

if [ -e "$configuration" ] || [ -e "$database" ]; then die "there is an instance $name already: choose another name"; fi

# The server runs as its own user.
adopt() {
    chown understudy:understudy "$database"
    rm -f "/var/lib/understudy/.$name.db.~lock~"
}

if [ -n "$from" ]; then
    [ -r "$from" ] || die "--from=$from: no such file"
    trap 'rm -f "$database" "/var/lib/understudy/.$name.db.~lock~"' EXIT
    trap 'exit 1' HUP INT TERM
    if "$bin/ovsdb-tool" db-is-clustered "$from" 2> /dev/null; then
        "$bin/ovsdb-tool" cluster-to-standalone "$database" "$from"
    else
        "$bin/ovsdb-tool" compact "$from" "$database"
    fi
    adopt
    echo "# Instance $name, from $from. One option of ovsdb-server(1) a line, without quotes." > "$configuration"
    trap - EXIT HUP INT TERM
    echo "$database has what is in $from. Add '--remote=ptcp:PORT' to $configuration, then: systemctl enable --now understudy@$name"
    exit
fi

theirs() {
    "$bin/ovs-appctl" -T 30 -t "$control" "$@"
}
served=$(theirs ovsdb-server/list-dbs | grep -v '^_Server$') || die "$control: no server of databases answers there"
[ "$(echo "$served" | wc -l)" = 1 ] || die "the server has several databases ($(echo "$served" | tr '\n' ' ')): move each to a server of its own first"
! theirs cluster/status "$served" > /dev/null 2>&1 || die "$served is a cluster: see /usr/share/doc/understudy/migration-cluster.md"
remotes=$(theirs ovsdb-server/list-remotes)
note_socket_owner
door=${control%/*}/understudy-$name.sock

# A door of our own, which stays open when the others are closed.
theirs ovsdb-server/add-remote "punix:$door"
restore() {
    for remote in $remotes; do theirs ovsdb-server/add-remote "$remote" > /dev/null 2>&1 || true; done
    theirs ovsdb-server/remove-remote "punix:$door" || true
    systemctl stop "understudy@$name" || true
    rm -f "$configuration" "$database" "$database.understudy" "/var/lib/understudy/.$name.db.~lock~"
    echo "$program: nothing was changed; the other server goes on" >&2
}
trap 'restore' EXIT
trap 'exit 1' HUP INT TERM
chgrp understudy "$door"
chmod g+rw "$door"

schema=$(mktemp)
"$bin/ovsdb-client" get-schema "unix:$door" "$served" > "$schema"
"$bin/ovsdb-tool" create "$database" "$schema"
rm -f "$schema"
adopt
{
    echo "# Instance $name, which took the place of the server at $control. One option of ovsdb-server(1) a line, without quotes."
    remote_options
} > "$configuration"
adopt_tls "$control" "unix:$door"
echo "--sync-from=unix:$door" >> "$configuration"
echo "following the server at $control"
systemctl start "understudy@$name"
mine() {
    OVS_RUNDIR=/run/understudy "$bin/ovs-appctl" -T 30 -t "$name" "$@"
}
deadline=$(($(date +%s) + follow_limit_seconds))
until mine ovsdb-server/sync-status | grep -q replicating; do
    [ "$(date +%s)" -lt "$deadline" ] || die "the instance does not get the database; /var/log/understudy/$name.log says why"
    sleep 0.2
done

# From here until the end nobody can write: it takes as long as two dumps of the database.
for remote in $remotes; do theirs ovsdb-server/remove-remote "$remote"; done
contents() {
    bash -o pipefail -c '"$@" | sort | sha1sum' bash "$bin/ovsdb-client" --timeout=60 dump "$1" "$served" || die "cannot read the database at $1"
}
tries=0
while :; do
    original=$(contents "unix:$door")
    copy=$(contents "$ours")
    [ "$original" != "$copy" ] || break
    tries=$((tries + 1))
    [ "$tries" -lt 20 ] || die "the two copies do not become equal"
    sleep 0.2
done
mine ovsdb-server/disconnect-active-ovsdb-server
mine ovsdb-server/set-active-ovsdb-server ''
trap - EXIT HUP INT TERM
sed -i '/^--sync-from=/d' "$configuration"
systemctl enable --quiet "understudy@$name"

link_sockets
theirs ovsdb-server/remove-remote "punix:$door"
cat << END
understudy@$name serves $served, with everything that was acknowledged.
The other server runs on without clients, and must not come back at the next boot. Stop and mask its service: systemctl mask --now UNIT
Disabling it is not enough, because another unit, such as ovn-central, may start it.
To go back:  understudy migrate $name --back-to=FILE, and have it serve that file.
END
