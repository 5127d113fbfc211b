import {
  type Cluster,
  familiesOfCluster,
  familyOfHost,
  findElected,
  flagsOfK3s,
  flannelAddress,
  type Host,
  type HostConfiguration,
  type HostId,
  hidesOnlyRoutes,
  type Issue,
  isLeasedDefault,
  isMadeByVpn,
  isOfUnsupportedFile,
  isOwnDoubt,
  type K3sConfiguration,
  type Link,
  type LinkName,
  leasesOf,
  nodeIpIn,
  type Source,
  viewOf,
} from "#model/index.js";
import { familyOf, IPV4, type Ip, type Prefix } from "#model/ip/index.js";
import { preferredDefaultRoute, startFlannel } from "#simulate/dataplane/index.js";
import { hasLeaseSteps } from "#simulate/live/index.js";
import { overlayIssue } from "./overlay-issues.js";
import type { PodLease } from "./pod-leases.js";

/** A member as flannel sees it at its start. */
export interface StartedNode extends PodLease {
  /** The link and address by which the other nodes reach it. */
  readonly link: LinkName;
  readonly address: Ip;
  readonly mtu: number;
  readonly source: Source;
}

/** What is known of a cluster's hosts. */
export interface OverlayMembers {
  readonly cluster: Cluster;
  readonly hosts: ReadonlyMap<HostId, Host>;
  readonly configurations: ReadonlyMap<HostId, HostConfiguration>;
}

/**
 * Finds the link and address that flannel chooses on each node: `flannel-iface`, else the link of the default route, and that link's
 * first global address; k3s, pkg/agent/flannel (LookupExtInterface). `node-ip` has no effect on this. With both
 * families, the default route of IPv4 chooses the link.
 */
export function findOverlayNodes(
  members: OverlayMembers,
  leases: readonly PodLease[],
  podCidr: Prefix,
): {
  readonly nodes: readonly StartedNode[];
  readonly issues: readonly Issue[];
  readonly leased: readonly Host[];
} {
  const nodes: StartedNode[] = [];
  const leased: Host[] = [];
  const issues: Issue[] = [];
  for (const lease of leases) {
    const whole = members.hosts.get(lease.host);
    if (whole === undefined) continue;
    const host = viewOf(whole, familyOf(podCidr.address));
    const chooser = familiesOfCluster(members.cluster).includes(IPV4) ? whole : host;
    const configuration = members.configurations.get(lease.host);
    const found = findNode(members, { host, chooser }, lease, podCidr);
    if ("node" in found) nodes.push(found.node);
    if (found.issues.some((issue) => issue.lease !== undefined))
      leased.push({ ...host, unmodelled: [...host.unmodelled, ...found.issues] });
    // Anything that a host seems to lack may be in the unreadable file.
    const isDamaged = configuration?.issues.some(mayHideSettings) === true;
    issues.push(...found.issues.filter(({ severity }) => !isDamaged || severity !== "error"));
  }
  return { nodes, issues, leased };
}

/** Whether an issue means that the host may have settings that were not read. */
export function mayHideSettings(issue: Issue): boolean {
  return (
    issue.severity === "error" || isOfUnsupportedFile(issue) || (isOwnDoubt(issue) && !hidesOnlyRoutes(issue))
  );
}

type Found =
  { readonly node: StartedNode; readonly issues: readonly Issue[] } | { readonly issues: readonly Issue[] };

function findNode(
  { cluster, configurations }: OverlayMembers,
  { host, chooser }: Readonly<Record<"host" | "chooser", Host>>,
  lease: PodLease,
  podCidr: Prefix,
): Found {
  const configuration = configurations.get(host.id);
  const k3s = configuration?.k3s ?? null;
  const source = k3s?.source ?? cluster.source;
  const isLive = (link: LinkName): boolean =>
    configuration !== undefined && hasLeaseSteps(configuration, link);
  const placeOf = (flag: string): Source => k3s?.flagSources?.[flag] ?? source;
  const { name, address, isNamed } = chooseEnd(cluster, { host, chooser }, k3s);
  // A router may advertise a prefix, whatever the files say.
  const mayBeAdvertised =
    host.isIpv6View && address === undefined && host.links.some((each) => each.name === name);
  const leased = findLeasedLink(chooser, isNamed ? name : null, isLive) ?? (mayBeAdvertised ? name : null);
  if (leased !== null) return { issues: [overlayIssue.leasedNodeLink(host.id, leased, { source, podCidr })] };
  const link = host.links.find((each) => each.name === name);
  if (link === undefined) return { issues: explainNoLink(host, configuration, placeOf("flannel-iface")) };
  if (address === undefined)
    return { issues: [overlayIssue.noNodeAddress(placeOf("flannel-iface"), host.id, link.name)] };
  const nodeIp = nodeIpIn(k3s, familyOfHost(host));
  const node = { ...lease, link: link.name, address, mtu: mtuOn(link, cluster), source };
  if (nodeIp !== null && nodeIp !== address)
    return { node, issues: [overlayIssue.nodeIpElsewhere(placeOf("node-ip"), host.id, nodeIp, address)] };
  return { node, issues: [] };
}

/** k3s can name only an interface. The flags of a pod may also name one of its addresses. */
function chooseEnd(
  { flannelPods }: Cluster,
  { host, chooser }: Readonly<Record<"host" | "chooser", Host>>,
  k3s: K3sConfiguration | null,
): { readonly name: LinkName | null; readonly address: Ip | undefined; readonly isNamed: boolean } {
  const flags = flannelPods?.nodes.get(host.id)?.flags ?? flagsOfK3s(k3s);
  const end = startFlannel(chooser, flags);
  const name = end?.link ?? k3s?.flannelLink ?? null;
  const address = (flannelPods && end?.address) ?? flannelAddress(host, name)?.ip;
  return { name, address, isNamed: Object.keys(flags).length > 0 };
}

/** `flannel-next-start` reports a stated MTU that is too large. */
function mtuOn({ mtu }: Link, { backend, flannelPods }: Cluster): number {
  return backend === "vxlan" ? Math.min(mtu, flannelPods?.mtu ?? mtu) : mtu;
}

/** `flannel-link-ambiguous` reports a named link that does not exist; the default route is irrelevant then. */
function explainNoLink(
  host: Host,
  configuration: HostConfiguration | undefined,
  source: Source,
): readonly Issue[] {
  const named = configuration?.k3s?.flannelLink ?? null;
  if (named === null) return [overlayIssue.noNodeLink(source, host.id)];
  return isMadeByVpn(host, named, configuration?.tunnels)
    ? [overlayIssue.vpnNodeLink(source, host.id, named)]
    : [];
}

/** The first global address of the link that a node chooses, or null. */
export function nodeAddress(host: Host, k3s: K3sConfiguration | null): Ip | null {
  if (findLeasedLink(host, k3s?.flannelLink ?? null) !== null) return null;
  const name = k3s?.flannelLink ?? defaultLink(host);
  return (
    host.addresses.find(
      ({ link, scope, ip }) => link === name && scope === "global" && !findElected(host, ip),
    )?.ip ?? null
  );
}

/** The link that flannel chooses or may choose, if its address, or the route that selects it, comes from an unknown lease. */
function findLeasedLink(
  host: Host,
  named: LinkName | null,
  isLive: (link: LinkName) => boolean = () => true,
): LinkName | null {
  const metric = preferredDefaultRoute(host)?.metric ?? Number.POSITIVE_INFINITY;
  const found = leasesOf(host).find(({ link, routes }) =>
    named === null
      ? routes.some((route) => isLeasedDefault(route) && route.metric <= metric)
      : link === named,
  );
  if (found === undefined) return null;
  const isTaken = (named ?? defaultLink(host)) === found.link || isLive(found.link);
  return isTaken && host.addresses.some(({ link }) => link === found.link) ? null : found.link;
}

function defaultLink(host: Host): LinkName | null {
  return preferredDefaultRoute(host)?.link ?? null;
}
