# shellcheck shell=sh
# A server run by jsvc, for machines without systemd: started as root, it serves as its own user, on a port that only root may have.
dpkg -i /packages/understudy_*.deb
PATH=/usr/lib/understudy/bin:$PATH
setpriv --reuid=understudy --regid=understudy --init-groups ovsdb-tool create /var/lib/understudy/theatre.db /packages/theatre.ovsschema
echo --remote=ptcp:641:127.0.0.1 > /etc/understudy/theatre.conf
instance.sh --jsvc theatre
[ "$(ovsdb-client list-dbs tcp:127.0.0.1:641)" = "$(printf 'Theatre\n_Server')" ]
process=$(cat /run/understudy/theatre.pid)
[ "$(stat -c %U "/proc/$process")" = understudy ]
OVS_RUNDIR=/run/understudy understudy status -t theatre
jsvc -stop -pidfile /run/understudy-jsvc/theatre.pid dev.understudy.cli.server.ServerDaemon
[ ! -e "/proc/$process" ]
[ ! -e /run/understudy/theatre.sock ]
if grep ERR /var/log/understudy/theatre.log; then exit 1; fi
