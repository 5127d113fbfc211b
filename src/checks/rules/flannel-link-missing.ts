import {
  addTo,
  type FdbEntry,
  factsOfService,
  findLeftOvers,
  findSlices,
  type Host,
  type Issue,
  isUnread,
  type Link,
  linkName,
  linksInUse,
  type NodeFlannel,
  restartFlannelPod,
} from "#model/index.js";
import { contains, FAMILIES, formatIp, type Ip, prefix } from "#model/ip/index.js";
import { clustersOf, isFlannelVxlan, isOfNodeLink } from "../facts/cluster-view.js";
import { flannelsOf, isLive } from "../facts/flannels.js";
import { atLinkLeftDown } from "../facts/link-left-down.js";
import { hostOf } from "../facts/refusals.js";
import { fewLines } from "../findings/evidence.js";
import {
  type CheckInput,
  defineRule,
  type FindingSeverity,
  type Found,
  foundOfIssue,
} from "../findings/rule.js";

/**
 * @check An interface that flannel needs is missing, or has the wrong address. The node's pods are then cut off, even
 * if the node is Ready.
 *
 * In the config files of a k3s node, the check looks at the interface that flannel will use: `flannel-iface`, or else
 * that of the default route. It reports that:
 *
 * - The interface is missing or has no address.
 * - The interface's first address, which flannel takes, differs from `node-ip` (warning).
 * - The interface has a DHCP address next to a static or virtual one (warning). flannel 0.28 prefers the static or
 *   virtual address. A static address comes up before the lease, so flannel announces it after the next boot. This is
 *   an error if it is in another subnet, and another node is not known to reach it. With `host-gw`, the route must be
 *   direct. With VXLAN, a public address is assumed to be reachable. Firewalls are not considered.
 *
 * On a live node, the check reports that:
 *
 * - The tunnel `flannel.1` is missing, is down, has no address, or uses an address that the node no longer has.
 * - The pods' bridge `cni0` is in the wrong subnet. A missing `cni0` is only a note, because the first pod creates it.
 *
 * **Fix:** Configure an address and a default route, or set `flannel-iface`. On a live node, read the log of flannel's
 * pod, or `journalctl -u k3s -u k3s-agent`. If flannel's interface was deleted, restart that pod or k3s. If an
 * admission webhook rejects updates of the Node, remove the webhook for that restart. If `cni0` has an old subnet,
 * delete it and restart the node's pods.
 */
export const flannelLinkMissing = defineRule({
  name: "flannel-link-missing",
  harm: "breaks",
  families: FAMILIES,
  title: "A flannel interface is missing or broken",
  explanation:
    "flannel needs an address on the interface set by `flannel-iface`, or else on that of the default route. With VXLAN, each node also needs `flannel.1`, and `flannel-v6.1` for IPv6. If flannel did not finish starting, that interface is missing: the node may be Ready while its pods are cut off from other nodes.",
  check: (input) => [
    ...input.issues.filter(isOfNodeLink).map((issue) => foundOfFiles(input, issue)),
    ...checkLive(input),
  ],
});

function foundOfFiles(input: CheckInput, issue: Issue): Found {
  const host = hostOf(input, issue);
  const found = foundOfIssue(issue, issue.severity === "error" ? "error" : "warning", host);
  const link = host === null ? null : input.configurations.get(host)?.k3s?.flannelLink;
  return link ? atLinkLeftDown(input, found, link) : found;
}

function checkLive(input: CheckInput): readonly Found[] {
  // A cold boot from files has this link if flannel can create it, and reports the reason if not.
  if (!isLive(input)) return [];
  const hosts = [...input.snapshot.hosts.values()].filter(
    (host) => host.addresses.length > 0 && !isUnread(host),
  );
  const slices = findSlices(hosts);
  const tunnelled = hosts.filter((host) =>
    linksInUse(host, slices).some((link) => isFlannelVxlan(link, host)),
  );
  const ends = tunnelEnds(tunnelled);
  const members = new Set(
    clustersOf(input).flatMap((cluster) =>
      cluster.members.flatMap(({ host, backend }) => (backend === "vxlan" ? [host.id] : [])),
    ),
  );
  const isInUse = tunnelled.some((host) => members.has(host.id));
  const flannels = new Map(flannelsOf(input).map(({ host, flannel }) => [host.id, flannel]));
  return hosts.flatMap((host) => {
    const flannel = flannels.get(host.id);
    const end = host.addresses.find(({ ip }) => ends.has(ip))?.ip;
    if (end === undefined)
      return isInUse && members.has(host.id)
        ? checkNode(host, flannel, ["other nodes in the cluster have a flannel interface"])
        : [];
    const sends = ({ id }: Host): string => `\`${id}\` sends to the tunnel endpoint \`${formatIp(end)}\``;
    return checkNode(host, flannel, fewLines(ends.get(end)?.map(sends) ?? []));
  });
}

/** The nodes that send to each end of a tunnel. */
function tunnelEnds(hosts: readonly Host[]): ReadonlyMap<Ip, readonly Host[]> {
  const ends = new Map<Ip, Host[]>();
  for (const host of hosts) {
    const tunnels = new Set(
      linksInUse(host)
        .filter((link) => isFlannelVxlan(link, host))
        .map((link) => link.name),
    );
    const isOfTunnel = ({ link, remote }: FdbEntry): boolean => remote !== null && tunnels.has(link);
    for (const remote of new Set(host.fdb.filter(isOfTunnel).map((entry) => entry.remote))) {
      if (remote !== null) addTo(ends, remote, host);
    }
  }
  return ends;
}

function checkNode(
  host: Host,
  flannel: NodeFlannel | undefined,
  evidence: readonly string[],
): readonly Found[] {
  const tell = (severity: FindingSeverity, message: string): Found => ({
    severity,
    message,
    host: host.id,
    source: null,
    evidence,
    wayOut: advise(host, flannel),
  });
  const link = host.links.find((link) => isFlannelVxlan(link, host));
  if (link === undefined)
    return [
      tell(
        "error",
        `\`${host.id}\` has no flannel interface${host.isIpv6View ? " for IPv6" : ""}: its pods are cut off from other nodes.`,
      ),
    ];
  const fault = findFault(host, link) ?? findBridgeFault(host, link);
  if (fault !== null) return [tell("error", `\`${fault.link}\` on \`${host.id}\` ${fault.what}.`)];
  if (host.links.some(({ name }) => name === BRIDGE)) return [];
  return [
    tell(
      "note",
      `\`${host.id}\` has no \`${BRIDGE}\`: either no pod has run there yet, or pod networking cannot be set up.`,
    ),
  ];
}

function advise(host: Host, flannel: NodeFlannel | undefined): string {
  const causes = "Common causes are an interface that was deleted, and a webhook that rejects node updates.";
  if (flannel?.runsIn === "pod")
    return `Check why flannel is stuck: read the log of its pod on this node. ${causes} Fix the cause, then run \`${restartFlannelPod(flannel)}\` on a server.`;
  const { units, hasFlannel } = factsOfService(host.owners?.service);
  if (units !== null && !hasFlannel)
    return `Check why flannel is stuck: read the log of its pod on this node. ${causes} Fix the cause, then delete that pod.`;
  const orPod = flannel === undefined ? ", or read the flannel pod's log" : "";
  return `Check why flannel is stuck: run \`journalctl -u k3s -u k3s-agent\`${orPod}. ${causes} Fix the cause, then restart ${flannel === undefined ? "flannel" : "k3s"} on this node.`;
}

/** What a link lacks. */
interface Fault {
  readonly link: string;
  readonly what: string;
}

function findFault(host: Host, { name: link, isUp, type }: Link): Fault | null {
  if (!isUp) return { link, what: "is down: its pods are cut off from other nodes" };
  if (!host.addresses.some((address) => address.link === link && address.origin !== "kernel"))
    return { link, what: "has no address: flannel did not finish starting" };
  const local = type.kind === "vxlan" ? type.local : null;
  if (local === null || host.addresses.some(({ ip }) => ip === local)) return null;
  return { link, what: `sends from \`${formatIp(local)}\`, which the host no longer has` };
}

/** The node's pod bridge. The CNI plugin refuses new pods if its network differs from that of the tunnel endpoint. */
const BRIDGE = "cni0";

function findBridgeFault(host: Host, tunnel: Link): Fault | null {
  const own = host.addresses.filter((address) => address.link === BRIDGE && address.origin !== "kernel");
  const end = host.addresses.find(
    (address) => address.link === tunnel.name && address.origin !== "kernel",
  )?.ip;
  if (end === undefined || own.length === 0 || findLeftOvers(host).has(linkName(BRIDGE))) return null;
  if (own.some(({ ip, length }) => contains(prefix(ip, length), end))) return null;
  return {
    link: BRIDGE,
    what: `is in a different pod subnet from \`${tunnel.name}\` (\`${formatIp(end)}\`): new pods cannot get an address`,
  };
}
