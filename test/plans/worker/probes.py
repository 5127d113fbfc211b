"""Asks whether flows work, all at once and without starting a process.

A flow is a `Flow` of flows.ts. Over veths an answer is there at once, so only a flow that fails takes time.
"""

import fcntl
import socket
import struct
import time

from packets import Traffic

PORT = 22
SIOCGARP, ATF_COM = 0x8954, 2
# More than one segment of the largest MTU. TCP sends it in packets as large as both ends allow, with DF.
PAYLOAD = bytes(10_000)
# Seconds for each try. In all longer than the kernel needs to repeat an ARP request and to notice a carrier (a second each), and shorter
# than it needs to give up a wrong neighbour entry (eight).
PATIENT = (0.01, 0.05, 0.2, 0.5, 0.5, 0.5, 0.75, 1.0)
HASTY = (0.01, 0.05)
ECHO = {4: (socket.AF_INET, socket.IPPROTO_ICMP, 8), 6: (socket.AF_INET6, socket.IPPROTO_ICMPV6, 128)}


class Endpoint:
    """The sockets of a host, guest or pod. `addresses(version)` says which addresses it has now."""

    def __init__(self, namespace, addresses, is_pod=False):
        self.namespace = namespace
        self.is_pod = is_pod
        self.addresses = addresses
        self._sequence = 0
        self._replies = set()
        self._accepted = {}
        with namespace:
            self._echoes = {
                version: socket.socket(family, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK, protocol)
                for version, (family, protocol, _) in ECHO.items()
            }
            self._listener = _stream(socket.AF_INET6)
        self._listener.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        self._listener.bind(("", PORT))
        self._listener.listen(256)

    def close(self):
        for each in [self._listener, *self._echoes.values(), *self._accepted.values()]:
            each.close()

    def forget(self):
        self._replies.clear()
        self.accept(None)
        while self._accepted:
            self._accepted.popitem()[1].close()

    def ping(self, version, address):
        """Sends an echo request; returns what `has_reply` takes."""
        self._sequence = (self._sequence + 1) % 0x10000
        try:
            self._echoes[version].sendto(struct.pack("!BBHHH", ECHO[version][2], 0, 0, 0, self._sequence), (address, 0))
        except OSError:
            pass
        return address, self._sequence

    def has_reply(self, version, request):
        while request not in self._replies:
            try:
                packet, sender = self._echoes[version].recvfrom(64)
            except OSError:
                return False
            self._replies.add((sender[0], struct.unpack_from("!H", packet, 6)[0]))
        return True

    def accept(self, client):
        """This end of the connection from that address and port, or None."""
        while client not in self._accepted:
            try:
                connection, peer = self._listener.accept()
            except OSError:
                return None
            connection.setblocking(False)
            self._accepted[peer[0].removeprefix("::ffff:"), peer[1]] = connection
        return self._accepted.pop(client)


class Connection:
    """One TCP connection, over which both ends send the payload."""

    def __init__(self, source, target, address):
        self._target = target
        # Once a pod has learnt a path MTU by sending, it asks its peer for smaller segments (ipv4_default_advmss). A second try would then
        # hide that large packets to it are dropped, which a pod that only sends small requests never learns.
        for end in (source, target):
            if end.is_pod:
                end.namespace.write("ipv4/route/flush", 1)
        with source.namespace:
            self._ends = [_stream(socket.AF_INET6 if ":" in address else socket.AF_INET)]
        self._ends[0].connect_ex((address, PORT))
        self._name = self._ends[0].getsockname()[:2]
        self.source_address = self._name[0]
        self.begin()

    def close(self):
        for end in self._ends:
            end.close()

    def begin(self):
        self._unsent = [len(PAYLOAD)] * 2
        self._awaited = [len(PAYLOAD)] * 2

    def is_done(self):
        if len(self._ends) == 1:
            accepted = self._target.accept(self._name)
            if accepted is None:
                return False
            self._ends.append(accepted)
        for side, end in enumerate(self._ends):
            self._unsent[side] -= self._unsent[side] and _or_zero(end.send, PAYLOAD[: self._unsent[side]])
        for side, end in enumerate(self._ends):
            self._awaited[side] -= self._awaited[side] and _or_zero(lambda size: len(end.recv(size)), self._awaited[side])
        return not any(self._awaited)


class Prober:
    def __init__(self, endpoints, flows):
        self._endpoints = endpoints
        self._flows = flows
        self._traffic = Traffic({name: each.namespace for name, each in endpoints.items()})
        self.connections = {}

    def close(self):
        for connection in self.connections.values():
            connection.close()
        for endpoint in self._endpoints.values():
            endpoint.forget()

    def failing(self, numbers, waits):
        """Those of the flows that did not work at any try. An `open` flow connects when it is first asked."""
        for number in numbers:
            if number in self.connections and self.connections[number].is_done():
                self.connections[number].begin()
        made, tries = [], {number: [] for number in numbers}
        for wait in waits:
            for number, begun in tries.items():
                begun += self._begin(number, made)
            deadline = time.monotonic() + wait
            while tries := {number: begun for number, begun in tries.items() if not any(is_done() for is_done in begun)}:
                if time.monotonic() >= deadline:
                    break
                time.sleep(min(wait / 4, 0.05))
        for connection in made:
            connection.close()
        self._traffic.close()
        return list(tries)

    def _begin(self, number, made):
        """One more try of a flow, as functions that say whether it has worked."""
        flow = self._flows[number]
        source, version, probe = self._endpoints[flow["from"]], flow["version"], flow["probe"]
        if probe == "packet":
            return [self._traffic.send(flow["packet"])]
        if probe == "route":
            return [lambda: _has_route(source, flow["address"])]
        if probe == "arp":
            return [lambda: _resolves(source, flow["link"].encode(), flow["address"])]
        target = self._endpoints.get(flow["to"])
        addresses = set(target.addresses(version)) - set(flow.get("except", ())) if flow["address"] is None else [flow["address"]]
        if probe == "small":
            return [lambda sent=source.ping(version, address): source.has_reply(version, sent) for address in addresses]
        if probe == "open":
            if number not in self.connections:
                self.connections[number] = Connection(source, target, flow["address"])
            return [self.connections[number].is_done]
        connections = [Connection(source, target, address) for address in addresses]
        made += connections
        return [connection.is_done for connection in connections]


def _has_route(source, address):
    with source.namespace, socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as asking:
        return asking.connect_ex((address, 443)) == 0


def _resolves(source, link, address):
    """Whether the address answers ARP on this link, whatever the routes say; arp(7)."""
    with source.namespace, socket.socket(socket.AF_INET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) as asking:
        try:
            asking.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, link)
            asking.sendto(b"", (address, PORT))
            entry = fcntl.ioctl(asking, SIOCGARP, struct.pack("H2x4s44x16s", socket.AF_INET, socket.inet_aton(address), link))
        except OSError:
            return False
    return bool(struct.unpack_from("i", entry, 32)[0] & ATF_COM)


def _stream(family):
    """It sends at once, and leaves nothing behind when it is closed; accepted sockets inherit both."""
    stream = socket.socket(family, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
    stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    stream.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    return stream


def _or_zero(call, argument):
    try:
        return call(argument)
    except OSError:
        return 0
