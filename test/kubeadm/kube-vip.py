#!/usr/bin/python3
"""Stands in for kube-vip 1.2.3 with ARP, as a static pod on eth0. The rules follow its source:

- The API's address and those of the Services have a Lease each, renewed through the API server of this host (pkg/election).
- A leader that cannot renew for 10 s deletes its addresses and exits. Another takes a Lease that has not changed for 15 s.
- On SIGTERM, a leader deletes its addresses and releases its Lease.
- Every 3 s, the leader adds a missing address as deprecated, and sends a gratuitous ARP (pkg/arp/arp.go).
- Nobody else removes an address.
"""

import base64
import json
import os
import re
import signal
import socket
import ssl
import subprocess
import tempfile
import threading
import time
import urllib.error
import urllib.request

LEASE, RENEW, RETRY, ANNOUNCE = 15, 10, 2, 3
LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
NAME = socket.gethostname()

stopping = threading.Event()


def log_in():
    with open("/etc/kubernetes/admin.conf") as file:
        parts = re.findall(r"client-(?:certificate|key)-data: (\S+)", file.read())
    context = ssl.create_default_context(cafile="/etc/kubernetes/pki/ca.crt")
    context.check_hostname = False
    with tempfile.NamedTemporaryFile(dir="/run") as keys:
        keys.write(b"".join(map(base64.b64decode, parts)))
        keys.flush()
        context.load_cert_chain(keys.name)
    return context


LOGIN = log_in()


def call(method, path, body=None):
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f"https://127.0.0.1:6443{path}", data, {"Content-Type": kind}, method=method)
    with urllib.request.urlopen(request, timeout=5, context=LOGIN) as answer:
        return json.load(answer)


def list_of_services():
    addresses = []
    for service in call("GET", "/api/v1/namespaces/default/services")["items"]:
        ip = service["metadata"].get("annotations", {}).get("kube-vip.io/loadbalancerIPs")
        if ip and not service["status"]["loadBalancer"]:
            path = f"/api/v1/namespaces/default/services/{service['metadata']['name']}/status"
            call("PATCH", path, {"status": {"loadBalancer": {"ingress": [{"ip": ip}]}}})
        addresses += [ip] if ip else []
    return addresses


def announce(ip):
    subprocess.call(["ip", "addr", "add", f"{ip}/32", "dev", "eth0", "preferred_lft", "0"], stderr=subprocess.DEVNULL)
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as wire:
        wire.bind(("eth0", 0))
        sender = wire.getsockname()[4] + socket.inet_aton(ip)
        wire.send(b"\xff" * 6 + sender[:6] + bytes.fromhex("0806 0001 0800 06 04 0002") + sender + sender)


class Election:
    """One Lease. As in client-go, its age is counted from when this host saw it change."""

    def __init__(self, name, list_addresses):
        self.name, self.list_addresses = name, list_addresses
        self.seen, self.seen_at, self.renewed_at, self.addresses = None, 0, None, []

    def write(self, lease, holder):
        now = time.strftime("%Y-%m-%dT%H:%M:%S.000000Z", time.gmtime())
        lease["spec"] = {"holderIdentity": holder, "leaseDurationSeconds": LEASE, "renewTime": now}
        call("PUT", f"{LEASES}/{self.name}", lease)

    def try_to_lead(self):
        try:
            lease = call("GET", f"{LEASES}/{self.name}")
        except urllib.error.HTTPError as error:
            if error.code != 404:
                raise
            lease = call("POST", LEASES, {"metadata": {"name": self.name}, "spec": {}})
        if lease["spec"] != self.seen:
            self.seen, self.seen_at = lease["spec"], time.monotonic()
        if self.seen.get("holderIdentity") in (None, "", NAME) or time.monotonic() - self.seen_at > LEASE:
            self.write(lease, NAME)
            self.renewed_at = time.monotonic()
            self.addresses = self.list_addresses()

    def compete(self):
        while not stopping.is_set():
            try:
                self.try_to_lead()
            except OSError as error:
                print(self.name, error, flush=True)
            stopping.wait(RETRY)

    def has_lost(self):
        return self.renewed_at is not None and time.monotonic() - self.renewed_at > RENEW

    def resign(self):
        for ip in self.addresses:
            subprocess.call(["ip", "addr", "del", f"{ip}/32", "dev", "eth0"])
        if self.renewed_at is not None and not self.has_lost():
            self.write(call("GET", f"{LEASES}/{self.name}"), "")


elections = []
if os.environ.get("cp_enable") == "true":
    elections.append(Election(os.environ.get("vip_leasename", "plndr-cp-lock"), lambda: [os.environ["address"]]))
if os.environ.get("svc_enable") == "true":
    elections.append(Election("plndr-svcs-lock", list_of_services))
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
for election in elections:
    threading.Thread(target=election.compete, daemon=True).start()

announced_at = {}
while not stopping.wait(0.1) and not any(election.has_lost() for election in elections):
    for address in (ip for election in elections for ip in election.addresses):
        if time.monotonic() - announced_at.get(address, 0) > ANNOUNCE:
            announced_at[address] = time.monotonic()
            announce(address)
stopping.set()
for election in elections:
    try:
        election.resign()
    except OSError as error:
        print(election.name, error, flush=True)
