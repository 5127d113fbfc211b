import { MAIN_TABLE, type Source } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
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
  const method = hasDhcp ? "auto" : addresses.length > 0 ? "manual" : without;
  const overrides = fieldsOf(fields, "dhcp4-overrides");
  const refusesRoutes = booleanOf(overrides, "use-routes") === false ? "true" : null;
  const metric = hasDhcp || writes.hasMetricWithoutDhcp ? numberOf(overrides, "route-metric") : null;
  const [gateway, server] = [textOf(fields, "gateway4"), serverOf(device, ".")];
  return [
    ["ipv4.method", isShared ? "shared" : method, textOf(fields, "dhcp4")?.source],
    ...addresses.map(
      ({ ip, length, source }, index): WrittenSetting => [
        `ipv4.address${index + 1}`,
        `${formatIp(ip)}/${length}`,
        source,
      ],
    ),
    ["ipv4.gateway", gateway?.value, gateway?.source],
    ["ipv4.dns", server?.value, server?.source],
    ...routeSettings(device, "ipv4"),
    ...(writes.hasRules ? device.rules.map((rule, index) => ruleSetting(rule, index + 1)) : []),
    ["ipv4.ignore-auto-routes", refusesRoutes],
    ["ipv4.never-default", refusesRoutes],
    ["ipv4.route-metric", metric?.value, metric?.source],
    ...ipv6Settings(device),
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
function ruleSetting(rule: NetplanRule, number: number): WrittenSetting {
  const { priority, from, to, mark, typeOfService, table, source } = rule;
  const words = Object.entries({
    priority,
    from: from === null ? null : formatPrefix(from),
    to: to === null ? null : formatPrefix(to),
    tos: typeOfService,
    fwmark: mark,
    table: table ?? MAIN_TABLE,
  }).flatMap(([word, value]) => (value === null ? [] : `${word} ${value}`));
  return [`ipv4.routing-rule${number}`, priority === null ? null : words.join(" "), source];
}

/** Any IPv6 setting without DHCP makes the method `manual`, which NetworkManager rejects without an address. */
function ipv6Settings(device: NetplanDevice): readonly WrittenSetting[] {
  const { fields, ipv6 } = device;
  const addresses = ipv6.filter(({ kind }) => kind === "address");
  const gateway = textOf(fields, "gateway6");
  const cause = addresses[0] ?? gateway ?? serverOf(device, ":") ?? textOf(fields, "ipv6-address-generation");
  const hasDhcp = booleanOf(fields, "dhcp6") === true;
  if (cause === null && !hasDhcp) return [["ipv6.method", "ignore"]];
  return [
    ["ipv6.method", hasDhcp ? "auto" : "manual", cause?.source],
    ...addresses.map(({ text, source }, index): WrittenSetting => [`ipv6.address${index + 1}`, text, source]),
    ["ipv6.gateway", gateway?.value, gateway?.source],
    ...routeSettings(device, "ipv6"),
  ];
}
