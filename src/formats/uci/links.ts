import { bootOperation, type ConfigurationDraft, habitStep, ipv6Sysctl } from "#formats/reading/index.js";
import {
  cached,
  DEFAULT_MTU,
  DEFAULT_PORT_VLANS,
  type Link,
  type LinkType,
  linkName,
  linkSysctlKey,
  operation,
  type Source,
} from "#model/index.js";
import { type AddStep, addBridgeToVlans, addPortToVlans } from "./bridge-vlans.js";
import { type Device, findDevice, type UciDevices } from "./device.js";
import type { UciValue } from "./document.js";
import { addStep } from "./draft.js";
import { isLinkName } from "./interface-links.js";
import { say } from "./messages.js";

/** Brings devices up, each once, lower devices first. */
export interface Links {
  readonly devices: UciDevices;
  readonly draft: ConfigurationDraft;
  /** Remembered for the VLANs above. */
  readonly mtus: Map<string, number>;
  /** The bridge or bond of each port. The kernel refuses a second one. */
  readonly masters: Map<string, string>;
  readonly done: Set<string>;
  /** Devices whose lower devices are being brought up right now. */
  readonly open: Set<string>;
}

/** Starts with no link but `lo`. */
export function newLinks(devices: UciDevices, draft: ConfigurationDraft): Links {
  return { devices, draft, mtus: new Map(), masters: new Map(), done: new Set(["lo"]), open: new Set() };
}

/** The kernel nests no deeper than eight links (include/linux/netdevice.h, MAX_NEST_DEV). */
const MAX_NESTING = 8;

/** Creates the device and its lower devices, and brings it up. Does nothing if it is already up. */
export function bringUp(links: Links, name: string, unit: string, source: Source): void {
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
  const { type, lower, mac, mtu, source } = device;
  const link = linkName(device.name);
  const add: AddStep = (change, at) => addStep(links.draft, unit, change, at);
  if (lower !== null) bringUp(links, lower, unit, source);
  if (type !== null) add({ kind: "link-add", link: buildLink(links, device, type) }, source);
  if (mac !== null) add({ kind: "link-mac", link, mac }, source);
  if (mtu !== null) {
    links.mtus.set(link, mtu);
    add({ kind: "link-mtu", link, mtu }, source);
  }
  addBridgeToVlans(add, { text: link, source }, device.vlans ?? []);
  addPorts(links, device, unit, add);
  for (const { key, value, family, source: at } of device.sysctls)
    add(bootOperation({ kind: "sysctl", key: linkSysctlKey(link, key), value }, family), at);
  add({ kind: "link-up", link }, source);
}

function buildLink({ mtus }: Links, { name, lower, attributes = {}, source }: Device, type: LinkType): Link {
  const mtu = mtus.get(lower ?? "") ?? DEFAULT_MTU;
  mtus.set(name, mtu);
  const link = operation.link({ name: linkName(name), type, mtu, attributes, source });
  return type.kind === "bridge" && type.isVlanAware ? { ...link, bridgeVlans: DEFAULT_PORT_VLANS } : link;
}

function addPorts(links: Links, bridge: Device, unit: string, add: AddStep): void {
  const ports = new Map(bridge.ports.map((port) => [port.text, port]));
  for (const port of ports.values()) {
    if (!takePort(links, port, bridge.name)) continue;
    bringUp(links, port.text, unit, port.source);
    const link = linkName(port.text);
    // A port has to be down to join a bond, which sets it up again; system-linux.c, system_bonding_set_port.
    if (bridge.type?.kind === "bond") add({ kind: "link-down", link }, port.source);
    add({ kind: "link-master", link, master: linkName(bridge.name) }, port.source);
    if (bridge.type?.kind === "bridge" && links.devices.get(port.text)?.isIsolated)
      add({ kind: "link-set", link, attribute: "bridge_slave.isolated", value: "on" }, port.source);
    // bridge.c, bridge_enable_member; bonding.c, bonding_enable_port.
    if (!links.devices.get(link)?.sysctls.some(({ key }) => key === "disable_ipv6"))
      links.draft.steps.push(
        habitStep("netifd", ipv6Sysctl(link, "disable_ipv6", 1), { unit, source: port.source }),
      );
    addPortToVlans(add, port, bridge.vlans ?? []);
  }
}

function takePort({ devices, masters, draft }: Links, { text, source }: UciValue, master: string): boolean {
  if (!isLinkName(text) || !findDevice(devices, text, source).isPresent) return false;
  const first = cached(masters, text, () => master);
  if (first !== master) draft.issues.push(say.takenPort(source, text, first, master));
  return first === master;
}
