# shellcheck shell=sh
# What the shell of every command line knows besides its own. Sourced.

# Runs a command again and again until it succeeds, for about 25 seconds.
# usage: await COMMAND...
await() {
    tries=0
    until "$@" > /dev/null 2>&1; do
        tries=$((tries + 1))
        [ $tries -lt 500 ] || { echo "waited in vain for: $*" >&2; return 1; }
        sleep 0.05
    done
}

# Succeeds when the process of a pidfile has ended. The peer's programs remove that file before their last output and their sockets, but keep it open.
# usage: ended PIDFILE
ended() {
    { [ ! -s "$1" ] || ! kill -0 "$(cat "$1")" 2> /dev/null; } && [ -z "$(find /proc/[0-9]*/fd -lname "$(readlink -m "$1") (deleted)" 2> /dev/null)" ]
}

# Puts a text into a file.
# usage: put FILE TEXT
put() {
    printf '%s' "$2" > "$1"
}

# Starts a server in the background of the section: its sockets are db.sock and server.ctl there. What it is given comes last.
# usage: serve ARGUMENT...
serve() {
    ovsdb-server --detach --no-chdir --pidfile="$PWD/server.pid" --unixctl="$PWD/server.ctl" --log-file="$PWD/server.log" \
        -vconsole:off -vsyslog:off --remote=punix:"$PWD/db.sock" "$@"
}

# Waits until a number of monitors is there. Asks with the peer's program, which is quick.
# usage: monitored NUMBER
monitored() {
    await sh -c "/usr/bin/ovs-appctl -t '$S/server.ctl' memory/show | grep -q 'monitors:$1'"
}

# Waits until the server has noticed that the clients of earlier command lines are gone.
no_clients() {
    await sh -c "! /usr/bin/ovs-appctl -t '$S/server.ctl' memory/show | grep -Eq '(monitors|sessions):[1-9]'"
}

# Ends processes of this shell with SIGTERM and waits until they are gone; returns the last one's exit status.
# usage: quit PID...
quit() {
    kill "$@"
    wait "$@" 2> /dev/null
}

# Succeeds when a file has a number of lines.
# usage: lines NUMBER FILE
lines() {
    [ "$(grep -c '' "$2")" = "$1" ]
}
