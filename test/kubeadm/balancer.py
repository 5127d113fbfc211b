"""Stands in for MetalLB, Cilium and kube-vip: assigns addresses to Services, and answers ARP and NDP for them on eth0.

A Service's name starts with the program that serves it. The rules follow each program's source:

- All honour a request. Free addresses go to the Services in no useful order.
- MetalLB before 0.14 keeps its old pools while a Service has an address outside the new ones (allocator.go, SetPools).
  It answers ARP only if there is an L2Advertisement.
- Cilium takes back every address of a block whose bounds change (lbipam.go, handlePoolModified).
- kube-vip follows its annotation, whatever the pool says (instance.go, FetchServiceAddresses).
"""

import json
import socket
import subprocess
import threading
import time
from ipaddress import ip_address

# Host numbers that get no ARP reply, as if a switch filtered them. No plan can know that.
FILTERED = range(230, 240)

announced = set()
blocks = {"metallb": [], "cilium": []}


def kubectl(*words):
    return subprocess.check_output(["kubectl", "--kubeconfig=/etc/kubernetes/admin.conf", "--request-timeout=5s", *words])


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


def reconcile():
    global announced
    items = json.loads(kubectl("get", "ipaddresspools,l2advertisements,ciliumloadbalancerippools,services", "-ojson"))["items"]

    def find(kind, prefix=""):
        return [item for item in items if item["kind"] == kind and item["metadata"]["name"].startswith(prefix)]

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
    former = announced
    announced = set(map(address_of, cilium + kube_vip + (metallb if find("L2Advertisement") else [])))
    # networkd resets `proxy_ndp` when it configures a link. The real programs do not depend on it.
    for ip in former | announced:
        if ip and ":" in ip:
            subprocess.check_call(["sysctl", "-qw", "net.ipv6.conf.eth0.proxy_ndp=1", "net.ipv6.neigh.eth0.proxy_delay=0"])
            subprocess.call(["ip", "neigh", "replace" if ip in announced else "del", "proxy", ip, "dev", "eth0"])


def answer_arp():
    wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
    wire.bind(("eth0", 0x0806))
    mac = wire.getsockname()[4]
    while frame := wire.recv(64):
        if frame[21] == 1 and frame[41] not in FILTERED and socket.inet_ntoa(frame[38:42]) in announced:
            wire.send(frame[6:12] + mac + frame[12:21] + b"\2" + mac + frame[38:42] + frame[22:32])


threading.Thread(target=answer_arp, daemon=True).start()
for _ in range(3600):
    try:
        reconcile()
    except subprocess.CalledProcessError:
        print("The API server is down.", flush=True)
    time.sleep(1)
