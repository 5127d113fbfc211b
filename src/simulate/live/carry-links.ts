import { isOtherType } from "#model/difference/index.js";
import {
  attributeOf,
  attributesWhere,
  differingAttributes,
  fitsMode,
  type Host,
  isOfPort,
  isSameList,
  type Link,
  type LinkName,
  linkOf,
  mapHosts,
  type Operation,
  ownedPart,
  portsOfLink,
  type Snapshot,
  sysctlValue,
  viewOf,
  withAttributes,
} from "#model/index.js";
import type { Family } from "#model/ip/index.js";
import { list } from "#model/text/index.js";

/** A host after cold boots from its old and new files. */
export interface BootedEnds {
  readonly was: Host;
  readonly is: Host;
}

/** `viewOf` both. */
export function endsIn({ was, is }: BootedEnds, family: Family): BootedEnds {
  return { was: viewOf(was, family), is: viewOf(is, family) };
}

/** Completes live state from its files, for attributes that `ip` did not print or whose value does not show that they were set. */
export function fillAttributes(live: Snapshot, booted: Snapshot): Snapshot {
  return mapHosts(live, (host) => {
    const files = booted.hosts.get(host.id);
    const links = host.links.map((link) => fillLink(link, files ? linkOf(files, link.name) : null));
    return isSameList(links, host.links) ? host : { ...host, links };
  });
}

function fillLink(link: Link, stated: Link | null): Link {
  if (stated === null || stated.type.kind !== link.type.kind) return link;
  const { hasUnreadAttributes, ...read } = link;
  if (hasUnreadAttributes) {
    const type = link.type.kind === "bond" && link.type.mode === "unknown" ? stated.type : link.type;
    return withAttributes({ ...read, type }, { ...stated.attributes, ...link.attributes });
  }
  const isHidden = (name: string): boolean =>
    !link.attributes?.[name] && (name === "link.link" || (name === COST && stated.master === link.master));
  const hidden = attributesWhere(stated, isHidden);
  return Object.keys(hidden).length === 0 ? link : withAttributes(link, { ...link.attributes, ...hidden });
}

const COST = "bridge_slave.cost";

/** Links that are in no file but depend on an interface that the change deletes: a guest's port, or a VLAN that a hypervisor created. */
export function findUnlisted(live: Host, { was, is }: BootedEnds): readonly string[] {
  const isDeleted = (link: Link): boolean => {
    const next = linkOf(is, link.name);
    return next === null ? link.type.kind !== "ethernet" : isOtherType(link, next);
  };
  const owned = new Set(ownedPart(was).links);
  const deleted = new Set(
    was.links.flatMap((link) => (!owned.has(link) && isDeleted(link) ? link.name : [])),
  );
  const uppersOf = (name: LinkName): readonly Link[] =>
    live.links.filter(({ type }) => "lower" in type && type.lower === name);
  for (const name of deleted) for (const upper of uppersOf(name)) deleted.add(upper.name);
  return [...deleted].flatMap((name) => {
    if (linkOf(was, name) === null) return [];
    const lost = [
      ...portsOfLink(live, name).filter((port) => linkOf(was, port.name)?.master !== name),
      ...uppersOf(name).filter((upper) => linkOf(was, upper.name) === null),
    ].map((link) => `\`${link.name}\``);
    return lost.length === 0
      ? []
      : `the change deletes \`${name}\`, which would cut off ${list(lost, MOST_NAMED)}: no file lists ${lost.length === 1 ? "it" : "them"}`;
  });
}

const MOST_NAMED = 8;

/** A port that the files leave down may be up on the host, and it has to be down to join a bond. */
export function withPortsDown(operations: readonly Operation[], live: Host, is: Host): readonly Operation[] {
  return operations.flatMap((each): readonly Operation[] => {
    if (each.kind !== "link-master" || each.master === null) return [each];
    const joins =
      linkOf(is, each.master)?.type.kind === "bond" && linkOf(live, each.link)?.master !== each.master;
    return joins ? [{ kind: "link-down", link: each.link }, each] : [each];
  });
}

/** For interfaces that were recreated or rejoined their master, restores the attributes and sysctls that the files do not change. */
export function keepAttributes(host: Host, live: Host, ends: BootedEnds): Host {
  if (host.links === live.links) return host;
  const links = host.links.map((link) => keepOfLink(link, linkOf(live, link.name), ends));
  const names = new Set(links.map(({ name }) => name.replaceAll(".", "/")));
  const lost = [...live.sysctls].filter(
    ([key]) =>
      !host.sysctls.has(key) &&
      names.has(/^conf\.(.+)\.\w+$/.exec(key)?.[1] ?? "") &&
      sysctlValue(ends.was, key) === sysctlValue(ends.is, key),
  );
  return { ...host, links, ...(lost.length > 0 && { sysctls: new Map([...host.sysctls, ...lost]) }) };
}

function keepOfLink(link: Link, old: Link | null, { was, is }: BootedEnds): Link {
  if (old === null || old.type.kind !== link.type.kind || differingAttributes(old, link).length === 0)
    return link;
  const [from, to] = [linkOf(was, link.name) ?? old, linkOf(is, link.name) ?? old];
  // If a surviving bond lost an attribute, the kernel reset it because of another option.
  const wasReset = (name: string): boolean => link.type.kind === "bond" && name.startsWith("bond.");
  const kept = attributesWhere(
    old,
    (name) =>
      attributeOf(from, name) === attributeOf(to, name) &&
      (isOfPort(name) ? old.master === link.master : fitsMode(link.type, name) && !wasReset(name)),
  );
  return withAttributes(link, { ...kept, ...link.attributes });
}
