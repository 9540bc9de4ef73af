# shellcheck shell=sh
# The release's .rpm serves OVN through a failover. Debian's rpm cannot check dependencies.
# shellcheck source=lib/failover.sh
. /packages/lib/failover.sh
rpm -i --nodeps /packages/release/understudy-*.rpm
[ -s /usr/share/doc/understudy/NOTICE ]
serve_ovn
fail_over
