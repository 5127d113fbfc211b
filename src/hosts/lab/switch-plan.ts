import { grouped, type HostId } from "#model/index.js";
import type { Lab, LabPort } from "./lab.js";
import { type BridgeLeg, plugCommands, type SwitchPlug } from "./plug.js";
import type { LabSegment, LabSpecification } from "./specification.js";

/** The kernel gives a bridge 1023 ports (net/bridge/br_private.h, BR_PORT_BITS); some are for the cables between bridges of one segment. */
const PORTS_OF_BRIDGE = 1000;
/** The maximum for a veth pair (drivers/net/veth.c). */
const LARGEST_MTU = 65_535;

/** The switch of a lab: what is made once, and where each port of a host goes. */
export interface SwitchPlan {
  /** Commands in the namespace of the switch. */
  readonly commands: readonly (readonly string[])[];
  /** By port. The ports of a channel share one. */
  readonly plugs: ReadonlyMap<string, SwitchPlug>;
}

/** Numbers all links of all hosts, so that port names are short and independent of host and link names. */
export function numberPorts(specification: LabSpecification): Lab["hosts"] {
  let port = 0;
  return specification.hosts.map(({ id, kind, links }, index) => ({
    id,
    kind,
    number: index + 1,
    links: links.map(({ name, isPlugged }): LabPort => {
      port += 1;
      return { link: name, port: `p${port}`, isPlugged };
    }),
  }));
}

/** Bridges for the segments, chained where one is too small, and the place of each port on them. */
export function planSwitch(segments: readonly LabSegment[], hosts: Lab["hosts"]): SwitchPlan {
  const portOf = new Map(
    hosts.flatMap(({ id, links }) => links.map(({ link, port }) => [cableKey(id, link), port] as const)),
  );
  const commands: (readonly string[])[] = [];
  const plugs = new Map<string, SwitchPlug>();
  for (const port of portOf.values())
    plugs.set(port, { ports: [port], channel: null, mtu: LARGEST_MTU, legs: [] });
  for (const [index, segment] of segments.entries()) {
    const mtu = segment.mtu ?? LARGEST_MTU;
    const isVlanAware = segment.ports.some(({ vlan }) => vlan !== undefined);
    const legAt = (position: number): BridgeLeg => ({ bridge: bridgeName(index + 1, position), isVlanAware });
    commands.push(...bridgeCommands(legAt(0), mtu));
    for (let first = PORTS_OF_BRIDGE; first < segment.ports.length; first += PORTS_OF_BRIDGE)
      commands.push(
        ...bridgeCommands(legAt(first), mtu),
        ...chainCommands(legAt(first - 1), legAt(first), mtu),
      );
    for (const group of grouped(segment.ports, ({ host, link, channel }) =>
      cableKey(host, channel?.name ?? link),
    )) {
      const { host: _host, link: _link, channel, ...settings } = group[0];
      const ports = group.flatMap(({ host, link }) => portOf.get(cableKey(host, link)) ?? []);
      const leg = { ...settings, ...legAt(segment.ports.indexOf(group[0])) };
      const legs = [...(plugs.get(ports[0] ?? "")?.legs ?? []), leg];
      const plug = { ports, channel: channel?.kind ?? null, mtu, legs };
      for (const port of ports) plugs.set(port, plug);
    }
  }
  return { commands, plugs };
}

/** One string for a host's link; neither part has a line break in it. */
export function cableKey(host: HostId, link: string): string {
  return `${host}\n${link}`;
}

function bridgeName(segment: number, position: number): string {
  const index = Math.floor(position / PORTS_OF_BRIDGE);
  return index === 0 ? `s${segment}` : `s${segment}x${index}`;
}

/** A plain switch: no spanning tree, no snooping, ports that forward at once. */
function bridgeCommands({ bridge, isVlanAware }: BridgeLeg, mtu: number): SwitchPlan["commands"] {
  const options = `stp_state 0 mcast_snooping 0 forward_delay 0${isVlanAware ? " vlan_filtering 1" : ""}`;
  return [
    `ip link add name ${bridge} type bridge ${options}`.split(" "),
    `ip link set dev ${bridge} mtu ${mtu} up`.split(" "),
  ];
}

function chainCommands(first: BridgeLeg, second: BridgeLeg, mtu: number): SwitchPlan["commands"] {
  const [near, far] = [`${second.bridge}a`, `${second.bridge}b`];
  const connect = (port: string, leg: BridgeLeg): SwitchPlan["commands"] => [
    ...plugCommands({ ports: [port], channel: null, mtu, legs: [leg] }),
    ["ip", "link", "set", "dev", port, "up"],
  ];
  return [
    `ip link add name ${near} mtu ${mtu} type veth peer name ${far} mtu ${mtu}`.split(" "),
    ...connect(near, first),
    ...connect(far, second),
  ];
}
