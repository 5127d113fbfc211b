"""A node without a datastore: it has the back end and the leases from a server (pkg/agent/loadbalancer)."""
import json
import socket
import ssl
import threading
import time
from urllib.parse import urlsplit

import process
from configuration import with_port
from leases import Leases
from supervisor import HEARTBEAT_SECONDS


class Agent:
    def __init__(self, node):
        self.backend = None
        self.leases = Leases()
        self._node = node
        self._context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self._context.check_hostname = False
        self._context.verify_mode = ssl.CERT_NONE
        self._path = f"{node.data}/agent/etc/{node.product}-agent-load-balancer.json"
        self._servers = self._remembered()
        self._hear(next(self._states(None)))

    def publish(self, lease):
        heard = threading.Event()

        def follow():
            for state in self._states(lease):
                self._hear(state)
                heard.set()

        process.background(follow)
        heard.wait()

    def _remembered(self):
        """k3s throws its list away where `server` has changed. At the first boot the fleet stands for a name or an address that the lab lacks."""
        text = process.read(self._path)
        if text is None:
            return [ip for ip, in self._node.facts("server")]
        kept = json.loads(text)
        is_same = kept["ServerURL"] == self._node.server
        return [host_of(address) for address in kept["ServerAddresses"]] if is_same else []

    def _hear(self, state):
        self.backend = state["backend"]
        self.leases.learn(state["leases"].values())
        servers = sorted(lease["api"] for lease in state["leases"].values() if lease["api"])
        if servers and (servers != self._servers or process.read(self._path) is None):
            self._servers = servers
            addresses = [with_port(ip, self._node.port) for ip in servers]
            process.keep(self._path, json.dumps({"ServerURL": self._node.server, "ServerAddresses": addresses}))

    def _states(self, lease):
        """What any server says, for ever. `server` of the configuration is the last resort."""
        url = self._node.server
        fallback = [host_of(url)] if url else []
        while True:
            for address in dict.fromkeys(self._servers + fallback):
                try:
                    yield from self._listen(address, lease)
                    break
                except (OSError, ValueError):
                    continue
            time.sleep(0.3)

    def _listen(self, address, lease):
        """Ends when the servers are others than they were, and this one is not among them."""
        known = self._servers
        with socket.create_connection((address, self._node.port), timeout=2) as plain:
            plain.settimeout(3 * HEARTBEAT_SECONDS)
            with self._context.wrap_socket(plain) as server, server.makefile("rb") as lines:
                server.sendall(json.dumps(lease).encode() + b"\n")
                while known == self._servers or address in self._servers:
                    yield json.loads(lines.readline())


def host_of(url):
    return urlsplit("//" + url.split("//")[-1]).hostname
