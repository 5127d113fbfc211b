"""Builds a row of hosts with rules (row.ts) in namespaces, and says what the kernel makes of its flows: one JSON object in, one out.

The process keeps to one processor: a packet then goes all its way, and its answer back, within the call that sends it.
"""

import contextlib
import json
import os
import socket
import struct
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "..", "lab"))
from namespaces import Namespace  # noqa: E402
from netlink import Caches  # noqa: E402

IP_PKTINFO = 8
NETLINK_NETFILTER = 12
# linux/netfilter/nfnetlink_conntrack.h: IPCTNL_MSG_CT_DELETE without a tuple, as a request.
FLUSH = struct.pack("=IHHIIBBH", 20, 0x102, 1, 0, 0, socket.AF_UNSPEC, 0, 0)
FIRST_PORT = 45000


def run(namespace, command, text=""):
    process = namespace.start(command)
    output, errors = process.communicate(text)
    return process.returncode, output, errors


def must(namespace, command, lines):
    code, output, errors = run(namespace, command, "".join(f"{line}\n" for line in lines))
    if code != 0:
        raise RuntimeError(f"expected {command[0]} to take all lines: {errors}")
    return output


def load(namespace, command, lines, wrap):
    """Loads what the tool takes of these lines; gives those that it refuses."""
    if not lines or run(namespace, command, wrap("".join(f"{line}\n" for line in lines)))[0] == 0:
        return []
    if len(lines) == 1:
        return lines
    half = len(lines) // 2
    return load(namespace, command, lines[:half], wrap) + load(namespace, command, lines[half:], wrap)


def build(row):
    spaces = {host["name"]: Namespace() for host in row["hosts"]}
    for host in row["hosts"]:
        space = spaces[host["name"]]
        for key in ("ipv6/conf/all/forwarding" if "ip6" in host else "ipv6/conf/default/disable_ipv6", "ipv4/ip_forward"):
            space.write(key, 1)
        for key in ("accept_dad", "accept_ra", "accept_redirects"):
            space.write(f"ipv6/conf/default/{key}", 0)
        for key in ("all/send_redirects", "default/send_redirects", "all/rp_filter", "default/rp_filter"):
            space.write(f"ipv4/conf/{key}", 0)
    ends = [[f"name {end['link']} address {end['mac']} netns {spaces[end['host']].path}" for end in cable] for cable in row["cables"]]
    must(Namespace(), ["ip", "-batch", "-"], [f"link add {one} type veth peer {other}" for one, other in ends])
    refused = []
    for host in row["hosts"]:
        space = spaces[host["name"]]
        must(space, ["ip", "-batch", "-"], ["link set lo up", *host["ip"]])
        for key, command in (("ip6", "ip -6 -batch -"), ("fdb", "bridge -batch -"), ("ipset", "ipset restore")):
            if host.get(key):
                must(space, command.split(), host[key])
        for setting in host["sysctls"]:
            space.write(*setting.split("="))
        for table in host["tables"]:
            if table["tool"] == "nft":
                refused += load(space, ["nft", "-f", "-"], table["lines"], lambda text: text)
            else:
                command = [f"{table['tool']}-restore", "-n", "-w"]
                refused += load(space, command, table["lines"], lambda text: f"*{table['name']}\n{text}COMMIT\n")
    settle(spaces)
    return spaces, refused


def settle(spaces):
    """Carrier reaches bridges from a work queue (net/core/link_watch.c)."""
    for space in spaces.values():
        for _ in range(200):
            links = must(space, ["ip", "-d", "addr", "show", "up"], [])
            if not any(word in links for word in ("NO-CARRIER", "state DOWN", "state disabled", "tentative")):
                break
            time.sleep(0.05)


class Flow:
    """The sockets of one flow; none outlives it, nor does an entry of conntrack or a neighbour."""

    def __init__(self, spaces, ports, number, patience, is_ipv6):
        self.spaces, self.ports, self.number, self.patience = spaces, ports, number, patience
        self.family = socket.AF_INET6 if is_ipv6 else socket.AF_INET
        self.stack = contextlib.ExitStack()

    def open(self, name, kind, port=None, protocol=0):
        with self.spaces[name]:
            made = self.stack.enter_context(socket.socket(self.family, kind | socket.SOCK_NONBLOCK, protocol))
        made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        made.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        if self.family == socket.AF_INET:
            made.setsockopt(socket.IPPROTO_IP, IP_PKTINFO, 1)
        else:
            made.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
        if port is not None:
            made.bind(("", port))
        return made

    def receive(self, listener):
        """A payload, its sender, its destination, and the control message that answers from there."""
        text, [(level, kind, details)], _, peer = listener.recvmsg(256, 64)
        own = details[8:] if self.family == socket.AF_INET else details[:16]
        answer = (bytes(4) if self.family == socket.AF_INET else b"") + own + bytes(4)
        return text, peer, socket.inet_ntop(self.family, own), (level, kind, answer)

    def servers(self, kind):
        return [(name, port, self.open(name, kind, port)) for name in self.spaces for port in self.ports]

    def tcp(self, flow):
        servers = self.servers(socket.SOCK_STREAM)
        for _, _, server in servers:
            server.listen()
        self.open(flow["from"], socket.SOCK_STREAM, FIRST_PORT + self.number).connect_ex((flow["to"], flow["port"]))
        time.sleep(self.patience)
        for _, port, server in servers:
            with contextlib.suppress(OSError):
                taken, (source, *_) = server.accept()
                return f"delivered {source} > {self.stack.enter_context(taken).getsockname()[0]}:{port}"
        return "lost"

    def udp(self, flow):
        servers = self.servers(socket.SOCK_DGRAM)
        client = self.open(flow["from"], socket.SOCK_DGRAM, FIRST_PORT + self.number)
        with contextlib.suppress(OSError):
            client.connect((flow["to"], flow["port"]))
            client.send(b"?")
        time.sleep(self.patience)
        seen = "lost"
        for _, port, server in servers:
            with contextlib.suppress(OSError):
                text = None
                # Rules may lead a tunnel's own packet to a listener as well.
                while text != b"?":
                    text, peer, own, answer = self.receive(server)
                ends = f"{peer[0]} > {own}:{port}"
                seen = f"lost-reply {ends}"
                server.sendmsg([b"!"], [answer], 0, peer)
                time.sleep(self.patience)
                client.recv(16)
                return f"delivered {ends}"
        return seen

    def icmp(self, flow):
        # Only a raw socket of IPv4 receives the IP header.
        protocol, request, reply, start = (1, 8, 0, 20) if self.family == socket.AF_INET else (58, 128, 129, 0)
        listeners = {name: self.open(name, socket.SOCK_RAW, None, protocol) for name in self.spaces}
        identifier = FIRST_PORT + self.number
        with contextlib.suppress(OSError):
            # The sequence number makes the checksum the identifier: nft's `th dport` reads it.
            sequence = -(0x800 + 2 * identifier) % 0xFFFF
            listeners[flow["from"]].sendto(struct.pack("!BBHHH56x", request, 0, identifier, identifier, sequence), (flow["to"], 0))
        time.sleep(self.patience)
        ends, verdict = None, "lost-reply"
        for name, listener in listeners.items():
            with contextlib.suppress(OSError):
                while True:
                    packet, peer, own, _ = self.receive(listener)
                    kind, seen = struct.unpack_from("!B3xH", packet, start)
                    if kind == request:
                        ends = f"{peer[0]} > {own}"
                    elif kind == reply and name == flow["from"] and seen == identifier:
                        verdict = "delivered"
        return "lost" if ends is None else f"{verdict} {ends}"


def main(request):
    row = request["row"]
    spaces, refused = build(row)
    hosts = [host["name"] for host in row["hosts"] if "pod" not in host]
    states = {name: must(spaces[name], ["sh"], [request["script"]]) for name in hosts}
    flushers, caches = [], []
    for name, space in spaces.items():
        with space:
            caches += [Caches(family) for family in (socket.AF_INET, socket.AF_INET6)]
            if name in hosts:
                flushers.append(socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER))
    processors = sorted(os.sched_getaffinity(0))
    os.sched_setaffinity(0, {processors[os.getpid() % len(processors)]})
    seen = []
    for number, asked in enumerate(row["flows"]):
        flow = Flow(spaces, request["ports"], number, request["patience"], ":" in asked["to"])
        with flow.stack:
            seen.append(getattr(flow, asked["protocol"])(asked))
        for flusher in flushers:
            flusher.send(FLUSH)
        for cache in caches:
            cache.flush_neighbours()
    return {"states": states, "refused": refused, "seen": seen}


if __name__ == "__main__":
    json.dump(main(json.load(sys.stdin)), sys.stdout)
