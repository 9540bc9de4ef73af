# shellcheck shell=sh
# The release's .deb upgrades the previous release while it serves OVN. The upgraded servers then fail over.
# shellcheck source=lib/failover.sh
. /packages/lib/failover.sh
dpkg -i /packages/earlier/understudy.deb
serve_ovn

version=$(dpkg-deb --field /packages/release/understudy_*.deb Version)
dpkg --compare-versions "$version" gt "$(dpkg-deb --field /packages/earlier/understudy.deb Version)"
dpkg -i /packages/release/understudy_*.deb
understudy --version | grep -F "Understudy ${version%~*}"
# A server refuses to drain while its group has both versions.
# shellcheck disable=SC2046,SC2086 # Several words.
systemctl restart $(printf 'understudy@%s ' $INSTANCES)
for instance in $INSTANCES; do
    # The link of a process that was not restarted ends in "(deleted)".
    readlink "/proc/$(cat "$run/$instance.pid")/exe" | grep '/usr/lib/understudy/runtime/bin/java$'
done
fail_over
