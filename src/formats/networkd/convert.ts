import {
  bootSteps,
  type DeclaredLink,
  networkdAddress,
  networkdIpv6,
  networkdPool,
  networkdRoute,
  rankRules,
} from "#formats/systemd/index.js";
import { prefix } from "#ip/index.js";
import {
  type DhcpRange,
  emptyConfiguration,
  type HostConfiguration,
  type Issue,
  linkName,
} from "#model/index.js";
import type { Documents, LinkDocument, NetdevDocument, NetworkDocument, Surroundings } from "./document.js";
import { networkdIssue } from "./messages.js";
import { type CreatedLink, createdLinks } from "./netdev-links.js";
import { type Assignment, assignFiles } from "./select.js";

interface Converting extends Surroundings {
  readonly created: ReadonlyMap<string, CreatedLink>;
  readonly netdevs: ReadonlyMap<string, NetdevDocument>;
  /** The first `.link` file for each link. */
  readonly linkFiles: ReadonlyMap<string, LinkDocument>;
  readonly issues: Issue[];
}

/** Turns the documents of one host, in the order of their file names, into what a cold boot does. */
export function convertNetworkd(given: Documents, surroundings: Surroundings): HostConfiguration {
  const issues: Issue[] = [];
  const assignments = assignFiles({ ...given, issues });
  const converting: Converting = {
    created: createdLinks(given.netdevs, assignments, issues),
    netdevs: new Map(given.netdevs.map((netdev) => [netdev.name, netdev])),
    linkFiles: new Map(given.links.toReversed().map((file) => [file.name.value, file])),
    ...surroundings,
    issues,
  };
  const managed = assignments.filter(({ network }) => network?.isUnmanaged !== true);
  const assigned = new Set(managed.map(({ link }) => link));
  const unmanaged = [...new Set([...converting.created.keys(), ...converting.linkFiles.keys()])]
    .filter((link) => !assigned.has(link))
    .map((link) => ({ link, network: null }));
  reportNewNames(assignments, converting);
  const documents = managed.flatMap(({ network }) => network ?? []);
  return {
    ...emptyConfiguration(),
    steps: bootSteps({
      links: [...managed, ...unmanaged].flatMap((assignment) => convertLink(assignment, converting) ?? []),
      rules: rankRules([...new Set(documents)].flatMap(({ rules }) => rules)),
      sysctls: documents.flatMap(({ isForwarding }) =>
        isForwarding === null
          ? []
          : [{ value: { key: "ip_forward", value: 1 }, source: isForwarding.source }],
      ),
    }),
    dynamicLinks: managed.flatMap(dynamicLinks),
    ipv6: managed.flatMap(({ link, network }) =>
      (network?.ipv6 ?? []).map((fact) =>
        networkdIpv6({ ...fact, link: linkName(link) }, tableOf(link, network, converting)),
      ),
    ),
    dhcpRanges: managed.flatMap((assignment) => convertPool(assignment, issues) ?? []),
    issues,
  };
}

/** Where nothing configures a link under its new name, the other files may still speak of the old one. */
function reportNewNames(
  assignments: readonly Assignment[],
  { linkFiles, otherLinks, issues }: Converting,
): void {
  const configured = new Set([...assignments.map(({ link }) => link), ...otherLinks]);
  for (const { name, isRenamed } of linkFiles.values()) {
    if (isRenamed && !configured.has(name.value))
      issues.push(networkdIssue("link-file", name.source, "Name", name.value));
  }
}

function dynamicLinks({ link, network }: Assignment): HostConfiguration["dynamicLinks"] {
  const metric = network?.dhcpMetric ?? null;
  return (network?.dynamic ?? []).map(({ value, source }) => ({
    link: linkName(link),
    protocol: value,
    source,
    ...(value === "dhcp" && metric !== null ? { metric } : {}),
  }));
}

function convertLink({ link, network }: Assignment, converting: Converting): DeclaredLink | null {
  const created = converting.created.get(link) ?? null;
  const isPlannedNetdev = converting.netdevs.has(link) && created === null;
  const linkFile = converting.linkFiles.get(link);
  const source = created?.netdev.source ?? network?.source ?? linkFile?.name.source;
  if (isPlannedNetdev || source === undefined) return null;
  const name = linkName(link);
  return {
    name,
    unit: `systemd-networkd ${network?.name ?? link}`,
    source,
    created: created?.type ?? null,
    mtu: network?.mtu ?? linkFile?.mtu ?? created?.netdev.mtu ?? null,
    mac: network?.mac ?? linkFile?.mac ?? created?.netdev.mac ?? null,
    master: masterOf(network, converting),
    // networkd brings a link up only where a .network file is for it.
    activation: network === null ? "untouched" : network.activation,
    isManaged: network !== null,
    sysctls: (network?.linkSysctls ?? []).map(({ value, source: place }) => ({
      value: { key: `conf.${link.replaceAll(".", "/")}.${value.key}`, value: value.value },
      source: place,
    })),
    addresses: (network?.addresses ?? []).map((address) => networkdAddress(address, name)),
    routes: (network?.routes ?? []).map((route) =>
      networkdRoute(route, name, tableOf(link, network, converting)),
    ),
  };
}

function masterOf(network: NetworkDocument | null, converting: Converting): DeclaredLink["master"] {
  const master = network?.master ?? null;
  if (master === null) return null;
  const isKnown = converting.created.has(master.value) || converting.otherLinks.includes(master.value);
  if (converting.isFolder && !isKnown) {
    converting.issues.push(networkdIssue("unknown-master", master.source, master.value));
  }
  return { value: linkName(master.value), source: master.source };
}

/** networkd puts the routes of a VRF, and of its ports, into the VRF's table unless they name one. */
function tableOf(link: string, network: NetworkDocument | null, { netdevs }: Converting): number | null {
  const own = (netdevs.get(link) ?? netdevs.get(network?.master?.value ?? ""))?.own;
  return own?.kind === "vrf" ? own.table : null;
}

function convertPool({ link, network }: Assignment, issues: Issue[]): DhcpRange | null {
  const pool = network?.pool ?? null;
  if (network === null || pool === null) return null;
  const server = pool.server ?? network.addresses[0] ?? null;
  if (server === null) {
    issues.push(networkdIssue("pool-without-address", pool.source));
    return null;
  }
  const range = networkdPool({ ip: server.ip, length: server.length, offset: pool.offset, size: pool.size });
  if (range === null) {
    issues.push(networkdIssue("pool-outside", pool.source, link, String(pool.offset), String(pool.size)));
    return null;
  }
  return { link: linkName(link), network: prefix(server.ip, server.length), ...range, source: pool.source };
}
