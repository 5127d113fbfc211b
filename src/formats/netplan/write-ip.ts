import { MAIN_TABLE, type Source } from "#model/index.js";
import { type Family, familyOf, formatIp, formatPrefix, IPV4, IPV6, isIPv6 } from "#model/ip/index.js";
import { lacksFamily } from "./check-renderer.js";
import type { NetplanDevice, NetplanRule } from "./document.js";
import { booleanOf, fieldsOf, numberOf, textOf, textsOf } from "./fields.js";
import { destinationOf, isOfIpv6, writtenRoutes } from "./parse-route.js";

/** A profile's `group.key`, its value if any, and its source location if that differs from the definition's. */
export type WrittenSetting = readonly [
  name: string,
  value: string | number | null | undefined,
  source?: Source | undefined,
];

/** What only newer versions of netplan hand to NetworkManager. */
export interface Writes {
  readonly hasRules: boolean;
  readonly hasMetricWithoutDhcp: boolean;
}

/** The groups `ipv4` and `ipv6` as netplan writes them. */
export function ipSettings(
  device: NetplanDevice,
  writes: Writes,
  isShared: boolean,
): readonly WrittenSetting[] {
  const { fields, addresses } = device;
  const hasDhcp = booleanOf(fields, "dhcp4") === true;
  const without = device.kind === "tunnels" ? "disabled" : "link-local";
  const method = hasDhcp ? "auto" : addresses.some(({ ip }) => !isIPv6(ip)) ? "manual" : without;
  const server = serverOf(device, ".");
  return [
    ["ipv4.method", isShared ? "shared" : method, textOf(fields, "dhcp4")?.source],
    ["ipv4.dns", server?.value, server?.source],
    ...familySettings(device, writes, IPV4),
    ...ipv6Settings(device, writes),
  ];
}

function familySettings(device: NetplanDevice, writes: Writes, family: Family): readonly WrittenSetting[] {
  const { fields } = device;
  const version = family === IPV4 ? 4 : 6;
  const group = `ipv${version}` as const;
  const overrides = fieldsOf(fields, `dhcp${version}-overrides`);
  const refusesRoutes = booleanOf(overrides, "use-routes") === false ? "true" : null;
  const hasMetric = booleanOf(fields, `dhcp${version}`) || writes.hasMetricWithoutDhcp || family === IPV6;
  const metric = hasMetric ? numberOf(overrides, "route-metric") : null;
  const gateway = textOf(fields, `gateway${version}`);
  const addresses = device.addresses.filter(({ ip }) => familyOf(ip) === family);
  const rules = device.rules.filter((rule) => writes.hasRules && rule.family === family);
  return [
    ...addresses.map(
      ({ ip, length, source }, index): WrittenSetting => [
        `${group}.address${index + 1}`,
        `${formatIp(ip)}/${length}`,
        source,
      ],
    ),
    [`${group}.gateway`, gateway?.value, gateway?.source],
    ...routeSettings(device, group),
    ...rules.map((rule, index) => ruleSetting(rule, `${group}.routing-rule${index + 1}`)),
    [`${group}.ignore-auto-routes`, refusesRoutes],
    [`${group}.never-default`, refusesRoutes],
    [`${group}.route-metric`, metric?.value, metric?.source],
  ];
}

/** One DNS server per family is enough to detect what NetworkManager rejects. */
function serverOf({ fields }: NetplanDevice, sign: "." | ":"): ReturnType<typeof textOf> {
  const servers = textsOf(fieldsOf(fields, "nameservers"), "addresses");
  return servers.find(({ value }) => value.includes(":") === (sign === ":")) ?? null;
}

/** Routes are passed as written, except that one with scope `link` or `host` loses its gateway. */
function routeSettings({ own, fields }: NetplanDevice, group: "ipv4" | "ipv6"): readonly WrittenSetting[] {
  const routes = writtenRoutes(fields).filter(
    ({ value }) => !lacksFamily(value) && isOfIpv6(value) === (group === "ipv6"),
  );
  return routes.flatMap(({ value: route, source }, index): readonly WrittenSetting[] => {
    const isDirect = /^(?:link|host)$/i.test(textOf(route, "scope")?.value ?? "");
    const parts = [
      destinationOf(route),
      isDirect ? "" : textOf(route, "via")?.value,
      numberOf(route, "metric")?.value,
    ];
    const options = Object.entries({
      onlink: booleanOf(route, "on-link"),
      mtu: numberOf(route, "mtu")?.value,
      table: own.kind === "vrf" ? own.table : numberOf(route, "table")?.value,
      src: textOf(route, "from")?.value,
    }).flatMap(([key, value]) => (value ? `${key}=${value}` : []));
    return [
      [`${group}.route${index + 1}`, parts.join(",").replace(/,{1,2}$/, ""), source],
      [`${group}.route${index + 1}_options`, options.join(",") || null, source],
    ];
  });
}

/** netplan leaves out a rule without a priority. */
function ruleSetting(rule: NetplanRule, name: string): WrittenSetting {
  const { priority, from, to, mark, typeOfService, table, source } = rule;
  const words = Object.entries({
    priority,
    from: from === null ? null : formatPrefix(from),
    to: to === null ? null : formatPrefix(to),
    tos: typeOfService,
    fwmark: mark,
    table: table ?? MAIN_TABLE,
  }).flatMap(([word, value]) => (value === null ? [] : `${word} ${value}`));
  return [name, priority === null ? null : words.join(" "), source];
}

/** Any IPv6 setting without DHCP makes the method `manual`, which NetworkManager rejects without an address. */
function ipv6Settings(device: NetplanDevice, writes: Writes): readonly WrittenSetting[] {
  const { fields } = device;
  const addresses = device.addresses.filter(({ ip }) => isIPv6(ip));
  const gateway = textOf(fields, "gateway6");
  const cause = addresses[0] ?? gateway ?? serverOf(device, ":") ?? textOf(fields, "ipv6-address-generation");
  const hasDhcp = booleanOf(fields, "dhcp6") === true;
  if (cause === null && !hasDhcp) return [["ipv6.method", "ignore"]];
  return [
    ["ipv6.method", hasDhcp ? "auto" : "manual", cause?.source],
    ...familySettings(device, writes, IPV6),
  ];
}
