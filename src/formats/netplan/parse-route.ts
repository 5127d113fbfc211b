import { parseRouteType, readIn } from "#formats/reading/index.js";
import type { DeclaredRoute, Placed } from "#formats/systemd/index.js";
import type { YamlTree } from "#formats/yaml/index.js";
import { type Issue, routeMtuIssue, type Scope, type Source } from "#model/index.js";
import { IPV4, IPV6, type Ip, isZeroIp, parseIp, parseIpPrefix } from "#model/ip/index.js";
import type { NetplanRule } from "./document.js";
import { booleanOf, type Fields, itemsOf, joinFields, numberOf, textOf } from "./fields.js";
import { say } from "./messages.js";

/**
 * The effective items of `routes`: among routes with the same destination, gateway, source, table and metric, netplan keeps only the
 * first, whatever their other keys (util.c, is_route_present).
 */
export function writtenRoutes(definition: Fields): readonly Placed<Fields>[] {
  const first = new Map<string, Placed<Fields>>();
  for (const item of itemsOf(definition, "routes")) {
    const fields = joinFields([item]);
    const key = [
      destinationOf(fields),
      ...["via", "from", "table", "metric"].map((each) => said(fields, each)),
    ].join(" ");
    if (!first.has(key)) first.set(key, { value: fields, source: item.source });
  }
  return [...first.values()];
}

/** `to` as netplan writes it. */
export function destinationOf(route: Fields): string {
  if (said(route, "to") !== "default") return said(route, "to");
  return isOfIpv6(route) ? "::/0" : "0.0.0.0/0";
}

/** Reads the routes of a definition as networkd takes them. */
export function parseRoutes(definition: Fields, issues: Issue[]): readonly DeclaredRoute[] {
  return writtenRoutes(definition).flatMap(
    ({ value: fields, source }) =>
      readIn(isOfIpv6(fields) ? IPV6 : IPV4, issues, () => parseRoute(fields, source, issues)) ?? [],
  );
}

function said(fields: Fields, key: string): string {
  return textOf(fields, key)?.value ?? "";
}

/** Whether a route or rule is IPv6. */
export function isOfIpv6(fields: Fields): boolean {
  return ["to", "via", "from"].some((key) => said(fields, key).includes(":"));
}

function parseScope(text: string): Scope | null {
  return text === "global" || text === "link" || text === "host" ? text : null;
}

/** The values that the daemon accepts for keys that netplan passes on verbatim. */
type Strict = Readonly<Record<string, readonly [expected: string, parse: (text: string) => unknown]>>;
const NETWORK = ["a network with a valid prefix length", parseIpPrefix] as const;
const ADDRESS = ["an address without a prefix length", parseIp] as const;
const OF_ROUTE: Strict = {
  to: NETWORK,
  via: ADDRESS,
  from: ADDRESS,
  type: ["a Linux route type in lower case", parseRouteType],
  scope: ["a scope in lower case", parseScope],
};

function isIgnored(fields: Fields, strict: Strict, what: string, issues: Issue[]): boolean {
  const before = issues.length;
  for (const [key, [expected, parse]] of Object.entries(strict)) {
    const text = textOf(fields, key);
    if (text !== null && parse(text.value) === null)
      issues.push(say.ignoredValue(text.source, `${expected} for \`${key}\``, text.value, what));
  }
  return issues.length > before;
}

/** networkd treats `0.0.0.0` as no address; cloud-init writes it as the gateway of an on-link route. */
function addressOf(fields: Fields, key: string): Ip | null {
  const address = parseIp(said(fields, key));
  return address === null || isZeroIp(address) ? null : address;
}

function parseRoute(fields: Fields, source: Source, issues: Issue[]): DeclaredRoute | null {
  const to = parseIpPrefix(destinationOf(fields));
  if (isIgnored(fields, OF_ROUTE, "route", issues) || to === null) return null;
  const mtu = numberOf(fields, "mtu");
  if (mtu !== null && mtu.value > 0) issues.push(routeMtuIssue("netplan", String(mtu.value), mtu.source));
  const scope = parseScope(said(fields, "scope"));
  return {
    destination: to,
    gateway: addressOf(fields, "via"),
    isOnlink: booleanOf(fields, "on-link") ?? false,
    metric: numberOf(fields, "metric")?.value ?? 0,
    table: numberOf(fields, "table")?.value || null,
    // netplan writes no `Scope=global`.
    scope: scope === "global" ? null : scope,
    type: parseRouteType(said(fields, "type")) ?? "unicast",
    preferredSource: addressOf(fields, "from"),
    source,
  };
}

/** Reads one item of `routing-policy`; null if the daemon ignores it. */
export function parseRule(item: YamlTree, issues: Issue[]): NetplanRule | null {
  const fields = joinFields([item]);
  const { source } = item;
  const family = isOfIpv6(fields) ? IPV6 : IPV4;
  if (readIn(family, issues, () => isIgnored(fields, { from: NETWORK, to: NETWORK }, "rule", issues)))
    return null;
  return {
    family,
    from: parseIpPrefix(said(fields, "from")),
    to: parseIpPrefix(said(fields, "to")),
    table: numberOf(fields, "table")?.value || null,
    priority: numberOf(fields, "priority")?.value ?? null,
    mark: numberOf(fields, "mark")?.value || null,
    typeOfService: numberOf(fields, "type-of-service")?.value || null,
    source,
  };
}
