import { addTo, type Flow, type Host, type HostId, type ServicePort, type Snapshot } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { hostsOfQuorum, type Quorum, type QuorumLink } from "#model/quorum/index.js";

/** What corosync and Ceph need of the flows of a change. */
export interface QuorumFlows {
  /** The ports that the sender must reach at that address. */
  readonly portsOf: (flow: Flow) => readonly ServicePort[];
  /** The cluster that needs this flow after the change, or null. No invariant exempts such a flow. */
  readonly neededBy: (flow: Flow) => Quorum | null;
  /** Hosts with different labels have different parts in these flows. */
  readonly labelOf: (host: HostId) => string;
  readonly ports: readonly number[];
}

interface Listener extends Pick<QuorumLink, "ports"> {
  readonly quorum: Quorum;
  readonly members: ReadonlySet<HostId>;
  readonly stays: boolean;
}

/** Indexes the links by address. A ping stands for the ports, unless `hasRules` says that a firewall could tell them apart. */
export function findQuorumFlows(
  quorums: readonly Quorum[],
  { hosts }: Snapshot,
  hasRules: boolean,
): QuorumFlows {
  const listeners = new Map<Ip | null, Listener[]>();
  const labels = new Map<HostId | null, string[]>();
  for (const [index, quorum] of quorums.entries()) {
    const { kind, links, target = links } = quorum;
    const members = new Set(hostsOfQuorum(quorum));
    const isOpen = kind === "corosync" && [...members].some((host) => opensCorosync(hosts.get(host)));
    const kept = links.filter(({ id }) => target.some((link) => link.id === id));
    for (const link of new Set([...kept, ...target])) {
      const listener = { quorum, members, ports: isOpen ? [] : link.ports, stays: target.includes(link) };
      for (const { host, ip } of link.ends) {
        addTo(listeners, ip, listener);
        const place = host && hosts.get(host)?.addresses.findIndex((address) => address.ip === ip);
        addTo(labels, host, `${index} ${link.id} ${place}`);
      }
    }
  }
  const at = ({ from, to, pod }: Flow): readonly Listener[] =>
    listeners.get(to)?.filter(({ members }) => pod === undefined && members.has(from)) ?? [];
  const isOfLink = ({ port }: Flow, { ports }: Listener): boolean =>
    hasRules && ports.length > 0 ? ports.some(({ number }) => number === port?.number) : port === undefined;
  return {
    portsOf: (flow) => [
      ...new Map(at(flow).flatMap(({ ports }) => ports.map((port) => [port.number, port]))).values(),
    ],
    neededBy: (flow) => at(flow).find((each) => each.stays && isOfLink(flow, each))?.quorum ?? null,
    labelOf: (host) => labels.get(host)?.join() ?? "",
    ports: [...listeners.values()].flat().flatMap(({ ports }) => ports.map(({ number }) => number)),
  };
}

/** The firewall of Proxmox VE follows corosync.conf by itself. */
function opensCorosync(host: Host | undefined): boolean {
  return (
    host?.firewall?.tables.some(
      ({ name, chain }) => name === "proxmox-firewall" || chain("PVEFW-HOST-IN") !== null,
    ) === true
  );
}
