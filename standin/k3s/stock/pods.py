"""Runs the pods of this node. A container is a unit that runs its `command` from the host's programs, so it outlives k3s, but not a boot."""
import http.client
import json
import os
import shutil
import subprocess

import process
from configuration import HERE
from kubelet import internal_address, now

PROGRAMS = f"{HERE}/bin"
RUNNING = "/run/standin-pods"


class Pods:
    def __init__(self, node, client):
        self._node = node
        self._client = client

    def sync(self):
        pods = self._client.list("/api/v1/pods", fieldSelector=f"spec.nodeName={self._node.name}")
        kept = {pod["metadata"]["uid"]: pod for pod in pods if "deletionTimestamp" not in pod["metadata"]}
        os.makedirs(RUNNING, exist_ok=True)
        for uid in set(os.listdir(RUNNING)) - set(kept):
            self._stop(uid)
        host_ip = internal_address(self._client.get(f"/api/v1/nodes/{self._node.name}"))
        for pod in pods:
            uid = pod["metadata"]["uid"]
            path = "/api/v1/namespaces/{namespace}/pods/{name}".format(**pod["metadata"])
            if uid not in kept:
                self._client.delete(path, {"gracePeriodSeconds": 0, "preconditions": {"uid": uid}})
                continue
            address = process.read(f"{RUNNING}/{uid}/address") or self._start(pod, host_ip)
            is_well = all(passes_probe(address, each) for each in pod["spec"]["containers"])
            status = pod["status"]
            if (status.get("podIP"), status.get("hostIP"), is_ready(pod)) != (address, host_ip, is_well):
                self._client.report_status(path, {"status": describe(pod, address, host_ip, is_well)})

    def _start(self, pod, host_ip):
        """Gives the pod's address."""
        uid, containers = pod["metadata"]["uid"], pod["spec"]["containers"]
        # k3s may have ended in the middle of a start.
        self._stop(uid)
        ports = [port for each in containers for port in each.get("ports", []) if "hostPort" in port]
        process.keep(f"{RUNNING}/{uid}/ports", json.dumps(ports))
        volumes = {volume["name"]: self._write_volume(pod, volume) for volume in pod["spec"].get("volumes", [])}
        process.output("ip", "netns", "add", f"cni-{uid}")
        process.output("ip", "-n", f"cni-{uid}", "link", "set", "lo", "up")
        address = self._call_plugins("ADD", uid)["ips"][0]["address"].split("/")[0]
        for each in containers:
            # The only references that it knows are to the node's address.
            options = [f"--setenv={variable['name']}={variable.get('value', host_ip)}" for variable in each.get("env", [])]
            options += [f"--property=BindPaths={volumes[mount['name']]}:{mount['mountPath']}" for mount in each.get("volumeMounts", [])]
            options += [f"--unit=standin-pod-{uid}-{each['name']}", f"--setenv=PATH={PROGRAMS}:/usr/sbin:/usr/bin"]
            options += ["--property=Restart=always", "--property=RestartSec=2", "--collect", "--quiet"]
            words = [*each.get("command", ["sleep", "infinity"]), *each.get("args", [])]
            process.output("systemd-run", *options, "nsenter", f"--net=/run/netns/cni-{uid}", *words)
        process.keep(f"{RUNNING}/{uid}/address", address)
        return address

    def _write_volume(self, pod, volume):
        """A ConfigMap as it is now; any other volume is empty."""
        folder = f"{RUNNING}/{pod['metadata']['uid']}/{volume['name']}"
        os.makedirs(folder)
        if "configMap" in volume:
            path = f"/api/v1/namespaces/{pod['metadata']['namespace']}/configmaps/{volume['configMap']['name']}"
            for name, text in self._client.get(path)["data"].items():
                process.write(f"{folder}/{name}", text)
        return folder

    def _stop(self, uid):
        if os.path.exists(f"/run/netns/cni-{uid}"):
            process.output("systemctl", "stop", f"standin-pod-{uid}-*")
            self._call_plugins("DEL", uid)
            process.output("ip", "netns", "del", f"cni-{uid}")
        shutil.rmtree(f"{RUNNING}/{uid}", ignore_errors=True)

    def _call_plugins(self, verb, uid):
        """The real ones that flannel's plug-in calls. The first addresses are left to the node's fixed pod."""
        subnet = self._node.fact("subnet")
        ranges = [[{"subnet": subnet, "rangeStart": f"{subnet.rsplit('.', 1)[0]}.10"}]]
        ipam = {"type": "host-local", "ranges": ranges, "dataDir": "/run/standin-ipam"}
        mtu = int(process.read("/run/flannel/subnet.env").split("FLANNEL_MTU=")[1].split()[0])
        plugins = [
            {"type": "bridge", "isDefaultGateway": True, "hairpinMode": True, "mtu": mtu, "ipam": ipam},
            {"type": "portmap", "runtimeConfig": {"portMappings": json.loads(process.read(f"{RUNNING}/{uid}/ports"))}},
        ]
        variables = {"COMMAND": verb, "CONTAINERID": uid, "NETNS": f"/run/netns/cni-{uid}", "IFNAME": "eth0", "PATH": PROGRAMS}
        environment = {**os.environ, **{f"CNI_{key}": value for key, value in variables.items()}}
        result = None
        for plugin in plugins if verb == "ADD" else plugins[::-1]:
            order = json.dumps({"cniVersion": "1.0.0", "name": "cbr0", "prevResult": result, **plugin})
            done = subprocess.run([f"{PROGRAMS}/{plugin['type']}"], input=order, env=environment, capture_output=True, text=True, check=False)
            if done.returncode != 0:
                raise process.Fatal(f"{plugin['type']}: {done.stdout.strip()}")
            result = json.loads(done.stdout or "null")
        return result


def is_ready(pod):
    return any(each["type"] == "Ready" and each["status"] == "True" for each in pod["status"].get("conditions", []))


def passes_probe(address, container):
    probe = container.get("readinessProbe", {}).get("httpGet")
    if probe is None:
        return True
    server = http.client.HTTPConnection(address, probe["port"], timeout=1)
    try:
        server.request("GET", probe["path"])
        return server.getresponse().status < 400
    except (OSError, http.client.HTTPException):
        return False
    finally:
        server.close()


def describe(pod, address, host_ip, is_well):
    time = now()[:19] + "Z"
    state = {"ready": is_well, "restartCount": 0, "imageID": "", "state": {"running": {}}}
    return {
        "phase": "Running",
        "startTime": pod["status"].get("startTime", time),
        "podIP": address,
        "podIPs": [{"ip": address}],
        "hostIP": host_ip,
        "hostIPs": [{"ip": host_ip}],
        "conditions": [{"type": "Ready", "status": str(is_well), "lastTransitionTime": time}],
        "containerStatuses": [{"name": each["name"], "image": each["image"], **state} for each in pod["spec"]["containers"]],
    }
