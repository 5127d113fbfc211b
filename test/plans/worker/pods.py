"""The pod network of a site. The stand-in's script `flannel` lays it, as on a lab's nodes; this file decides what flanneld would."""

import contextlib
import os

from machine import switch_off_offloads
from namespaces import Namespace


class PodNetwork:
    def __init__(self, nodes):
        self._nodes = nodes
        self._announced = {node.name: _announcement(node) for node in nodes}
        for node in nodes:
            self._require(self._lay(node, "all"))
        self.pods = {node.name: _Pod(node) for node in nodes}

    def close(self):
        for pod in self.pods.values():
            pod.close()

    def restart(self, node):
        """The node announces the address that it has now, and the others hear at once. Returns why it failed, or None."""
        announcement = _announcement(node)
        if announcement is None:
            return "flannel finds no default route, or no address on its link"
        before, self._announced[node.name] = self._announced[node.name], announcement
        failure = self._lay(node, "all")
        if announcement != before:
            for other in self._nodes:
                self._lay(other, "peers")
        return failure

    @contextlib.contextmanager
    def replaced(self, machines):
        """Meanwhile these machines take the place of the nodes with their names. One on which flannel fails has no pod."""
        nodes, announced, pods = self._nodes, self._announced, self.pods
        fresh = [machines[node.name] for node in nodes if node.name in machines]
        self._nodes = [machines.get(node.name, node) for node in nodes]
        self._announced = dict(announced)
        started = {node.name: _Pod(node) for node in fresh if self.restart(node) is None}
        self.pods = {name: pod for name, pod in pods.items() if name not in machines} | started
        try:
            yield
        finally:
            for pod in started.values():
                pod.close()
            has_moved = self._announced != announced
            self._nodes, self._announced, self.pods = nodes, announced, pods
            for node in nodes if has_moved else []:
                self._lay(node, "peers")

    def restore_routes(self):
        """What host-gw does every ten seconds (flannel, pkg/backend/route_network.go)."""
        for node in self._nodes:
            if node.specification["flannel"]["backend"] == "host-gw":
                self._lay(node, "peers")

    def _lay(self, node, part):
        own = node.specification["flannel"]
        lines = [f"{key} {value}" for key, value in {**own, "link": self._announced[node.name][0]}.items()]
        for other in self._nodes:
            if other is not node:
                peer = other.specification["flannel"]
                lines.append(f"peer {peer['subnet']} {self._announced[other.name][1]} {peer['vtep']}")
        with node.inside(), open("/run/orders", "w", encoding="utf-8") as orders:
            orders.write("\n".join(lines) + "\n")
        return node.execute(f"sh /opt/flannel /run/orders {part}")

    @staticmethod
    def _require(failure):
        if failure is not None:
            raise RuntimeError(f"flannel did not start: {failure}")


class _Pod(Namespace):
    """The namespace that the script has made."""

    def __init__(self, node):  # pylint: disable=super-init-not-called
        self._home = []
        with node.inside():
            self.fd = os.open("/run/netns/standin-pod", os.O_RDONLY | os.O_CLOEXEC)
        self.write("ipv4/ping_group_range", "0 0")
        switch_off_offloads(self, "eth0")
        switch_off_offloads(node.net, "veth-standin")


def _announcement(node):
    """The link of the default route, and its first address."""
    for route in node.show("route show table all"):
        if route["dst"] == "default" and route.get("table", "main") == "main" and "." in route.get("gateway", ""):
            [link] = node.show(f"address show dev {route['dev']}")
            return next(((route["dev"], each["local"]) for each in link["addr_info"] if each["family"] == "inet"), None)
    return None
