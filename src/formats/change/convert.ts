import {
  keySourceAt,
  type ParsedDocument,
  parseChecked,
  parseNetwork,
  showKeys,
  sourceAt,
} from "#formats/document/index.js";
import { type HostRole, type Issue, linkName, type Source } from "#model/index.js";
import {
  familyOf,
  formatPrefix,
  IPV4,
  IPV6,
  type Ip,
  type Prefix,
  parseIp,
  parseIpCidr,
  parseIpPrefix,
  prefix,
} from "#model/ip/index.js";
import type { ChangeEntry, ChangeScope, HostSelector, NewAddress, RequestedChange, Wish } from "./change.js";
import { checkFamilies, checkUnicast, checkWish } from "./check-families.js";
import { convertClusterEntry, type ParsedEntry } from "./convert-cluster.js";
import { convertLinks } from "./convert-links.js";
import { convertNewRoute, convertOldRoute } from "./convert-route.js";
import { convertRouters } from "./convert-routers.js";
import { convertSettings } from "./convert-settings.js";
import { withWork } from "./convert-work.js";
import { ACTIONS, say } from "./messages.js";
import type { ChangeDocument, EntryDocument } from "./schema.js";

/** Converts a schema-valid document into a change; a contradiction is an issue. */
export function convertChange(parsed: ParsedDocument<ChangeDocument>): {
  readonly change: Omit<RequestedChange, "withEntries">;
  readonly issues: readonly Issue[];
} {
  const { document, tree } = parsed;
  const issues: Issue[] = [];
  const entries = document.changes.flatMap((each, index) =>
    convertEntry({
      document: each,
      valueAt: (...path) => sourceAt(tree, ["changes", index, ...path]),
      keyAt: (...path) => keySourceAt(tree, ["changes", index, ...path]),
      issues,
    }),
  );
  const vip = entries.find((entry) => entry.kind === "vip");
  if (vip !== undefined && document.changes.length > 1) issues.push(say.vipNotAlone(vip.source));
  const rename = entries.find((entry) => entry.kind === "rename");
  const keys = document.changes.flatMap((each) => Object.keys(each));
  if (rename !== undefined && keys.some((key) => key !== "hosts" && key !== "rename"))
    issues.push(say.renameNotAlone(rename.source));
  return { change: { entries, routers: convertRouters(parsed, issues) }, issues };
}

function convertEntry(entry: ParsedEntry): readonly ChangeEntry[] {
  const { document, issues, keyAt } = entry;
  const ofCluster = convertClusterEntry(entry);
  if (ofCluster !== null) return ofCluster;
  if (document.onlink !== undefined && (document.gateway ?? document.gateway6) === undefined) {
    issues.push(say.onlinkAlone(keyAt("onlink")));
  }
  if (document.renumber !== undefined && !isNetworks(document.renumber))
    return convertNewAddresses(entry, document.renumber);
  const links = convertLinks(entry);
  const [wishes, scope] = [convertRequests(entry), convertScope(entry)];
  issues.push(...wishes.flatMap((wish) => checkWish(wish, scope.within)));
  if (document.hosts === undefined) issues.push(say.noHosts(keyAt()));
  if (!ACTIONS.some((action) => document[action] !== undefined)) issues.push(say.noAction(keyAt()));
  const hosts = typeof document.hosts === "string" ? [document.hosts] : (document.hosts ?? []);
  const selectors = hosts.flatMap((text, index) => {
    const selector = convertSelector(text, entry.valueAt("hosts", index));
    if (!("code" in selector)) return [selector];
    issues.push(selector);
    return [];
  });
  if (document.rename !== undefined) {
    const names = new Map(Object.entries(document.rename));
    return [{ kind: "rename", hosts: selectors, names, source: keyAt("rename") }];
  }
  return withWork(entry, {
    kind: "hosts",
    hosts: selectors,
    scope,
    ...(links.length > 0 && { links }),
    wishes,
    source: keyAt(),
  });
}

type Renumber = NonNullable<EntryDocument["renumber"]>;

function isNetworks(renumber: Renumber): renumber is { from: string; to: string } {
  return "from" in renumber && "to" in renumber;
}

function convertNewAddresses(entry: ParsedEntry, renumber: Renumber): readonly ChangeEntry[] {
  const { document, issues, keyAt, valueAt } = entry;
  const { renumber: _renumber, link: _link, segment: _segment, within: _within, ...others } = document;
  for (const key of Object.keys(others)) {
    issues.push(say.misplaced(keyAt(key), key, "a `renumber` that lists hosts"));
  }
  const hosts: readonly NewAddress[] = Object.entries(renumber).flatMap(([host, text]) => {
    const { ip, length } = maybeLength(text);
    const source = valueAt("renumber", host);
    issues.push(
      ...checkFamilies(source, [ip, convertScope(entry).within?.address]),
      ...checkUnicast(source, ip),
    );
    return [{ host, ip, length, source }];
  });
  return [{ kind: "renumber-hosts", hosts, scope: convertScope(entry) }];
}

function convertScope({ document, valueAt }: ParsedEntry): ChangeScope {
  const { link, segment, within } = document;
  const names = typeof link === "string" ? [link] : (link ?? []);
  return {
    links: link === undefined ? null : { names: names.map(linkName), source: valueAt("link") },
    segment: segment === undefined ? null : { name: segment, source: valueAt("segment") },
    within: within === undefined ? null : parseChecked(parseNetwork, within),
  };
}

/** DHCP and renumbering come first and removals precede additions, so that each request sees the result of the others. */
function convertRequests(entry: ParsedEntry): readonly Wish[] {
  const { document, keyAt, valueAt } = entry;
  const { mtu, dhcp } = document;
  return [
    ...(dhcp === undefined ? [] : [{ kind: "dhcp", isOn: dhcp, source: keyAt("dhcp") } as const]),
    ...convertRenumber(entry),
    ...convertNetwork(entry),
    ...convertPrefix(entry),
    ...(document.addresses?.remove ?? []).map((text, index) => {
      const source = valueAt("addresses", "remove", index);
      return { kind: "address-remove", ...maybeLength(text), source } as const;
    }),
    ...(document.addresses?.add ?? []).map((text, index) => {
      const source = valueAt("addresses", "add", index);
      return { kind: "address-add", address: parseChecked(parseIpCidr, text), source } as const;
    }),
    ...convertRoutes(entry, "remove", convertOldRoute),
    ...convertGateway(entry),
    ...convertRoutes(entry, "add", convertNewRoute),
    ...(mtu === undefined ? [] : [{ kind: "mtu", mtu, source: keyAt("mtu") } as const]),
    ...convertSettings(entry),
  ];
}

/** The entry's networks tell the family. Without any, the length does. */
function convertPrefix({
  document: { prefix: length, within, renumber, network },
  keyAt,
}: ParsedEntry): readonly Wish[] {
  if (length === undefined) return [];
  const isIpv6 = (within ?? renumber?.to ?? network)?.includes(":") ?? length > IPV4.bits;
  return [{ kind: "prefix", family: isIpv6 ? IPV6 : IPV4, length, source: keyAt("prefix") }];
}

/** A bare address means a /32 or a /128. */
function convertRenumber({ document, issues, keyAt, valueAt }: ParsedEntry): readonly Wish[] {
  const { renumber } = document;
  if (renumber === undefined || !isNetworks(renumber)) return [];
  for (const key of Object.keys(renumber).filter((key) => key !== "from" && key !== "to"))
    issues.push(say.misplaced(keyAt("renumber", key), key, "`from` and `to`"));
  const [from = null, to = null] = (["from", "to"] as const).map((end) => {
    const text = renumber[end];
    const parsed = text.includes("/") ? parseNetwork(text) : parseIpPrefix(text);
    if (parsed === null) issues.push(say.hostBits(valueAt("renumber", end), text));
    return parsed;
  });
  if (from === null || to === null) return [];
  const source = keyAt("renumber");
  if (from.length !== to.length && familyOf(from.address) === familyOf(to.address))
    issues.push(say.unequalNetworks(source, renumber.from, renumber.to, showWidening(from, to)));
  return [{ kind: "renumber", from, to, source }];
}

/** The keys that move hosts into a larger network; null if it is smaller, since their host numbers may not fit. */
function showWidening(from: Prefix, to: Prefix): string | null {
  if (to.length > from.length) return null;
  const ends = { from: formatPrefix(from), to: formatPrefix({ ...to, length: from.length }) };
  const isSame = prefix(from.address, to.length).address === to.address;
  return showKeys({ ...(isSame ? { within: ends.from } : { renumber: ends }), prefix: to.length });
}

function convertNetwork({
  document: { network, vlan, moveTo, renumber },
  keyAt,
}: ParsedEntry): readonly Wish[] {
  if (network === undefined) return [];
  const replaces = (vlan?.move === true || moveTo !== undefined) && renumber === undefined;
  return [
    { kind: "network", network: parseChecked(parseNetwork, network), replaces, source: keyAt("network") },
  ];
}

function convertGateway({ document, keyAt, issues }: ParsedEntry): readonly Wish[] {
  if (document.onlink !== undefined && document.gateway && document.gateway6)
    issues.push(say.misplaced(keyAt("gateway6"), "gateway6", "both `gateway` and `onlink`"));
  return (["gateway", "gateway6"] as const).flatMap((key) => {
    if (document[key] === undefined) return [];
    const gateway = parseIp(document[key]);
    const isIpv6 = key === "gateway6" || document.within?.includes(":");
    const family = gateway === null ? (isIpv6 ? IPV6 : null) : familyOf(gateway);
    return { kind: "gateway", family, gateway, isOnlink: document.onlink ?? null, source: keyAt(key) };
  });
}

function convertRoutes(
  { document, issues, valueAt }: ParsedEntry,
  action: "add" | "remove",
  convert: (text: string, source: Source) => Wish | Issue,
): readonly Wish[] {
  return (document.routes?.[action] ?? []).flatMap((text, index) => {
    const converted = convert(text, valueAt("routes", action, index));
    if (!("code" in converted)) return [converted];
    issues.push(converted);
    return [];
  });
}

function maybeLength(text: string): { readonly ip: Ip; readonly length: number | null } {
  const ip = parseIp(text);
  if (ip !== null) return { ip, length: null };
  const { address, length } = parseChecked(parseIpCidr, text);
  return { ip: address, length };
}

const ROLES: readonly HostRole[] = ["node", "hypervisor", "router", "other"];
const KEYS = ["role", "cluster", "segment"];

/** Reads `all`, `role=node`, `cluster=prod`, `segment=main` or a name, without checking that the name exists. */
function convertSelector(text: string, source: Source): HostSelector | Issue {
  if (text === "all") return { kind: "all", source };
  const match = /^([^=]*)=(.*)$/.exec(text);
  if (match === null) return { kind: "host", name: text, source };
  const [, key, value = ""] = match;
  if (value === "" || value.includes("=")) return say.wrongSelector(source, text, KEYS);
  if (key === "cluster" || key === "segment") return { kind: key, name: value, source };
  if (key !== "role") return say.wrongSelector(source, text, KEYS);
  const role = ROLES.find((each) => each === value);
  return role === undefined ? say.wrongRole(source, value, ROLES) : { kind: "role", role, source };
}
