"""What a node is at this start: its configuration as k3s reads it (pkg/configfilearg/parser.go), and the facts of the fleet."""
import ipaddress
import json
import os
import socket

from process import Fatal, output, read

HERE = os.path.dirname(os.path.realpath(__file__))
# A NixOS host has them in its system, so that they change with it.
FACTS = ("/run/current-system/k3s-standin/cluster", f"{HERE}/cluster")
ALIASES = {"i": "node-ip", "s": "server", "c": "config"}


class Node:
    def __init__(self, product, words):
        self.product = product
        self.data = f"/var/lib/rancher/{product}"
        self.is_server = words[0] == "server"
        self._facts = [line.split() for line in next(filter(None, map(read, FACTS))).splitlines()]
        self._settings = read_files(find_config(product, words))
        # The files become flags in front of those of the unit: lists add up, and of other flags the last one counts.
        for key, value in read_flags(words[1:]):
            self._settings.setdefault(key, []).append(value)
        self.name = self.last("node-name") or os.uname().nodename
        self.families = [int(family) for family, in self.facts("family")] or [4]
        self.loopback = "127.0.0.1" if self.families[0] == 4 else "::1"
        self.ips = self._node_ips()
        self.ip = self.ips[0]
        self.advertised = self.last("advertise-address") or self.ip
        self.server = self.last("server") or os.environ.get(f"{product.upper()}_URL")
        self.port = 9345 if product == "rke2" else 6443
        self.has_member = self.fact("name") is not None and not self.is_set("disable-etcd")

    def facts(self, key):
        return [words[1:] for words in self._facts if words[0] == key]

    def fact(self, key):
        return next((words[0] for words in self.facts(key)), None)

    def all(self, key):
        return [part.strip() for value in self._settings.get(key, []) for part in value.split(",") if part]

    def last(self, key):
        return (self._settings.get(key) or [None])[-1]

    def is_set(self, key):
        return (self.last(key) or "").lower() == "true"

    def arguments(self):
        """As k3s notes them in its Node."""
        flags = [(key, value) for key, values in self._settings.items() for value in values]
        words = [word for key, value in flags for word in (f"--{key}", "********" if "token" in key else value)]
        return json.dumps(["server" if self.is_server else "agent", *words], separators=(",", ":"))

    def backend(self):
        return self.last("flannel-backend") or self.fact("default-backend") or "vxlan"

    def link(self):
        """flannel's link; `node-ip` has no say in it (pkg/agent/flannel/flannel.go, LookupExtInterface)."""
        return self.last("flannel-iface") or default_link(min(self.families))

    def listen(self, port):
        if self.families == [4]:
            return socket.create_server(("", port), backlog=64)
        return socket.create_server(("", port), backlog=64, family=socket.AF_INET6, dualstack_ipv6=True)

    def _node_ips(self):
        """Without the flag IPv4 comes first (pkg/util/net.go). With it, each family of the cluster must be there (pkg/agent/run.go)."""
        given = [canonical(ip) for ip in self.all("node-ip")]
        families = {ipaddress.ip_address(ip).version for ip in given}
        if len(given) > len(families):
            raise Fatal(f"invalid node-ip {given}: must contain either a single IP or a dual-stack pair of IPs")
        if given and not families >= set(self.families):
            raise Fatal(f"cluster-cidr and node-ip: {given}, must share the same IP version")
        return given or [addresses_on(self.link(), family)[0]["local"] for family in sorted(self.families)]


def canonical(name):
    return str(ipaddress.ip_address(name)) if ":" in name else name


def with_port(ip, port):
    return f"[{ip}]:{port}" if ":" in ip else f"{ip}:{port}"


def find_config(product, words):
    """The variable overrides the flag, and the first flag the others; a file that is named has to be there, or drop-ins of it (findConfigFileFlag, Parse)."""
    flags = (value for key, value in read_flags(words[1:]) if key == "config")
    path = os.environ.get(f"{product.upper()}_CONFIG_FILE") or next(flags, None)
    if path is not None and not os.path.exists(path) and not drop_ins(path):
        raise Fatal(f"stat {path}: no such file or directory")
    return path or f"/etc/rancher/{product}/config.yaml"


def drop_ins(path):
    folder = f"{path}.d"
    names = sorted(os.listdir(folder)) if os.path.isdir(folder) else []
    return [f"{folder}/{name}" for name in names if name.lower().endswith((".yaml", ".yml"))]


def read_files(path):
    """A later file wins; `key+` appends."""
    settings = {}
    for text in filter(None, map(read, [path, *drop_ins(path)])):
        # Only here: a host without such files starts sooner.
        import yaml

        for key, value in (yaml.load(text, yaml.CBaseLoader) or {}).items():
            values = value if isinstance(value, list) else [value]
            name = key.removesuffix("+")
            settings[name] = (settings.get(name, []) if key.endswith("+") else []) + values
    return settings


def read_flags(words):
    for word, following in zip(words, [*words[1:], "-"]):
        if word.startswith("-"):
            key, has_value, value = word.lstrip("-").partition("=")
            if not has_value:
                value = "true" if following.startswith("-") else following
            yield ALIASES.get(key, key), value


def default_link(family):
    routes = json.loads(output("ip", "-j", f"-{family}", "route", "show", "default"))
    if not routes:
        raise Fatal("no default routes found")
    return routes[0].get("dev") or routes[0]["nexthops"][0]["dev"]


def addresses_on(link, family):
    links = json.loads(output("ip", "-j", f"-{family}", "addr", "show", "dev", link, "scope", "global"))
    found = [each for one in links for each in one["addr_info"] if "local" in each]
    if not found:
        raise Fatal(f"failed to find IPv{family} address for interface {link}")
    return found
