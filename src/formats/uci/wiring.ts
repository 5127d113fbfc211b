import { startOf } from "#formats/reading/index.js";
import type { KnownPort } from "#model/index.js";
import { buildDevice, type Device, partsOf, type UciDevices, withAllBelow } from "./device.js";
import { say } from "./messages.js";
import { type SwitchWiring, withSwitches } from "./switches.js";

const WIFI_LINK = /^(?:wlan\d|wl\d|phy\d|ath\d|ra[ix]?\d|apcli)/;

/**
 * The devices in use as the fleet plugs them in. A bridge, bond or VLAN that it wires in the place of what lies below is a port like any
 * other, and so is a macvlan; a built-in switch becomes a bridge.
 */
export function withWiring(used: UciDevices, wiring: SwitchWiring): UciDevices {
  const ports = new Map<string, KnownPort>(wiring.host?.ports.map((port) => [port.name, port]));
  const devices = new Map(used);
  const source = startOf(wiring.document.file);
  const hasSwitch = wiring.document.sections.some(({ type }) => type === "switch_vlan");
  for (const [name, port] of ports) {
    const device = used.get(name);
    if (device === undefined && port.mac === null && WIFI_LINK.test(name)) {
      wiring.draft.issues.push(say.unplacedWifi(source, name));
      devices.set(name, buildDevice({ name, source, isAlwaysUp: true }));
    }
    const isJack = hasSwitch && device?.type?.kind === "vlan" && port.mac === null;
    if (device === undefined || !(isJack || isPluggedItself(device, port, { used, ports }))) continue;
    const { vlans: _, ...plain } = device;
    devices.set(name, { ...plain, type: null, ports: [], lower: null });
  }
  return withSwitches(devices, new Set(ports.keys()), wiring);
}

/** A port with an Ethernet address may stand in the fleet for that address alone; one without is wired. */
function isPluggedItself(
  device: Device,
  port: KnownPort,
  { used, ports }: { readonly used: UciDevices; readonly ports: ReadonlyMap<string, KnownPort> },
): boolean {
  if (device.type === null) return false;
  if (device.type.kind === "other") return !device.hasSection;
  if (device.type.kind === "ethernet") return true;
  const below = [...withAllBelow(used, partsOf(device)).keys()].flatMap((name) => ports.get(name) ?? []);
  return port.mac === null ? below.every(({ mac }) => mac !== null) : below.length === 0;
}
