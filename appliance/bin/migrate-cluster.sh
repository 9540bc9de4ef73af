# shellcheck shell=sh disable=SC2154 # migrate.sh, which sources this, has set what it uses.
# Moves a database and its clients from one cluster to another on the same hosts; either may be Open vSwitch's. docs/migration-cluster.md has the steps.
#
# The first host does all that could lose a write, and alone: it removes the other members from the old cluster, so that only its own server can acknowledge
# anything there. The other hosts only move their remotes.

# How long the old cluster may take to remove its other members.
kick_limit_seconds=30

old() {
    OVS_RUNDIR=/run/understudy "$bin/ovs-appctl" -T 30 -t "$old_control" "$@"
}

new() {
    OVS_RUNDIR=/run/understudy "$bin/ovs-appctl" -T 30 -t "$new_control" "$@"
}

# Removes a remote or a database from the old server. If its TLS options name a database that is gone, it does so but may still report an error.
# usage: take_away remote|db NAME
take_away() {
    ! refusal=$(old "ovsdb-server/remove-$1" "$2" 2>&1) || return 0
    left=$(old "ovsdb-server/list-$1s") || die "$refusal"
    ! echo "$left" | grep -x -F -e "$2" > /dev/null || die "$refusal"
}

# usage: leads old|new
leads() {
    "$1" cluster/status "$served" | grep -q -x 'Role: leader'
}

# Does one operation to each table of the new cluster; fails when one does.
on_each_table() {
    tables=$("$bin/ovsdb-client" --timeout=60 --format=csv --no-headings list-tables "unix:$new_door" "$served") || die "the new cluster does not answer"
    operations=$(echo "$tables" | sed "s/.*/,{\"table\":\"&\",\"where\":[],$1}/")
    answer=$("$bin/ovsdb-client" --timeout=60 transact "unix:$new_door" "[\"$served\"$operations]") || die "the new cluster does not answer"
    case $answer in *'"error"'*) return 1 ;; esac
}

is_empty() {
    on_each_table '"op":"wait","timeout":0,"columns":["_uuid"],"until":"==","rows":[]'
}

kick_others() {
    deadline=$(($(date +%s) + kick_limit_seconds))
    while :; do
        status=$(old cluster/status "$served")
        other=$(echo "$status" | sed -n '/(self)/!s/^    .* at \([^)]*\)).*/\1/p' | head -n 1)
        # Who is still being removed could come back, unless that is committed.
        [ -n "$other" ] || [ "$(echo "$status" | grep -c -x -E 'Role: leader|Entries not yet (committed|applied): 0')" != 3 ] || return 0
        [ "$(date +%s)" -lt "$deadline" ] || die "the old cluster does not remove its other members"
        [ -z "$other" ] || old cluster/kick "$served" "$other" > /dev/null 2>&1 || true
        sleep 0.1
    done
}

close_doors() {
    old ovsdb-server/remove-remote "punix:$old_door" 2> /dev/null || true
    new ovsdb-server/remove-remote "punix:$new_door" 2> /dev/null || true
    rm -rf "$pipes"
}

give_back() {
    set +e
    for remote in $remotes; do old ovsdb-server/add-remote "$remote"; done
    exec 5>&-
    wait
    (on_each_table '"op":"delete"') || echo "$program: the new cluster has an outdated copy: make it anew" >&2
    close_doors
    echo "$program: the old cluster goes on with all that it has acknowledged. Members that its cluster/status does not list have to join it anew" >&2
}

# Makes sure that the new server can take the old one's TLS clients. An instance reads its options only at the start.
# usage: prepare_tls REMOTE       REMOTE has the database
prepare_tls() {
    if [ "$old_control" = "$name" ]; then
        require_tls "$new_control" "$1"
        return
    fi
    adopt_tls "$old_control" "$1"
    [ -n "$added" ] || return 0
    systemctl restart "understudy@$name"
    new ovsdb-server/add-remote "punix:$new_door"
    "$bin/ovsdb-client" --timeout=60 wait "unix:$new_door" "$served" connected
}

# Copies the database, and ends the old cluster. Writers wait from here until the new server has the remotes.
move_database() {
    [ "$old_control" = "$name" ] && own=old peer=new || own=new peer=old
    leads "$peer" || die "begin on the host that leads Open vSwitch's cluster"
    is_empty || die "the new cluster is not empty. If the database has moved already, stop and mask the old server"
    listening=$(new ovsdb-server/list-remotes)
    ! echo "$listening" | grep -v '^punix:' || die "the new cluster must have no clients yet: take these remotes away, on each host"
    old ovsdb-server/add-remote "punix:$old_door"
    prepare_tls "unix:$old_door"
    # Removing the old leader would cost an election timeout, and clients that want the new one can reach only this host at first.
    leads "$own" || "$own" cluster/failure-test force-election > /dev/null
    mkfifo "$pipes/in" "$pipes/out"
    "$bin/understudy" mirror "unix:$old_door" "unix:$new_door" "$served" < "$pipes/in" > "$pipes/out" &
    mirror=$!
    exec 5> "$pipes/in" 6< "$pipes/out"
    trap give_back EXIT
    read -r _ <&6 || die "the database could not be copied"
    echo "the new cluster follows the old one"
    { leads old && leads new; } || die "this host does not lead both clusters: try again"
    kick_others
    for remote in $remotes; do take_away remote "$remote"; done
    exec 5>&-
    wait "$mirror" || die "the last writes could not be copied"
    trap 'close_doors; echo "$program: the database has moved, but not all of these remotes:" $remotes >&2' EXIT
    take_away db "$served"
}

# Sets served and remotes. UNIX sockets are left to the caller.
# usage: move_cluster OLD_CONTROL OLD_DIRECTORY NEW_CONTROL NEW_DIRECTORY       each server may make sockets in its directory
move_cluster() {
    old_control=$1 old_door=$2/$name.migrate-from new_control=$3 new_door=$4/$name.migrate-to
    served=$(new ovsdb-server/list-dbs | grep -v '^_Server$') || die "the new server does not run: $new_control"
    databases=$(old ovsdb-server/list-dbs) || die "the old server does not run: $old_control"
    ! echo "$databases" | grep -v -x -e _Server -e "$served" || die "the old server has other databases than $served"
    remotes=$(old ovsdb-server/list-remotes)
    remotes=$(echo "$remotes" | sed '/[.]migrate-from$/d')
    note_socket_owner
    pipes=$(mktemp -d)
    trap close_doors EXIT
    trap 'exit 1' HUP INT TERM
    new ovsdb-server/add-remote "punix:$new_door"
    if [ "$databases" != _Server ]; then
        move_database
    else
        ! is_empty || die "the database has not moved yet: do that on the host that leads Open vSwitch's cluster"
        prepare_tls "unix:$new_door"
        for remote in $remotes; do take_away remote "$remote"; done
    fi
    for remote in $remotes; do case $remote in punix:*) ;; *) new ovsdb-server/add-remote "$remote" ;; esac; done
    trap close_doors EXIT
}
