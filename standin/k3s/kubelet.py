"""Writes this node's objects as kubelet, cloud controller, flannel and API server would, where a test has given the lab an API server."""
import http.client
import json
import ssl
import time
from urllib.parse import urlencode

import process
from policies import PolicyController


def report(node, lease, api):
    """`api`: `address`, `token`, `heartbeatSeconds`, `cloudControllerSeconds`, `doesKubeProxyExit`, `hasAddOns` and `deploySeconds`."""
    is_registered = is_filtering = False
    announced = announced_at(node)
    while True:
        try:
            client = Client(api)
            path = f"/api/v1/nodes/{node.name}"
            if not is_registered:
                known = internal_address(client.apply(path, node_object(node, lease)))
                if lease["api"]:
                    join_endpoints(client, node, api["hasAddOns"])
                client.report_status(path, status(node, known or node.ip))
                policies = PolicyController(known or node.ip)
                is_registered = True
            # The cloud controller has its own rounds, so the Node keeps the old address for a while.
            if known not in (None, node.ip) and time.monotonic() - announced > api["cloudControllerSeconds"]:
                client.report_status(path, status(node, node.ip))
                known = node.ip
                if api["doesKubeProxyExit"]:
                    raise process.Fatal("NodeIPs changed for the node")
            if node.product == "k3s":
                if not is_filtering:
                    policies.find_interface()
                    is_filtering = True
                policies.sync(known or node.ip)
            leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
            client.apply(f"{leases}/{node.name}", heartbeat(node))
        except (OSError, http.client.HTTPException) as error:
            process.log("warning", f"Failed to update the node: {error}")
        time.sleep(api["heartbeatSeconds"])


def read_annotations(node, api):
    """Those of this node's Node. Empty if it has not registered yet, or the API server does not answer."""
    try:
        return Client(api).get(f"/api/v1/nodes/{node.name}")["metadata"].get("annotations", {})
    except (OSError, http.client.HTTPException):
        return {}


def announced_at(node):
    """When the node first started with its address: the cloud controller runs elsewhere, and later starts do not delay it."""
    path = "/run/standin-announced"
    address, since = json.loads(process.read(path) or "[null, 0]")
    if address != node.ip:
        since = time.monotonic()
        process.keep(path, json.dumps([node.ip, since]))
    return since


class Client:
    """A connection for each request: a real kubelet dials 127.0.0.1, and holds none on the address of its node."""

    def __init__(self, api):
        self._api = api
        self._context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self._context.check_hostname = False
        self._context.verify_mode = ssl.CERT_NONE

    def get(self, path):
        return self._request("GET", path, "json", None)

    def list(self, path, **selectors):
        return self.get(f"{path}?{urlencode(selectors)}")["items"]

    def delete(self, path, options):
        return self._request("DELETE", path, "json", json.dumps(options))

    def merge(self, path, body):
        return self._patch(path, "merge-patch+json", body)

    def apply(self, path, body):
        return self._patch(f"{path}?fieldManager=standin-node&force=true", "apply-patch+yaml", body)

    def report_status(self, path, body):
        """An apply would refuse two addresses of one type."""
        return self.merge(f"{path}/status", body)

    def _patch(self, path, kind, body):
        return self._request("PATCH", path, kind, json.dumps(body))

    def _request(self, method, path, kind, body):
        headers = {"Authorization": f"Bearer {self._api['token']}", "Content-Type": f"application/{kind}"}
        server = http.client.HTTPSConnection(self._api["address"], timeout=5, context=self._context)
        try:
            server.request(method, path, body, headers)
            answer = server.getresponse()
            text = answer.read()
        finally:
            server.close()
        if answer.status >= 300:
            raise OSError(f"{path}: {answer.status} {text[:300]}")
        return json.loads(text)


def internal_address(found):
    addresses = found["status"].get("addresses", [])
    return next((each["address"] for each in addresses if each["type"] == "InternalIP"), None)


def node_object(node, lease):
    roles = ["control-plane"] * node.is_server + ["etcd"] * node.has_member
    annotations = {f"{node.product}.io/internal-ip": ",".join(node.ips), f"{node.product}.io/node-args": node.arguments()}
    if node.has_member:
        annotations[f"etcd.{node.product}.cattle.io/node-address"] = node.ip
    if lease["backend"]:
        names = {"address": "public-ip", "address6": "public-ipv6"}
        annotations |= {f"flannel.alpha.coreos.com/{name}": lease[key] for key, name in names.items() if key in lease}
        annotations["flannel.alpha.coreos.com/backend-type"] = lease["backend"]
    labels = {f"node-role.kubernetes.io/{role}": "true" for role in roles} | {"kubernetes.io/hostname": node.name}
    metadata = {"name": node.name, "labels": labels, "annotations": annotations}
    subnets = [lease.get("subnet" if family == 4 else "subnet6") for family in node.families]
    spec = {"podCIDR": subnets[0], "podCIDRs": subnets} if lease["backend"] else {}
    return {"apiVersion": "v1", "kind": "Node", "metadata": metadata, "spec": spec}


def status(node, address):
    ready = {"type": "Ready", "status": "True", "reason": "KubeletReady", "lastHeartbeatTime": now()}
    addresses = [{"type": "InternalIP", "address": ip} for ip in (address, *node.ips[1:])]
    addresses.append({"type": "Hostname", "address": node.name})
    state = {"conditions": [ready], "addresses": addresses, "capacity": {"pods": "110"}}
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": node.name}, "status": state}


def heartbeat(node):
    spec = {"holderIdentity": node.name, "leaseDurationSeconds": 40, "renewTime": now()}
    return {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": node.name}, "spec": spec}


def join_endpoints(client, node, is_served):
    """The servers share one slice, whose annotations say whose each address is. `is_served`: a kube-proxy leads to them."""
    path = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes"
    metadata = {"name": "kubernetes", "labels": {"kubernetes.io/service-name": "kubernetes"}}
    own = {"addressType": f"IPv{node.families[0]}", "ports": [{"name": "https", "port": 6443}]}
    client.apply(path, {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": metadata, **own})
    found = client.merge(path, {"metadata": {"annotations": {node.name: node.advertised}}})["metadata"]
    ends = [{"addresses": [address], "conditions": {"ready": is_served}} for _, address in sorted(found["annotations"].items())]
    client.merge(path, {"metadata": {"resourceVersion": found["resourceVersion"]}, "endpoints": ends})


def now():
    seconds = time.time()
    return time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(seconds)) + f".{int(seconds % 1 * 1e6):06}Z"
