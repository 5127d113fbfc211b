import { MAX_U32, parseIpOf, readIn, wordSet } from "#formats/reading/index.js";
import type { Placed } from "#formats/systemd/index.js";
import { parseServerUri } from "#model/dns/index.js";
import { buildDns, type DnsConfiguration, type Issue, readDnsServers } from "#model/index.js";
import { type Family, familyOf, IPV4, IPV6, type Ip } from "#model/ip/index.js";
import { say } from "./messages.js";
import { entriesOfList, type ListItem, parseList, splitItem } from "./parse-list.js";
import { parseRoute } from "./parse-route.js";
import { parseRule } from "./parse-rule.js";
import type { IpSetting, Profile } from "./profile.js";
import { booleanOf, listOf, numberOf, type Setting, textOf } from "./settings.js";

const METHODS: Readonly<Record<string, readonly string[]>> = {
  ipv4: ["auto", "manual", "shared", "link-local", "disabled"],
  ipv6: ["auto", "dhcp", "manual", "shared", "link-local", "ignore", "disabled"],
};

const PLAIN_KEYS =
  wordSet(`method gateway never-default ignore-auto-routes ignore-auto-dns may-fail route-metric
  route-table dad-timeout required-timeout link-local auto-route-ext-gw replace-local-rule routed-dns forwarding`);
const IPV6_KEYS = /^(?:addr-gen-mode|ip6-privacy|token|mtu|ra-timeout|temp-\w+-lifetime)$/;
const LIST_KEYS =
  /^(?:dns|dhcp-|shared-dhcp-|(?:address(?:es)?|routes?|routing-rule)(?:0|[1-9]\d*)?(?:_options)?$)/;

/** Reads `[ipv4]` or `[ipv6]`; `usual` is the method of a profile without it. */
export function parseIpSetting(setting: Setting, usual: string, gaps: Issue[]): IpSetting {
  const family = setting.name === "ipv6" ? IPV6 : IPV4;
  for (const { key, source } of setting.entries.values()) {
    if (!PLAIN_KEYS.has(key) && !LIST_KEYS.test(key) && !(family === IPV6 && IPV6_KEYS.test(key)))
      setting.issues.push(say.ignoredKey(source, setting.name, key));
  }
  const { method, addresses, gateway, isNeverDefault } = parseCommon(setting, family, usual);
  const dns = parseDns(setting, family);
  const metric = numberOf(setting, "route-metric", -1, MAX_U32)?.value ?? -1;
  const forwarding = family === IPV6 ? null : numberOf(setting, "forwarding", -1, 2);
  return {
    method,
    dns,
    addresses: addresses.map(({ ip, length, entry }) => ({
      value: { address: ip, length },
      source: entry.source,
    })),
    gateway: gateway?.value === family.unspecified ? null : gateway,
    routes: parseList(setting, "route", family).map((item) => parseRoute(setting, item, gaps)),
    rules: readIn(family, setting.issues, () =>
      entriesOfList(setting, "routing-rule").flatMap(
        (entry) => parseRule(setting, entry, family, gaps) ?? [],
      ),
    ),
    metric: metric === -1 ? null : metric,
    table: numberOf(setting, "route-table", 0, MAX_U32)?.value || null,
    takesLeasedDefault: !isNeverDefault && !booleanOf(setting, "ignore-auto-routes", false),
    forwarding: forwarding?.value === 0 || forwarding?.value === 1 ? forwarding : null,
  };
}

/** Whether `[ipv6]` makes the link take a metric that another link would have used for IPv4. */
export function parseIpv6Metric(setting: Setting): Profile["ipv6Metric"] {
  const method = textOf(setting, "method")?.value ?? "auto";
  const hasOwn = /^\d/.test(textOf(setting, "route-metric")?.value ?? "");
  if (hasOwn || method === "disabled" || method === "ignore") return "none";
  return entriesOfList(setting, "address").length > 0 ? "counted" : "perhaps";
}

/** Only `;` separates servers, as `nmcli --offline` 1.42 shows. */
function parseDns(setting: Setting, family: Family): DnsConfiguration {
  const { source } = textOf(setting, "dns") ?? setting;
  const words = listOf(setting, "dns").flatMap((value) => (value.trim() === "" ? [] : { value, source }));
  const { servers, unread } = readDnsServers(words, (word) => {
    const server = parseServerUri(word);
    return server !== null && familyOf(server.ip) === family ? server : null;
  });
  for (const { value } of unread) setting.issues.push(say.badDnsServer(source, value, family.name));
  // A wrong value here loses no packet, so it is not an error of the profile.
  const ignoresLease = family === IPV4 && booleanOf({ ...setting, issues: [] }, "ignore-auto-dns", false);
  return buildDns(source, {
    servers,
    unread,
    search: listOf(setting, "dns-search"),
    usesLease: !ignoresLease,
  });
}

interface Common {
  readonly method: Placed<string>;
  readonly addresses: readonly ListItem[];
  readonly gateway: Placed<Ip> | null;
  readonly isNeverDefault: boolean;
}

function parseCommon(setting: Setting, family: Family, usual: string): Common {
  const method = textOf(setting, "method") ?? { value: usual, source: setting.source };
  if (setting.isGiven && textOf(setting, "method") === null)
    setting.issues.push(say.missingKey(setting.source, "method", `\`[${setting.name}]\``));
  const addresses = parseList(setting, "address", family);
  const isNeverDefault = booleanOf(setting, "never-default", false);
  const written = gatewayOf(setting, addresses);
  const ip = written === null ? null : parseIpOf(family, written.value);
  if (written !== null && ip === null)
    setting.issues.push(say.refusedValue(written.source, "an address", "gateway", written.value));
  if (written !== null && addresses.length === 0)
    setting.issues.push(say.missingKey(written.source, "address1", "a profile with a `gateway`"));
  verifyMethod(setting, method, addresses[0] ?? null);
  const gateway =
    written === null || ip === null || isNeverDefault ? null : { value: ip, source: written.source };
  return { method, addresses, gateway, isNeverDefault };
}

/** The key takes precedence over the first gateway written after an address. */
function gatewayOf(setting: Setting, addresses: readonly ListItem[]): Placed<string> | null {
  const behind = addresses.flatMap(({ entry: { value, source } }) => {
    const via = splitItem(value).find((field, index) => index > 0 && /[.:]/.test(field));
    return via === undefined ? [] : [{ value: via, source }];
  });
  return setting.entries.get("gateway") ?? behind[0] ?? null;
}

/** nm-setting-ip4-config.c and nm-setting-ip6-config.c, verify. */
function verifyMethod(setting: Setting, { value, source }: Placed<string>, first: ListItem | null): void {
  const { name, issues } = setting;
  const where = `\`[${name}]\` with \`method=${value}\``;
  const methods = METHODS[name] ?? [];
  if (!methods.includes(value))
    issues.push(say.refusedValue(source, `one of ${methods.join(", ")}`, "method", value));
  if (value === "manual" && first === null) issues.push(say.missingKey(source, "address1", where));
  if (!["shared", "link-local", "ignore", "disabled"].includes(value)) return;
  if (name === "ipv6" && value === "shared") return;
  const isTaken = (key: string, item: string): boolean => key !== "dns" || /^[\d.]+$|:/.test(item);
  const keys = ["dns", "dns-search"].filter((key) => listOf(setting, key).some((item) => isTaken(key, item)));
  for (const key of [...keys, ...(first === null || value === "shared" ? [] : [first.entry.key])])
    issues.push(say.refusedKey(setting.entries.get(key)?.source ?? source, key, where));
}
