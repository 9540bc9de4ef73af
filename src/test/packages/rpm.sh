# shellcheck shell=sh
# The package for Red Hat, installed by rpm with its scripts, used, upgraded and removed. Debian's rpm knows no packages of the system: dependencies are not looked at.
package=$(ls /packages/understudy-*.rpm)
PATH=/usr/lib/understudy/bin:$PATH

rpm -K "$package" | grep 'digests OK'
rpm -qlp "$package" | grep '^/etc/logrotate.d/understudy$'
if rpm -qlp "$package" | grep -x -e /usr -e /usr/lib -e /etc; then exit 1; fi
# 8 is SHA-256. Hosts in FIPS mode refuse MD5.
[ "$(rpm -qp --queryformat '%{FILEDIGESTALGO} %{ARCH}' "$package")" = "8 $(uname -m)" ]
rpm -qp --scripts "$package"
[ "$(rpm -qcp "$package")" = /etc/logrotate.d/understudy ]

rpm -i --nodeps "$package"
rpm --verify --nodeps understudy
[ "$(stat -c '%U:%G %a' /var/lib/understudy)" = 'understudy:understudy 750' ]
[ "$(stat -c '%U:%G %a' /usr/lib/understudy/bin/ovsdb-server)" = 'root:root 755' ]
setpriv --reuid=understudy --regid=understudy --init-groups ovsdb-tool create /var/lib/understudy/theatre.db /packages/theatre.ovsschema
echo --remote=ptcp:641:127.0.0.1 > /etc/understudy/theatre.conf
systemctl start understudy@theatre
[ "$(ovsdb-client list-dbs tcp:127.0.0.1:641)" = "$(printf 'Theatre\n_Server')" ]

process=$(cat /run/understudy/theatre.pid)
rpm -U --force --nodeps "$package"
[ "$(ovsdb-client list-dbs tcp:127.0.0.1:641)" = "$(printf 'Theatre\n_Server')" ]
[ "$(cat /run/understudy/theatre.pid)" != "$process" ]

rpm -e understudy
if ovsdb-client list-dbs tcp:127.0.0.1:641; then exit 1; fi
[ -e /var/lib/understudy/theatre.db ]
[ ! -e /usr/lib/understudy ]
