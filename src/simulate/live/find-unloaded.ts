import {
  addressText,
  type BootStep,
  type Host,
  type HostConfiguration,
  isOfIpv4,
  isUnread,
  type Link,
  type LinkName,
  linkOf,
  type Operation,
  type Route,
  roleOfLink,
  viewOf,
  withoutAutomatic,
} from "#model/index.js";
import { FAMILIES, IPV4 } from "#model/ip/index.js";
import { findUnusedServers } from "./unloaded-dns.js";
import type { FoundSetting, UnloadedSetting } from "./unloaded-setting.js";
import { compareStack, inFamily, isReady } from "./unloaded-stack.js";
import { findSetMacs } from "./use-live-macs.js";

/** A host's config files, and the result of a cold boot from them. */
export interface BootedFiles {
  readonly configuration: HostConfiguration;
  readonly booted: Host;
}

/**
 * Finds what a reload of a host's files would add to its live state, or take down. Leases and the parts of other
 * software do not count. Nor does an interface that is missing or has no carrier, because daemons wait for it.
 */
export function findUnloaded(live: Host, { configuration, booted }: BootedFiles): readonly UnloadedSetting[] {
  if (isUnread(live)) return [];
  const lines = configuration.steps.filter(({ habitOf }) => habitOf === undefined);
  const families = live.ipv6 && booted.ipv6 ? FAMILIES : [IPV4];
  const found = [
    ...lines.flatMap((line) => compareLink(line, live, booted) ?? []),
    ...findOtherMacs(live, { configuration, booted }),
    ...findStoppedLinks(live, { configuration, booted }),
    ...findMissingLeases(live, configuration),
    ...findUnusedServers(live, configuration),
    ...families.flatMap((family) => compareStack(viewOf(live, family), viewOf(booted, family), lines)),
  ];
  return [...new Map(found.map((each) => [each.setting, { ...each, host: live.id }])).values()];
}

type Named = Pick<FoundSetting, "setting" | "subject">;

function compareLink({ operation, source }: BootStep, live: Host, booted: Host): FoundSetting | null {
  const named =
    operation.kind === "link-add"
      ? nameMissingLink(operation.link, live, booted)
      : nameLinkSetting(operation, live, booted);
  if (named === null) return null;
  const cleared = operation.kind === "link-master" ? clearPort(operation.link, live, booted) : [];
  return { ...named, source, operations: [...cleared, operation] };
}

/** The addresses that a new port has beyond its files move to its bridge or bond. */
function clearPort(name: LinkName, live: Host, booted: Host): readonly Operation[] {
  return (live.ipv6 ? FAMILIES : [IPV4]).flatMap((family) => {
    const view = withoutAutomatic(viewOf(live, family));
    const stated = new Set(viewOf(booted, family).addresses.map(addressText));
    return view.addresses
      .filter((address) => address.link === name && !stated.has(addressText(address)))
      .map(({ link, ip, length, peer }) =>
        inFamily(view, { kind: "address-delete", link, ip, length, peer }),
      );
  });
}

const CREATED: readonly Link["type"]["kind"][] = ["bridge", "bond", "vlan", "vxlan", "vrf", "dummy"];

function nameMissingLink({ name, type }: Link, live: Host, booted: Host): Named | null {
  if (!CREATED.includes(type.kind) || linkOf(live, name) !== null || roleOfLink(name) !== null) return null;
  return linkOf(booted, name)?.isUp && isReady(live, booted, name)
    ? { setting: `the interface \`${name}\``, subject: ["interface", name] }
    : null;
}

/** A later line may override this one, so it counts only if the boot ends with its value. */
function nameLinkSetting(operation: Operation, live: Host, booted: Host): Named | null {
  if (operation.kind !== "link-mtu" && operation.kind !== "link-master" && operation.kind !== "link-up")
    return null;
  const { link } = operation;
  const stated = linkOf(booted, link);
  if (stated === null || !isReady(live, booted, link)) return null;
  const held = linkOf(live, link);
  const isDue = <Key extends keyof Link>(key: Key, value: Link[Key]): boolean =>
    stated[key] === value && held?.[key] !== value;
  switch (operation.kind) {
    case "link-mtu":
      return isDue("mtu", operation.mtu)
        ? { setting: `MTU ${operation.mtu} on \`${link}\``, subject: ["mtu", link, `${operation.mtu}`] }
        : null;
    case "link-master":
      return operation.master !== null && isDue("master", operation.master)
        ? {
            setting: `\`${link}\` as a port of \`${operation.master}\``,
            subject: ["port", operation.master, link],
          }
        : null;
    case "link-up":
      return isDue("isUp", true) ? { setting: `\`${link}\` up`, subject: ["up", link] } : null;
  }
}

/** A bond gives its ports its own address, whatever their files say. */
function findOtherMacs(live: Host, { configuration, booted }: BootedFiles): readonly FoundSetting[] {
  return [...findSetMacs(configuration)].flatMap(([name, mac]) => {
    const [held, stated] = [live, booted].map(({ links }) => links.find((link) => link.name === name));
    if (!held?.mac || held.mac === mac || stated?.mac !== mac || !isReady(live, booted, held.name)) return [];
    if (held.master !== null && linkOf(live, held.master)?.type.kind === "bond") return [];
    const line = configuration.steps.findLast(({ operation }) =>
      operation.kind === "link-add"
        ? operation.link.name === name
        : operation.kind === "link-mac" && operation.link === name,
    );
    const setting = `the MAC address \`${mac}\` on \`${name}\``;
    return [{ setting, subject: ["mac", name, mac], source: line?.source ?? null, operations: [] }];
  });
}

/** netifd stops an interface that its file disables or lacks. Other daemons leave it alone, unless a line takes it down. */
function findStoppedLinks(live: Host, { configuration, booted }: BootedFiles): readonly FoundSetting[] {
  const { steps, dynamicLinks } = configuration;
  const isOfNetifd = runsNetifd(configuration);
  return booted.links.flatMap(({ name: link, isUp }) => {
    const hasAddress = (): boolean =>
      live.addresses.some((one) => one.link === link && one.scope === "global");
    if (isUp || linkOf(live, link)?.isUp !== true || !hasAddress()) return [];
    const line = steps.findLast(({ operation }) => operation.kind === "link-down" && operation.link === link);
    const isStopped = line !== undefined || (isOfNetifd && !dynamicLinks.some((one) => one.link === link));
    const setting = `\`${link}\` down${line === undefined ? " (its `interface` section is disabled or missing)" : ""}`;
    const operations = [{ kind: "link-down", link }] as const;
    return isStopped ? [{ setting, subject: ["down", link], source: line?.source ?? null, operations }] : [];
  });
}

function runsNetifd({ steps }: HostConfiguration): boolean {
  return steps.some(({ habitOf }) => habitOf === "netifd");
}

/**
 * Finds interfaces whose files were switched to DHCP while the daemon still has the old static settings. The default route shows that:
 * networkd and NetworkManager give it the protocol `dhcp` if it is leased, and `static` if a file has set it. netifd always uses `static`.
 */
function findMissingLeases(live: Host, configuration: HostConfiguration): readonly FoundSetting[] {
  if (live.hasGuessedProtocols || runsNetifd(configuration)) return [];
  const isStated = (route: Route): boolean =>
    configuration.steps.some(
      ({ operation }) =>
        "route" in operation &&
        operation.route.gateway === route.gateway &&
        operation.route.destination.length === 0,
    );
  return configuration.dynamicLinks.filter(isOfIpv4).flatMap(({ link, protocol, source }) => {
    const routes = live.routes.filter((route) => route.link === link);
    if (protocol !== "dhcp" || routes.some((route) => route.protocol === "dhcp")) return [];
    const isStatic = routes.some(
      (route) => route.protocol === "static" && route.destination.length === 0 && !isStated(route),
    );
    return isStatic
      ? [{ setting: `DHCP on \`${link}\``, subject: ["dhcp", link], source, operations: [], isLease: true }]
      : [];
  });
}
