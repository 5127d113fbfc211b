import { ipv6SettingOf, MAX_U32, parseRouteType } from "#formats/reading/index.js";
import type { DeclaredIpv6, DeclaredRoute } from "#formats/systemd/index.js";
import type { YamlTree } from "#formats/yaml/index.js";
import { parseIPv4, parsePrefix } from "#ip/index.js";
import { type Issue, ROUTE_TYPES, readIpv6Route, routeMtuIssue, type Scope } from "#model/index.js";
import type { NetplanRule } from "./document.js";
import { closeFields, type Fields, openFields, takeBoolean, takeNumber, takeParsed } from "./fields.js";
import { HARMLESS_ROUTE_KEYS, NO_KEYS } from "./known-keys.js";
import { netplanIssue } from "./messages.js";

const SCOPES: readonly Scope[] = ["global", "link", "host"];

/** Reads one item of `routes`; an IPv6 route goes to `ipv6` and gives null. */
export function parseRoute(
  item: YamlTree,
  given: { readonly issues: Issue[]; readonly ipv6: DeclaredIpv6[] },
): DeclaredRoute | null {
  const fields = openFields(item, "routes", given.issues);
  if (fields === null) return null;
  if (isIpv6Route(fields)) {
    given.ipv6.push({
      ...{ kind: "route", text: describeRoute(fields), source: item.source },
      ...readPlainRoute(fields),
    });
    return null;
  }
  const to = takeParsed(fields, "to", "`default` or an IPv4 network such as `10.0.0.0/8`", parsePrefix);
  const via = takeParsed(fields, "via", "an IPv4 address", parseIPv4);
  const from = takeParsed(fields, "from", "an IPv4 address", parseIPv4);
  const type = takeParsed(fields, "type", `one of \`${ROUTE_TYPES.join("`, `")}\``, parseRouteType);
  const scope = takeParsed(
    fields,
    "scope",
    `one of \`${SCOPES.join("`, `")}\``,
    (text) => SCOPES.find((known) => known === text) ?? null,
  );
  const isOnlink = takeBoolean(fields, "on-link")?.value ?? false;
  const metric = takeNumber(fields, "metric", 0, MAX_U32);
  const table = takeNumber(fields, "table", 1, MAX_U32);
  const mtu = takeNumber(fields, "mtu", 0, MAX_U32);
  if (mtu !== null) given.issues.push(routeMtuIssue("netplan", String(mtu.value), mtu.source));
  closeFields(fields, { harmless: HARMLESS_ROUTE_KEYS, unmodelled: NO_KEYS });
  if (to === null) {
    if (!hasKey(fields, "to")) given.issues.push(netplanIssue("missing-key", item.source, "to", "routes"));
    return null;
  }
  if (via === null && hasKey(fields, "via")) return null;
  return {
    destination: to.value,
    gateway: via?.value ?? null,
    isOnlink,
    metric: metric?.value ?? 0,
    table: table?.value ?? null,
    scope: scope?.value ?? null,
    type: type?.value ?? "unicast",
    preferredSource: from?.value ?? null,
    source: item.source,
  };
}

function hasKey(fields: Fields, key: string): boolean {
  return fields.map.entries.some((entry) => entry.key === key);
}

function scalarText(fields: Fields, key: string): string {
  const value = fields.map.entries.find((entry) => entry.key === key)?.value;
  return value?.kind === "scalar" ? value.text : "";
}

function isIpv6Route(fields: Fields): boolean {
  return ["to", "via", "from"].some((key) => scalarText(fields, key).includes(":"));
}

/** The keys of an IPv6 route that are set in the kernel as they are written; with another one only the daemon knows what it does. */
const PLAIN_IPV6: ReadonlySet<string> = new Set(["to", "via", "on-link", "metric", "table"]);

function readPlainRoute(fields: Fields): Pick<DeclaredIpv6, "settings"> {
  if (!fields.map.entries.every(({ key }) => PLAIN_IPV6.has(key))) return {};
  const route = readIpv6Route({
    destination: scalarText(fields, "to"),
    gateway: scalarText(fields, "via") || null,
    metric: takeNumber(fields, "metric", 0, MAX_U32)?.value ?? null,
    table: takeNumber(fields, "table", 1, MAX_U32)?.value ?? null,
    isOnlink: takeBoolean(fields, "on-link")?.value ?? false,
    protocol: "static",
  });
  return ipv6SettingOf(route);
}

function describeRoute(fields: Fields): string {
  return [scalarText(fields, "to"), "via", scalarText(fields, "via")].join(" ");
}

/** Reads one item of `routing-policy`; an IPv6 rule goes to `ipv6` and gives null. */
export function parseRule(
  item: YamlTree,
  given: { readonly issues: Issue[]; readonly ipv6: DeclaredIpv6[] },
): NetplanRule | null {
  const fields = openFields(item, "routing-policy", given.issues);
  if (fields === null) return null;
  if (isIpv6Route(fields)) {
    given.ipv6.push({
      kind: "route",
      text: `rule from ${scalarText(fields, "from")} to ${scalarText(fields, "to")}`,
      source: item.source,
    });
    return null;
  }
  const from = takeParsed(fields, "from", "an IPv4 network", parsePrefix);
  const to = takeParsed(fields, "to", "an IPv4 network", parsePrefix);
  const table = takeNumber(fields, "table", 1, MAX_U32);
  const priority = takeNumber(fields, "priority", 0, MAX_U32);
  const mark = takeNumber(fields, "mark", 1, MAX_U32);
  const typeOfService = takeNumber(fields, "type-of-service", 1, 255);
  closeFields(fields, { harmless: NO_KEYS, unmodelled: NO_KEYS });
  if (from === null && to === null) {
    given.issues.push(netplanIssue("missing-key", item.source, "from` or `to", "routing-policy"));
    return null;
  }
  return {
    from: from?.value ?? null,
    to: to?.value ?? null,
    table: table?.value ?? null,
    priority: priority?.value ?? null,
    mark: mark?.value ?? null,
    typeOfService: typeOfService?.value ?? null,
    source: item.source,
  };
}
