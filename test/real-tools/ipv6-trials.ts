import { type Address, type Host, linkSysctl, viewOf } from "#model/index.js";
import { contains, formatIp, formatPrefix, IPV6, isLinkLocalIp } from "#model/ip/index.js";
import { ifupdownTool } from "./ifupdown-tool.js";
import { IPV6_FILES } from "./ipv6-files.js";
import { NETWORK_MANAGER } from "./networkmanager-tool.js";
import { NETWORKD, WITH_NETWORK_MANAGER, WITH_NETWORKD } from "./systemd-tools.js";
import type { RealTool } from "./trial.js";

/** Each tool with its files, and where the state that it leaves is recorded. */
export const IPV6_TRIALS = (
  [
    ["networkd", NETWORKD, IPV6_FILES.networkd],
    ["netplan", WITH_NETWORKD, IPV6_FILES.netplan],
    ["netplan-managed", WITH_NETWORK_MANAGER, IPV6_FILES.managed],
    ["networkmanager", NETWORK_MANAGER, IPV6_FILES.networkmanager],
    ["ifupdown", ifupdownTool("ifupdown"), IPV6_FILES.interfaces],
    ["ifupdown2", ifupdownTool("ifupdown2"), IPV6_FILES.interfaces],
  ] as const
).map(([name, tool, files]) => ({
  name,
  // Duplicate address detection takes up to two seconds.
  tool: { ...tool, quietMs: 2200 },
  trial: { name, files, ports: ["e0", "e1", "e2", "e3"] },
  record: `${import.meta.dirname}/recorded/${name}.txt`,
}));

/** A host's addresses in their order, and its IPv6 without what is link-local. The model keeps `accept_ra` on where a daemon listens. */
export function describeIpv6(host: Host, { dialect }: Pick<RealTool, "dialect">): string {
  const { links, addresses, routes, rules, sysctls } = viewOf(host, IPV6);
  const keys = [
    "forwarding",
    "disable_ipv6",
    "proxy_ndp",
    ...(dialect === "ifupdown" ? ["accept_ra", "autoconf"] : []),
  ];
  // The model writes networkd's `RouteMetric=` as `noprefixroute` and a route.
  const hasMetric = ({ ip }: Address): boolean =>
    dialect === "networkd" &&
    routes.some(
      ({ type, protocol, destination }) =>
        type === "unicast" && protocol === "kernel" && contains(destination, ip),
    );
  const ofLinks = links
    .filter(({ name }) => /^(?:e|br)\d/.test(name))
    .map(({ name }) => [
      name,
      ...keys.map((key) => `${key}=${linkSysctl(sysctls, name, key)}`),
      ...[...host.addresses, ...addresses]
        .filter(({ link, ip }) => link === name && !isLinkLocalIp(ip))
        .flatMap((each) => [
          `${formatIp(each.ip)}/${each.length}`,
          each.isDeprecated && "deprecated",
          each.hasNoPrefixRoute && !hasMetric(each) && "noprefixroute",
        ]),
    ]);
  const ofRoutes = routes
    .filter(
      ({ type, link, destination }) =>
        type !== "local" &&
        link !== "lo" &&
        !(destination.length === 64 && isLinkLocalIp(destination.address)),
    )
    .map((each) => [
      each.type,
      formatPrefix(each.destination),
      each.gateway,
      each.link,
      `table ${each.table} metric ${each.metric}`,
      each.protocol,
      each.isOnlink && "onlink",
      each.preferredSource,
    ]);
  const ofRules = rules.map(({ priority, from, mark, action }) => [
    `rule ${priority}`,
    from && formatPrefix(from),
    mark?.value,
    action.kind === "lookup" && `table ${action.table}`,
  ]);
  return [...ofLinks, ...ofRoutes, ...ofRules]
    .map((words) => `${words.filter(Boolean).join(" ")}\n`)
    .sort()
    .join("");
}
