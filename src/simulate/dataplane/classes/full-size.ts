import {
  type Flow,
  type Host,
  type LinkName,
  linkSysctlKey,
  portsOfLink,
  type Segment,
  type StagedHost,
  vxlanBytesOf,
} from "#model/index.js";
import type { FlowKind, FoldedFlows } from "./fold.js";

/**
 * Whether a full-size packet may exceed the MTU of a link on its path, in any stage. If all links that reach another host have the same
 * MTU and tunnels leave room for their headers, a flow's outcome does not depend on packet size.
 */
export function hasMixedMtus(hosts: readonly StagedHost[], segments: readonly Segment[]): boolean {
  const shared = segments.filter(({ ports }) => ports.length > 1);
  const wired = new Set(shared.flatMap(({ ports }) => ports.map(({ host, link }) => `${host} ${link}`)));
  const mtus = new Set<number>();
  let widest = 0;
  for (const host of hosts.flatMap(withOtherLinks)) {
    const reach = reachingLinks(host, (name) => wired.has(`${host.id} ${name}`));
    for (const link of host.links) {
      if (link.type.kind === "vxlan") widest = Math.max(widest, link.mtu + vxlanBytesOf(link.type));
      else if (reach.has(link.name)) mtus.add(link.mtu);
    }
  }
  return (
    mtus.size > 1 || hosts.some(({ stages }) => stages.some(lowersIpv6Mtu)) || widest > Math.min(...mtus)
  );
}

function lowersIpv6Mtu({ isIpv6View, links, sysctls }: Host): boolean {
  return (
    isIpv6View === true &&
    links.some(({ name, mtu }) => (sysctls.get(linkSysctlKey(name, "mtu")) || mtu) < mtu)
  );
}

/** The stages of a host whose links differ from the previous stage's. */
function withOtherLinks({ stages }: StagedHost): readonly Host[] {
  return stages.filter(({ links }, index) => links !== stages[index - 1]?.links);
}

/** Links that carry frames to other hosts: segment ports, and links stacked on them. */
function reachingLinks(host: Host, isWired: (name: LinkName) => boolean): ReadonlySet<LinkName> {
  const reach = new Set(host.links.map(({ name }) => name).filter(isWired));
  for (let size = -1; size !== reach.size;) {
    size = reach.size;
    for (const link of host.links) {
      const below = link.type.kind === "vlan" ? [link.type.lower] : portsOf(host, link.name);
      if (below.some((name) => reach.has(name))) reach.add(link.name);
    }
  }
  return reach;
}

function portsOf(host: Host, master: LinkName): readonly LinkName[] {
  return portsOfLink(host, master).map(({ name }) => name);
}

/** Adds full-size variants of the flows that need them. Equivalent hosts are equivalent for any packet size. */
export function addFullSize<D>(
  { kinds, kindOf }: FoldedFlows<D>,
  requirementOf: (flow: Flow) => D | null,
): FoldedFlows<D> {
  const twins = new Map<FlowKind<D>, FlowKind<D>>();
  for (const kind of kinds) {
    const flow: Flow = { ...kind.flow, size: "full" };
    const demand = requirementOf(flow);
    if (demand !== null)
      twins.set(kind, { flow, key: { ...kind.key, size: "full" }, demand, count: kind.count });
  }
  return {
    kinds: [...kinds, ...twins.values()],
    kindOf: (flow) => {
      const kind = kindOf(flow);
      if (kind === null || flow.size === undefined) return kind;
      return twins.get(kind) ?? null;
    },
  };
}
