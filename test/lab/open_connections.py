"""Runs commands on a node and its router while two TCP connections to the router are open: the node's, and a masqueraded pod's.

Reads {"setup": [[host, command]], "steps": [[host, command]], "seconds": {sender: number}} and prints the senders whose
connection failed to carry data both ways, within that many seconds, after some step.
"""

import json
import socket
import sys

from namespaces import Namespace

SERVER = ("192.0.2.1", 80)
BYTES = 20_000


def run(host, command):
    _, errors = (process := host.start(["sh", "-ec", command])).communicate()
    if process.returncode != 0:
        raise RuntimeError(f"{command}: {errors}")


def build():
    """`gso_max_segs 1` turns TSO and GSO off: a veth hands on a burst whatever the MTU of its peer."""
    hosts = {name: Namespace() for name in ("n1", "gw", "pod")}
    for link, peer, end in (("eth0", "gw", "eth0"), ("eth1", "gw", "eth1"), ("pods", "pod", "eth0")):
        run(hosts["n1"], f"ip link add {link} type veth peer {end} netns {hosts[peer].path}")
        for host, name in (("n1", link), (peer, end)):
            run(hosts[host], f"ip link set {name} gso_max_segs 1 up")
    hosts["n1"].write("ipv4/ip_forward", 1)
    run(hosts["n1"], "ip addr add 10.244.1.1/24 dev pods")
    run(hosts["n1"], "iptables -t nat -A POSTROUTING -s 10.244.1.0/24 -j MASQUERADE --random-fully")
    run(hosts["pod"], "ip addr add 10.244.1.5/24 dev eth0; ip route add default via 10.244.1.1")
    run(hosts["gw"], f"ip link set lo up; ip addr add {SERVER[0]}/32 dev lo")
    return hosts


def carries(ends, seconds):
    try:
        for sender, receiver in (ends, ends[::-1]):
            sender.sendall(bytes(BYTES))
            receiver.settimeout(seconds)
            left = BYTES
            while left > 0:
                received = len(receiver.recv(left))
                if received == 0:
                    return False
                left -= received
        return True
    except OSError:
        return False


def main(case):
    hosts = build()
    for host, command in case["setup"]:
        run(hosts[host], command)
    with hosts["gw"]:
        listener = socket.create_server(SERVER)
    connections = {}
    for sender in case["seconds"]:
        with hosts[sender]:
            connections[sender] = (socket.create_connection(SERVER, timeout=30), listener.accept()[0])
    broken = set()
    for host, command in case["steps"]:
        run(hosts[host], command)
        broken |= {
            sender
            for sender, ends in connections.items()
            if sender not in broken and not carries(ends, case["seconds"][sender])
        }
    print(json.dumps(sorted(broken)))


main(json.load(sys.stdin))
