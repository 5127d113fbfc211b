import {
  type LinkEdit,
  type LinkEditOf,
  mentionsLink,
  mtuSteps,
  stepsOfLink,
} from "#formats/editing/index.js";
import {
  attributesWhere,
  DEFAULT_MTU,
  type Issue,
  isOfPort,
  type Link,
  type LinkName,
  linkName,
  linkOf,
  type Source,
  vlansOfLink,
  vrfOf,
} from "#model/index.js";
import { isVlanAware } from "#model/stack/index.js";
import { type HostAim, mtuOf } from "./host-aim.js";
import { linkMistake } from "./link-messages.js";
import { mistake } from "./messages.js";

/** The steps that one request needs on one host. They are written only if there is no issue. */
export interface LinkDraft {
  readonly aim: HostAim;
  readonly edits: LinkEdit[];
  readonly issues: Issue[];
  readonly source: Source;
}

/** include/uapi/linux/if.h, IFNAMSIZ. */
const LONGEST_NAME = 15;

/** `PARENT.ID`, or `vlanID` if that is too long. */
export function nameVlan(parent: LinkName, id: number): LinkName {
  const dotted = `${parent}.${id}`;
  return linkName(dotted.length > LONGEST_NAME ? `vlan${id}` : dotted);
}

/** Whether an interface has addresses, a lease or routes, in the files or by an earlier request. */
export function hasIp({ addresses, facts, configuration, dhcp }: HostAim, name: LinkName): boolean {
  const all = [...addresses, ...facts.addresses, ...facts.routes, ...configuration.dynamicLinks];
  return dhcp.get(name) === true || all.some(({ link }) => link === name);
}

/** The MTU to state for an interface that takes this one's place; null for the default. */
export function statedMtu(link: Link | null | undefined): number | null {
  return link && link.mtu !== DEFAULT_MTU ? link.mtu : null;
}

/** The MTU to state for a VLAN that is to have its parent's. At boot, ifupdown2 sometimes gives it the one that the parent had before. */
export function inheritedMtu(aim: HostAim, parent: Link): number | null {
  const isIfupdown = aim.host.configuration.some(({ dialect }) => dialect === "ifupdown");
  return isIfupdown && mtuOf(aim, parent) === parent.mtu ? statedMtu(parent) : null;
}

/** An MTU that an earlier request has asked for goes to the interface that takes over. */
export function passMtu(aim: HostAim, old: Link, heir: LinkName): void {
  if (mtuOf(aim, old) !== old.mtu) aim.mtus.set(heir, mtuOf(aim, old));
}

/** The same for a new VLAN, which must not rise with its parent where the old one would not have. */
export function passVlanMtu(aim: HostAim, old: Link, heir: LinkName): void {
  const isFixed = aim.keptMtus.has(old.name) || mtuSteps(aim.configuration, old.name).length > 0;
  const parent = old.type.kind === "vlan" ? linkOf(aim.booted, old.type.lower) : null;
  const mtu = mtuOf(aim, old);
  if (mtu !== (parent ?? old).mtu || mtu !== old.mtu) aim.mtus.set(heir, mtu);
  else if (isFixed && mtuOf(aim, parent ?? old) > mtu) aim.keptMtus.set(heir, mtu);
}

/** Whether an interface carries IP packets without Ethernet frames, so that it can have no VLAN and join no bridge. */
export function isIpOnly({ type }: Link): boolean {
  return /^(?:vrf|wireguard|ppp|ipip|sit|gre)$/.test(type.kind === "other" ? type.name : type.kind);
}

/** Defines an interface. */
export function addLink({ edits }: LinkDraft, link: LinkName, given: Partial<LinkEditOf<"add">>): void {
  edits.push({
    subject: "add",
    link,
    type: { kind: "ethernet" },
    attributes: {},
    mac: null,
    mtu: null,
    ...given,
  });
}

/** Defines a NIC that the files leave alone. */
export function startNic(draft: LinkDraft, name: LinkName, mtu: number | null = null): void {
  const { booted, configuration } = draft.aim;
  if (linkOf(booted, name)?.type.kind === "ethernet" && !mentionsLink(configuration, name))
    addLink(draft, name, { mtu });
}

/** Moves the IP settings of an interface, if it has any. */
export function moveIp(
  { aim, edits, issues, source }: LinkDraft,
  link: LinkName,
  to: LinkName,
  isRenamed = false,
): void {
  if (!hasIp(aim, link)) return;
  if (vrfOf(aim.booted, linkOf(aim.booted, link)) !== null)
    issues.push(mistake.routeInVrf(source, aim.host.id, link));
  const rival = hasIp(aim, to) ? to : edits.find((edit) => edit.subject === "move" && edit.to === to)?.link;
  if (rival === undefined) edits.push({ subject: "move", link, to, ...(isRenamed && { isRenamed }) });
  else issues.push(linkMistake.bothAddressed(source, aim.host.id, [link, rival]));
}

/** Gives ports of a VLAN-aware bridge their tagged VLANs, and the bridge those of its VLAN interfaces. */
export function setVlans(
  { aim, edits }: LinkDraft,
  link: LinkName,
  ports: readonly LinkName[],
  tagged: readonly number[],
): void {
  const all = [...vlansOfLink(aim.booted, link), ...edits.filter((edit) => edit.subject === "add")];
  const own = all.flatMap(({ type }) => (type.kind === "vlan" && type.lower === link ? type.id : []));
  const sorted = (ids: readonly number[]): readonly number[] => [...new Set(ids)].sort((a, b) => a - b);
  edits.push({ subject: "vlans", link, isVlanAware: true, ports, tagged: sorted(tagged), own: sorted(own) });
}

/** Puts an interface in another's place in its bridge or bond, if it has one. */
export function replacePort(draft: LinkDraft, old: Link, heir: LinkName): void {
  const { aim, edits, issues, source } = draft;
  const { name, master, bridgeVlans } = old;
  if (master === null) return;
  const options = [
    ...Object.keys(attributesWhere(old, isOfPort)),
    ...(bridgeVlans && bridgeVlans.pvid !== 1 ? ["pvid"] : []),
  ];
  if (options.length > 0) issues.push(linkMistake.portOptions(source, aim.host.id, name, options));
  edits.push({ subject: "leave", link: name, master });
  const joined = edits.filter((edit) => edit.subject === "join").find(({ link }) => link === heir);
  const taken = joined?.master ?? linkOf(aim.booted, heir)?.master ?? name;
  if (taken === master) return;
  if (taken !== name) issues.push(linkMistake.isPort(source, aim.host.id, name, master));
  edits.push({ subject: "join", link: heir, master });
  if (isVlanAware(linkOf(aim.booted, master))) setVlans(draft, master, [heir], bridgeVlans?.tagged ?? []);
}

/** Puts the VLANs of an interface on another. One that is named after its parent is replaced by one with the new name. */
export function moveVlans(draft: LinkDraft, from: LinkName, to: LinkName): void {
  for (const vlan of vlansOfLink(draft.aim.booted, from)) {
    const { name, type, attributes = {}, mtu } = vlan;
    if (type.kind !== "vlan") continue;
    if (name !== `${from}.${type.id}`) {
      draft.edits.push({ subject: "parent", link: name, from, to });
      continue;
    }
    const heir = nameVlan(to, type.id);
    const isInherited = mtu === linkOf(draft.aim.booted, from)?.mtu;
    const [mac = null] = stepsOfLink(draft.aim.configuration, name).flatMap(({ operation }) =>
      operation.kind === "link-mac"
        ? operation.mac
        : operation.kind === "link-add"
          ? (operation.link.mac ?? [])
          : [],
    );
    passVlanMtu(draft.aim, vlan, heir);
    addLink(draft, heir, {
      type: { ...type, lower: to },
      attributes,
      mac,
      mtu: isInherited ? inheritedMtu(draft.aim, vlan) : mtu,
    });
    moveIp(draft, name, heir, true);
    replacePort(draft, vlan, heir);
    moveVlans(draft, name, heir);
    draft.edits.push({ subject: "remove", link: name });
  }
}
