#!/bin/bash
# What a container runs. docs/containers.md lists the variables that it reads.
#
# usage: container.sh serve SCHEMA [OPTION]...   makes the database when there is none, and becomes its server, with these options of ovsdb-server(1)
#        container.sh probe livez|readyz|primary   asks that server; the exit status is the answer
set -euo pipefail

answer_limit_seconds=5
self=$(readlink -f "$0")
http_port=${UNDERSTUDY_HTTP_PORT:-9641}
# shellcheck source=launcher.sh
. "${self%/*}/launcher.sh"

probe() {
    exec 3<> "/dev/tcp/127.0.0.1/$http_port"
    printf 'GET /%s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' "$1" >&3
    read -r -t "$answer_limit_seconds" _ status _ <&3
    [ "$status" = 200 ] || die "probe failed: /$1 returned HTTP status $status"
}

serve() {
    # Process 1 ignores signals that it does not handle, and a shell handles them only while it waits in a builtin.
    trap 'exit 143' TERM INT
    { read -r database && read -r remote; } < <(set +eu && launch_class instance.ContainerMain "$@") || exit 1
    shift
    export UNDERSTUDY_OWN_CGROUP=${UNDERSTUDY_OWN_CGROUP-yes}
    exec "${self%/*}/ovsdb-server" "$database" --remote="$remote" --remote="punix:$OVS_RUNDIR/db.sock" --http="$http_port" --pidfile \
        -vsyslog:off -vconsole:info "$@"
}

case ${1:-}:${2:+given} in
    serve:given | probe:given) "$@" ;;
    *) die "usage: container.sh serve SCHEMA [OPTION]... | container.sh probe livez|readyz|primary" ;;
esac
