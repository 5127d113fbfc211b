import {
  type Host,
  type LinkName,
  linkOf,
  linksBelow,
  type Segment,
  standsOnPorts,
  vlansOfLink,
} from "#model/index.js";
import { listExits, parentOf, walkStack } from "#model/stack/index.js";
import type { HostChange } from "#plan/search/index.js";

/**
 * Explains why a change cannot be proved if it alters the ports of a bridge, bond or VLAN that the wiring names instead of those ports,
 * or takes one of the host's VLANs from them. A macvlan stands for its parent. Otherwise null.
 */
export function findUnknownCable(
  segments: readonly Segment[],
  changes: readonly HostChange[],
): string | null {
  const stagesOf = new Map(changes.map(({ host, stages }) => [host, stages]));
  const ports = segments.flatMap((segment) => segment.ports);
  const wired = new Set(ports.map(({ host, link }) => `${host} ${link}`));
  const found = ports.find(({ host, link: listed }) => {
    const stages = stagesOf.get(host) ?? [];
    const [first, ...later] = stages;
    if (first === undefined) return false;
    const link = parentOf(linkOf(first, listed)) ?? listed;
    const isWired = (name: LinkName): boolean => wired.has(`${host} ${name}`);
    const shapes = stages.map((stage) => portsOf(stage, link));
    if (new Set(shapes.map(String)).size > 1 && !shapes.flat().some(isWired)) return true;
    return !carriersOf(first, link).some(isWired) && losesExit(first, later, link);
  });
  return found === undefined
    ? null
    : `The change affects the ports under \`${found.link}\` on \`${found.host}\`, and it is not known which of them has the cable. Add that port to \`segments\` in the fleet file.`;
}

function portsOf(host: Host, name: LinkName): readonly LinkName[] {
  const link = linkOf(host, name);
  const below = link !== null && standsOnPorts(link) ? linksBelow(host.links, link) : [];
  return below.flatMap((lower) => (lower.isUp ? lower.name : []));
}

/** The ports that may have its cable. For a VLAN, those are only the ones that carry it. */
function carriersOf(host: Host, name: LinkName): readonly LinkName[] {
  const link = linkOf(host, name);
  if (link?.type.kind !== "vlan") return portsOf(host, name);
  const [, ...below] = walkStack(host, link, ({ tag }) => tag !== null);
  return below.map((hop) => hop.link.name);
}

/** Whether an interface, or a VLAN on it, stays up while a NIC stops carrying its frames with their tag. */
function losesExit(first: Host, later: readonly Host[], name: LinkName): boolean {
  const link = linkOf(first, name);
  if (link === null || !standsOnPorts(link)) return false;
  return [link, ...vlansOfLink(first, name)].some((top) => {
    const exits = listExits(first, top.name);
    return later.some((stage) => {
      const left = listExits(stage, top.name);
      return linkOf(stage, top.name)?.isUp === true && exits.some((exit) => !left.includes(exit));
    });
  });
}
