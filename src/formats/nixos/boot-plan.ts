import { bootOperation, type ConfigurationDraft, newDraft } from "#formats/reading/index.js";
import { type BootStep, cached, MAIN_TABLE, type Operation, type Source } from "#model/index.js";
import { formatIp, formatPrefix, isIPv6, type Prefix, prefix } from "#model/ip/index.js";

/** The boot sequence of one host under construction; the converters append to it in boot order. */
export interface BootPlan extends Omit<ConfigurationDraft, "issues"> {
  /** The objects that earlier steps have created, as keys from `existenceKeys`. */
  readonly existing: Set<string>;
  /** Each link's MTU, from the first step that sets it. */
  readonly firstMtus: Map<string, number>;
}

/** The unit that a step belongs to, and what its script does after a refusal. */
export interface Unit {
  readonly name: string;
  readonly onRefusal: BootStep["onRefusal"];
}

/** With `networking.useNetworkd`, the unit for everything that `networking` sets. */
export const NETWORKD_UNIT: Unit = { name: "systemd-networkd.service", onRefusal: "continue" };

/** The unit that sets sysctls. */
export const SYSCTL_UNIT: Unit = { name: "systemd-sysctl.service", onRefusal: "continue" };

/** Starts with nothing done. */
export function emptyPlan(): BootPlan {
  return { ...newDraft([]), existing: new Set(), firstMtus: new Map() };
}

/** A unit of the scripted networking; its script runs under `sh -e`. */
export function scriptUnit(name: string): Unit {
  return { name, onRefusal: "stop-unit" };
}

/**
 * Adds one kernel operation. The NixOS scripts ignore "File exists", so an address or route that an earlier step already created is
 * added with `continue`.
 */
export function addStep(plan: BootPlan, given: Operation, source: Source, unit: Unit): void {
  const operation = bootOperation(given);
  const [key] = existenceKeys(operation);
  const isRepetition = given.kind !== "route-append" && key !== undefined && plan.existing.has(key);
  const onRefusal = isRepetition ? "continue" : unit.onRefusal;
  pushStep(plan, { operation, source, unit: unit.name, onRefusal });
}

/** Adds a step that has its unit already. */
export function pushStep(plan: BootPlan, step: BootStep): void {
  const { operation } = step;
  for (const key of existenceKeys(operation)) plan.existing.add(key);
  if (operation.kind === "link-mtu") cached(plan.firstMtus, operation.link, () => operation.mtu);
  if (operation.kind === "link-add") cached(plan.firstMtus, operation.link.name, () => operation.link.mtu);
  plan.steps.push(step);
}

/** The keys that the kernel compares for "File exists"; an address also adds its connected route. */
function existenceKeys(operation: Operation): readonly string[] {
  if (operation.kind === "ipv6") return existenceKeys(operation.operation);
  if (operation.kind === "address-add") {
    const { link, ip, length } = operation.address;
    return [
      `address ${link} ${formatIp(ip)}/${length}`,
      routeKey(MAIN_TABLE, prefix(ip, length), isIPv6(ip) ? 256 : 0),
    ];
  }
  if (operation.kind !== "route-add" && operation.kind !== "route-append") return [];
  const { table, destination, metric } = operation.route;
  return [routeKey(table, destination, metric)];
}

function routeKey(table: number, destination: Prefix, metric: number): string {
  return `route ${table} ${formatPrefix(destination)} ${metric}`;
}
