import type { Draft } from "#formats/reading/index.js";
import { DEFAULT_MTU, type LinkName, type LinkType, linkName, operation, type Source } from "#model/index.js";
import { addBridgeToVlans, addPortToVlans, KERNEL_VLANS } from "./bridge-vlans.js";
import { type Device, type Devices, findDevice } from "./device.js";
import { addStep } from "./draft.js";
import { isLinkName } from "./interface-links.js";
import { say } from "./messages.js";

/** Brings devices up, each once, with what lies below them first. */
export interface Links {
  readonly devices: Devices;
  readonly draft: Draft;
  readonly mtus: Map<string, number>;
  readonly done: Set<string>;
  /** Devices whose lower devices are being brought up right now. */
  readonly open: Set<string>;
}

/** Starts with no link but `lo`. */
export function newLinks(devices: Devices, draft: Draft): Links {
  return { devices, draft, mtus: new Map(), done: new Set(["lo"]), open: new Set() };
}

/** The kernel nests no deeper than eight links (include/linux/netdevice.h, MAX_NEST_DEV). */
const MAX_NESTING = 8;

/** A device to bring up, the unit that asks for it, and the place that names it. */
export interface Wanted {
  readonly name: string;
  readonly unit: string;
  readonly source: Source;
}

/** Makes the device and all below it, and sets it up. Does nothing for a device that is up already. */
export function bringUp(links: Links, wanted: Wanted): void {
  const { name, unit, source } = wanted;
  const device = findDevice(links.devices, name, source);
  if (links.done.has(name) || !isLinkName(name) || !device.isPresent) return;
  if (links.open.size >= MAX_NESTING || links.open.has(name)) {
    links.draft.issues.push(say.deviceNesting(source, name));
    return;
  }
  links.open.add(name);
  makeLink(links, device, unit);
  links.open.delete(name);
  links.done.add(name);
}

function makeLink(links: Links, device: Device, unit: string): void {
  const link = linkName(device.name);
  if (device.lower !== null) bringUp(links, { name: device.lower, unit, source: device.source });
  if (device.type !== null) addLink(links, { name: link, type: device.type, device, unit });
  const { mac, mtu } = device;
  if (mac !== null) addStep(links.draft, unit, { kind: "link-mac", link, mac }, device.source);
  if (mtu !== null) setMtu(links, { link, mtu, unit, source: device.source });
  addBridgeToVlans({ draft: links.draft, unit, source: device.source }, device.name, device.vlans ?? []);
  addPorts(links, device, unit);
  for (const { key, value, source } of device.sysctls)
    addStep(
      links.draft,
      unit,
      { kind: "sysctl", key: `conf.${link.replaceAll(".", "/")}.${key}`, value },
      source,
    );
  addStep(links.draft, unit, { kind: "link-up", link }, device.source);
}

/** Sets the MTU and remembers it for VLANs above. */
function setMtu(
  links: Links,
  given: { readonly link: LinkName; readonly mtu: number; readonly unit: string; readonly source: Source },
): void {
  links.mtus.set(given.link, given.mtu);
  addStep(links.draft, given.unit, { kind: "link-mtu", link: given.link, mtu: given.mtu }, given.source);
}

function addPorts(links: Links, bridge: Device, unit: string): void {
  const ports = new Map(bridge.ports.map((port) => [port.text, port]));
  for (const port of ports.values()) {
    if (!isLinkName(port.text) || links.devices.get(port.text)?.isPresent === false) continue;
    bringUp(links, { name: port.text, unit, source: port.source });
    // A port has to be down to join a bond, which sets it up again; system-linux.c, system_bonding_set_port.
    if (bridge.type?.kind === "bond")
      addStep(links.draft, unit, { kind: "link-down", link: linkName(port.text) }, port.source);
    addStep(
      links.draft,
      unit,
      { kind: "link-master", link: linkName(port.text), master: linkName(bridge.name) },
      port.source,
    );
    addPortToVlans({ draft: links.draft, unit, source: port.source }, port.text, bridge.vlans ?? []);
  }
}

function addLink(
  links: Links,
  given: { readonly name: LinkName; readonly type: LinkType; readonly device: Device; readonly unit: string },
): void {
  const { name, type, device, unit } = given;
  const mtu = links.mtus.get(device.lower ?? "") ?? DEFAULT_MTU;
  links.mtus.set(name, mtu);
  const link = operation.link({
    name,
    type,
    mtu,
    attributes: device.attributes ?? {},
    source: device.source,
  });
  const isVlanAware = type.kind === "bridge" && type.isVlanAware;
  const made = isVlanAware ? { ...link, bridgeVlans: KERNEL_VLANS } : link;
  addStep(links.draft, unit, { kind: "link-add", link: made }, device.source);
}
