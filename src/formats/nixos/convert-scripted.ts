import { readIn } from "#formats/reading/index.js";
import { linkName, linkSysctlKey, operation } from "#model/index.js";
import { type Family, formatPrefix, IPV4, IPV6, parseMac } from "#model/ip/index.js";
import { addStep, type BootPlan, NETWORKD_UNIT, SYSCTL_UNIT, scriptUnit, type Unit } from "./boot-plan.js";
import { addDefaultGateway } from "./convert-gateway.js";
import { addNetdev, type Hardware, type Netdev, netdevsOf } from "./convert-netdevs.js";
import { readRoute } from "./convert-routes.js";
import { child, items, type NixFact, readBoolean, readInteger, readText, wrongType } from "./fact.js";
import { addressesOf, interfacesOf } from "./interface-facts.js";
import type { GatewayUnit } from "./option-scope.js";
import { readAddressPair } from "./read-addresses.js";

/** The backend that applies the options. */
interface Backend {
  /** systemd-networkd applies them, through the `40-LINK.network` units. */
  readonly isNetworkd: boolean;
  /** Links whose `40-LINK.network` is not read, as an earlier unit matches them. */
  readonly shadowed: ReadonlySet<string>;
  /** Whether a daemon brings up ports that `networking.interfaces` does not name. */
  readonly raisesPorts: boolean;
  readonly gatewayUnit: GatewayUnit;
}

/** The context for converting scripted networking. */
interface Scripted extends Backend {
  readonly plan: BootPlan;
  readonly networking: NixFact;
  readonly interfaces: ReadonlyMap<string, NixFact>;
  readonly netdevs: ReadonlyMap<string, Netdev>;
  readonly hardwareOf: (name: string) => Hardware;
  /** The units that are added already. */
  readonly done: Set<string>;
}

/**
 * `networking.interfaces`, the netdevs and `networking.defaultGateway`, in the order that the units of
 * nixos/modules/tasks/network-interfaces-scripted.nix require: a netdev after its lower links, a bridge or bond also after the
 * addresses of its ports, the default gateway last.
 */
export function convertScripted(plan: BootPlan, networking: NixFact | null, backend: Backend): void {
  if (networking === null) return;
  const interfaces = interfacesOf(networking);
  const scripted: Scripted = {
    plan,
    networking,
    ...backend,
    interfaces,
    netdevs: netdevsOf(networking),
    hardwareOf: (name) => readHardware(interfaces.get(name)),
    done: new Set(),
  };
  for (const [name, fact] of interfaces) if (!scripted.netdevs.has(name)) addHardware(plan, name, fact);
  for (const name of scripted.netdevs.keys()) visitNetdev(scripted, name, 0);
  for (const name of interfaces.keys()) visitAddresses(scripted, name, 0);
  inEachFamily(scripted, (family) => addDefaultGateway(scripted, family));
}

function inEachFamily({ networking }: Scripted, convert: (family: Family) => void): void {
  convert(IPV4);
  readIn(IPV6, networking.reader.issues, () => {
    if (readBoolean(child(networking, "enableIPv6")) !== false) convert(IPV6);
  });
}

/** Deeper stacks than the kernel allows (MAX_NEST_DEV is 8) are not followed to their end. */
const DEEPEST_STACK = 32;

function visitNetdev(scripted: Scripted, name: string, depth: number): void {
  const netdev = scripted.netdevs.get(name);
  if (netdev === undefined || scripted.done.has(`netdev ${name}`) || depth > DEEPEST_STACK) return;
  scripted.done.add(`netdev ${name}`);
  for (const lower of netdev.lower) visitNetdev(scripted, lower, depth + 1);
  for (const lower of netdev.lower) visitAddresses(scripted, lower, depth + 1);
  for (const lower of netdev.hasPorts ? [] : netdev.lower) raiseLower(scripted, lower, netdev, depth + 1);
  addNetdev(scripted, name, netdev);
}

/** A VLAN that cannot come up immediately comes up with its lower link, regardless of what brings that link up. */
function raiseLower(scripted: Scripted, lower: string, upper: Netdev, depth: number): void {
  if (scripted.interfaces.has(lower) || scripted.netdevs.has(lower)) return;
  const master = [...scripted.netdevs].find(([, each]) => each.hasPorts && each.lower.includes(lower));
  if (master !== undefined) visitNetdev(scripted, master[0], depth);
  if (master === undefined && !scripted.raisesPorts) return;
  const unit = unitOf(scripted, "dhcpcd.service");
  addStep(scripted.plan, { kind: "link-up", link: linkName(lower) }, upper.fact.source, unit);
}

function visitAddresses(scripted: Scripted, name: string, depth: number): void {
  const fact = scripted.interfaces.get(name);
  if (fact === undefined || scripted.done.has(`addresses ${name}`)) return;
  scripted.done.add(`addresses ${name}`);
  visitNetdev(scripted, name, depth + 1);
  addAddresses(scripted, name, fact);
}

/** The unit of a step: its own script, or networkd, which goes on after a refusal. */
function unitOf(scripted: Scripted, name: string): Unit {
  return scripted.isNetworkd ? NETWORKD_UNIT : scriptUnit(name);
}

/** udev applies `40-LINK.link` when the device appears, before any of these units. */
function addHardware(plan: BootPlan, name: string, fact: NixFact): void {
  const unit: Unit = { name: "systemd-udevd.service", onRefusal: "continue" };
  const { mac, mtu } = readHardware(fact);
  const link = linkName(name);
  if (mac !== null) addStep(plan, { kind: "link-mac", link, mac }, fact.source, unit);
  if (mtu !== null)
    addStep(plan, { kind: "link-mtu", link, mtu }, child(fact, "mtu")?.source ?? fact.source, unit);
}

function readHardware(fact: NixFact | undefined): Hardware {
  if (fact === undefined) return { mac: null, mtu: null };
  const macFact = child(fact, "macAddress");
  const text = readText(macFact);
  const mac =
    macFact === null || text === null ? null : (parseMac(text) ?? wrongType(macFact, "a MAC address"));
  return { mac, mtu: readInteger(child(fact, "mtu")) };
}

function addAddresses(scripted: Scripted, name: string, fact: NixFact): void {
  const { plan } = scripted;
  const unit = unitOf(scripted, `network-addresses-${name}.service`);
  const link = linkName(name);
  addStep(plan, { kind: "link-up", link }, fact.source, unit);
  addProxyArp(plan, name, child(fact, "proxyARP"));
  if (scripted.shadowed.has(name)) return;
  if (scripted.isNetworkd)
    plan.ipv6Daemons.push({ link, role: "listens", protocol: "ra", source: fact.source });
  // The script runs `ip addr replace`, so a repeated address is harmless; network-interfaces-scripted.nix.
  const added = new Set<string>();
  inEachFamily(scripted, (family) => {
    for (const item of addressesOf(fact, family)) {
      const pair = readAddressPair(item, family);
      if (pair === null || added.has(formatPrefix(pair))) continue;
      added.add(formatPrefix(pair));
      const address = operation.address({ link, ip: pair.address, length: pair.length, source: item.source });
      addStep(plan, { kind: "address-add", address }, item.source, unit);
    }
  });
  inEachFamily(scripted, (family) => {
    for (const item of items(child(fact, family.name.toLowerCase(), "routes"))) {
      const route = readRoute(item, name, scripted.isNetworkd, family);
      if (route !== null) addStep(plan, { kind: "route-add", route }, item.source, unit);
    }
  });
}

function addProxyArp(plan: BootPlan, name: string, fact: NixFact | null): void {
  if (fact === null || readBoolean(fact) !== true) return;
  const key = linkSysctlKey(name, "proxy_arp");
  addStep(plan, { kind: "sysctl", key, value: 1 }, fact.source, SYSCTL_UNIT);
}
