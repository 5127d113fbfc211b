import { startOf } from "#formats/reading/index.js";
import type { Issue, KnownPort } from "#model/index.js";
import { buildDevice, type Device, partsOf, type UciDevices, withAllBelow } from "./device.js";
import { say } from "./messages.js";
import { type SwitchWiring, withSwitches } from "./switches.js";

const WIFI_LINK = /^(?:wlan\d|wl\d|phy\d|ath\d|ra[ix]?\d|apcli)/;

/**
 * The devices in use, as the fleet wires them. A bridge, bond or VLAN that is wired instead of its lower links is an ordinary port,
 * unless it stands on another bridge or bond. A built-in switch becomes a bridge.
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
    if (device?.type?.kind === "ethernet") devices.set(name, { ...device, isWired: true });
    const isJack = hasSwitch && device?.type?.kind === "vlan" && port.mac === null;
    if (device === undefined || !(isJack || isPluggedItself(device, port, { used, ports }))) continue;
    if (standsOnMaster(device, used)) continue;
    wiring.draft.issues.push(...findSharedPorts(device, used));
    const { vlans: _, ...plain } = device;
    devices.set(name, { ...plain, type: null, ports: [], lower: null });
  }
  return withSwitches(devices, new Set(ports.keys()), wiring);
}

/** Such a master may serve other interfaces too. Cut loose from it, the device would outlive the loss of its ports or VLAN there. */
function standsOnMaster(device: Device, used: UciDevices): boolean {
  const isStacked = device.type?.kind === "vlan" || device.ports.length > 0;
  return isStacked && [...withAllBelow(used, partsOf(device)).values()].some(({ ports }) => ports.length > 0);
}

/** The ports of a wired device are not modelled, so nothing shows that a second master takes one. */
function findSharedPorts({ name, ports }: Device, used: UciDevices): readonly Issue[] {
  const own = new Set(ports.map(({ text }) => text));
  return [...used.values()].flatMap((other) =>
    other.ports
      .filter(({ text }) => other.name !== name && own.has(text))
      .map(({ text, source }) => say.sharedPort(source, text, name, other.name)),
  );
}

/** A port with a MAC address may be listed in the fleet only for that address; one without is wired. */
function isPluggedItself(
  device: Device,
  port: KnownPort,
  { used, ports }: { readonly used: UciDevices; readonly ports: ReadonlyMap<string, KnownPort> },
): boolean {
  if (device.type === null || device.type.kind === "ethernet") return false;
  if (device.type.kind === "other") return !device.hasSection;
  const below = [...withAllBelow(used, partsOf(device)).keys()].flatMap((name) => ports.get(name) ?? []);
  return port.mac === null ? below.every(({ mac }) => mac !== null) : below.length === 0;
}
