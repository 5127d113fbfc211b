"""Where a server keeps the leases: in its etcd member, or in a file that stands for SQLite."""
import json
import os
import socket
import subprocess
import threading
import time
from binascii import a2b_base64

import process
from configuration import with_port
from leases import Leases

PREFIX = "/standin/leases/"
LOOPBACK = "/run/k3s-standin/loopback"
TEST_SECONDS = 5


class File:
    def __init__(self, node):
        self.backend = node.backend()
        self.leases = Leases()
        self._path = f"{node.data}/server/db/state.db"
        self._writing = threading.Lock()
        self.leases.learn(json.loads(process.read(self._path) or "{}").values())

    def publish(self, lease):
        with self._writing:
            self.leases.learn([lease])
            process.keep(self._path, json.dumps(self.leases.now()))


class Etcd:
    def __init__(self, node):
        self.backend = node.backend()
        self.leases = Leases()
        self._folder = f"{node.data}/server/db/etcd"
        self._tls = tls = f"{node.data}/server/tls/etcd"
        self._url = f"https://{with_port(node.ip, 2380)}"
        if not os.path.exists(f"{self._folder}/name"):
            process.keep(f"{self._folder}/name", node.fact("name"))
        self._name = process.read(f"{self._folder}/name")
        self._etcdctl = etcdctl(tls, node.loopback)
        self._loopback = node.loopback
        process.keep(LOOPBACK, node.loopback)
        words = ["etcd", *(f"--{key}={value}" for key, value in self._options(node).items())]
        if node.product == "rke2":
            import static_pod

            static_pod.run(node, words)
        else:
            etcd = process.start_child(words)
            process.background(lambda: process.failures.put(f"etcd has ended with {etcd.wait()}"))
        until_done("Failed to test data store connection", self._test)
        process.background(self._watch, self._list())

    def publish(self, lease):
        if self.leases.now().get(lease["name"]) != lease:
            words = [*self._etcdctl, "put", PREFIX + lease["name"], json.dumps(lease)]
            until_done("Failed to publish a lease", lambda: process.output(*words))
            self.leases.learn([lease])

    def _options(self, node):
        """Those of k3s: pkg/etcd/etcd.go, cluster()."""
        tls = self._tls
        return {
            "name": self._name,
            "data-dir": self._folder,
            "logger": "zap",
            "heartbeat-interval": 500,
            "election-timeout": 5000,
            "listen-peer-urls": f"https://{with_port(node.loopback, 2380)},{self._url}",
            "initial-advertise-peer-urls": self._url,
            "listen-client-urls": f"https://{with_port(node.loopback, 2379)},https://{with_port(node.ip, 2379)}",
            "advertise-client-urls": f"https://{with_port(node.ip, 2379)}",
            "listen-metrics-urls": f"http://{with_port(node.loopback, 2381)}",
            "initial-cluster": ",".join(f"{name}=https://{with_port(ip, 2380)}" for name, ip in node.facts("member")),
            "enable-grpc-gateway": "false",
            "client-cert-auth": "true",
            "trusted-ca-file": f"{tls}/server-ca.crt",
            "cert-file": f"{tls}/server-client.crt",
            "key-file": f"{tls}/server-client.key",
            "peer-client-cert-auth": "true",
            "peer-trusted-ca-file": f"{tls}/peer-ca.crt",
            "peer-cert-file": f"{tls}/peer-server-client.crt",
            "peer-key-file": f"{tls}/peer-server-client.key",
        }

    def _test(self):
        """k3s only compares, and never updates a peer URL: pkg/etcd/etcd.go, Test()."""
        end = time.monotonic() + 2 * TEST_SECONDS
        while not is_healthy(self._loopback):
            if time.monotonic() > end:
                raise process.Fatal("context deadline exceeded")
            time.sleep(0.1)
        members = self._ask("member", "list")["members"]
        found = [f"{member.get('name', '')}={member['peerURLs'][0]}" for member in members]
        own = f"{self._name}={self._url}"
        if not any(each.get("name") == self._name and self._url in each["peerURLs"] for each in members):
            raise NotMember(f"this server is a not a member of the etcd cluster. Found [{' '.join(found)}], expect: {own}")

    def _list(self):
        """Learns all leases, and gives the revision of that answer."""
        answer = until_done("Failed to list the leases", lambda: self._ask("get", "--prefix", PREFIX))
        self.leases.learn(json.loads(a2b_base64(pair["value"])) for pair in answer.get("kvs", []))
        return answer["header"]["revision"]

    def _watch(self, revision):
        """etcd ends a watch when it has no leader for a while."""
        while True:
            words = [*self._etcdctl, "watch", "--prefix", PREFIX, f"--rev={revision + 1}"]
            with process.start_child(words, stdout=subprocess.PIPE, text=True) as watch:
                for line in watch.stdout:
                    if line.startswith("{"):
                        self.leases.learn([json.loads(line)])
            time.sleep(1)
            revision = self._list()

    def _ask(self, *words):
        return json.loads(process.output(*self._etcdctl, *words, "-w", "json"))


class NotMember(process.Fatal):
    """The one failure that is found without any waiting."""


def etcdctl(tls, loopback):
    words = ["etcdctl", f"--endpoints=https://{with_port(loopback, 2379)}", f"--cacert={tls}/server-ca.crt"]
    return [*words, f"--cert={tls}/client.crt", f"--key={tls}/client.key"]


def save_snapshot(data):
    """Of this host's member, in k3s's folder and under its name. Gives the exit code."""
    folder = f"{data}/server/db/snapshots"
    name = f"on-demand-{os.uname().nodename}-{int(time.time())}"
    try:
        if not os.path.exists(f"{data}/server/db/etcd/name"):
            raise process.Fatal("etcd datastore disabled")
        os.makedirs(folder, mode=0o700, exist_ok=True)
        process.output(*etcdctl(f"{data}/server/tls/etcd", process.read(LOOPBACK) or "127.0.0.1"), "--command-timeout=20s", "snapshot", "save", f"{folder}/{name}")
    except process.Fatal as error:
        process.log("fatal", error)
        return 1
    process.log("info", f"Snapshot {name} saved.")
    return 0


def until_done(what, work):
    while True:
        try:
            return work()
        except process.Fatal as error:
            process.log("info", f"{what}: {error}")
            time.sleep(TEST_SECONDS if isinstance(error, NotMember) else 0.2)


def is_healthy(loopback):
    try:
        with socket.create_connection((loopback, 2381), timeout=2) as etcd:
            etcd.sendall(b"GET /health HTTP/1.0\r\n\r\n")
            return b'"health":"true"' in etcd.makefile("rb").read()
    except OSError:
        return False
