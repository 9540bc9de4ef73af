# shellcheck shell=sh
# The package starts nothing while it installs, and serves TLS on unusual hosts: with a noexec /tmp, with 256 GB of RAM, and on an older CPU.
SIZE_LIMIT_MB=300
START_LIMIT_SECONDS=240
mount -o remount,noexec /tmp
begin=$(date +%s)
strace -f --seccomp-bpf -e trace=listen -e signal=none -qq -o /listened dpkg -i /packages/understudy_*.deb
size=$(du -sm /usr/lib/understudy | cut -f 1)
echo "installed $size MB in $(($(date +%s) - begin)) s"
[ "$size" -le $SIZE_LIMIT_MB ]
if grep 'listen(' /listened || pgrep -a 'java|ovsdb-server'; then exit 1; fi

cd /var/lib/understudy || exit
export OVS_RUNDIR="$PWD" PATH="/usr/lib/understudy/bin:$PATH"
openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out cert -subj /CN=host
ovsdb-tool create theatre.db /packages/theatre.ovsschema

# usage: serves EXECUTABLE
serves() {
    ovsdb-server theatre.db --remote=pssl:6640:127.0.0.1 -p key -c cert -C cert &
    server=$!
    timeout $START_LIMIT_SECONDS sh -c 'until /usr/bin/ovsdb-client -p key -c cert -C cert list-dbs ssl:127.0.0.1:6640; do sleep 1; done'
    readlink "/proc/$server/exe" | grep "/$1\$"
    # Without either of these, the server would only be slower.
    grep -m 1 'server\.jsa' "/proc/$server/maps"
    grep -m 1 tcnative "/proc/$server/maps"
    kill $server
    wait $server || true
}

serves java
(export UNDERSTUDY_JVM_OPTIONS=-XX:MaxRAM=256g && serves java)

java=/usr/lib/understudy/runtime/bin/java
mv $java $java.real
printf '#!/bin/sh\nexec qemu-x86_64 -cpu Nehalem %s "$@"\n' $java.real > $java
chmod +x $java
serves qemu-x86_64
