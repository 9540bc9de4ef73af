# shellcheck shell=sh
# Runs OVN with one hypervisor. The caller sets OVN_NB_DB and OVN_SB_DB for the tools, and defines "with_keys NAME COMMAND..." to add TLS options.
WAIT_LIMIT_SECONDS=120
trap '[ $? = 0 ] || { set +e; journalctl --no-pager -n 40; tail -n 30 /var/log/understudy/*.log /var/log/openvswitch/ovn-*.log; ps -e; }' EXIT
if command -v java; then exit 1; fi

nbctl() { ovn-nbctl --timeout=$WAIT_LIMIT_SECONDS "$@"; }
sbctl() { ovn-sbctl --timeout=$WAIT_LIMIT_SECONDS "$@"; }
vsctl() { ovs-vsctl --timeout=$WAIT_LIMIT_SECONDS "$@"; }
daemon() { "$@" --detach --pidfile --log-file -vconsole:off; }

# Nothing restarts these daemons. The dummy datapath needs no kernel module.
# usage: start_ovn NORTHBOUND SOUTHBOUND
start_ovn() {
    nbctl init
    nbctl ls-add switch
    mkdir -p /run/openvswitch /run/ovn /var/log/openvswitch
    ovsdb-tool create /run/openvswitch/conf.db
    daemon ovsdb-server /run/openvswitch/conf.db --remote=punix:/run/openvswitch/db.sock
    vsctl --no-wait init -- set Open_vSwitch . external-ids:system-id=hv1 external-ids:ovn-remote="\"$2\"" \
        external-ids:ovn-encap-type=geneve external-ids:ovn-encap-ip=127.0.0.1 -- add-br br-int -- set Bridge br-int datapath-type=dummy fail-mode=secure
    daemon ovs-vswitchd --enable-dummy --disable-system
    with_keys central daemon ovn-northd --ovnnb-db="$1" --ovnsb-db="$2"
    # ovn-controller 23.03 can crash if it connects before ovn-northd has filled the southbound database.
    nbctl --wait=sb sync
    with_keys hv1 daemon ovn-controller
}

# Adds port number $1. It comes up only after both daemons have read from and written to the servers.
bind_port() {
    nbctl lsp-add switch "port$1" -- lsp-set-addresses "port$1" "02:00:00:00:00:0$1 10.0.0.$1"
    vsctl add-port br-int "port$1" -- set Interface "port$1" type=dummy "external-ids:iface-id=port$1"
    nbctl wait-until Logical_Switch_Port "port$1" up=true
    nbctl --wait=hv sync
    for port in $(seq "$1"); do
        [ "$(sbctl get Port_Binding "port$port" chassis)" = "$(sbctl get Chassis hv1 _uuid)" ]
        ovs-ofctl dump-flows br-int | grep "dl_dst=02:00:00:00:00:0$port"
    done
}
