# shellcheck shell=sh disable=SC2154 # migrate.sh, which sources this, has set what it uses.
# Keeps the clients' access through a migration: the old server's TLS options, and the owner of its UNIX socket.

# Prints the process that listens on a control socket. 17 is SO_PEERCRED.
process_of() {
    perl -e 'socket(S, 1, 1, 0) && connect(S, pack("S Z*", 1, $ARGV[0])) or exit 1; print scalar unpack("i", getsockopt(S, 1, 17))' "$1"
}

# Prints the TLS options of a process, with absolute paths. "-cp" is an option of the JVM.
tls_of_process() {
    tr '\0' '\n' < "/proc/$1/cmdline" | grep -v -x -e -cp | tls_options | while IFS= read -r option; do
        case $option in
            --ssl-* | *=/* | *=db:* | *=none) printf '%s\n' "$option" ;;
            *) printf '%s\n' "${option%%=*}=$(readlink -m "/proc/$1/cwd/${option#*=}")" ;;
        esac
    done
}

tls_of_instance() {
    "$bin/instance.sh" --show "$name" | tls_options
}

# Prints the file that a TLS option names, directly or as db:DATABASE,TABLE,COLUMN.
# usage: tls_file OPTION REMOTE
tls_file() {
    case $1 in
        --ssl-*) ;;
        *=db:*)
            IFS=, read -r in_database in_table in_column << END
${1#*=db:}
END
            rows=$("$bin/ovsdb-client" --timeout=60 --no-leader-only --format=list --data=bare --no-headings \
                dump "$2" "$in_database" "$in_table" "$in_column") || die "cannot look up $1"
            echo "$rows" | sed -n '\|^/|{p;q}'
            ;;
        *) echo "${1#*=}" ;;
    esac
}

# The service sees neither home directories nor /tmp.
instance_can_read() {
    ! readlink -m "$1" | grep -E '^/(home|root|tmp|var/tmp)/' > /dev/null || return 1
    runuser -u understudy -- test -r "$1"
}

# Adds to the instance's file the TLS options of the server at CONTROL that it lacks, and sets added to them. Ends if the instance could not read a file.
# usage: adopt_tls CONTROL REMOTE       REMOTE has the database
adopt_tls() {
    process=$(process_of "$1") || process=0
    [ -r "/proc/$process/cmdline" ] || die "cannot find the process behind $1, whose TLS options the instance needs"
    present=$(tls_of_instance) added=''
    while IFS= read -r option; do
        case $present in *"${option%%=*}="*) continue ;; esac
        [ -n "$option" ] || continue
        file=$(tls_file "$option" "$2") || exit
        [ -z "$file" ] || [ ! -e "/proc/$process/root$file" ] || instance_can_read "$file" ||
            die "clients need $option, but the service cannot read $file: let the user understudy read it, outside /home, /root and /tmp"
        added="$added
$option"
    done << END
$(tls_of_process "$process")
END
    [ -z "$added" ] || printf '%s\n' "$added" >> "$configuration"
}

# Ends if the instance has a TLS key and the server at CONTROL has none.
# usage: require_tls CONTROL REMOTE       REMOTE has the database
require_tls() {
    key=$(tls_of_instance | sed -n '/^--private-key=/p' | tail -n 1)
    file=$(tls_file "$key" "$2") || exit
    [ -z "$file" ] || tls_of_process "$(process_of "$1")" | grep '^--private-key=' > /dev/null ||
        die "clients may use TLS, so start the server at $1 with: $(tls_of_instance | tr '\n' ' ')"
}

# Sets socket_owner to the USER:GROUP that lets the users of the old server's sockets open the instance's. It is empty if only root could open them.
note_socket_owner() {
    socket_owner=''
    for remote in $remotes; do
        socket=${remote#punix:}
        [ -S "$socket" ] || continue
        user=$(stat -L -c %u "$socket") group=$(stat -L -c %g "$socket")
        case $(stat -L -c %A "$socket"):$group in *:0 | ?????-*) group=understudy ;; esac
        [ "$user:$group" = 0:understudy ] || socket_owner=$user:$group
    done
}

# The instance makes its socket anew at each start, so its service sets the owner each time.
keep_socket_owner() {
    [ -n "$socket_owner" ] || return 0
    chown -h "$socket_owner" "${ours#unix:}"
    mkdir -p "${owner_drop_in%/*}"
    printf '%s\n' "# Written by 'understudy migrate': the clients of the previous server open this socket." '[Service]' \
        "ExecStartPost=-+/bin/chown -h $socket_owner ${ours#unix:}" > "$owner_drop_in"
    systemctl daemon-reload
}
