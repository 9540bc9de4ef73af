# shellcheck shell=sh
# The release's tarball serves OVN through a failover, without root and from a directory with a space in its name.
# shellcheck source=lib/failover.sh
. /packages/lib/failover.sh
owner=nobody run=/tmp/data home='/tmp/my programs'
as_user() {
    setpriv --reuid=$owner --regid=nogroup --clear-groups env UNDERSTUDY_CONFDIR=$run OVS_DBDIR=$run OVS_RUNDIR=$run OVS_LOGDIR=$run "$@"
}
understudy() { as_user "$home/bin/understudy" "$@"; }
start() { as_user "$home/bin/instance.sh" "$1" & }
crash() { kill -KILL "$(cat "$run/$1.pid")"; }

as_user mkdir $run "$home"
as_user tar -C "$home" --strip-components=1 -xf /packages/release/understudy-*.tar.gz
for file in LICENSE NOTICE doc/install.md man/man8/understudy.8.gz; do [ -s "$home/$file" ]; done

# The programs print no warning without class archives, and run by a relative path.
[ "$(set +x && understudy tool schema-name /packages/theatre.ovsschema 2>&1)" = Theatre ]
(cd "$home/bin" && as_user ./understudy --version)

as_user "$home/link-classes"
serve_ovn
grep -m 1 -F "$home/server.jsa" "/proc/$(cat $run/nb1.pid)/maps"
fail_over
