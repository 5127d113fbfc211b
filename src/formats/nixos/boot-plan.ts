import { type ConfigurationDraft, newDraft } from "#formats/reading/index.js";
import { type BootStep, cached, MAIN_TABLE, type Operation, type Source } from "#model/index.js";
import { formatIPv4, formatPrefix, type Prefix, prefix } from "#model/ip/index.js";

/** The boot of one host while it is put together; the converters add to it in the order of the boot. */
export interface BootPlan extends Omit<ConfigurationDraft, "issues"> {
  /** What is there already by the steps so far, as `existenceKeys` writes it. */
  readonly existing: Set<string>;
  /** The MTU that the first step about a link's MTU gives it. */
  readonly firstMtus: Map<string, number>;
}

/** The unit that a step belongs to, and what its script does after a refusal. */
export interface Unit {
  readonly name: string;
  readonly onRefusal: BootStep["onRefusal"];
}

/** With `networking.useNetworkd`, the unit of all that `networking` sets. */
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
 * Adds one kernel operation. The scripts of NixOS go on where the kernel says "File exists": an address or route that
 * an earlier step gives already is therefore added with `continue`.
 */
export function addStep(plan: BootPlan, operation: Operation, source: Source, unit: Unit): void {
  const [key] = existenceKeys(operation);
  const isRepetition = operation.kind !== "route-append" && key !== undefined && plan.existing.has(key);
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

/** What the kernel compares when it says "File exists"; an address brings its connected route along. */
function existenceKeys(operation: Operation): readonly string[] {
  if (operation.kind === "address-add") {
    const { link, ip, length } = operation.address;
    return [`address ${link} ${formatIPv4(ip)}/${length}`, routeKey(MAIN_TABLE, prefix(ip, length), 0)];
  }
  if (operation.kind !== "route-add" && operation.kind !== "route-append") return [];
  const { table, destination, metric } = operation.route;
  return [routeKey(table, destination, metric)];
}

function routeKey(table: number, destination: Prefix, metric: number): string {
  return `route ${table} ${formatPrefix(destination)} ${metric}`;
}
