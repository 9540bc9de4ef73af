<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd" [
<!-- What OCF 1.1 has added since. -->
<!ATTLIST parameter unique-group CDATA #IMPLIED reloadable (0|1) "0">
<!ATTLIST action name CDATA #REQUIRED>
]>
<resource-agent name="ovsdb" version="1.0">
<version>1.1</version>
<longdesc lang="en">
Runs an Understudy server, which serves OVSDB databases such as those of OVN. The promoted server accepts writes, and the others replicate it.
If it fails, a server that has every acknowledged write is promoted. Use it as a promotable clone.
</longdesc>
<shortdesc lang="en">Understudy, an OVSDB server that fails over without data loss</shortdesc>
<parameters>
<parameter name="databases" required="1" unique-group="files">
<longdesc lang="en">The database files, separated by spaces. They must have the same absolute paths on all nodes and must not be on shared storage.</longdesc>
<shortdesc lang="en">database files</shortdesc>
<content type="string"/>
</parameter>
<parameter name="schemas" reloadable="1">
<longdesc lang="en">Schema files, one for each database in the same order. A missing database is created from its schema when the server starts.</longdesc>
<shortdesc lang="en">schema files</shortdesc>
<content type="string"/>
</parameter>
<parameter name="remotes" reloadable="1">
<longdesc lang="en">Where the server listens, as --remote of ovsdb-server(1), separated by spaces. One must be ptcp: or pssl:, for replication.</longdesc>
<shortdesc lang="en">remotes</shortdesc>
<content type="string" default="ptcp:6641"/>
</parameter>
<parameter name="ssl_role">
<longdesc lang="en">The RBAC role of the clients of the pssl: remotes, as --ssl-role of ovsdb-server(1).</longdesc>
<shortdesc lang="en">role of TLS clients</shortdesc>
<content type="string"/>
</parameter>
<parameter name="inactivity_probe">
<longdesc lang="en">The milliseconds of silence after which the server probes a client of a ptcp: or pssl: remote. The default is 5000, and 0 disables probes.</longdesc>
<shortdesc lang="en">inactivity probe in milliseconds</shortdesc>
<content type="integer"/>
</parameter>
<parameter name="members">
<longdesc lang="en">The nodes that the resource may run on, as NAME=ADDRESS, separated by spaces. By default all of corosync's nodes at their first address.
Restart the servers after adding a node.</longdesc>
<shortdesc lang="en">nodes with servers</shortdesc>
<content type="string"/>
</parameter>
<parameter name="group_port" unique-group="group">
<longdesc lang="en">The TCP port on which the servers monitor each other. Each resource needs its own.</longdesc>
<shortdesc lang="en">port of the servers' group</shortdesc>
<content type="integer" default="6651"/>
</parameter>
<parameter name="group_secret">
<longdesc lang="en">The file that contains the shared secret with which the servers authenticate. It must be identical on all nodes.</longdesc>
<shortdesc lang="en">secret of the servers' group</shortdesc>
<content type="string" default="/etc/corosync/authkey"/>
</parameter>
<parameter name="commit_policy" reloadable="1">
<longdesc lang="en">When a write is acknowledged: sync, sync-strict or async, as --commit-policy of ovsdb-server(1).</longdesc>
<shortdesc lang="en">commit policy</shortdesc>
<content type="string" default="sync"/>
</parameter>
<parameter name="maximum_lag" reloadable="1">
<longdesc lang="en">With async, how many records a server may lack and still be promoted.</longdesc>
<shortdesc lang="en">maximum lag in records</shortdesc>
<content type="integer" default="10000"/>
</parameter>
<parameter name="log_file">
<longdesc lang="en">The server's log file. By default only the system log is written.</longdesc>
<shortdesc lang="en">log file</shortdesc>
<content type="string"/>
</parameter>
<parameter name="log_level" reloadable="1">
<longdesc lang="en">The minimum severity to log: emer, err, warn, info or dbg.</longdesc>
<shortdesc lang="en">log level</shortdesc>
<content type="string" default="info"/>
</parameter>
<parameter name="address" unique-group="address">
<longdesc lang="en">A virtual IP address with its prefix length, such as 192.0.2.1/24. The agent keeps it on the active server's node,
so clients need only this address. It fails over faster than a separate IP address resource.</longdesc>
<shortdesc lang="en">address of the active server</shortdesc>
<content type="string"/>
</parameter>
<parameter name="interface">
<longdesc lang="en">The network interface for the virtual IP address. By default the one in its subnet, or else the one with the node's own address.</longdesc>
<shortdesc lang="en">interface of the address</shortdesc>
<content type="string"/>
</parameter>
<parameter name="options">
<longdesc lang="en">Additional options of ovsdb-server(1), such as --private-key, --certificate and --ca-cert, separated by spaces.</longdesc>
<shortdesc lang="en">additional options</shortdesc>
<content type="string"/>
</parameter>
<parameter name="bin">
<longdesc lang="en">The directory with Understudy's ovsdb-server and ovsdb-tool. By default the programs installed with this agent.</longdesc>
<shortdesc lang="en">directory of programs</shortdesc>
<content type="string"/>
</parameter>
</parameters>
<actions>
<action name="start" timeout="60s"/>
<action name="stop" timeout="20s"/>
<action name="monitor" depth="0" timeout="10s" interval="3s" role="Unpromoted"/>
<action name="monitor" depth="0" timeout="10s" interval="2s" role="Promoted"/>
<action name="promote" timeout="30s"/>
<action name="demote" timeout="15s"/>
<action name="notify" timeout="10s"/>
<action name="reload-agent" timeout="10s"/>
<action name="meta-data" timeout="5s"/>
<action name="validate-all" depth="0" timeout="10s"/>
<action name="validate-all" depth="10" timeout="10s"/>
</actions>
</resource-agent>
