"""Delays the packets that a test's network namespace sends to its /24 network. Unlike netem, it needs only TUN from the kernel.

usage: delay.py INTERFACE OWN-ADDRESS DELAY-MS MEAN-JITTER-MS

The jitter is exponentially distributed, and packets to one host keep their order. Prints a line when the delay is in effect, and ends with its standard input.
"""
import fcntl
import heapq
import itertools
import os
import random
import select
import socket
import struct
import subprocess
import sys
import time

TUNSETIFF = 0x400454CA
IFF_TUN_NO_PI = 0x1001
PACKET_LIMIT_BYTES = 65536
QUEUE_LIMIT_PACKETS = 10000

interface, address, delay_ms, jitter_ms = sys.argv[1:]
tunnel = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(tunnel, TUNSETIFF, struct.pack("16sH22x", b"delay", IFF_TUN_NO_PI))
wire = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)
wire.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, interface.encode())
# Replies arrive on another interface than the route names.
for name in ("all", interface):
    with open(f"/proc/sys/net/ipv4/conf/{name}/rp_filter", "w") as setting:
        setting.write("0")
subprocess.run(["ip", "link", "set", "delay", "up", "txqueuelen", str(QUEUE_LIMIT_PACKETS)], check=True)
for half in (".0/25", ".128/25"):
    subprocess.run(["ip", "route", "add", address.rsplit(".", 1)[0] + half, "dev", "delay", "src", address], check=True)
print("ready", flush=True)

queue = []
due = {}
for sequence in itertools.count():
    readable = select.select([tunnel, sys.stdin], [], [], max(0, queue[0][0] - time.monotonic()) if queue else None)[0]
    if sys.stdin in readable:
        break
    if readable and (packet := os.read(tunnel, PACKET_LIMIT_BYTES))[0] >> 4 == 4:
        host = socket.inet_ntoa(packet[16:20])
        due[host] = max(due.get(host, 0), time.monotonic() + (int(delay_ms) + int(jitter_ms) * random.expovariate(1)) / 1000)
        heapq.heappush(queue, (due[host], sequence, host, packet))
    while queue and queue[0][0] <= time.monotonic():
        _, _, host, packet = heapq.heappop(queue)
        wire.sendto(packet, (host, 0))
