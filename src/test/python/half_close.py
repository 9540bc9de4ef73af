"""Sends requests and TLS's closing alert in one packet, and prints what the server still answers.

usage: half_close.py PORT PROTOCOL KEY CERTIFICATE REQUESTS
"""

import contextlib
import socket
import ssl
import sys

port, protocol, key, certificate, requests = sys.argv[1:]
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname = False
context.verify_mode = ssl.CERT_NONE
context.maximum_version = ssl.TLSVersion[protocol.replace(".", "_")]
context.load_cert_chain(certificate, key)
incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
tls = context.wrap_bio(incoming, outgoing)
with socket.create_connection(("127.0.0.1", int(port))) as plain:
    while True:
        try:
            tls.do_handshake()
            break
        except ssl.SSLWantReadError:
            plain.sendall(outgoing.read())
            incoming.write(plain.recv(1 << 16) or sys.exit("closed during the handshake"))
    tls.write(requests.encode())
    with contextlib.suppress(ssl.SSLWantReadError):
        tls.unwrap()
    plain.sendall(outgoing.read())
    incoming.write(plain.makefile("rb").read())
with contextlib.suppress(ssl.SSLZeroReturnError):
    while text := tls.read():
        print(text.decode(), end="")
