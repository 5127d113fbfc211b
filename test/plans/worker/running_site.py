"""Machines, cabled to a switch and cold-started by their real tools."""

import contextlib
import itertools
from pathlib import Path

from machine import Machine, switch_off_offloads
from netlink import Caches
from packets import Traffic, forget_connections, survey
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
        self._port_numbers = itertools.count()
        self._held = Traffic({})
        self._trunk = None
        self._after_pause = None
        self.machines = {}
        self.endpoints = {}

    def close(self):
        for part in [self._held, *self.endpoints.values(), *filter(None, [self._pod_network]), *self.machines.values(), self._switch]:
            part.close()

    def boot(self, specifications):
        for segment in sorted({port["segment"] for each in specifications for port in each["ports"] if "segment" in port}):
            _require(self._switch, [f"ip link add name {segment} up type bridge mcast_snooping 0"])
        for specification in specifications:
            self.machines[specification["name"]] = Machine(specification, self._scratch)
        self._ports = self._cable(self.machines)
        _run_tools(self.machines, may_fail=False)
        for machine in self.machines.values():
            _require(machine, machine.specification["commands"])
        return _states_of(self.machines)

    def filter_vlans(self, trunk):
        """From now on the switch passes only these tags, and has its access ports."""
        self._trunk = trunk
        ports = self._ports.values()
        self._tag(ports, trunk)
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

    def hold(self, packets, listeners):
        """Opens connections and listeners until the next survey. Hosts track no other connections."""
        namespaces = self._namespaces()
        for namespace in namespaces.values():
            forget_connections(namespace)
        self._held = Traffic(namespaces)
        for listener in listeners:
            if listener["host"] in namespaces:
                self._held.listen(listener["host"], "", listener["port"])
        with self._without_redirects():
            return self._held.exchange(packets, PATIENT[:3])

    def survey(self, packets, waits=HASTY):
        """Sends the packets with empty caches, and leaves them empty: all namespaces share one limit for neighbour entries."""
        self._held.close()
        sources = {}
        # One direction at a time: an ARP request teaches its receiver, and would hide that the receiver's own requests are lost.
        for is_upward in (True, False):
            half = {number: each for number, each in enumerate(packets) if (each["from"] < each["to"]) == is_upward}
            self._forget()
            with self._without_redirects():
                sources.update(zip(half, survey(self._namespaces(), list(half.values()), waits)))
            if None in sources.values():
                # All links have had the time to get their carrier.
                waits = waits[:3]
        self._forget()
        return [sources[number] for number in range(len(packets))]

    def survey_restarted(self, specifications, tags, packets):
        """A survey while cold-started machines take the place of their namesakes, which keep running behind closed switch ports."""
        with contextlib.ExitStack() as undo:
            fresh = {each["name"]: undo.enter_context(contextlib.closing(Machine(each, self._scratch))) for each in specifications}
            closed = [port for (name, _), port in self._ports.items() if name in fresh]
            self._close_ports(closed)
            undo.callback(self._open_ports, closed)
            ports = self._cable(fresh).values()
            # The kernel takes its time to remove the links of a closed namespace.
            undo.callback(self._close_ports, ports)
            if self._trunk is not None:
                self._tag(ports, self._trunk + tags)
            _run_tools(fresh, may_fail=True)
            failures = [failure for each in fresh.values() for failure in _failures(each, each.specification["commands"])]
            states = _states_of(fresh)
            undo.callback(setattr, self, "machines", self.machines)
            self.machines = self.machines | fresh
            with self._pod_network.replaced(fresh):
                return {"states": states, "failures": failures, "sources": self.survey(packets, PATIENT)}

    def _close_ports(self, ports):
        """They keep their carrier, so their machines notice nothing."""
        _require(self._switch, [f"ip link set dev {port['far']} nomaster" for port in ports])

    def _open_ports(self, ports):
        _require(self._switch, [f"ip link set dev {port['far']} master {port['segment']}" for port in ports])
        if self._trunk is not None:
            self._tag(ports, self._trunk)

    def _namespaces(self):
        pods = {f"{name}/pod": pod for name, pod in self._pod_network.pods.items()}
        return {name: machine.net for name, machine in self.machines.items()} | pods

    @contextlib.contextmanager
    def _without_redirects(self):
        """A redirect takes a retry past its router's firewall. The kernel limits their rate, so that would work only by chance."""
        with contextlib.ExitStack() as undo:
            for namespace in self._namespaces().values():
                with namespace:
                    paths = Path("/proc/sys/net").glob("ipv4/conf/*/send_redirects")
                    keys = [path.relative_to("/proc/sys/net") for path in paths if path.read_text() == "1\n"]
                # The default would be copied to the interfaces that have no value of their own.
                for key in (key for key in keys if key.parent.name != "default"):
                    namespace.write(key, 0)
                    undo.callback(namespace.write, key, 1)
                namespace.write("ipv4/route/flush", 1)
            yield

    def _forget(self):
        self._flush(has_routes=False)
        for namespace in self._namespaces().values():
            namespace.write("ipv4/route/flush", 1)
        for machine in self.machines.values():
            if machine.specification.get("tool"):
                forget_connections(machine.net)

    def _act(self, action, prober, failed):
        kind = action["kind"]
        if kind in ("command", "restart"):
            machine = self.machines[action["host"]]
            self._addresses.pop(machine.name, None)
            now, _, later = action["text"].partition(" && sleep 2 && ")
            self._after_pause = (machine, [later]) if later else None
            return {"refusal": machine.execute(now) if kind == "command" else self._pod_network.restart(machine)}
        if kind in ("tag", "untag"):
            names = [self._ports[port["host"], port["link"]]["far"] for port in action["ports"] if action["vlan"] not in (self._trunk or [])]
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

    def _tag(self, ports, trunk):
        self._bridge(
            [f"vlan add dev {port['far']} vid {tag}" for port in ports if "vlan" not in port for tag in trunk]
            + [f"vlan del dev {port['far']} vid 1" for port in ports if "vlan" in port]
            + [f"vlan add dev {port['far']} vid {port['vlan']} pvid untagged" for port in ports if "vlan" in port]
        )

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

    def _cable(self, machines):
        """A port leads to a segment of the switch, or to a port of a hypervisor. Returns those at the switch."""
        at_switch = {}
        for machine, port in [(machine, port) for machine in machines.values() for port in machine.specification["ports"]]:
            far, name = (self._switch, f"p{next(self._port_numbers)}") if "segment" in port else (machines[port["host"]], port["link"])
            place = f"mtu {SWITCH_MTU} master {port['segment']} up" if "segment" in port else f"netns {far.net.path}"
            near = f"name {port['name']} address {port['mac']} netns {machine.net.path}"
            _require(self._switch, [f"ip link add name {name} {place} type veth peer {near}"])
            if "segment" in port:
                at_switch[machine.name, port["name"]] = {**port, "far": name}
            switch_off_offloads(far.net, name)
            switch_off_offloads(machine.net, port["name"])
        for machine in machines.values():
            machine.net.write("ipv4/ip_forward", int(machine.specification["forwards"]))
            machine.net.write("ipv6/conf/all/forwarding", int(machine.specification.get("forwardsIPv6", False)))
            if machine.specification.get("tool") or machine.specification["commands"]:
                machine.ip("link set dev lo up")
        return at_switch


def _run_tools(machines, may_fail):
    configured = [machine for machine in machines.values() if machine.specification.get("tool")]
    for machine in configured:
        machine.start_tool()
    for machine in configured:
        machine.await_tool(may_fail)


def _states_of(machines):
    return {name: machine.state() for name, machine in machines.items() if machine.specification.get("tool")}


def _require(machine, commands):
    for failure in _failures(machine, commands):
        raise RuntimeError(failure)


def _failures(machine, commands):
    for command in commands:
        if (failure := machine.execute(command)) is not None:
            yield f"{machine.name}: {command}: {failure}"
