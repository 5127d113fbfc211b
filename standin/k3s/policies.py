"""The policy controller. It reads the Node's address once, and filters only pods with that `hostIP` (kube-router, netpol/pod.go)."""
import process

STATE = "/run/standin-policies"


class PolicyController:
    def __init__(self, address):
        self._address = address

    def find_interface(self):
        """k3s does not wait for the cloud controller before this (pkg/agent/netpol)."""
        if not process.output("ip", "-o", "addr", "show", "to", self._address):
            raise process.Fatal("unable to initialize network policy controller: failed to find interface with specified node ip")

    def sync(self, host_ip):
        """`host_ip`: the Node's current address, which the kubelet writes into each pod."""
        process.write(STATE, "enforced\n" if host_ip == self._address else "off\n")


def run_without_api(node):
    """A file stands for the Node, which gets its address just after the controller has read it."""
    path = f"{node.data}/agent/standin-node-address"
    PolicyController(process.read(path) or node.ip).sync(node.ip)
    process.keep(path, node.ip)
