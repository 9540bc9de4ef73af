# shellcheck shell=sh
# The life of the Debian package on a machine with systemd and without Java: installed, used, upgraded, removed, installed again, purged.
package=$(ls /packages/understudy_*.deb)
schema=/packages/theatre.ovsschema
PATH=/usr/lib/understudy/bin:$PATH
if command -v java; then exit 1; fi

dpkg -i "$package"
id understudy
[ "$(stat -c '%U:%G %a' /var/lib/understudy /var/log/understudy)" = "$(printf 'understudy:understudy 750\nunderstudy:understudy 750')" ]
[ -z "$(systemctl list-units --plain --no-legend 'understudy@*')" ]
man -w understudy ovsdb-server | grep /usr/lib/understudy/man/man1/ovsdb-server.1.gz
for program in server client tool appctl witness; do understudy "$program" --version; done

[ "$(dpkg-deb --field "$package" Architecture)" = "$(dpkg --print-architecture)" ]

# The manual has all pages to which it refers.
(cd /usr/share/doc/understudy && find . -name '*.md' | while read -r page; do
    grep -o '][(][^)#]*' "$page" | grep -v : | cut -c 3- | while read -r link; do [ -e "${page%/*}/$link" ]; done
done)

# A server with a port that only root may have.
setpriv --reuid=understudy --regid=understudy --init-groups ovsdb-tool create /var/lib/understudy/theatre.db "$schema"
printf '%s\n' '# The stage' --remote=ptcp:641:127.0.0.1 --server-name=a -J-Xmx200m > /etc/understudy/theatre.conf
systemctl enable --now understudy@theatre
process=$(systemctl show -P MainPID understudy@theatre)
[ "$(stat -c %U "/proc/$process")" = understudy ]
readlink "/proc/$process/exe" | grep '/usr/lib/understudy/runtime/bin/java$'
[ "$(pidof ovsdb-server)" = "$process" ]
grep -z -x -- -Xmx200m "/proc/$process/cmdline"
grep -m 1 /usr/lib/understudy/server.jsa "/proc/$process/maps"
[ "$(ovsdb-client list-dbs tcp:127.0.0.1:641)" = "$(printf 'Theatre\n_Server')" ]
ovsdb-client transact unix:/run/understudy/theatre.sock '["Theatre", {"op": "insert", "table": "Actor", "row": {"name": "Before the upgrade"}}]'
ovs-appctl -t /run/understudy/theatre."$process".ctl version
OVS_RUNDIR=/run/understudy understudy status -t theatre
sleep 6
systemctl show -P StatusText understudy@theatre | grep clients

# Its log is reopened after a rotation, under the rule of logrotate's service that keeps a JVM from starting.
printf '%s\n' '[Service]' Type=oneshot MemoryDenyWriteExecute=true 'ExecStart=/usr/sbin/logrotate --force /etc/logrotate.d/understudy' \
    > /etc/systemd/system/rotate.service
touch -d '20 days ago' /var/log/understudy/theatre-crash-1.log.1
touch /var/log/understudy/theatre-crash-2.log.1
systemctl start rotate
[ "$(echo /var/log/understudy/*-crash-*)" = /var/log/understudy/theatre-crash-2.log.1 ]
[ -e /var/log/understudy/theatre.log.1 ]
readlink "/proc/$process"/fd/* | grep '/theatre.log$'

# Without MemoryMax= it shares the machine's memory.
grep -z -x -- -XX:MaxRAMPercentage=35 "/proc/$process/cmdline"
grep -z -x UNDERSTUDY_OWN_CGROUP=yes "/proc/$process/environ"

# An upgrade starts it anew, with its data.
dpkg -i "$package"
[ "$(systemctl show -P MainPID understudy@theatre)" != "$process" ]
ovsdb-client dump tcp:127.0.0.1:641 Theatre Actor name | grep 'Before the upgrade'

# So does one to another version, and the way back.
dpkg-deb -R "$package" /other
sed -i 's/^Version:.*/Version: 9.0.0/' /other/DEBIAN/control
dpkg-deb --root-owner-group -Zgzip -z1 -b /other /other.deb
rm -r /other
for version in /other.deb "$package"; do
    process=$(systemctl show -P MainPID understudy@theatre)
    dpkg -i "$version"
    [ "$(systemctl show -P MainPID understudy@theatre)" != "$process" ]
    ovsdb-client dump tcp:127.0.0.1:641 Theatre Actor name | grep 'Before the upgrade'
done
rm /other.deb

# One that Pacemaker has started is left to it, and named.
process=$(systemctl show -P MainPID understudy@theatre)
mkdir -p /run/systemd/system/understudy@theatre.service.d
touch /run/systemd/system/understudy@theatre.service.d/50-pacemaker.conf
dpkg -i "$package" 2>&1 | grep "process $process .* still runs the previous version"
[ "$(systemctl show -P MainPID understudy@theatre)" = "$process" ]
rm -r /run/systemd/system/understudy@theatre.service.d

# policy-rc.d can forbid the restart and the stop.
printf '#!/bin/sh\nexit 101\n' > /usr/sbin/policy-rc.d
chmod +x /usr/sbin/policy-rc.d
dpkg -r understudy
dpkg -i "$package"
[ "$(systemctl show -P MainPID understudy@theatre)" = "$process" ]
rm /usr/sbin/policy-rc.d

# A server that cannot start is retried without limit, and runs once the fault has passed.
[ "$(systemctl show -P StartLimitIntervalUSec understudy@theatre)" = 0 ]
systemctl stop understudy@theatre
mv /var/lib/understudy/theatre.db /theatre.db
if systemctl start understudy@theatre; then exit 1; fi
mv /theatre.db /var/lib/understudy
until systemctl is-active understudy@theatre; do sleep 0.2; done

# One that hangs is started again by the watchdog. The limit is shortened for this.
mkdir -p /run/systemd/system/understudy@.service.d
printf '[Service]\nWatchdogSec=2\nTimeoutAbortSec=1\n' > /run/systemd/system/understudy@.service.d/short.conf
systemctl daemon-reload
systemctl restart understudy@theatre
process=$(systemctl show -P MainPID understudy@theatre)
sleep 4
[ "$(systemctl show -P MainPID understudy@theatre)" = "$process" ]
kill -STOP "$process"
until [ "$(systemctl show -P NRestarts understudy@theatre)" = 1 ] && systemctl is-active understudy@theatre; do sleep 0.2; done
ovsdb-client dump tcp:127.0.0.1:641 Theatre Actor name | grep 'Before the upgrade'

# Removed, it is stopped and keeps everything; installed again, it is as it was; purged, only the data is left.
dpkg -r understudy
if systemctl is-active understudy@theatre; then exit 1; fi
[ -e /var/lib/understudy/theatre.db ]
[ -e /etc/understudy/theatre.conf ]
dpkg -i "$package"
systemctl start understudy@theatre
ovsdb-client dump tcp:127.0.0.1:641 Theatre Actor name | grep 'Before the upgrade'
dpkg -P understudy | grep 'kept the databases and their archives in /var/lib/understudy'
[ -e /var/lib/understudy/theatre.db ]
[ -z "$(find /etc/systemd -name 'understudy*')" ]
for left in /var/log/understudy /etc/understudy /run/understudy /usr/lib/understudy /etc/logrotate.d/understudy; do [ ! -e "$left" ]; done
