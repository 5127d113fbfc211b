"""Machines, cabled to a switch and cold-started by their real tools."""

import itertools

from machine import Machine, switch_off_offloads
from netlink import Caches
from pods import PodNetwork
from probes import HASTY, PATIENT, Endpoint, Prober

SWITCH_MTU = 9000


class RunningSite:
    def __init__(self, scratch):
        self._scratch = scratch
        self._switch = Machine({"name": "switch"}, scratch)
        self._switch.net.write("ipv6/conf/default/disable_ipv6", 1)
        self._addresses = {}
        self._pod_network = None
        self._ports = {}
        self._trunk = []
        self._after_pause = None
        self.machines = {}
        self.endpoints = {}

    def close(self):
        for part in [*self.endpoints.values(), *filter(None, [self._pod_network]), *self.machines.values(), self._switch]:
            part.close()

    def boot(self, specifications):
        for specification in specifications:
            self.machines[specification["name"]] = Machine(specification, self._scratch)
        self._cable()
        configured = [machine for machine in self.machines.values() if machine.specification.get("tool")]
        for machine in configured:
            machine.start_tool()
        for machine in configured:
            machine.await_tool()
        for machine in self.machines.values():
            _require(machine, machine.specification["commands"])
        return {machine.name: machine.state() for machine in configured}

    def filter_vlans(self, trunk):
        """From now on the switch passes only these tags, and has its access ports."""
        self._trunk = trunk
        ports = self._ports.values()
        self._bridge(
            [f"vlan add dev {port['far']} vid {tag}" for port in ports if "vlan" not in port for tag in trunk]
            + [f"vlan del dev {port['far']} vid 1" for port in ports if "vlan" in port]
            + [f"vlan add dev {port['far']} vid {port['vlan']} pvid untagged" for port in ports if "vlan" in port]
        )
        _require(self._switch, {f"ip link set dev {port['segment']} type bridge vlan_filtering 1" for port in ports})

    def start_workloads(self):
        """The pod network, and the sockets of all that can be asked."""
        self._pod_network = PodNetwork([each for each in self.machines.values() if each.specification.get("flannel")])
        for name, machine in self.machines.items():
            self.endpoints[name] = Endpoint(machine.net, lambda version, name=name: self._addresses_of(name, version))
        for name, pod in self._pod_network.pods.items():
            self.endpoints[f"{name}/pod"] = Endpoint(pod, None, is_pod=True)

    def play(self, flows, actions):
        """Carries out the `Action`s of script.ts, up to the first command that fails, and says what became of each."""
        prober = Prober(self.endpoints, flows)
        failed, outcomes, self._after_pause = set(), [], None
        try:
            for action in actions:
                outcomes.append(self._act(action, prober, failed))
                if outcomes[-1].get("refusal"):
                    break
            return {"outcomes": outcomes, "sources": {number: each.source_address for number, each in prober.connections.items()}}
        finally:
            prober.close()

    def _act(self, action, prober, failed):
        kind = action["kind"]
        if kind in ("command", "restart"):
            machine = self.machines[action["host"]]
            self._addresses.pop(machine.name, None)
            now, _, later = action["text"].partition(" && sleep 2 && ")
            self._after_pause = (machine, [later]) if later else None
            return {"refusal": machine.execute(now) if kind == "command" else self._pod_network.restart(machine)}
        if kind in ("tag", "untag"):
            names = [self._ports[port["host"], port["link"]]["far"] for port in action["ports"] if action["vlan"] not in self._trunk]
            self._bridge([f"vlan {'add' if kind == 'tag' else 'del'} dev {name} vid {action['vlan']}" for name in names])
            return {}
        if kind == "state":
            return {"states": {name: self.machines[name].state() for name in action["hosts"]}}
        if kind in ("flush", "age"):
            self._flush(has_routes=kind == "flush")
            return {}
        asked = [number for number in action["flows"] if number not in failed]
        if kind == "gate" and (asked := prober.failing(asked, HASTY)):
            # A gate waits for two minutes: old neighbour entries end meanwhile, redirects do not.
            self._flush(has_routes=False)
            self._pod_network.restore_routes()
        waits = PATIENT
        if self._after_pause is not None:
            # The pause of a command counts as part of the gap, and ends early once all flows work.
            asked, waits = prober.failing(asked, PATIENT[:-2]), PATIENT[-2:]
            _require(*self._after_pause)
            self._after_pause = None
        lost = prober.failing(asked, waits)
        # Each flow is reported once: waiting for it again would only take time.
        failed.update(lost)
        silent = action.get("silent", [])
        return {"lost": lost, "answering": sorted(set(silent) - set(prober.failing(silent, HASTY)))}

    def _bridge(self, lines):
        code, _, errors = self._switch.run(["bridge", "-batch", "-"], "".join(f"{line}\n" for line in lines))
        if code != 0:
            raise RuntimeError(f"switch: {errors}")

    def _flush(self, has_routes):
        for machine in self.machines.values():
            machine.ip("neighbour flush all")
            # Without a table, `ip` would show only IPv4.
            if has_routes and any(":" in route.get("dst", "") for route in machine.show("route show cache table all")):
                # As `flush_ipv6_routes` of the host program.
                for _ in range(2):
                    machine.net.write("ipv6/route/flush", 1)
                machine.execute("timeout 2 ip -6 route flush cache")
        for pod in self._pod_network.pods.values():
            with pod:
                caches = Caches()
            caches.flush_neighbours()
            caches.close()
        for endpoint in self.endpoints.values() if has_routes else []:
            endpoint.namespace.write("ipv4/route/flush", 1)

    def _addresses_of(self, name, version):
        """Those by which others know the host: not of its pod network, and not of a router's outer side."""
        if name not in self._addresses:
            links = [link for link in self.machines[name].show("address show") if link["ifname"] not in ("lo", "flannel.1", "cni0", "wan")]
            self._addresses[name] = [each["local"] for link in links for each in link["addr_info"] if each["scope"] == "global"]
        return [address for address in self._addresses[name] if (":" in address) == (version == 6)]

    def _cable(self):
        """A port leads to a segment of the switch, or to a port of a hypervisor."""
        ports = [(machine, port) for machine in self.machines.values() for port in machine.specification["ports"]]
        for segment in sorted({port["segment"] for _, port in ports if "segment" in port}):
            _require(self._switch, [f"ip link add name {segment} up type bridge mcast_snooping 0"])
        for number, (machine, port) in zip(itertools.count(), ports):
            far, name = (self._switch, f"p{number}") if "segment" in port else (self.machines[port["host"]], port["link"])
            place = f"mtu {SWITCH_MTU} master {port['segment']} up" if "segment" in port else f"netns {far.net.path}"
            near = f"name {port['name']} address {port['mac']} netns {machine.net.path}"
            _require(self._switch, [f"ip link add name {name} {place} type veth peer {near}"])
            if "segment" in port:
                self._ports[machine.name, port["name"]] = {**port, "far": name}
            switch_off_offloads(far.net, name)
            switch_off_offloads(machine.net, port["name"])
        for machine in self.machines.values():
            machine.net.write("ipv4/ip_forward", int(machine.specification["forwards"]))
            machine.net.write("ipv6/conf/all/forwarding", int(machine.specification.get("forwardsIPv6", False)))
            if machine.specification.get("tool") or machine.specification["commands"]:
                machine.ip("link set dev lo up")


def _require(machine, commands):
    for command in commands:
        if (failure := machine.execute(command)) is not None:
            raise RuntimeError(f"{machine.name}: {command}: {failure}")
