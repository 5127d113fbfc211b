import { findTaggedGuests } from "#edit/harm/index.js";
import type { MasterRequest } from "#formats/change/index.js";
import { readMatchedMacs } from "#formats/netplan/index.js";
import {
  attributeOf,
  fitsMode,
  isFlannelLink,
  isPlaceholder,
  type Link,
  type LinkAttributes,
  linkOf,
  linksBelow,
  portsOfLink,
  vlansOfLink,
} from "#model/index.js";
import type { Mac } from "#model/ip/index.js";
import { isVlanAware } from "#model/stack/index.js";
import { type HostAim, mtuOf } from "./host-aim.js";
import {
  addLink,
  hasIp,
  isIpOnly,
  type LinkDraft,
  moveIp,
  moveVlans,
  passMtu,
  replacePort,
  setVlans,
  startNic,
  statedMtu,
} from "./link-draft.js";
import { linkMistake } from "./link-messages.js";
import { linkNames } from "./scope.js";

/** What Proxmox VE gives a bridge that becomes VLAN-aware, so that every tag keeps passing. */
const ALL_VLANS = Array.from({ length: 4093 }, (_, index) => index + 2);

/** The only mode that needs nothing from the switch. */
const USUAL_MODE = "active-backup";
const USUAL_MIIMON = "100";

/** Drafts a new bond or bridge, or the changes to an existing one. All its ports are known to exist. */
export function draftMaster(draft: LinkDraft, request: MasterRequest): void {
  const { aim, edits, issues, source } = draft;
  const { kind, name } = request;
  const old = linkOf(aim.booted, name);
  if (isFlannelLink(name)) issues.push(linkMistake.reservedName(source, name));
  if (old !== null && old.type.kind !== kind) issues.push(linkMistake.nameTaken(source, aim.host.id, name));
  if (old === null && request.ports === null)
    issues.push(
      linkMistake.noPorts(
        source,
        aim.host.id,
        kind,
        name,
        linkNames(aim).filter((each) => linkOf(aim.booted, each)?.type.kind === kind),
      ),
    );
  if (issues.length > 0) return;
  const had = portsOfLink(aim.booted, name);
  const ports = request.ports?.flatMap((port) => linkOf(aim.booted, port) ?? []) ?? had;
  // The first port gives its MAC address, and is the active one of a bond.
  const joining = ports
    .filter((port) => !had.includes(port))
    .sort((a, b) => Number(isInUse(aim, b)) - Number(isInUse(aim, a)));
  if (kind === "bond") checkBond(draft, request, old, ports);
  for (const port of joining) preparePort(draft, request, port, old ?? joining[0]);
  if (old === null) addMaster(draft, request, joining[0]);
  else setOptions(draft, old, request.options, ports);
  for (const port of joining) joinMaster(draft, request, port);
  for (const port of had.filter((each) => !ports.includes(each)))
    edits.push({ subject: "leave", link: port.name, master: name });
  if (kind === "bridge") filterVlans(draft, request, old, ports);
}

/** Unlike a bond, a bridge does not pass its MTU on, and a port drops frames that exceed its own. */
function preparePort(draft: LinkDraft, { kind }: MasterRequest, port: Link, model: Link | undefined): void {
  const bridge = kind === "bridge" ? model : undefined;
  const { aim } = draft;
  startNic(draft, port.name, statedMtu(bridge));
  if (bridge !== undefined && mtuOf(aim, port) < mtuOf(aim, bridge))
    aim.mtus.set(port.name, mtuOf(aim, bridge));
}

function isInUse(aim: HostAim, { name, master }: Link): boolean {
  return master !== null || hasIp(aim, name) || vlansOfLink(aim.booted, name).length > 0;
}

function checkBond(
  { aim, issues, source }: LinkDraft,
  { options }: MasterRequest,
  old: Link | null,
  ports: readonly Link[],
): void {
  const mode = options["bond.mode"] ?? (old && attributeOf(old, "bond.mode")) ?? USUAL_MODE;
  const unfit = Object.keys(options).find((option) => !fitsMode({ kind: "bond", mode }, option));
  if (unfit !== undefined) issues.push(linkMistake.otherMode(source, unfit, mode));
  const miimon = Number(options["bond.miimon"] ?? (old ? attributeOf(old, "bond.miimon") : USUAL_MIIMON));
  for (const delay of [options["bond.updelay"], options["bond.downdelay"]].map(Number))
    if (delay > 0 && delay % miimon !== 0) issues.push(linkMistake.oddDelay(source, delay, miimon));
  const primary = options["bond.primary"];
  if (primary !== undefined && !ports.some(({ name }) => name === primary))
    issues.push(linkMistake.strayPrimary(source, aim.host.id, primary));
}

/** Without `miimon` a bond never fails over, and with STP a bridge blocks each new port for 30 s. */
function addMaster(draft: LinkDraft, { kind, name, options }: MasterRequest, first: Link | undefined): void {
  const { "bond.mode": mode = USUAL_MODE, ...rest } = options;
  // Without STP the delay has no effect, but ifup waits for it.
  const waits = draft.aim.host.configuration.some(({ dialect }) => dialect === "ifupdown");
  const plain =
    options["bridge.stp_state"] === "1"
      ? {}
      : { "bridge.stp_state": "0", ...(waits && { "bridge.forward_delay": "0" }) };
  if (first !== undefined) passMtu(draft.aim, first, name);
  addLink(draft, name, {
    type: kind === "bond" ? { kind, mode } : { kind, isVlanAware: false },
    attributes: { ...(kind === "bond" ? { "bond.miimon": USUAL_MIIMON } : plain), ...rest },
    mac: first !== undefined && isInUse(draft.aim, first) ? macOf(draft.aim, first) : null,
    mtu: statedMtu(first),
  });
}

/** udev gives a new bond or bridge a MAC address of its own, which leases and neighbours do not know. */
function macOf({ live, host, tree }: HostAim, { name, mac }: Link): Mac | null {
  const known = (live && linkOf(live, name)?.mac) ?? mac ?? host.macs.get(name) ?? null;
  if (known !== null && !isPlaceholder(known)) return known;
  const netplan = host.configuration.find(({ dialect }) => dialect === "netplan");
  return (netplan && readMatchedMacs(tree, netplan.path, netplan.host).get(name)) ?? null;
}

/** Options go if the kernel would refuse them from now on. */
function setOptions({ edits }: LinkDraft, old: Link, options: LinkAttributes, ports: readonly Link[]): void {
  const mode = options["bond.mode"];
  const isStale = ([name, value]: readonly [string, string]): boolean =>
    (mode !== undefined && !fitsMode({ kind: "bond", mode }, name)) ||
    (name === "bond.primary" && !ports.some((port) => port.name === value)) ||
    (name === "bridge.forward_delay" && options["bridge.stp_state"] === "1" && Number(value) < 200);
  const changed = [
    ...Object.entries(old.attributes ?? {})
      .filter(isStale)
      .map(([name]) => [name, null]),
    ...Object.entries(options).filter(([name, value]) => attributeOf(old, name) !== value),
  ];
  if (changed.length > 0) edits.push({ subject: "options", link: old.name, to: Object.fromEntries(changed) });
}

/** A bond takes over all that stands on its port. The VLANs of a bridge's port keep working where they are. */
function joinMaster(draft: LinkDraft, { kind, name }: MasterRequest, port: Link): void {
  const { aim, edits, issues, source } = draft;
  const master = port.master && linkOf(aim.booted, port.master);
  const isAbove = linksBelow(aim.booted.links, port).some((link) => link.name === name);
  if (
    isAbove ||
    isIpOnly(port) ||
    port.type.kind === "bridge" ||
    (kind === "bond" && port.type.kind !== "ethernet")
  )
    issues.push(linkMistake.unfitPort(source, aim.host.id, port.name, name));
  else if (master && (kind === "bridge" || master.type.kind !== "bridge"))
    issues.push(linkMistake.isPort(source, aim.host.id, port.name, master.name));
  if (issues.length > 0) return;
  moveIp(draft, port.name, name);
  replacePort(draft, port, name);
  edits.push({ subject: "join", link: port.name, master: name });
  if (kind === "bond") moveVlans(draft, port.name, name);
}

/** A new port carries what the others do. An access port keeps its one VLAN, and trunks keep those of the host's own interfaces. */
function filterVlans(
  draft: LinkDraft,
  request: MasterRequest,
  old: Link | null,
  ports: readonly Link[],
): void {
  const { name, vlans } = request;
  const wasAware = isVlanAware(old);
  if (!(request.isVlanAware ?? wasAware)) {
    if (wasAware) endFiltering(draft, request);
    return;
  }
  const had = wasAware ? portsOfLink(draft.aim.booted, name) : [];
  const tagged =
    vlans ?? (had.length === 0 ? ALL_VLANS : had.flatMap(({ bridgeVlans }) => bridgeVlans?.tagged ?? []));
  const own = vlansOfLink(draft.aim.booted, name).flatMap(({ type }) =>
    type.kind === "vlan" ? type.id : [],
  );
  const changed = ports.filter((port) => !had.includes(port) || (vlans !== null && isTrunk(port)));
  if (!wasAware || changed.length > 0 || vlans !== null)
    setVlans(
      draft,
      name,
      changed.map((port) => port.name),
      [...tagged, ...own],
    );
}

/** Whether a port of a VLAN-aware bridge is not limited to one VLAN of its own. */
export function isTrunk({ bridgeVlans }: Link): boolean {
  return bridgeVlans === undefined || bridgeVlans.pvid === 1 || bridgeVlans.tagged.length > 0;
}

function endFiltering({ aim, edits, issues, source }: LinkDraft, { name }: MasterRequest): void {
  const guests = findTaggedGuests(aim.live ?? aim.booted, aim.booted, name);
  if (guests.length > 0) issues.push(linkMistake.taggedGuests(source, aim.host.id, guests));
  edits.push({ subject: "vlans", link: name, isVlanAware: false, ports: [], tagged: [], own: [] });
}
