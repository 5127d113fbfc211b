"""Sends the `Packet`s of packets.ts, and notes the source address with which each arrives.

Each carries a token, by which its receiver knows it behind any NAT. It counts only if the right machine saw it and the answer came back.
"""

import contextlib
import errno
import itertools
import socket
import struct
import time

BATCH = 300
TOKEN = struct.Struct("!Q")
ECHO_REQUEST = struct.pack("!BBHHH", 8, 0, 0, 0, 0)
NETLINK_NETFILTER, CONNTRACK_DELETE, NLM_F_REQUEST = 12, 0x102, 1

_tokens = itertools.count()


class Traffic:
    """Listeners and connections in these namespaces. They stay open until `close`."""

    def __init__(self, namespaces):
        self._namespaces = namespaces
        self._listeners = {}
        self._clients = []

    def close(self):
        while self._clients:
            self._clients.pop().close()
        while self._listeners:
            self._listeners.popitem()[1].close()

    def listen(self, name, address, port):
        # A UDP socket answers from the address that was asked only if it is bound to it.
        key = (name, "" if port.startswith("tcp") else address, port)
        if key not in self._listeners:
            self._listeners[key] = _Listener(self._namespaces[name], key[1], port)
        return self._listeners[key]

    def send(self, packet):
        """Returns a function that gives the source that arrived, or None while there is no answer."""
        if packet["from"] not in self._namespaces or packet["to"] not in self._namespaces:
            return lambda: None
        listener = self.listen(packet["to"], packet["address"], packet["port"])
        self._clients.append(_Client(self._namespaces[packet["from"]], packet, listener))
        return self._clients[-1].arrival

    def exchange(self, packets, waits):
        """The source of each packet, or None."""
        arrivals = [self.send(packet) for packet in packets]
        for wait in waits:
            if all([arrival() for arrival in arrivals]):
                break
            time.sleep(wait)
        return [arrival() for arrival in arrivals]


def survey(namespaces, packets, waits):
    """The source of each packet, or None. Those without an answer are sent again after each wait."""
    sources = [None] * len(packets)
    for wait in (0, *waits):
        pending = [number for number, source in enumerate(sources) if source is None]
        time.sleep(wait if pending else 0)
        for start in range(0, len(pending), BATCH):
            batch = pending[start : start + BATCH]
            with contextlib.closing(Traffic(namespaces)) as traffic:
                for number, source in zip(batch, traffic.exchange([packets[number] for number in batch], (0.005,))):
                    sources[number] = source
    return sources


def forget_connections(namespace):
    """`conntrack -F`. A kernel without that interface has no firewalls here."""
    with namespace, contextlib.suppress(OSError), socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as link:
        link.send(struct.pack("IHHII4x", 20, CONNTRACK_DELETE, NLM_F_REQUEST, 0, 0))


class _Listener:
    def __init__(self, namespace, address, port):
        self._protocol, number = _split(port)
        self._socket = _open(namespace, self._protocol, socket.SOCK_RAW)
        self._accepted = []
        self._unread = {}
        self.sources = {}
        try:
            self._socket.bind((address, number))
        except OSError as error:
            if error.errno != errno.EADDRNOTAVAIL:
                raise
        if self._protocol == "tcp":
            self._socket.listen(BATCH)

    def close(self):
        for each in [self._socket, *self._accepted]:
            each.close()

    def serve(self):
        with contextlib.suppress(OSError):
            for _ in range(BATCH):
                self._take()
        for connection, source in list(self._unread.items()):
            with contextlib.suppress(OSError):
                token = connection.recv(TOKEN.size, socket.MSG_DONTWAIT)
                del self._unread[connection]
                self.sources[token] = source
                connection.send(token)

    def _take(self):
        if self._protocol == "tcp":
            connection, peer = self._socket.accept()
            self._accepted.append(connection)
            self._unread[connection] = peer[0]
            return
        content, peer = self._socket.recvfrom(256)
        self.sources.setdefault(content[-TOKEN.size :], peer[0])
        if self._protocol == "udp":
            self._socket.sendto(content, peer)


class _Client:
    def __init__(self, namespace, packet, listener):
        protocol, number = _split(packet["port"])
        self._listener = listener
        self._token = TOKEN.pack(next(_tokens))
        self._unsent = (ECHO_REQUEST if protocol == "icmp" else b"") + self._token
        self._source = None
        self._socket = _open(namespace, protocol, socket.SOCK_DGRAM)
        if "source" in packet:
            self._socket.bind((packet["source"], 0))
        self._socket.connect_ex((packet["address"], number))

    def close(self):
        self._socket.close()

    def arrival(self):
        if self._source is None:
            with contextlib.suppress(OSError):
                if self._unsent:
                    self._socket.send(self._unsent)
                    self._unsent = b""
                self._listener.serve()
                if self._socket.recv(256, socket.MSG_PEEK).endswith(self._token):
                    self._source = self._listener.sources.get(self._token)
        return self._source


def _split(port):
    protocol, _, number = port.partition("/")
    return protocol, int(number or 0)


def _open(namespace, protocol, icmp_kind):
    kind = {"tcp": socket.SOCK_STREAM, "udp": socket.SOCK_DGRAM, "icmp": icmp_kind}[protocol]
    with namespace:
        opened = socket.socket(socket.AF_INET, kind | socket.SOCK_NONBLOCK, socket.IPPROTO_ICMP if protocol == "icmp" else 0)
    if protocol == "tcp":
        opened.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        opened.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    return opened
