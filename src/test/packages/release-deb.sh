# shellcheck shell=sh
# The release's .deb serves OVN through a failover.
# shellcheck source=lib/failover.sh
. /packages/lib/failover.sh
dpkg -i /packages/release/understudy_*.deb
dpkg -L understudy | grep -x /usr/share/doc/understudy/NOTICE
serve_ovn
fail_over
