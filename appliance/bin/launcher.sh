# shellcheck shell=sh disable=SC2154 # Who sources this has set self.
# Starts a program of Understudy on Java 25. Sourced by the launchers beside it, never run.
#
# A launcher sets self to its own path (in the checkout, not that of a symbolic link to it), and calls launch with the
# name of a program and its arguments.
#
# What the environment may say:
#   UNDERSTUDY_JAVA         the Java 25 to use: a home directory or a java executable
#   UNDERSTUDY_JVM_OPTIONS  further options for the JVM, split at blanks, after ours
#   TMPDIR                  where temporary files go
#   UNDERSTUDY_OWN_CGROUP   "yes": no other server shares this one's control group (the service and container.sh set this)
#
# What the JVM is told, as system properties:
#   understudy.program      the name in messages: the last part of $0
#   understudy.bin          the directory of the launchers
#   understudy.ready.fd     with --detach: the number of an inherited descriptor. When the daemon serves, it turns
#                           its standard input, output and error to /dev/null and then writes a newline there. Ending
#                           before that reports the exit status to whoever started it.
#
# The tools are called often, and every process that a shell starts takes about as long as a tenth of a tool's work:
# on the way to a JVM that does not detach nothing here starts one.

program=${0##*/}

die() {
    echo "$program: $1" >&2
    exit 1
}

# Is $1 the home directory of a Java 25? Reads its release file: asking the JVM itself would double
# the start-up time of a small tool.
is_java_25() {
    [ -n "$1" ] && [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 1
    while read -r line; do
        case $line in
            'JAVA_VERSION="25"' | 'JAVA_VERSION="25.'*) return 0 ;;
        esac
    done < "$1/release"
    return 1
}

# Sets java to the executable of a Java 25.
find_java() {
    if [ -n "${UNDERSTUDY_JAVA:-}" ]; then
        java_home=${UNDERSTUDY_JAVA%/bin/java}
        is_java_25 "$java_home" || die "UNDERSTUDY_JAVA=$UNDERSTUDY_JAVA is not a Java 25"
        java=$java_home/bin/java
        return
    fi
    # What is installed as a package brings its own.
    for java_home in "${self%/*}/../runtime" "${JAVA_HOME:-}" /usr/lib/jvm/*25*; do
        if is_java_25 "$java_home"; then
            java=$java_home/bin/java
            return
        fi
    done
    java=$(command -v java) && java=$(readlink -f "$java") && is_java_25 "${java%/bin/java}" && return
    die "needs Java 25, not found in JAVA_HOME, /usr/lib/jvm or PATH: install temurin-25-jdk (https://adoptium.net/installation/linux/) or set UNDERSTUDY_JAVA"
}

# Sets build to the directory of what the build made (jars, native libraries, class archives), and jar. As a package everything
# lies in one directory; in a checkout the build has a directory of its own.
find_jar() {
    case $self in
        /*) bin=${self%/*} ;;
        *) bin=$PWD/${self%/*} ;;
    esac
    bin=${bin%/.}
    build=${bin%/*}
    jar=$build/understudy.jar
    [ ! -r "$jar" ] || return 0
    build=${bin%/*/*}/target
    # Not so when a directory on the way is a symbolic link.
    [ -r "$build/understudy.jar" ] || build=$(readlink -f "$bin/../../target")
    jar=$build/understudy.jar
    [ -r "$jar" ] || die "not built yet ($jar is missing): run 'make build' in the checkout"
}

# Replaces java by a link to it that has the program's name. The kernel takes the process name and argv[0] from the link, so pgrep(1) and pidof(1) find the
# JVM from its start. The package ships the links. A checkout gets a set for each Java at its first start, if the user may write there.
name_java() {
    case $function in
        appctl) link=ovs-appctl ;;
        witness) link=understudy-witness ;;
        understudy) link=understudy ;;
        *) link=ovsdb-$function ;;
    esac
    links=$build/libexec
    if [ ! -d "$build/runtime" ]; then
        case $java in */../* | [!/]*) return ;; esac
        links=$links${java%/bin/java}
        if [ ! -h "$links/$link" ] && [ -w "$build" ]; then
            (umask 022 && mkdir -p "$links" && link_names "$java" "$links") 2> /dev/null
        fi
    fi
    # shellcheck disable=SC3013 # Every sh of Linux knows -ef.
    [ ! "$links/$link" -ef "$java" ] || java=$links/$link
}

# usage: link_names JAVA DIRECTORY
link_names() {
    for link in ovsdb-server ovsdb-tool ovsdb-client ovs-appctl understudy understudy-witness; do ln -s "$1" "$2/$link"; done
}

# Sets detaching and monitoring to yes or no: whether the arguments ask for --detach and for --monitor (or an unambiguous
# prefix of it), and not only for help or the version.
read_daemon_options() {
    detaching=no monitoring=no
    for argument in "$@"; do
        case $argument in
            --) break ;;
            --de | --det | --deta | --detac | --detach) detaching=yes ;;
            --m | --mo | --mon | --moni | --monit | --monito | --monitor) monitoring=yes ;;
            -h | -V | --h | --he | --hel | --help | --vers | --versi | --versio | --version)
                detaching=no monitoring=no
                break
                ;;
        esac
    done
}

# Starts "$@" in a session of its own, waits until it says that it is ready, and exits 0; or, when it ends
# before that, exits with its status. The child holds the only writing end of the pipe, so that its death,
# however it comes, ends the wait. Its number is the last that a shell knows: from 3 on are the sockets that systemd hands over.
detach() {
    pipe_directory=$(mktemp -d "${TMPDIR:-/tmp}/understudy.XXXXXX") || die "cannot make a temporary directory"
    mkfifo -m 600 "$pipe_directory/ready" || die "cannot make a pipe in $pipe_directory"
    # A shell makes what it starts in the background ignore SIGINT and SIGQUIT; a daemon shall die of them.
    unignore=
    env --default-signal=INT true 2> /dev/null && unignore='env --default-signal=INT,QUIT'
    # shellcheck disable=SC2086 # Several words, or none.
    setsid $unignore "$@" 9> "$pipe_directory/ready" &
    child=$!
    trap 'kill -- "-$child" 2> /dev/null; rm -rf "$pipe_directory"; exit 1' HUP INT TERM
    exec 4< "$pipe_directory/ready"
    rm -rf "$pipe_directory"
    read -r _ <&4 && exit 0
    wait "$child"
    exit $?
}

# Opens /dev/null in the place of standard streams that the caller has closed: the JVM would open its own files there.
open_standard_streams() {
    [ -e /proc/self/fd/0 ] || exec 0< /dev/null
    [ -e /proc/self/fd/1 ] || exec 1> /dev/null
    [ -e /proc/self/fd/2 ] || exec 2> /dev/null
}

# Becomes the program on a JVM with the given options, or detaches it, or has it monitored. The JVM ignores a class archive that does not fit.
# usage: start ARCHIVE MAIN_CLASS "JVM OPTIONS" ARGUMENT...
start() {
    archive=$1.jsa main_class=$2 options=$3
    shift 3
    open_standard_streams
    find_java
    find_jar
    name_java
    # The JVM would say on standard error that it has read them. What is meant for these programs has a name of its own, above.
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    # Whatever the user's language: names of files are UTF-8, and messages of the system are those that scripts know.
    export LC_ALL=C.UTF-8
    # On a large host the JVM would turn compressed pointers off, and so reject the archive. This limits the default heap to about 30 GB instead.
    case ${UNDERSTUDY_JVM_OPTIONS:-} in *-Xm[sx]* | *HeapSize* | *RAMPercentage*) pointers= ;; *) pointers=-XX:+UseCompressedOops ;; esac
    # The JVM refuses two collectors, so the user's replaces that of the tools.
    case ${UNDERSTUDY_JVM_OPTIONS:-} in
        *+UseG1GC* | *+UseParallelGC* | *+UseZGC* | *+UseShenandoahGC*) collector=-XX:-UseSerialGC ;;
        *) collector= ;;
    esac
    # Split at blanks on purpose: options of ours and of the environment, none of which holds a path.
    # shellcheck disable=SC2086
    set -- $options $pointers $collector ${UNDERSTUDY_JVM_OPTIONS:-} -Dunderstudy.program="$program" -Dunderstudy.bin="$bin" -cp "$jar" "$main_class" "$@"
    # shellcheck disable=SC3013 # Every sh of Linux knows -nt.
    if [ -d "$build/runtime" ] || [ "$build/$archive" -nt "$jar" ]; then set -- -XX:AOTCache="$build/$archive" -Xlog:aot=off,cds=off "$@"; fi
    [ "$options" != "$server" ] || set -- -XX:OnOutOfMemoryError="'$bin/out-of-memory.sh' %p" "$@"
    set -- -Djava.library.path="$build/lib/META-INF/native" -XX:ErrorFile="${OVS_LOGDIR:-/var/log/openvswitch}/$program-crash-%p.log" "$@"
    [ ! -d "${TMPDIR:-}" ] || set -- -Djava.io.tmpdir="$TMPDIR" "$@"
    [ "$detaching" = yes ] && set -- -Dunderstudy.ready.fd=9 "$@"
    set -- "$java" "$@"
    [ "$monitoring" = yes ] && set -- /bin/sh "$bin/monitor.sh" "$silent" "$@"
    [ "$detaching" = yes ] && detach "$@"
    exec "$@"
}

# docs/decisions/jvm-options.md says what each option is worth.
#
# A class archive fits only a JVM with the options that link-classes gave it.
common="--enable-native-access=ALL-UNNAMED -XX:-UsePerfData --sun-misc-unsafe-memory-access=allow"

# A tool ends soon, so it gets the collector and the compiler that start fastest. The properties spare it a search of all jars.
tool="$common -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:MaxRAMPercentage=70 -Djava.nio.channels.spi.SelectorProvider=sun.nio.ch.EPollSelectorProvider"
tool="$tool -Dslf4j.provider=dev.understudy.base.vlog.VlogServiceProvider -Dslf4j.internal.verbosity=WARN"

# With a smaller initial heap, the objects of the class archive would not fit.
witness="$tool -Xms16m -XX:MaxDirectMemorySize=32m -XX:+ExitOnOutOfMemoryError"

# A server's heap starts small, and freed native memory goes back to the system. A server without memory ends at once, so that its supervisor can act.
server="$common -Xms64m -XX:TrimNativeHeapInterval=5000 -XX:+ExitOnOutOfMemoryError"
# With full inlining, the compiler takes a processor from the clients that arrive after a start or a failover.
less_inlining="-XX:MaxInlineLevel=4 -XX:FreqInlineSize=50 -XX:InlineSmallCode=500"
server="$server $less_inlining"

# Reading a whole database file takes long enough for the second compiler, which alone uses the CPU's instructions for SHA-1.
file_reader="$tool -XX:TieredStopAtLevel=4 $less_inlining"

# The heap's share of the memory. OVN's two servers usually share a host or a container, and both must fit, with what a JVM needs beside its heap.
shared_heap_percent=35
own_heap_percent=70

# Whether this process's own control group has a memory limit. A container may see its group as the root.
has_memory_limit() {
    [ -r /proc/self/cgroup ] || return 1
    while IFS=: read -r _ controllers group; do
        case $controllers in
            '') hierarchy=/sys/fs/cgroup file=memory.max ;;
            memory) hierarchy=/sys/fs/cgroup/memory file=memory.limit_in_bytes ;;
            *) continue ;;
        esac
        [ ! -d "$hierarchy$group" ] || hierarchy=$hierarchy$group
        [ -r "$hierarchy/$file" ] || continue
        read -r limit < "$hierarchy/$file"
        # Version 1 writes "no limit" as a number close to 2^63.
        case $limit in max | 9223372036854??????) ;; *) return 0 ;; esac
    done < /proc/self/cgroup
    return 1
}

# Adds the limits of the heap, and the collector, to the options of a server.
limit_heap() {
    percent=$shared_heap_percent
    if [ "${UNDERSTUDY_OWN_CGROUP:-}" = yes ] && has_memory_limit; then percent=$own_heap_percent; fi
    server="$server -XX:MaxRAMPercentage=$percent"
    # Pauses, and the memory that garbage passes through, shall not grow with the database. Of a heap that the user has made small this would take too much.
    case ${UNDERSTUDY_JVM_OPTIONS:-} in *-Xm* | *Size=* | *RAM*) ;; *) server="$server -XX:MaxNewSize=32m" ;; esac
    case ${UNDERSTUDY_JVM_OPTIONS:-} in
        # The databases and the memory budget fill up to four fifths of the heap, and must fit into the old generation.
        *+UseSerialGC* | *+UseParallelGC*) server="$server -XX:NewRatio=4" ;;
        *+UseZGC* | *+UseShenandoahGC*) ;;
        *)
            server="$server -XX:+UseG1GC -XX:+ExplicitGCInvokesConcurrent -XX:InitiatingHeapOccupancyPercent=70 -XX:GCTimeRatio=3 -Dunderstudy.g1=true"
            # Most survivors are rows and their history, so copying them again only lengthens each pause.
            server="$server -XX:MaxTenuringThreshold=1 -XX:MaxGCPauseMillis=50 -XX:G1RSetUpdatingPauseTimePercent=50"
            # By default, the least work of a pause is a share of the heap.
            server="$server -XX:G1MixedGCCountTarget=64"
            case ${UNDERSTUDY_JVM_OPTIONS:-} in *New*) ;; *) server="$server -XX:NewSize=8m" ;; esac
            ;;
    esac
    # G1 would mark without a rest in a tighter heap. The JVM refuses a minimum above the user's maximum.
    case ${UNDERSTUDY_JVM_OPTIONS:-} in *HeapFreeRatio*) free=0 ;; *) free=60 ;; esac
    server="$server -XX:MinHeapFreeRatio=$free"
}

# logrotate's service forbids memory that is both writable and executable, and no JVM starts under that rule. Its scripts send vlog/reopen, so Perl takes over
# that command. Returns if the JVM can start.
reopen_log_without_java() {
    find_java
    "$java" -Xint -XX:+UseSerialGC -XX:-UsePerfData -Xmx16m -version > /dev/null 2>&1 || ! command -v perl > /dev/null ||
        exec perl "${self%/*}/reopen-log.pl" "$@"
}

# Starts a program.
# usage: launch server|tool|client|appctl|witness|understudy ARGUMENT...
launch() {
    function=$1
    shift
    detaching=no monitoring=no
    case $function in
        server)
            read_daemon_options "$@"
            silent=$detaching
            limit_heap
            start server dev.understudy.cli.server.ServerMain "$server" "$@"
            ;;
        witness)
            read_daemon_options "$@"
            silent=$detaching
            # An initial heap that is meant for the servers of this host may exceed the limit.
            case ${UNDERSTUDY_JVM_OPTIONS:-} in *-Xms* | *InitialHeapSize* | *MinHeapSize*) ;; *) witness="$witness -Xmx64m" ;; esac
            start server dev.understudy.cli.witness.WitnessMain "$witness" "$@"
            ;;
        client)
            read_daemon_options "$@"
            silent=no
            start client dev.understudy.cli.client.ClientMain "$tool" "$@"
            ;;
        understudy)
            case $1 in restore | verify) tool=$file_reader ;; esac
            start tool dev.understudy.cli.understudy.UnderstudyMain "$tool" "$@"
            ;;
        tool)
            for argument in "$@"; do
                case $argument in
                    show-log | compact | convert | create-cluster | check-cluster | recover-cluster | cluster-to-standalone) tool=$file_reader ;;
                    # A member's first record has these, and also its snapshot.
                    db-name | db-cid | db-sid | db-local-address | db-raft-header) tool=$file_reader ;;
                esac
            done
            start tool dev.understudy.cli.tool.ToolMain "$tool" "$@"
            ;;
        appctl)
            case " $*" in *' vlog/reopen') reopen_log_without_java "$@" ;; esac
            start tool dev.understudy.cli.appctl.AppctlMain "$tool -Xrs" "$@"
            ;;
    esac
}

# Becomes the Java part of one of the appliance's scripts. The JVM options in the environment are meant for the server.
# usage: launch_class CLASS ARGUMENT...       CLASS is relative to dev.understudy.cli
launch_class() {
    function=understudy class=$1 detaching=no monitoring=no
    shift
    unset UNDERSTUDY_JVM_OPTIONS
    start tool "dev.understudy.cli.$class" "$tool" "$@"
}
