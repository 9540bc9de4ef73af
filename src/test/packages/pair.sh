# shellcheck shell=sh
# A pair as docs/install.md sets it up, here with both servers on one machine; then a change of roles, and an upgrade under a writer, who loses nothing.
dpkg -i /packages/understudy_*.deb
schema=/packages/theatre.ovsschema
understudy setup one --schema="$schema" --listen=6641 --partner=127.0.0.1:6642 --server-name=one --active
understudy setup two --schema="$schema" --listen=6642 --partner=127.0.0.1:6641 --server-name=two
systemctl enable --now understudy@one
systemctl enable --now understudy@two
cat /etc/understudy/one.conf
if understudy setup one --schema="$schema" --listen=6641 2> /refusal; then exit 1; fi
grep 'already exists' /refusal
if understudy setup three --schema=/nowhere 2> /refusal; then exit 1; fi
grep 'no such file' /refusal
if understudy setup three --schema="$schema" --listen=70000 2> /refusal; then exit 1; fi
grep 'not a port' /refusal
if setpriv --reuid=nobody --regid=nogroup --clear-groups understudy setup three --schema="$schema" 2> /refusal; then exit 1; fi
grep 'as root' /refusal
touch /certificate /authority
install -m 600 /dev/null /key
if understudy setup three --schema="$schema" --listen=6643 --private-key=/key --certificate=/certificate --ca-cert=/authority 2> /refusal; then exit 1; fi
grep '/key does not exist, or the user understudy cannot read it' /refusal

# What the user of the server must read, although root keeps everything to himself; and a partner with an address of IPv6.
(umask 077 && understudy setup three --schema="$schema" --listen=6643 --partner=2001:db8::1)
grep -x -e '--sync-from=tcp:\[2001:db8::1\]:6643' /etc/understudy/three.conf
setpriv --reuid=understudy --regid=understudy --init-groups cat /etc/understudy/three.conf /var/lib/understudy/three.db > /dev/null

# Asked for at a terminal: name, how it runs, schema, port.
printf 'asked\n\n%s\n6649\n' "$schema" | script -qec 'understudy setup' /dev/null
grep -x -e --remote=ptcp:6649 /etc/understudy/asked.conf

# One that runs is removed only when it may be stopped, and its data stays.
systemctl enable --now understudy@asked
if understudy remove asked 2> /refusal; then exit 1; fi
grep 'understudy remove asked --stop' /refusal
understudy remove asked --stop
if systemctl is-active understudy@asked || systemctl is-enabled understudy@asked; then exit 1; fi
[ ! -e /etc/understudy/asked.conf ]
[ -e /var/lib/understudy/asked.db ]

in_sync() { until understudy status -t "$1" | grep -q '1 backup in sync'; do sleep 0.2; done; }
in_sync one
understudy status -t one

# Writes to whoever takes it, and notes what was acknowledged.
cat > /writer << 'END'
number=0
while [ ! -e /enough ]; do
    number=$((number + 1))
    for port in 6641 6642 6641 6642 6641 6642 6641 6642 6641 6642; do
        answer=$(ovsdb-client --timeout=5 transact tcp:127.0.0.1:$port "[\"Theatre\", {\"op\": \"insert\", \"table\": \"Actor\", \"row\": {\"name\": \"$number\"}}]" 2> /dev/null) || answer=error
        case $answer in *error* | '') sleep 0.2 ;; *) echo "$number" >> /acknowledged && break ;; esac
    done
done
END
sh /writer &
writer=$!
until [ -s /acknowledged ]; do sleep 0.1; done

understudy switchover -t one
in_sync two
dpkg -i /packages/understudy_*.deb
until understudy status -t two | grep -q '1 backup in sync' || understudy status -t one | grep -q '1 backup in sync'; do sleep 0.2; done
lines=$(wc -l < /acknowledged)
until [ "$(wc -l < /acknowledged)" -gt $((lines + 3)) ]; do sleep 0.1; done
touch /enough
wait "$writer"
sleep 1
for port in 6641 6642; do
    ovsdb-client --no-leader-only --no-headings dump tcp:127.0.0.1:$port Theatre Actor name | tr -d '"' | sort > /there
    [ -z "$(sort /acknowledged | comm -23 - /there)" ]
done
wc -l /acknowledged
