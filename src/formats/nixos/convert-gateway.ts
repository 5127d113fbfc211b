import { bareOperation, type HostConfiguration, linkName, operation, type Route } from "#model/index.js";
import {
  contains,
  defaultPrefix,
  FAMILIES,
  type Family,
  familyOf,
  hostPrefix,
  IPV4,
  type Ip,
  prefix,
} from "#model/ip/index.js";
import { addStep, type BootPlan, NETWORKD_UNIT, scriptUnit, type Unit } from "./boot-plan.js";
import { child, type NixFact, optionOf, readInteger, readText, report, reportUnmodelled } from "./fact.js";
import { addressesOf } from "./interface-facts.js";
import { say } from "./messages.js";
import type { GatewayUnit } from "./option-scope.js";
import { readIp } from "./read-addresses.js";

interface GatewaySetting {
  /** Has the steps of `networking.interfaces` already. */
  readonly plan: BootPlan;
  readonly networking: NixFact;
  readonly interfaces: ReadonlyMap<string, NixFact>;
  readonly isNetworkd: boolean;
  readonly shadowed: ReadonlySet<string>;
  readonly gatewayUnit: GatewayUnit;
}

/** Converts `networking.defaultGateway`, or its IPv6 counterpart. */
export function addDefaultGateway(setting: GatewaySetting, family: Family): void {
  const fact = child(setting.networking, family === IPV4 ? "defaultGateway" : "defaultGateway6");
  const route = fact === null ? null : readDefaultRoute(fact, family);
  if (fact === null || route === null) return;
  if (setting.isNetworkd) addUnitGateway(setting, route, fact);
  else addScriptedGateway(setting, route, fact);
}

/** Whether a gateway is ignored, or is set by the unit of an interface, which replaces no other route. */
export function hasMovedGateway({ steps, issues }: HostConfiguration): boolean {
  return (
    issues.some(({ code }) => code === "nixos/ignored-gateway") ||
    steps.some(
      (step) =>
        bareOperation(step.operation).kind === "route-replace" && step.unit.startsWith("network-addresses-"),
    )
  );
}

type DefaultRoute = Route & { readonly gateway: Ip };

/** With `interface`, a host route comes first and makes the gateway on-link. */
function addScriptedGateway(setting: GatewaySetting, route: DefaultRoute, fact: NixFact): void {
  const unit = chooseUnit(setting, route, fact);
  if (unit === null) return;
  const { gateway, link, metric, protocol, source } = route;
  if (link !== null) {
    const toGateway = operation.route({ destination: hostPrefix(gateway), link, metric, protocol, source });
    addStep(setting.plan, { kind: "route-replace", route: toGateway }, fact.source, unit);
  }
  addStep(setting.plan, { kind: "route-replace", route }, fact.source, unit);
}

const SETUP_UNIT = scriptUnit("network-setup.service");

/**
 * Since 26.05, only the unit of an interface sets the gateway, if the gateway names it or is in one of its subnets
 * (network-interfaces-scripted.nix, `isGateway`). Null if there is no such interface.
 */
function chooseUnit(setting: GatewaySetting, { gateway, link }: DefaultRoute, fact: NixFact): Unit | null {
  const { plan, interfaces, gatewayUnit } = setting;
  if (gatewayUnit === "setup") return SETUP_UNIT;
  const operations = plan.steps.map((step) => bareOperation(step.operation));
  const addresses = operations
    .flatMap((each) => (each.kind === "address-add" ? each.address : []))
    .filter(({ ip }) => familyOf(ip) === familyOf(gateway));
  const owner =
    link !== null && interfaces.has(link)
      ? link
      : addresses.find(({ ip, length }) => contains(prefix(ip, length), gateway))?.link;
  const unitOf = (name: string): Unit =>
    gatewayUnit === "either" ? SETUP_UNIT : scriptUnit(`network-addresses-${name}.service`);
  if (owner !== undefined) return unitOf(owner);
  if (mayHideInterface(fact, familyOf(gateway))) return SETUP_UNIT;
  const isRouted = operations.some(
    (each) =>
      each.kind === "route-add" && each.route.gateway === null && contains(each.route.destination, gateway),
  );
  // No release reaches this gateway. Its step stays, because the checks explain the likely typo by it.
  if (link === null && !isRouted && addresses[0] !== undefined) return unitOf(addresses[0].link);
  report(fact, say.ignoredGateway(fact.source, optionOf(fact), gatewayUnit === "interface"));
  return gatewayUnit === "either" ? SETUP_UNIT : null;
}

/** Whether an unknown value may hold an interface, or an address of this family. */
function mayHideInterface({ reader }: NixFact, family: Family): boolean {
  const own = family === IPV4 ? "ipv4|ip4|ipAddress|prefixLength" : "ipv6\\w*|ip6";
  const option = new RegExp(
    String.raw`^(?:config|networking(?:\.interfaces(?:\.(?:"[^"]*"|[^.]+)(?:\.(?:name|${own})(?!\.routes)\b.*)?)?)?)$`,
  );
  return reader.issues.some(
    ({ code, about }) => code === "nixos/unknown-value" && option.test(about?.[0] ?? ""),
  );
}

/** Only `Gateway=`, which networkd treats as on-link only if the link has no static address; network-interfaces-systemd.nix. */
function addUnitGateway(setting: GatewaySetting, given: Route, fact: NixFact): void {
  const { plan, interfaces, shadowed } = setting;
  if (given.link === null) {
    report(
      fact,
      say.refused(fact.source, `\`${optionOf(fact)}\` needs an \`interface\` if \`useNetworkd\` is set.`),
    );
    return;
  }
  if (shadowed.has(given.link)) return;
  const own = interfaces.get(given.link);
  if (own === undefined) addStep(plan, { kind: "link-up", link: given.link }, fact.source, NETWORKD_UNIT);
  const isOnlink = own === undefined || FAMILIES.every((family) => addressesOf(own, family).length === 0);
  addStep(plan, { kind: "route-replace", route: { ...given, isOnlink } }, fact.source, NETWORKD_UNIT);
}

function readDefaultRoute(fact: NixFact, family: Family): DefaultRoute | null {
  const base = { destination: defaultPrefix(family), protocol: "static", source: fact.source } as const;
  if (fact.value.kind !== "attributes") {
    const gateway = readIp(fact, family);
    return gateway === null ? null : { ...operation.route({ ...base, gateway }), gateway };
  }
  const device = child(fact, "interface");
  const deviceName = readText(device);
  const address = child(fact, "address");
  if (address === null) {
    const only = deviceName === null ? "" : `, only \`interface = ${deviceName}\``;
    reportUnmodelled(fact, `no \`address\` is set in the files read${only}`);
  }
  const gateway = readIp(address, family);
  const metric = orDefault(child(fact, "metric"), readInteger, 0);
  const preferredSource = orDefault(child(fact, "source"), (each) => readIp(each, family), "none");
  const link = orDefault(device, readText, "none");
  if (gateway === null || metric === null || preferredSource === null || link === null) return null;
  const route = operation.route({
    ...base,
    gateway,
    metric,
    link: device === null ? null : linkName(link),
    preferredSource: preferredSource === "none" ? null : preferredSource,
  });
  return { ...route, gateway };
}

/** Returns the default if the option is not set, and null if it is set but unknown. */
function orDefault<T, D>(
  fact: NixFact | null,
  read: (fact: NixFact) => T | null,
  otherwise: D,
): T | D | null {
  return fact === null ? otherwise : read(fact);
}
