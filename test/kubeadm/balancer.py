"""Stands in for MetalLB, Cilium and kube-vip: assigns addresses to Services, and answers ARP and NDP for them.

It runs on every node, as `balancer.py NODE CONTROLLER`. The controller assigns addresses, and answers for Cilium and kube-vip on eth0.
A Service's name starts with the program that serves it. The rules follow each program's source:

- All honour a request. Free addresses go to the Services in no useful order.
- MetalLB before 0.14 keeps its old pools while a Service has an address outside the new ones (allocator.go, SetPools).
- MetalLB answers only if there is an L2Advertisement. A hash elects the node, whether or not that has a listed interface, and the node
  answers only on those (speaker/layer2_controller.go). It is assumed that every node has endpoints.
- Cilium takes back every address of a block whose bounds change (lbipam.go, handlePoolModified).
- kube-vip follows its annotation, whatever the pool says (instance.go, FetchServiceAddresses).
"""

import json
import socket
import subprocess
import sys
import threading
import time
from contextlib import suppress
from hashlib import sha256
from ipaddress import ip_address

# Host numbers that get no ARP reply, as if a switch filtered them. No plan can know that.
FILTERED = range(230, 240)

NODE, CONTROLLER = sys.argv[1:]
EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers"

# The interfaces on which this node answers for each address. None stands for all.
announced = {}
blocks = {"metallb": [], "cilium": []}


def kubectl(*words):
    user = "admin" if NODE == CONTROLLER else "kubelet"
    return subprocess.check_output(["kubectl", f"--kubeconfig=/etc/kubernetes/{user}.conf", "--request-timeout=5s", *words])


def expand(ranges):
    numbers = [[int(ip_address(end.strip())) for end in ends] for ends in ranges]
    return [str(ip_address(number)) for first, last in numbers for number in range(first, last + 1)]


def address_of(service):
    return service["status"]["loadBalancer"].get("ingress", [{}])[0].get("ip")


def assign(service, ip):
    if ip != address_of(service):
        print(service["metadata"]["name"], ip, flush=True)
        status = {"loadBalancer": {"ingress": [{"ip": ip}] if ip else None}}
        kubectl("patch", "service", service["metadata"]["name"], "--subresource=status", "-p", json.dumps({"status": status}))
        service["status"]["loadBalancer"] = status["loadBalancer"] if ip else {}


def allocate(services, ranges, valid):
    for service in services:
        ip = address_of(service)
        if ip not in valid or service["spec"].get("loadBalancerIP", ip) != ip:
            assign(service, None)
    for service in reversed(services):
        free = (ip for ip in expand(ranges) if ip not in map(address_of, services))
        if not address_of(service):
            assign(service, next((ip for ip in free if service["spec"].get("loadBalancerIP", ip) == ip), None))


def control(find):
    metallb, cilium, kube_vip = (find("Service", program) for program in ("metallb", "cilium", "kube-vip"))
    ranges = [word.split("-") for pool in find("IPAddressPool") for word in pool["spec"]["addresses"]]
    if all(address_of(service) in [None, *expand(ranges)] for service in metallb):
        blocks["metallb"] = ranges
    allocate(metallb, blocks["metallb"], expand(blocks["metallb"]))
    ranges = [[each["start"], each["stop"]] for pool in find("CiliumLoadBalancerIPPool") for each in pool["spec"]["blocks"]]
    allocate(cilium, ranges, expand(each for each in ranges if each in blocks["cilium"]))
    blocks["cilium"] = ranges
    for service in kube_vip:
        assign(service, service["metadata"]["annotations"]["kube-vip.io/loadbalancerIPs"])
    return {address_of(service): ["eth0"] for service in cilium + kube_vip}


def is_candidate(node):
    is_silent = any(each["type"] == "Ready" and each["status"] == "Unknown" for each in node["status"]["conditions"])
    return not is_silent and EXCLUDED not in node["metadata"]["labels"]


def speak(find):
    names = [node["metadata"]["name"] for node in find("Node") if is_candidate(node)]
    lists = [each.get("spec", {}).get("interfaces") for each in find("L2Advertisement")]
    links = sum(lists, []) if all(lists) else None

    def elect(ip):
        return min(names, key=lambda name: sha256(f"{name}#{ip}".encode()).digest(), default=None)

    return {ip: links for ip in map(address_of, find("Service", "metallb")) if elect(ip) == NODE}


def answers(ip, link):
    links = announced.get(ip, [])
    return links is None or link in links


def reconcile():
    global announced
    items = json.loads(kubectl("get", "ipaddresspools,l2advertisements,ciliumloadbalancerippools,services,nodes", "-ojson"))["items"]

    def find(kind, prefix=""):
        return [item for item in items if item["kind"] == kind and item["metadata"]["name"].startswith(prefix)]

    former = announced
    announced = (control(find) if NODE == CONTROLLER else {}) | speak(find)
    # networkd resets `proxy_ndp` when it configures a link. The real programs do not depend on it.
    for ip in former | announced:
        if ip and ":" in ip:
            subprocess.check_call(["sysctl", "-qw", "net.ipv6.conf.eth0.proxy_ndp=1", "net.ipv6.neigh.eth0.proxy_delay=0"])
            subprocess.call(["ip", "neigh", "replace" if answers(ip, "eth0") else "del", "proxy", ip, "dev", "eth0"])


def answer_arp():
    """A request that arrives at a port of a bridge is received on the bridge."""
    requests = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x0806))
    while received := requests.recvfrom(64):
        frame, (link, *_) = received
        if frame[21] == 1 and frame[41] not in FILTERED and answers(socket.inet_ntoa(frame[38:42]), link):
            with suppress(OSError), socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as wire:
                wire.bind((link, 0))
                mac = wire.getsockname()[4]
                wire.send(frame[6:12] + mac + frame[12:21] + b"\2" + mac + frame[38:42] + frame[22:32])


threading.Thread(target=answer_arp, daemon=True).start()
for _ in range(3600):
    try:
        reconcile()
    except subprocess.CalledProcessError:
        print("The API server is down.", flush=True)
    time.sleep(1)
