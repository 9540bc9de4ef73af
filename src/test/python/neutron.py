"""Holds all tables of OVN's two databases with ovsdbapp, as OpenStack's Neutron does, and writes to both when it is told to.

usage: neutron.py REMOTES NORTHBOUND-SCHEMA SOUTHBOUND-SCHEMA

What it holds is in the files ovsdbapp-DATABASE.json of the working directory, by table, row and column. When the file write-1 appears there, and then write-2
and so on, it makes one transaction in each database, and prints the file's name.
"""

import itertools
import json
import sys
import time
from pathlib import Path

import ovs.db.idl
from ovsdbapp.backend.ovs_idl import connection
from ovsdbapp.schema.ovn_northbound.impl_idl import OvnNbApiIdlImpl
from ovsdbapp.schema.ovn_southbound.impl_idl import OvnSbApiIdlImpl

LIMIT_SECONDS = 60


def connect(api, schema):
    helper = ovs.db.idl.SchemaHelper(schema)
    helper.register_all()
    return api(connection.Connection(connection.OvsdbIdl(sys.argv[1], helper), LIMIT_SECONDS))


def publish(api):
    with api.ovsdb_connection.lock:
        tables = {name: {str(uuid): {column: row._data[column].to_json() for column in table.columns} for uuid, row in table.rows.items()}
                  for name, table in api.tables.items()}
    Path("ovsdbapp.new").write_text(json.dumps(tables))
    Path("ovsdbapp.new").replace(f"ovsdbapp-{api.schema}.json")


def is_connected(api):
    """While a transaction waits, ovsdbapp takes only one step towards a new connection every 8 seconds."""
    time.sleep(0.5)
    with api.ovsdb_connection.lock:
        return api.idl._session.is_connected() and api.idl.state == api.idl.IDL_S_MONITORING


def write(north, south, turn):
    """Rows that come, change and go, and refer to each other."""
    with north.transaction(check_error=True) as transaction:
        transaction.add(north.ls_add(f"net{turn}", acls=[]))
        transaction.add(north.lsp_add(f"net{turn}", f"port{turn}"))
        transaction.add(north.acl_add(f"net{turn}", "to-lport", turn, "ip4", "drop"))
        transaction.add(north.db_set("Logical_Switch", "ls1", ("external_ids", {"turn": str(turn)})))
        transaction.add(north.ls_del(f"net{turn - 2}", if_exists=True))
    with south.transaction(check_error=True) as transaction:
        transaction.add(south.chassis_add(f"host{turn}", ["geneve"], f"192.0.2.{turn}"))
        transaction.add(south.chassis_del(f"host{turn - 2}", if_exists=True))


def main():
    north, south = connect(OvnNbApiIdlImpl, sys.argv[2]), connect(OvnSbApiIdlImpl, sys.argv[3])
    for turn in itertools.count(1):
        while not (Path(f"write-{turn}").exists() and is_connected(north) and is_connected(south)):
            publish(north)
            publish(south)
            time.sleep(0.2)
        write(north, south, turn)
        print(f"write-{turn}", flush=True)


if __name__ == "__main__":
    main()
