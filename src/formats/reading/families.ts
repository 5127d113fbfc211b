import {
  type BootStep,
  type ImplicitDefaultOwner,
  type Issue,
  inFamily,
  linkSysctlKey,
  type Operation,
} from "#model/index.js";
import { type Family, familyOf, IPV4, IPV6, type Ip, parseIp } from "#model/ip/index.js";

/** The family that a text is meant for, even if it is not a valid address. */
export function familyOfText(text: string): Family {
  return text.includes(":") ? IPV6 : IPV4;
}

/** A parser that takes only the texts of one family. */
export function onlyIn<T>(family: Family, parse: (text: string) => T | null): (text: string) => T | null {
  return (text) => (familyOfText(text) === family ? parse(text) : null);
}

/** Reads an address of one family. */
export function parseIpOf(family: Family, text: string): Ip | null {
  return onlyIn(family, parseIp)(text);
}

/** An operation as a boot step has it: in the family of its addresses, and with the metric that the kernel makes of 0. */
export function bootOperation(operation: Operation, family = familyOfOperation(operation)): Operation {
  if (family === IPV4) return operation;
  if (!("route" in operation) || operation.kind === "route-delete") return inFamily(operation, family);
  const route = { ...operation.route, metric: operation.route.metric || family.defaultMetric };
  return inFamily({ ...operation, route }, family);
}

function familyOfOperation(operation: Operation): Family {
  if ("route" in operation) return familyOf(operation.route.destination.address);
  if ("address" in operation) return familyOf(operation.address.ip);
  if ("neighbour" in operation) return familyOf(operation.neighbour.ip);
  if ("ip" in operation) return familyOf(operation.ip);
  const selector = "rule" in operation ? (operation.rule.from ?? operation.rule.to) : null;
  return selector === null ? IPV4 : familyOf(selector.address);
}

/** Sets a key below `net.ipv6.conf.LINK`. */
export function ipv6Sysctl(link: string, key: string, value: number): Operation {
  return inFamily({ kind: "sysctl", key: linkSysctlKey(link, key), value }, IPV6);
}

/** A step that a tool takes without a line that asks for it. */
export function habitStep(
  habitOf: ImplicitDefaultOwner,
  operation: Operation,
  { unit, source }: Pick<BootStep, "unit" | "source">,
): BootStep {
  return { operation, source, unit, onRefusal: "continue", habitOf };
}

/** An issue about a setting of one family. A mistake in IPv6 makes IPv6 unknown, and does not count as damage to the file. */
export function issueIn(family: Family, issue: Issue): Issue {
  return family === IPV4 || issue.severity === "warning"
    ? issue
    : { ...issue, severity: "unmodelled", isOfIpv6: true };
}

/** Reads settings of one family, and applies `issueIn` to the issues that this adds. */
export function readIn<T>(family: Family, issues: Issue[], read: () => T): T {
  const before = issues.length;
  const value = read();
  if (family === IPV6) for (const issue of issues.splice(before)) issues.push(issueIn(family, issue));
  return value;
}
