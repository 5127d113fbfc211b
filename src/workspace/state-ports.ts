import {
  type FleetHost,
  type Host,
  type HostFacts,
  isPlaceholder,
  isTransientLink,
  type KnownPort,
  type Link,
  linkOf,
  type Snapshot,
} from "#model/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import type { LoadedFleet } from "#simulate/boot/index.js";

/** The fleet, extended with the ports that its hosts have in a state, for reading its files. The fleet's own port settings win. */
export function withStatePorts(loaded: LoadedFleet, state: Snapshot | undefined): LoadedFleet {
  if (state === undefined) return loaded;
  const hosts = loaded.fleet.hosts.map((host): FleetHost => {
    const live = state.hosts.get(host.id);
    const facts = host.configuration[0]?.host;
    if (live === undefined || facts === undefined) return host;
    const joined: HostFacts = { ...facts, ports: joinPorts(facts.ports, live) };
    return { ...host, configuration: host.configuration.map((file) => ({ ...file, host: joined })) };
  });
  return { ...loaded, fleet: { ...loaded.fleet, hosts } };
}

function joinPorts(stated: readonly KnownPort[], host: Host): readonly KnownPort[] {
  const names = new Set(stated.map(({ name }) => name));
  const placed = new Set(stated.map(({ mac }) => mac));
  const macOf = (link: Link | null): KnownPort["mac"] => {
    const mac = link === null ? null : ownMac(link, host);
    return placed.has(mac) ? null : mac;
  };
  // The host's ends of its guests' links are not there at a boot.
  const others = host.links.filter(
    (link) =>
      link.type.kind === "ethernet" &&
      !names.has(link.name) &&
      !isClusterLink(link) &&
      !isTransientLink(link.name),
  );
  return [
    ...stated.map((port) => ({ ...port, mac: port.mac ?? macOf(linkOf(host, port.name)) })),
    ...others.map((link) => ({ name: link.name, mac: macOf(link), driver: null })),
  ];
}

/** A bridge or VLAN uses a port's MAC address, and a bond port uses the bond's: none of these is the link's own. */
function ownMac({ type, mac, permanentMac, master }: Link, host: Host): KnownPort["mac"] {
  if (type.kind !== "ethernet") return null;
  const isBonded = master !== null && linkOf(host, master)?.type.kind === "bond";
  return permanentMac ?? (isBonded || isPlaceholder(mac) ? null : mac);
}
