import type { LinkName } from "../identifiers.js";
import type { Link, PortVlans } from "../link.js";
import { attributeOf } from "../link-attributes.js";
import { cached } from "../maps.js";
import { memoized } from "../memoized.js";
import type { Operation } from "../operation.js";
import { changeLink, type Draft, findLink, portsOf, replaceLink } from "./draft.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";

type VlanAdd = Extract<Operation, { readonly kind: "bridge-vlan-add" }>;
type VlanDelete = Extract<Operation, { readonly kind: "bridge-vlan-delete" }>;

/** What a VLAN-aware bridge and each of its ports start with (net/bridge/br_vlan.c, br_vlan_init and nbp_vlan_init: `default_pvid` is 1). */
export const DEFAULT_PORT_VLANS: PortVlans = { pvid: 1, untagged: [1], tagged: [] };

/** The highest VLAN identifier; 4095 is reserved (IEEE 802.1Q, table 9-2). */
const LAST_VLAN = 4094;

const ALL_IDS = Array.from({ length: LAST_VLAN + 1 }, (_, id) => id);

/** `bridge vlan add`: a VLAN that is there gets the new flags, and a new PVID takes the place of the old one, which stays a VLAN of the port. */
export function addVlans(draft: Draft, operation: VlanAdd): Refusal | null {
  const { vlan, lastVlan, isPvid, isUntagged } = operation;
  const found = findVlans(draft, operation);
  if ("kernelMessage" in found) return found;
  if (isPvid && lastVlan > vlan) return refuse.vlanRange();
  if (found.vlans === undefined) return null;
  const { vlans } = found;
  const known = changesOf(vlans);
  const key = `${vlan} ${lastVlan} ${isPvid} ${isUntagged}`;
  setVlans(
    draft,
    operation.link,
    cached(known, key, () => withVlans(vlans, operation)),
  );
  return null;
}

/** A trunk lists thousands of VLANs, so the ports that get the same ones share them. */
const changesOf = memoized((_vlans: PortVlans) => new Map<string, PortVlans>());

function withVlans(
  { pvid, untagged, tagged }: PortVlans,
  { vlan, lastVlan, isPvid, isUntagged }: VlanAdd,
): PortVlans {
  const isAdded = (id: number): boolean => id >= vlan && id <= lastVlan;
  const list = (old: readonly number[], more: boolean): readonly number[] =>
    old
      .filter((id) => id < vlan)
      .concat(
        more ? ALL_IDS.slice(vlan, lastVlan + 1) : [],
        old.filter((id) => id > lastVlan),
      )
      .sort((a, b) => a - b);
  const keptPvid = pvid !== null && isAdded(pvid) ? null : pvid;
  return {
    pvid: isPvid ? vlan : keptPvid,
    untagged: list(untagged, isUntagged),
    tagged: list(tagged, !isUntagged),
  };
}

/** `bridge vlan del`; the PVID goes with its VLAN, and frames without a tag are dropped from then on. */
export function deleteVlans(draft: Draft, operation: VlanDelete): Refusal | null {
  const { vlan, lastVlan } = operation;
  const found = findVlans(draft, operation);
  if ("kernelMessage" in found) return found;
  if (found.vlans === undefined) return null;
  const { pvid, untagged, tagged } = found.vlans;
  const isKept = (id: number): boolean => id < vlan || id > lastVlan;
  if (untagged.every(isKept) && tagged.every(isKept)) return refuse.noSuchVlan();
  const known = changesOf(found.vlans);
  const left = cached(known, `without ${vlan} ${lastVlan}`, () => ({
    pvid: pvid !== null && isKept(pvid) ? pvid : null,
    untagged: untagged.filter(isKept),
    tagged: tagged.filter(isKept),
  }));
  setVlans(draft, operation.link, left);
  return null;
}

/** What is not known of a port's VLANs stays unknown whatever is added to it. */
function findVlans(
  draft: Draft,
  { link: name, vlan, lastVlan, isSelf }: VlanAdd | VlanDelete,
): Refusal | { readonly vlans: PortVlans | undefined } {
  const link = findLink(draft, name);
  if (link === null) return refuse.noSuchBridgePort(name);
  if (vlan < 1 || lastVlan > LAST_VLAN || lastVlan < vlan) return refuse.vlanRange();
  const bridge = isSelf ? link : findLink(draft, link.master);
  if (bridge?.type.kind !== "bridge") return refuse.notABridgePort();
  return { vlans: vlansUnder(bridge, link) };
}

/** The VLANs of a bridge or of its port, whether or not the bridge filters by them; undefined where they are not known. */
export function vlansUnder(bridge: Link, link: Link): PortVlans | undefined {
  return link.bridgeVlans ?? (isAware(bridge) ? undefined : DEFAULT_PORT_VLANS);
}

function isAware({ type }: Link): boolean {
  return type.kind === "bridge" && type.isVlanAware;
}

/** Whether these are the VLANs that a new port has. */
export function areDefaultVlans({ pvid, untagged, tagged }: PortVlans): boolean {
  return pvid === 1 && untagged.length === 1 && untagged[0] === 1 && tagged.length === 0;
}

function setVlans(draft: Draft, name: LinkName, bridgeVlans: PortVlans): void {
  const link = findLink(draft, name);
  const bridge = link?.type.kind === "bridge" ? link : findLink(draft, link?.master ?? null);
  if (bridge !== null && !isAware(bridge) && areDefaultVlans(bridgeVlans)) forgetVlans(draft, name);
  else changeLink(draft, name, { bridgeVlans });
}

/** `vlan_filtering` only says whether the VLANs count: the bridge and its ports keep them (net/bridge/br_vlan.c, br_vlan_filter_toggle). */
export function setVlanFiltering(draft: Draft, bridge: Link, isVlanAware: boolean): void {
  changeLink(draft, bridge.name, { type: { kind: "bridge", isVlanAware } });
  for (const link of [bridge, ...portsOf(draft, bridge.name)]) {
    const vlans = vlansUnder(bridge, link);
    if (vlans !== undefined) setVlans(draft, link.name, vlans);
  }
}

/** Sets the VLANs of a link that has just become a port: if a bridge's VLANs are known, so are those of its ports. */
export function giveVlans(draft: Draft, name: LinkName, bridge: Link): void {
  forgetVlans(draft, name);
  if (bridge.type.kind === "bridge" && vlansUnder(bridge, bridge) !== undefined)
    setVlans(draft, name, firstVlans(bridge));
}

/** What a bridge and each of its ports start with, by its `vlan_default_pvid`. */
function firstVlans(bridge: Link): PortVlans {
  const pvid = Number(attributeOf(bridge, "bridge.vlan_default_pvid"));
  if (pvid === 1) return DEFAULT_PORT_VLANS;
  return pvid > 0 ? { pvid, untagged: [pvid], tagged: [] } : { pvid: null, untagged: [], tagged: [] };
}

/** A link that is no port any more has no VLANs (net/bridge/br_vlan.c, nbp_vlan_flush). */
export function forgetVlans(draft: Draft, name: LinkName): void {
  const link = findLink(draft, name);
  if (link?.bridgeVlans === undefined) return;
  const { bridgeVlans: _, ...rest } = link;
  replaceLink(draft, rest);
}
