import { type Finding, isOfMeasurement, RULES } from "#checks/index.js";
import { isSameValue } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { evaluateNetwork } from "./evaluate-network.js";

/** The findings of the checks before and after a change. */
export interface CheckedChange {
  readonly findings: readonly Finding[];
  /** The findings that the current network does not have. */
  readonly newFindings: readonly Finding[];
  /** Errors that are new in the target: a reason to refuse it. */
  readonly newErrors: readonly Finding[];
  /** Differences between the measurements of the current network and the model. */
  readonly measured: readonly Finding[];
}

/**
 * Checks the desired network, and the current one by the rules that found something. An existing error does not block a change that
 * leaves it as it is. `identity` must tell rules apart.
 */
export function checkChange(before: Network, after: Network, identity = byWords): CheckedChange {
  const findings = evaluateNetwork(after, before);
  const fired = new Set(findings.map(({ rule }) => rule));
  const rules = RULES.filter(({ name }) => before.measurement !== undefined || fired.has(name));
  const now = rules.length > 0 ? evaluateNetwork(before, undefined, rules) : [];
  const known = new Set(now.map(identity));
  const faulty = new Set(now.flatMap((finding) => partsOf(finding) ?? []));
  const newFindings = findings.filter(
    (finding) => !known.has(identity(finding)) && !partsOf(finding)?.every((part) => faulty.has(part)),
  );
  const errors = newFindings.filter((finding) => {
    const { severity, rule } = finding;
    if (rule === "reservation-over-static") return isHeld(before, finding);
    return severity === "error" && !(rule === "dhcp-range-over-static" && keepsLeases(before, after));
  });
  return {
    findings,
    newFindings,
    newErrors: errors.length > 0 ? errors : newFindings.filter(isSkippedRoute),
    measured: now.filter(isOfMeasurement),
  };
}

/** A route after a line that already fails is only a warning. But a change that adds one would not do what it says. */
function isSkippedRoute({ code, parts }: Finding): boolean {
  return code === "boot/skipped-step" && parts !== undefined;
}

/** Whether the host has the address already, so that the reservation is what is new. To take a reserved address is a lost use. */
function isHeld({ snapshot }: Network, { host, subject }: Finding): boolean {
  const own = host === null ? undefined : snapshot.hosts.get(host);
  return own?.addresses.some(({ ip }) => formatIp(ip) === subject) === true;
}

/** Whether static addresses are in a DHCP range only because they were leased. They are safe until the leases expire, so that is no refusal. */
function keepsLeases(before: Network, after: Network): boolean {
  return [...after.snapshot.hosts.values()].every(({ id, addresses }) => {
    const [old, young] = [before, after].map(({ configurations }) => configurations.get(id)?.dhcpRanges);
    const held = before.snapshot.hosts.get(id)?.addresses ?? [];
    return isSameValue(old, young) && addresses.every(({ ip }) => held.some((own) => own.ip === ip));
  });
}

function partsOf({ rule, severity, parts }: Finding): readonly string[] | undefined {
  return parts?.map((part) => `${rule} ${severity} ${part}`);
}

/** In a large fleet a message counts kinds of flows, so it stays the same when a fault spreads to more hosts. */
function byWords({ rule, host, message, parts }: Finding): string {
  return `${rule} ${host} ${message} ${parts?.length}`;
}
