import { cached, type Host, type Link, portsOfLink, vlansOfLink } from "#model/index.js";
import { type DomainGraph, type HostStates, TUNNEL_BYTES } from "./domain-graph.js";
import { oneWayVlan, tagOf, unknownVlans } from "./port-tag.js";

/** Joins each bridge to the places behind its ports, VLAN by VLAN. */
export function joinBridges(hosts: HostStates, graph: DomainGraph): void {
  hosts.forEach((state, host) => {
    const known = new Map<Link, readonly number[]>();
    for (const { link: port } of state.links) {
      const bridge = port.master === null ? undefined : state.linkByName.get(port.master)?.link;
      // It is unknown which port of a plugged bridge has the cable, and the others lead nowhere.
      if (bridge?.type.kind !== "bridge" || graph.isPlugged(host, bridge)) continue;
      const tags = cached(known, bridge, () => (seesTags(graph, state.host, bridge) ? graph.tags : [0]));
      const joining = { host, port, bridge, tags };
      markUnmodelled(graph, joining);
      if (bridge.type.isVlanAware) joinAware(graph, joining);
      else joinPlain(graph, joining);
    }
  });
}

interface Joining {
  readonly host: number;
  readonly port: Link;
  readonly bridge: Link;
  readonly tags: readonly number[];
}

/** Whether a tagged frame can reach a bridge. It cannot if the bridge connects VLAN links to guests that have no VLAN links themselves. */
function seesTags(graph: DomainGraph, host: Host, bridge: Link): boolean {
  const isEnd = ({ name, type }: Link): boolean =>
    (type.kind === "vlan" || type.kind === "ethernet") && !graph.isWired(host.id, name);
  const ports = portsOfLink(host, bridge.name);
  const isPlain = bridge.type.kind === "bridge" && !bridge.type.isVlanAware && bridge.master === null;
  return (
    !isPlain ||
    !ports.every(isEnd) ||
    [bridge, ...ports].some(({ name }) => vlansOfLink(host, name).length > 0)
  );
}

const FRAME_TUNNELS: ReadonlySet<string> = new Set([
  "batadv",
  "gretap",
  "grev6tap",
  "tap",
  "vxlan",
  "vxlan6",
]);

/** A mesh or layer 2 tunnel adds receivers to a bridge, and removes none. */
function markUnmodelled(graph: DomainGraph, { host, port, bridge, tags }: Joining): void {
  const why = `port \`${port.name}\` of \`${bridge.name}\` is not modelled`;
  if (port.type.kind === "other" && FRAME_TUNNELS.has(port.type.name)) {
    for (const tag of tags) graph.cloud(`bridge ${host} ${bridge.name} ${tag}`, why);
  } else if (port.type.kind === "vxlan" || port.type.kind === "other") {
    graph.markUnknown(`bridge ${host} ${bridge.name} 0`, why);
    // A VLAN-aware bridge has a place for each VLAN.
    for (const tag of tags)
      if (port.bridgeVlans !== undefined && tagOf(port.bridgeVlans, tag) !== "none")
        graph.cloud(`bridge ${host} ${bridge.name} ${tag}`, why);
  }
}

function joinAware(graph: DomainGraph, { host, port, bridge, tags }: Joining): void {
  const vlans = port.bridgeVlans;
  if (vlans === undefined || bridge.bridgeVlans === undefined) {
    for (const tag of tags) graph.cloud(graph.plugOf(host, port.name, tag), unknownVlans(bridge.name));
    return;
  }
  if (!bridge.isUp) return;
  for (const vlan of new Set([...vlans.untagged, ...tags.filter((tag) => vlans.tagged.includes(tag))])) {
    const tag = tagOf(vlans, vlan);
    const inside = `bridge ${host} ${bridge.name} ${vlan}`;
    if (typeof tag === "number") graph.join(inside, graph.behindPort(host, port.name, tag), port);
    else leakOneWay(graph, { host, port, bridge, tags }, vlan);
    const tagged = tag === 0 && port.type.kind === "ethernet" && graph.behindPort(host, port.name, vlan);
    if (tagged) graph.sameOnIngress.set(tagged, graph.plugOf(host, port.name));
    markNarrow(graph, inside, port);
  }
}

/** A port accepts each of its VLANs with a tag. Here its PVID leaves with a tag, or another VLAN without one. */
function leakOneWay(graph: DomainGraph, { host, port, bridge }: Joining, vlan: number): void {
  const inside = `bridge ${host} ${bridge.name} ${vlan}`;
  const [plain, tagged] = [graph.plugOf(host, port.name), graph.plugOf(host, port.name, vlan)];
  const [isPvid, why] = [vlan === port.bridgeVlans?.pvid, oneWayVlan(port.name, vlan)];
  graph.leak(tagged, inside, why);
  graph.leak(inside, isPvid ? tagged : plain, why);
  if (isPvid) graph.leak(plain, inside, why);
}

function joinPlain(graph: DomainGraph, { host, port, bridge, tags }: Joining): void {
  markNarrow(graph, `bridge ${host} ${bridge.name} 0`, port);
  for (const tag of tags) {
    const inside = graph.plugOf(host, bridge.name, tag);
    if (inside !== null) graph.join(inside, graph.behindPort(host, port.name, tag), port);
  }
}

function markNarrow(graph: DomainGraph, inside: string, { name, mtu }: Link): void {
  if (mtu < TUNNEL_BYTES) graph.markUnknown(inside, `port \`${name}\` has an MTU of ${mtu}`);
}
