"""Exits with 0 if ovs.db.idl gets a database over TLS on its first connection.

usage: connect.py SERVER KEY CERTIFICATE CA-CERTIFICATE SCHEMA-FILE
"""

import sys

import ovs.db.idl
import ovs.poller
import ovs.stream

server, key, certificate, authority, schema = sys.argv[1:]
ovs.stream.Stream.ssl_set_private_key_file(key)
ovs.stream.Stream.ssl_set_certificate_file(certificate)
ovs.stream.Stream.ssl_set_ca_cert_file(authority)
# The library would retry for ever.
ovs.stream.Stream.close = lambda stream: sys.exit("the connection has failed")
helper = ovs.db.idl.SchemaHelper(schema)
helper.register_table("SB_Global")
idl = ovs.db.idl.Idl(server, helper)
while not idl.has_ever_connected():
    poller = ovs.poller.Poller()
    idl.wait(poller)
    poller.block()
    idl.run()
