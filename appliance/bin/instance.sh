#!/bin/sh
# Becomes the server, or the witness, that a file in /etc/understudy describes. systemd starts it, and so may any other supervisor or a person.
#
# usage: instance.sh [--jsvc] NAME [OPTION]...
#        instance.sh --reload NAME     has a running one open its log file anew, and read the file of its --config-file
#        instance.sh --show NAME       prints what it is (server, member or witness) and with which arguments it is started, each in a line
#
# With --jsvc, which takes root, a server is given to jsvc(1): it runs in the background as the user "understudy" and may have ports below 1024. To end it:
# jsvc -stop -pidfile /run/understudy-jsvc/NAME.pid dev.understudy.cli.server.ServerDaemon
#
# In /etc/understudy/NAME.conf each line is one option of ovsdb-server(1), or one database, as a command line has it. A line that begins with -J is for
# the JVM: -J-Xmx4g. The line "witness" makes it an understudy-witness(8), whose options the others are then; the line "member" says that its database is one
# of a cluster. What is not said there: the database is /var/lib/understudy/NAME.db, its socket /run/understudy/NAME.sock.
case $0 in */*) self=$0 ;; *) self=./$0 ;; esac
[ ! -h "$self" ] || self=$(readlink -f "$self")
. "${self%/*}/launcher.sh"

mode=run
case ${1:-} in --jsvc | --reload | --show) mode=${1#--} && shift ;; esac
[ $# -ge 1 ] || die "missing instance name; usage: instance.sh [--jsvc] NAME [OPTION]..."
name=$1
shift
export OVS_RUNDIR="${OVS_RUNDIR:-/run/understudy}" OVS_LOGDIR="${OVS_LOGDIR:-/var/log/understudy}" OVS_DBDIR="${OVS_DBDIR:-/var/lib/understudy}"

case $mode in reload | show) launch_class instance.InstanceMain "$mode" "$name" "$@" ;; esac
if [ "$mode" = jsvc ]; then
    # The server's user owns the usual directories, and could replace a file there with a link or with other contents. Root's files go beside them.
    root_run=${OVS_RUNDIR%/}-jsvc root_log=${OVS_LOGDIR%/}-jsvc
    install -d -m 755 "$root_run" "$root_log" || exit
fi
kind='' jvm_options=''
# It prints the commands that set these two and the arguments. If it crashes, the JVM writes its report to OVS_LOGDIR.
commands=$([ "$mode" != jsvc ] || OVS_LOGDIR=$root_log; launch_class instance.InstanceMain "$mode" "$name" "$@") || exit
eval "$commands"
UNDERSTUDY_JVM_OPTIONS="${UNDERSTUDY_JVM_OPTIONS:-} $jvm_options"

# The program is called like the instance, and so are its pidfile, its log file and its control socket: 'understudy status -t NAME' finds it.
# shellcheck disable=SC2034 # launcher.sh reads it.
program=$name
rm -f "$OVS_RUNDIR/$name".[0-9]*.ctl
# Its log is the file; the journal, or whoever else reads its standard error, is told of what needs somebody.
set -- -vsyslog:off -vconsole:warn --pidfile --log-file "$@"
[ "$kind" != witness ] || launch witness "$@"
[ "$mode" = jsvc ] || launch server "$@"

find_java
find_jar
limit_heap
export LC_ALL=C.UTF-8
install -d -o understudy -g understudy "$OVS_RUNDIR"
# jsvc refuses options that begin with two dashes, and hands on this one. Split at blanks on purpose.
# shellcheck disable=SC2086
(umask 022 && printf '%s\n' "-XX:OnOutOfMemoryError='$bin/out-of-memory.sh %p'" $server ${UNDERSTUDY_JVM_OPTIONS:-} > "$root_run/$name.options") || exit
exec "$(command -v jsvc || die "jsvc is not installed")" -home "${java%/bin/java}" -user understudy -procname "$name" -pidfile "$root_run/$name.pid" -errfile "$root_log/$name.err" -wait 60 \
    -XX:VMOptionsFile="$root_run/$name.options" -Djava.library.path="$build/lib/META-INF/native" -Dunderstudy.program="$name" -cp "$jar" \
    dev.understudy.cli.server.ServerDaemon "$@"
