import { parseIp } from "#model/ip/index.js";
import { shellQuote } from "#model/text/index.js";
import { DISTRIBUTIONS } from "../distribution.js";
import { configuredAddresses } from "../family-view.js";
import type { FlannelBackend, FlannelFlags, FlannelNode, FlannelObjects } from "../flannel-objects.js";
import type { Cluster } from "../fleet.js";
import type { Host } from "../host.js";
import type { HostId } from "../identifiers.js";
import { type K3sConfiguration, valuesOfFlag } from "../k3s-configuration.js";
import { hasOtherCni, linksInUse } from "../left-overs.js";
import { isReservedBy } from "../link-role.js";
import { groupBy } from "../maps.js";

/** flannel on one node, whichever distribution it belongs to. */
export interface NodeFlannel {
  /** k3s runs it in its own unit. Everywhere else it is a pod. */
  readonly runsIn: "unit" | "pod";
  /** null if they were not read. */
  readonly flags: FlannelFlags | null;
  /** Its Node. If that was not read, it has the host's name and no annotations. */
  readonly node: FlannelNode;
  /** Whether it routes to the pods of neighbours via their addresses, without a tunnel. */
  readonly routesDirectly: boolean;
  /** Its ConfigMap was read, and turns IPv6 on. */
  readonly enablesIpv6: boolean;
  /** The MTU that its ConfigMap sets for VXLAN; null if it takes that of its interface, or the ConfigMap was not read. */
  readonly mtu: number | null;
  /** How root calls kubectl on a server. */
  readonly kubectl: string;
  /** The arguments of kubectl that select its pod. */
  readonly pod: string;
}

/** A host of a cluster as it is now, with what its files say. */
export interface FlannelMember {
  readonly host: Host;
  readonly backend: FlannelBackend;
  readonly k3s: K3sConfiguration | null;
}

/** The members on which flannel runs. The cluster's objects count first, then the nodes' interfaces, then the fleet file. */
export function findFlannels(
  { distribution, statesFlannel }: Pick<Cluster, "distribution" | "statesFlannel">,
  members: readonly FlannelMember[],
): ReadonlyMap<HostId, NodeFlannel> {
  const { hasFlannel, kubectl } = DISTRIBUTIONS[distribution];
  const objects = members.find(({ host }) => host.flannel !== undefined)?.host.flannel;
  const daemonSet = objects?.daemonSet;
  const isInUnit = hasFlannel && daemonSet === undefined;
  const isSeen = members.some(({ host }) =>
    linksInUse(host).some(({ name }) => isReservedBy(name, "flannel")),
  );
  const isRunning = ({ host, backend }: FlannelMember): boolean =>
    !hasOtherCni(host) &&
    (isInUnit ? backend !== "none" : daemonSet !== undefined || isSeen || !!statesFlannel);
  const nodeOf = indexNodes(objects);
  // With this flag, k3s writes the annotations at each start; k3s, pkg/agent/run.go, updateAddressAnnotations.
  const isRewritten = members.some(
    ({ k3s }) => k3s && valuesOfFlag(k3s, "flannel-external-ip").includes("true"),
  );
  // An empty selector would select every pod.
  const pods = daemonSet?.selector
    ? `-n ${shellQuote(daemonSet.namespace)} -l ${shellQuote(daemonSet.selector)}`
    : `-A -l ${distribution === "rke2" ? "k8s-app=canal" : "app=flannel"}`;
  const describe = ({ host, backend, k3s }: FlannelMember): NodeFlannel => {
    const node = nodeOf(host);
    return {
      runsIn: isInUnit ? "unit" : "pod",
      flags: isInUnit ? k3s && flagsOfK3s(k3s) : (daemonSet?.flags ?? null),
      node: isInUnit ? { ...node, annotations: isRewritten ? {} : onlyOverwrites(node) } : node,
      routesDirectly: (daemonSet?.backend ?? backend) === "host-gw" || daemonSet?.routesDirectly === true,
      enablesIpv6: daemonSet?.enablesIpv6 === true,
      mtu: (daemonSet?.backend === "vxlan" && daemonSet.mtu) || null,
      kubectl,
      pod: `${pods} --field-selector ${shellQuote(`spec.nodeName=${node.name}`)}`,
    };
  };
  return new Map(members.filter(isRunning).map((member) => [member.host.id, describe(member)]));
}

/** The flags that k3s passes to its flannel. */
export function flagsOfK3s(k3s: K3sConfiguration | null): FlannelFlags {
  return k3s?.flannelLink ? { iface: [k3s.flannelLink] } : {};
}

/** The command that restarts flannel's pod on a node, for a server's root. */
export function restartFlannelPod({ kubectl, pod }: NodeFlannel): string {
  return `${kubectl} delete pod ${pod}`;
}

/** An address that several Nodes have, such as that of each guest behind VirtualBox's NAT, identifies none. The name then does. */
function indexNodes(objects: FlannelObjects | undefined): (host: Host) => FlannelNode {
  const nodes = objects?.nodes ?? [];
  const byAddress = groupBy(
    nodes.flatMap((node) => node.addresses.map((text) => ({ ip: parseIp(text), node }))),
    ({ ip }) => ip,
  );
  const byName = groupBy(nodes, ({ name }) => name.split(".")[0]);
  return (host) => {
    const own = configuredAddresses(host)
      .map(({ ip }) => byAddress.get(ip))
      .find((same) => same?.length === 1);
    const named = byName.get(host.id.split(".")[0]);
    const found = own?.[0].node ?? (named?.length === 1 ? named[0] : undefined);
    return found ?? { name: host.id, addresses: [], annotations: {} };
  };
}

/** Only flanneld's own `main` reads `node-public-ip`, and k3s does not run that. */
function onlyOverwrites({ annotations }: FlannelNode): FlannelNode["annotations"] {
  const { "node-public-ip": _, "node-public-ipv6": _6, ...overwrites } = annotations;
  return overwrites;
}
