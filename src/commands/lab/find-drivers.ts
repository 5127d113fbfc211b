import type { LabDriver } from "#hosts/lab/index.js";
import { type Host, isCniLink, isVrf, type Link, type Segment } from "#model/index.js";

/** The optional parts of a kernel that these hosts and their switches need. */
export function findDrivers(hosts: Iterable<Host>, segments: readonly Segment[]): readonly LabDriver[] {
  const drivers = new Set([...hosts].flatMap(({ links }) => links.flatMap((link) => driverOf(link) ?? [])));
  if (segments.some(({ ports }) => ports.some(({ vlan }) => vlan !== undefined))) drivers.add("vlan-aware");
  return [...drivers].sort();
}

function driverOf(link: Link): LabDriver | null {
  const { type } = link;
  if (type.kind === "bridge") return type.isVlanAware ? "vlan-aware" : null;
  if (type.kind === "dummy") return isCniLink(link.name) ? null : "dummy";
  if (isVrf(link)) return "vrf";
  return type.kind === "bond" || type.kind === "vlan" ? type.kind : null;
}
