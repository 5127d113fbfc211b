import { type LinkAttributes, type LinkType, linkName, type Source } from "#model/index.js";
import type { Family, Mac } from "#model/ip/index.js";
import type { BridgeVlan } from "./bridge-vlans.js";
import type { UciValue } from "./document.js";
import { WIFI_PREFIX } from "./interface-links.js";

/** What the file says of one network device. */
export interface Device {
  readonly name: string;
  /** null for hardware, which exists at boot and is not created. */
  readonly type: LinkType | null;
  /** The options that a bridge, bond or macvlan is created with. */
  readonly attributes?: LinkAttributes;
  /** Names of the ports of a bridge or bond, each with its place. */
  readonly ports: readonly UciValue[];
  /** The VLANs of a VLAN-aware bridge; missing where it keeps those of the kernel. */
  readonly vlans?: readonly BridgeVlan[];
  /** The device below a VLAN or macvlan. */
  readonly lower: string | null;
  readonly mac: Mac | null;
  readonly mtu: number | null;
  /** Keys below `conf.LINK.` that netifd sets when it brings the device up. */
  readonly sysctls: readonly DeviceSysctl[];
  /** Whether it has its own section; otherwise an interface on it may supply its settings. */
  readonly hasSection: boolean;
  /** `option enabled '0'` makes netifd treat it as absent. */
  readonly isPresent: boolean;
  /** A bridge without `bridge_empty`. */
  readonly needsPort?: boolean;
  /** `option isolate`, which applies if it is a port of a bridge. */
  readonly isIsolated?: boolean;
  /** It is up without an interface of this file, as a built-in switch is. */
  readonly isAlwaysUp?: true;
  /** A macvlan or veth that a segment lists. */
  readonly isWired?: true;
  readonly source: Source;
}

/** One sysctl of a device. */
export interface DeviceSysctl {
  /** Missing: IPv4. */
  readonly family?: Family;
  readonly key: string;
  readonly value: number;
  readonly source: Source;
}

/** The devices of a file by name. */
export type UciDevices = ReadonlyMap<string, Device>;

/** A hardware device with no settings other than the given ones. */
export function buildDevice(given: Pick<Device, "name" | "source"> & Partial<Device>): Device {
  const settings = { mac: null, mtu: null, sysctls: [], hasSection: false, isPresent: true };
  return { type: null, ports: [], lower: null, ...settings, ...given };
}

/** The device of a name; a VLAN on a link that is absent or not modelled is so too. */
export function findDevice(devices: UciDevices, name: string, source: Source): Device {
  const own = (each: string): Device => devices.get(each) ?? implicitDevice(each, source);
  const device = own(name);
  if (device.lower !== null && !own(device.lower).isPresent) return { ...device, isPresent: false };
  const below = device.type?.kind === "vlan" ? own(device.type.lower).type : null;
  return below?.kind === "other" ? { ...device, type: below } : device;
}

/** Links that other software makes, by the names that it gives them. */
const MADE_AT_RUN_TIME: readonly (readonly [RegExp, string])[] = [
  [new RegExp(`^${WIFI_PREFIX}`), "wifi"],
  [/^(?:\w*tun\d*|tailscale\d+)$/, "tun"],
  [/^tap(?:\d+|_\w+)$/, "tap"],
  [/^wg\d+$/, "wireguard"],
  [/^bat\d+$/, "batadv"],
];

/** A device that no section names: a VLAN where the name is dotted (`eth0.2`), the link of some daemon, or else hardware. */
export function implicitDevice(name: string, source: Source): Device {
  const [, lower, id] = /^(.+)\.(\d{1,4})$/.exec(name) ?? [];
  if (lower !== undefined && Number(id) < 4095)
    return buildDevice({
      name,
      source,
      lower,
      type: { kind: "vlan", id: Number(id), lower: linkName(lower) },
    });
  const made = MADE_AT_RUN_TIME.find(([pattern]) => pattern.test(name))?.[1];
  return buildDevice({ name, source, type: made === undefined ? null : { kind: "other", name: made } });
}

/** These devices and all that they are made of, by name. */
export function withAllBelow(devices: UciDevices, tops: readonly UciValue[]): UciDevices {
  const found = new Map<string, Device>();
  const waiting = [...tops];
  for (const { text, source } of waiting) {
    if (found.has(text)) continue;
    const device = findDevice(devices, text, source);
    found.set(text, device);
    for (const part of partsOf(device)) waiting.push(part);
  }
  return found;
}

/** The ports of a device, and its lower device. */
export function partsOf({ ports, lower, source }: Device): readonly UciValue[] {
  return lower === null ? ports : [...ports, { text: lower, source }];
}
