import type { Wish } from "#formats/change/index.js";
import { mtuSteps } from "#formats/editing/index.js";
import {
  type Link,
  type LinkName,
  linkOf,
  linksBelow,
  portsOfLink,
  type Source,
  standsOnPorts,
  vlansOfLink,
} from "#model/index.js";
import { contains, familyOf } from "#model/ip/index.js";
import { useNic } from "./apply-links.js";
import { type Granting, settle } from "./granting.js";
import { type HostAim, leasedAddresses, mainFamily, mtuOf, ofFamily } from "./host-aim.js";
import { hasIp } from "./link-draft.js";
import { linkCaveat } from "./link-messages.js";
import { addressesInScope, linksInScope, linkTowards, portsOf } from "./scope.js";

/** Sets the MTU of the selected interfaces, raises what carries them, and lowers what they carry. */
export function applyMtu(
  granting: Granting,
  aim: HostAim,
  { mtu, source }: Extract<Wish, { kind: "mtu" }>,
): void {
  const names = linksForMtu(granting, aim, source);
  for (const name of names) {
    settle(granting, aim, { what: `the MTU of \`${name}\``, value: String(mtu), source });
    useNic(granting, aim, name, source);
  }
  const raised = setStack(aim, names, mtu);
  granting.caveats.push(
    ...raised.flatMap(({ name }) => (hasIp(aim, name) ? linkCaveat.raised(name, mtu) : [])),
  );
}

/** Returns the interfaces that had to be raised too. Their other VLANs keep their MTU. */
function setStack(aim: HostAim, names: readonly LinkName[], mtu: number): readonly Link[] {
  const { links } = aim.booted;
  const named = links.filter(({ name }) => names.includes(name));
  const selected = new Set(named.flatMap((link) => [link, bondOf(aim, link) ?? link]));
  const below = [...selected].flatMap((link) => linksBelow(links, link));
  const raised = below.filter((link) => !selected.has(link) && !bondOf(aim, link) && mtuOf(aim, link) < mtu);
  const lowered = links.filter(
    (link) =>
      mtuOf(aim, link) > mtu &&
      standsOnPorts(link) &&
      linksBelow(links, link).some((each) => selected.has(each)),
  );
  const changed = new Set([...selected, ...raised, ...lowered, ...findHeirs(aim, [...selected], mtu)]);
  // A bond passes its MTU on to its ports, unless a line of theirs sets another.
  for (const port of links) {
    const bond = bondOf(aim, port);
    if (bond !== null && changed.has(bond) && isStated(aim, port)) changed.add(port);
  }
  for (const vlan of raised.flatMap(({ name }) => vlansOfLink(aim.booted, name)))
    if (!isStated(aim, vlan)) aim.keptMtus.set(vlan.name, vlan.mtu);
  for (const { name } of changed) {
    aim.mtus.set(name, mtu);
    aim.keptMtus.delete(name);
  }
  for (const link of selected) if (wouldRise(aim, link)) aim.keptMtus.set(link.name, mtu);
  return raised;
}

/** Whether a VLAN has no line and gets none, while an earlier entry has raised what carries it. */
function wouldRise(aim: HostAim, link: Link): boolean {
  return (
    link.type.kind === "vlan" &&
    !isStated(aim, link) &&
    linksBelow(aim.booted.links, link).some((each) => mtuOf(aim, each) > each.mtu)
  );
}

/** A VLAN without an MTU follows its parent. ifupdown2 does that only on some boots, so there it gets a line. */
function findHeirs(aim: HostAim, parents: readonly Link[], mtu: number): readonly Link[] {
  if (!aim.host.configuration.some(({ dialect }) => dialect === "ifupdown")) return [];
  return parents
    .flatMap((parent) => (parent.mtu < mtu ? vlansOfLink(aim.booted, parent.name) : []))
    .filter((vlan) => !isStated(aim, vlan) && !aim.keptMtus.has(vlan.name));
}

function bondOf({ booted }: HostAim, { master }: Link): Link | null {
  const link = master && linkOf(booted, master);
  return link?.type.kind === "bond" ? link : null;
}

function isStated(aim: HostAim, link: Link): boolean {
  return mtuOf(aim, link) !== link.mtu || mtuSteps(aim.configuration, link.name).length > 0;
}

/** A bond stands for its ports. A bridge counts too, unless it also leads elsewhere. */
function withMasters(aim: HostAim, ports: readonly LinkName[]): readonly LinkName[] {
  const lowest = aim.booted.links.flatMap((link) =>
    ports.includes(link.name) ? (bondOf(aim, link) ?? link) : [],
  );
  const bridges = aim.booted.links.filter(({ name, type }) => {
    const own = type.kind === "bridge" ? portsOfLink(aim.booted, name) : [];
    return own.length > 0 && own.every((port) => lowest.includes(port));
  });
  return [...new Set([...lowest, ...bridges])].map(({ name }) => name);
}

function linksForMtu(granting: Granting, aim: HostAim, source: Source): readonly LinkName[] {
  const { fleet, scope } = granting;
  if (scope.segment !== null && granting.subjects === undefined) {
    const ports = portsOf(fleet, scope.segment.name, aim);
    return scope.links?.names.filter((name) => ports.includes(name)) ?? withMasters(aim, ports);
  }
  const links = linksInScope(granting, aim);
  if (links !== null) return [...links];
  const { within } = scope;
  const family = within === null ? mainFamily(aim) : familyOf(within.address);
  const leased = ofFamily(leasedAddresses(aim), family).filter(
    ({ ip }) => within === null || contains(within, ip),
  );
  const addressed = [
    ...new Set([...addressesInScope(granting, aim, family), ...leased].map(({ link }) => link)),
  ];
  if (within !== null || addressed.length === 1) return addressed;
  const link = linkTowards(granting, aim, { ip: null, what: "for the MTU", source });
  return link === null ? [] : [link];
}
