import { cached, linkName, type Operation, type Source } from "#model/index.js";
import {
  isFalse,
  optionValue,
  optionValues,
  type UciDocument,
  type UciSection,
  type UciValue,
} from "./document.js";

/** One `bridge-vlan` section. */
export interface BridgeVlan {
  readonly id: number;
  /** Whether the bridge itself is a member, with a tag; `option local`. */
  readonly isLocal: boolean;
  readonly ports: readonly VlanPort[];
  readonly source: Source;
}

/** One word of `list ports`: `lan1`, `lan2:t`, `lan3:u*`. */
interface VlanPort {
  readonly name: string;
  readonly isUntagged: boolean;
  readonly isPvid: boolean;
  readonly source: Source;
}

const LAST_VLAN = 4094;

/** The VLAN that an option of a section names, or null where it names none. */
export function vlanIdOf(section: UciSection, option = "vlan"): number | null {
  const text = optionValue(section, option)?.text ?? "";
  const id = /^\d{1,4}$/.test(text) ? Number(text) : 0;
  return id >= 1 && id <= LAST_VLAN ? id : null;
}

/** The VLANs of each bridge in ascending order, which is netifd's (config.c, config_init_vlans). */
export function readBridgeVlans(document: UciDocument): ReadonlyMap<string, readonly BridgeVlan[]> {
  const vlans = new Map<string, Map<number, BridgeVlan>>();
  for (const section of document.sections) {
    const bridge = section.type === "bridge-vlan" ? optionValue(section, "device") : null;
    const id = vlanIdOf(section);
    if (bridge === null || id === null) continue;
    const own = cached(vlans, bridge.text, () => new Map());
    const ports = optionValues(section, "ports").map(readPort);
    own.set(id, { id, isLocal: !isFalse(section, "local"), ports, source: section.source });
  }
  return new Map([...vlans].map(([bridge, own]) => [bridge, [...own.values()].sort((a, b) => a.id - b.id)]));
}

function readPort({ text, source }: UciValue): VlanPort {
  const [name = "", flags = ""] = text.split(":", 2);
  return { name, isUntagged: !flags.includes("t"), isPvid: flags.includes("*"), source };
}

/** Adds a step to the unit that brings a device up. */
export type AddStep = (operation: Operation, source: Source) => void;

/** The bridge itself loses VLAN 1 and joins each VLAN that is local (bridge.c, bridge_enable_interface). */
export function addBridgeToVlans(add: AddStep, bridge: UciValue, vlans: readonly BridgeVlan[]): void {
  if (vlans.length === 0) return;
  const link = linkName(bridge.text);
  add({ kind: "bridge-vlan-delete", link, vlan: 1, lastVlan: 1, isSelf: true }, bridge.source);
  const flags = { isPvid: false, isUntagged: false, isSelf: true };
  for (const { id, isLocal, source } of vlans)
    if (isLocal) add({ kind: "bridge-vlan-add", link, vlan: id, lastVlan: id, ...flags }, source);
}

/**
 * A port loses VLAN 1 and joins its VLANs in ascending order. Its first untagged one becomes the PVID, and so does each that has a `*`
 * (bridge.c, bridge_enable_member and bridge_member_vlan_is_pvid).
 */
export function addPortToVlans(add: AddStep, port: UciValue, vlans: readonly BridgeVlan[]): void {
  if (vlans.length === 0) return;
  const link = linkName(port.text);
  add({ kind: "bridge-vlan-delete", link, vlan: 1, lastVlan: 1, isSelf: false }, port.source);
  let hasPvid = false;
  for (const { id, ports } of vlans) {
    const own = ports.find(({ name }) => name === port.text);
    if (own === undefined) continue;
    const isPvid: boolean = own.isPvid || (!hasPvid && own.isUntagged);
    hasPvid ||= isPvid;
    const flags = { isPvid, isUntagged: own.isUntagged, isSelf: false };
    add({ kind: "bridge-vlan-add", link, vlan: id, lastVlan: id, ...flags }, own.source);
  }
}
