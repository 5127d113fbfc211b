"""What a stock k3s runs beside its control plane, where a test has given the lab Kubernetes' controllers too."""
import http.client
import os
import time

import deploy
import process
import rules
from kubelet import Client
from pods import PROGRAMS, Pods
from servicelb import ServiceLb

KUBECONFIG = "/etc/pointsman-lab/kubeconfig"


def run(node, api):
    # A test copies the programs once the host has booted, and this one last.
    while not os.path.exists(f"{PROGRAMS}/kube-proxy"):
        time.sleep(0.5)
    client = Client(api)
    network = (node.all("cluster-cidr") or ["10.42.0.0/16"])[0]
    rules.keep(network, node.fact("subnet"), masquerades=True)
    process.background(repeat, Pods(node, client).sync, 1)
    if node.is_server:
        process.background(repeat, deploy.Manifests(node, client).sync, api["deploySeconds"])
        process.background(repeat, lambda: write_node_hosts(client), api["heartbeatSeconds"])
        if "servicelb" not in node.all("disable"):
            process.background(repeat, ServiceLb(client).sync, api["heartbeatSeconds"])
    run_proxy(node, network)


def repeat(work, seconds):
    while True:
        try:
            work()
        except (OSError, http.client.HTTPException, process.Fatal) as error:
            process.log("warning", f"Failed to sync: {error}")
        time.sleep(seconds)


def write_node_hosts(client):
    """CoreDNS knows the nodes by this key of its ConfigMap, which no manifest has."""
    maps = "/api/v1/namespaces/kube-system/configmaps"
    for found in client.list(maps, fieldSelector="metadata.name=coredns"):
        lines = [
            f"{each['address']} {node['metadata']['name']}\n"
            for node in client.list("/api/v1/nodes")
            for each in node["status"].get("addresses", [])
            if each["type"] == "InternalIP"
        ]
        if found["data"].get("NodeHosts") != "".join(lines):
            client.merge(f"{maps}/coredns", {"data": {"NodeHosts": "".join(lines)}})


def run_proxy(node, network):
    """k3s has kube-proxy in its own process, so each ends with the other. The limits of conntrack belong to the whole machine."""
    options = {
        "kubeconfig": KUBECONFIG,
        "hostname-override": node.name,
        "cluster-cidr": network,
        "proxy-mode": "iptables",
        "healthz-bind-address": "127.0.0.1",
        "conntrack-max-per-core": 0,
        "conntrack-tcp-timeout-established": "0s",
        "conntrack-tcp-timeout-close-wait": "0s",
    }
    proxy = process.start_child([f"{PROGRAMS}/kube-proxy", *(f"--{key}={value}" for key, value in options.items())])
    raise process.Fatal(f"kube-proxy exited with {proxy.wait()}")
