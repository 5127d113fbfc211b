import type { HostSelector, LinkRequest } from "#formats/change/index.js";
import {
  grouped,
  hasNoLogin,
  indexSockets,
  type Link,
  type LinkName,
  linkOf,
  portsOfLink,
  type Source,
  standsOnPorts,
  topLinkOf,
  vlansOfLink,
} from "#model/index.js";
import { isOnEveryLink } from "#model/ip/index.js";
import { isVlanAware } from "#model/stack/index.js";
import { draftMaster, isTrunk } from "./draft-master.js";
import type { Granting } from "./granting.js";
import { type HostAim, isInSubnet } from "./host-aim.js";
import { leaveOut } from "./leased.js";
import {
  addLink,
  hasIp,
  inheritedMtu,
  isIpOnly,
  type LinkDraft,
  moveIp,
  moveVlans,
  nameVlan,
  passMtu,
  passVlanMtu,
  replacePort,
  setVlans,
  startNic,
  statedMtu,
} from "./link-draft.js";
import { linkMistake, linkRefusal } from "./link-messages.js";
import { mistake, note } from "./messages.js";
import { requestWork } from "./request-work.js";
import {
  addSpareNics,
  linkNames,
  linkTowards,
  listSpareNics,
  namedLinks,
  withoutPassedOver,
} from "./scope.js";
import { writeLinks } from "./write-links.js";

type Request<Kind> = Extract<LinkRequest, { kind: Kind }>;

/** Applies `bond`, `bridge`, `vlan` or `remove`. The rest of the entry is about the resulting interface of each host. */
export function applyLinks(
  granting: Granting,
  request: LinkRequest,
  selectors: readonly HostSelector[],
): Granting {
  const { source } = request;
  const takesPart = (aim: HostAim): boolean =>
    aim.device !== null && request.kind === "vlan"
      ? selectors.some((each) => each.kind === "host" && each.name === aim.host.id) ||
        (request.moves && !isInVlan(granting, aim, request.id) && findNearLinks(granting, aim).length > 0)
      : !hasNoLogin(aim.host);
  const { aims } = leaveOut(withoutPassedOver(granting, source), (aim) =>
    takesPart(aim) ? null : linkRefusal.noLogin(source),
  );
  const subjects = new Map<HostAim, LinkName>();
  for (const aim of aims) {
    const draft: LinkDraft = { aim, source, edits: [], issues: [] };
    const subject = draftRequest(granting, draft, request);
    if (writeLinks(granting, draft) && subject !== null) subjects.set(aim, subject);
    if (aim.linkEdits.length > 0 && aim.device === null) requestWork(granting, aim.host, { source });
  }
  return { ...granting, aims: [...subjects.keys()], subjects };
}

/** A device on an untagged port of the VLAN need not move with the hosts. */
function isInVlan(granting: Granting, aim: HostAim, id: number): boolean {
  const sockets = indexSockets(granting.fleet.segments);
  return findNearLinks(granting, aim).every((link) => sockets.get(`${aim.host.id} ${link}`)?.vlan === id);
}

/** Defines a NIC that is about to get its first setting. */
export function useNic(granting: Granting, aim: HostAim, link: LinkName, source: Source): void {
  if (hasNoLogin(aim.host)) return;
  const draft: LinkDraft = { aim, source, edits: [], issues: [] };
  startNic(draft, link);
  writeLinks(granting, draft);
}

function draftRequest(granting: Granting, draft: LinkDraft, request: LinkRequest): LinkName | null {
  const { aim, issues, source } = draft;
  if (request.kind === "vlan") {
    const base = findBase(granting, draft, request.id);
    return base && draftVlan(draft, request, base);
  }
  const named = (request.kind === "remove" ? request.moveTo && [request.moveTo] : request.ports) ?? [];
  addSpareNics(aim, named);
  const unknown = named.find((name) => !linkNames(aim).includes(name));
  if (unknown !== undefined)
    issues.push(
      linkMistake.unknownNic(source, aim.host.id, unknown, [...linkNames(aim), ...listSpareNics(aim)]),
    );
  else if (request.kind !== "remove") draftMaster(draft, request);
  else {
    const old = linkOf(aim.booted, request.name);
    if (old === null) granting.notes.push(note.nothingToRemove(aim.host.id, `interface \`${request.name}\``));
    else draftRemoval(draft, old, request.moveTo && linkOf(aim.booted, request.moveTo));
  }
  return request.kind === "remove" ? request.moveTo : request.name;
}

/** A router's default route leads away from the fleet, so its main interfaces are those that the selected hosts use. */
function findNearLinks({ aims }: Granting, device: HostAim): readonly LinkName[] {
  const addresses = device.addresses.filter(({ ip }) => !isOnEveryLink(ip));
  const hosts = aims.filter(({ device }) => device === null);
  const gateways = addresses.filter(({ ip }) =>
    hosts.some(({ defaults }) => defaults.some(({ gateway }) => gateway === ip)),
  );
  const near = addresses.filter((own) =>
    hosts.some(({ booted }) => booted.addresses.some(({ ip }) => isInSubnet(own, ip))),
  );
  return (gateways.length > 0 ? gateways : near).map(({ link }) => link);
}

function hasId({ type }: Link, id: number): boolean {
  return type.kind === "vlan" && type.id === id;
}

/** The interface that the entry selects, else the host's main one. Once the VLAN exists, it may be what makes that choice unclear. */
function findBase(granting: Granting, { aim, issues, source }: LinkDraft, id: number): Link | null {
  const named = namedLinks(granting, aim) ?? (aim.device === null ? [] : findNearLinks(granting, aim));
  const [only, second] = new Set(named.length > 1 ? named.map((link) => topLinkOf(aim.booted, link)) : named);
  if (only !== undefined && second === undefined) return linkOf(aim.booted, only);
  if (aim.device !== null) {
    issues.push(mistake.severalLinks(source, aim.host.id, `for VLAN ${id}`, linkNames(aim)));
    return null;
  }
  const made = only === undefined ? aim.booted.links.find((link) => hasId(link, id)) : undefined;
  const main = linkTowards({ ...granting, issues: made ? [] : issues }, aim, {
    ip: null,
    what: `for VLAN ${id}`,
    source,
  });
  return main === null ? (made ?? null) : linkOf(aim.booted, main);
}

/** A host that is on one VLAN gets the next beside it, not inside it. */
function draftVlan(draft: LinkDraft, request: Request<"vlan">, base: Link): LinkName {
  const { aim, issues, source } = draft;
  const parent = (base.type.kind === "vlan" && linkOf(aim.booted, base.type.lower)) || base;
  const old = vlansOfLink(aim.booted, parent.name).find((link) => hasId(link, request.id));
  const name = request.name ?? old?.name ?? nameVlan(parent.name, request.id);
  if (old === undefined) addVlan(draft, name, parent, request.id);
  else if (old.name !== name) issues.push(linkMistake.vlanExists(source, aim.host.id, old.name));
  if (old === undefined) passVlanMtu(aim, request.moves ? base : parent, name);
  const home = topLinkOf(aim.booted, name);
  if (!request.moves || base.name === name) return home;
  if (!hasIp(aim, base.name) && !hasIp(aim, home))
    issues.push(linkMistake.nothingToMove(source, aim.host.id, base.name));
  moveIp(draft, base.name, home);
  return home;
}

function addVlan(draft: LinkDraft, name: LinkName, parent: Link, id: number): void {
  const { aim, issues, source } = draft;
  const master = parent.master && linkOf(aim.booted, parent.master);
  if (master?.type.kind === "bond")
    issues.push(linkMistake.isPort(source, aim.host.id, parent.name, master.name));
  if (isIpOnly(parent)) issues.push(linkMistake.unfitParent(source, aim.host.id, parent.name));
  const ports = portsOfLink(aim.booted, parent.name);
  if (ports.length > 0 && ports.every(({ type }) => type.kind === "vlan"))
    issues.push(linkMistake.twoTags(source, aim.host.id, parent.name));
  startNic(draft, parent.name);
  addLink(draft, name, { type: { kind: "vlan", id, lower: parent.name }, mtu: inheritedMtu(aim, parent) });
  if (!isVlanAware(parent)) return;
  const tagsOf = ({ bridgeVlans }: Link): readonly number[] => bridgeVlans?.tagged ?? [];
  const trunks = ports.filter(isTrunk);
  if (
    trunks.length === 0 ||
    trunks.some((port) => port.bridgeVlans?.pvid === id || tagsOf(port).includes(id))
  )
    setVlans(draft, parent.name, [], []);
  else
    for (const same of grouped(trunks, (port) => tagsOf(port).join()))
      setVlans(
        draft,
        parent.name,
        same.map((port) => port.name),
        [...tagsOf(same[0]), id],
      );
}

/** The heir gets the addresses, the VLANs, and the place in a bridge. */
function draftRemoval(draft: LinkDraft, old: Link, heir: Link | null): void {
  const { aim, edits, issues, source } = draft;
  const { name, master } = old;
  const uppers = vlansOfLink(aim.booted, name);
  if (!standsOnPorts(old)) issues.push(linkMistake.notRemovable(source, aim.host.id, name));
  else if (heir === null ? uppers.length > 0 : uppers.includes(heir))
    issues.push(
      linkMistake.hasVlans(
        source,
        aim.host.id,
        name,
        uppers.map((vlan) => vlan.name),
      ),
    );
  else if (heir?.master && heir.master !== name)
    issues.push(linkMistake.isPort(source, aim.host.id, heir.name, heir.master));
  if (issues.length > 0) return;
  for (const port of portsOfLink(aim.booted, name))
    edits.push({ subject: "leave", link: port.name, master: name });
  if (heir !== null) {
    if (heir.type.kind === "ethernet" && !hasIp(aim, heir.name))
      addLink(draft, heir.name, { mtu: statedMtu(heir) });
    passMtu(aim, old, heir.name);
    moveIp(draft, name, heir.name);
    replacePort(draft, old, heir.name);
    moveVlans(draft, name, heir.name);
  } else if (master !== null) edits.push({ subject: "leave", link: name, master });
  edits.push({ subject: "remove", link: name });
}
