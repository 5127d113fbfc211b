"""ServiceLB: a DaemonSet with host ports for each LoadBalancer, and its nodes' addresses as the status (pkg/cloudprovider/servicelb.go)."""
from configuration import HERE
from pods import is_ready

PREFIX = "svccontroller.k3s.cattle.io"
DAEMON_SETS = "/apis/apps/v1/namespaces/kube-system/daemonsets"


class ServiceLb:
    def __init__(self, client):
        self._client = client
        self._seen = {}

    def sync(self):
        client = self._client
        services = [each for each in client.list("/api/v1/services") if each["spec"]["type"] == "LoadBalancer"]
        wanted = {made["metadata"]["name"]: made for made in map(daemon_set, services)}
        for name, made in wanted.items():
            if self._seen.get(name) != made:
                client.apply(f"{DAEMON_SETS}/{name}", made)
                self._seen[name] = made
        for found in client.list(DAEMON_SETS, labelSelector=f"{PREFIX}/svcname"):
            if found["metadata"]["name"] not in wanted:
                client.delete(f"{DAEMON_SETS}/{found['metadata']['name']}", {})
        for service in services:
            self._update_status(service)

    def _update_status(self, service):
        """Only a change of its pods or of its endpoints does this. A Node's new address alone does not."""
        client = self._client
        name, namespace, uid = (service["metadata"][key] for key in ("name", "namespace", "uid"))
        selector = ",".join(f"{key}={value}" for key, value in labels_of(service).items())
        pods = client.list("/api/v1/namespaces/kube-system/pods", labelSelector=selector)
        slices = client.list(
            f"/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices",
            labelSelector=f"kubernetes.io/service-name={name}",
        )
        versions = [each["metadata"]["resourceVersion"] for each in pods + slices]
        if self._seen.get(uid) == versions:
            return
        names = {pod["spec"]["nodeName"] for pod in pods if is_ready(pod)}
        if is_local(service):
            ends = [end for each in slices for end in each.get("endpoints") or []]
            names &= {end.get("nodeName") for end in ends if end["conditions"].get("ready")}
        nodes = [node for node in client.list("/api/v1/nodes") if node["metadata"]["name"] in names]
        ips = addresses_of(nodes, "ExternalIP") or addresses_of(nodes, "InternalIP")
        if ips != [each["ip"] for each in service["status"]["loadBalancer"].get("ingress", [])]:
            status = {"loadBalancer": {"ingress": [{"ip": ip} for ip in ips]}}
            client.report_status(f"/api/v1/namespaces/{namespace}/services/{name}", {"status": status})
        self._seen[uid] = versions


def addresses_of(nodes, kind):
    return sorted(each["address"] for node in nodes for each in node["status"]["addresses"] if each["type"] == kind)


def is_local(service):
    return service["spec"].get("externalTrafficPolicy") == "Local"


def labels_of(service):
    return {f"{PREFIX}/svcname": service["metadata"]["name"], f"{PREFIX}/svcnamespace": service["metadata"]["namespace"]}


def daemon_set(service):
    name = f"svclb-{service['metadata']['name'][:48].rstrip('-')}-{service['metadata']['uid'][:8]}"
    labels = labels_of(service)
    pod = {
        "priorityClassName": "system-node-critical",
        "tolerations": [{"key": key, "operator": "Exists"} for key in ("node-role.kubernetes.io/control-plane", "CriticalAddonsOnly")],
        "containers": [container(service, port) for port in service["spec"]["ports"]],
    }
    template = {"metadata": {"labels": {"app": name, **labels}}, "spec": pod}
    return {
        "apiVersion": "apps/v1",
        "kind": "DaemonSet",
        "metadata": {"name": name, "labels": {f"{PREFIX}/nodeselector": "false", **labels}},
        "spec": {"selector": {"matchLabels": {"app": name}}, "template": template},
    }


def container(service, port):
    """With the policy `Local` it forwards to the node port, at the address that its node had when it started."""
    number, protocol = port["port"], port["protocol"]
    own_node = {"valueFrom": {"fieldRef": {"fieldPath": "status.hostIPs"}}}
    variables = {
        "SRC_PORT": {"value": str(number)},
        "DEST_PROTO": {"value": protocol},
        "DEST_PORT": {"value": str(port["nodePort"] if is_local(service) else number)},
        "DEST_IPS": own_node if is_local(service) else {"value": service["spec"]["clusterIP"]},
    }
    return {
        "name": f"lb-{protocol.lower()}-{number}",
        "image": "stand-in/klipper-lb",
        "command": ["sh", f"{HERE}/stock/forward-port"],
        "ports": [{"containerPort": number, "hostPort": number, "protocol": protocol}],
        "env": [{"name": name, **source} for name, source in variables.items()],
    }
