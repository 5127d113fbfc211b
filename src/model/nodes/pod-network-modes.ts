import { familyOf, type Prefix, prefix } from "#model/ip/index.js";
import {
  POD_NETWORKS,
  type PodNetworkFacts,
  type PodNetworkMode,
  type PodNetworkPort,
  type Software,
} from "#model/software/index.js";
import { podLengthsOf } from "../cluster-families.js";
import type { Host } from "../host.js";
import { linksInUse } from "../left-overs.js";
import { detectPodNetworks } from "../link-role.js";
import { memoized } from "../memoized.js";
import type { PodNetworkSetup } from "../pod-network-setup.js";

/** How a node's pod network runs, by its settings or else by the node's interfaces. */
export const setupOf = memoized(
  (host: Host): PodNetworkSetup | undefined => host.podNetwork ?? findShownSetup([host]) ?? undefined,
);

/** The ports that a node's pod network needs. */
export const podNetworkPortsOn = memoized((host: Host): readonly PodNetworkPort[] => {
  const setup = setupOf(host);
  return setup === undefined ? [] : portsOfSetup(setup);
});

/** The ports of all modes in use. */
export function portsOfSetup(setup: PodNetworkSetup): readonly PodNetworkPort[] {
  return modesOf(setup).flatMap(({ name, ports = [] }) =>
    ports.map((port, index) =>
      index === 0 ? { ...port, number: setup.ports?.[name] ?? port.number } : port,
    ),
  );
}

/** The modes in use. */
export function modesOf(setup: PodNetworkSetup | undefined): readonly PodNetworkMode[] {
  return factsOfSetup(setup).modes?.filter(({ name }) => setup?.modes.includes(name)) ?? [];
}

/** What its record says. */
export function factsOfSetup(setup: PodNetworkSetup | undefined): PodNetworkFacts {
  return recordOf(setup)?.podNetwork ?? {};
}

/** Whether a host's firewall was read with the sets of its pod network, which that program keeps up to date. */
export function hasOwnFilter(host: Host): boolean {
  const patterns = recordOf(setupOf(host))?.firewall?.sets ?? [];
  const names = [...(host.firewall?.ipsets?.keys() ?? [])];
  return patterns.some((pattern) => names.some((name) => new RegExp(`^${pattern}`).test(name)));
}

/** What so many nodes use of a pool that is handed out from its start: a pod network of the usual size, if that has room for them. */
export function usedPartOf(pool: Prefix, nodes: number): Prefix {
  const { network, slice } = podLengthsOf(familyOf(pool.address));
  return pool.length < network && nodes <= 2 ** (slice - network) ? prefix(pool.address, network) : pool;
}

function recordOf(setup: PodNetworkSetup | undefined): Software | undefined {
  return POD_NETWORKS.find(({ name }) => name === setup?.name);
}

/**
 * One setup for a cluster from what its settings state and what its nodes show; null if that is none, or ambiguous. Settings of a
 * program that the nodes do not run are leftovers. `areCollected`: they are the cluster's own, and so outrank its interfaces.
 */
export function chooseSetup(
  stated: readonly PodNetworkSetup[],
  nodes: readonly Host[],
  areCollected: boolean,
): PodNetworkSetup | null {
  const running = detectPodNetworks(nodes.flatMap((host) => linksInUse(host))).map(({ name }) => `${name}`);
  const parts = stated.flatMap((setup) => factsOfSetup(setup).madeOf ?? []);
  const shown = findShownSetup(nodes);
  const fitting = stated.filter((setup) => {
    const names = factsOfSetup(setup).madeOf ?? [setup.name];
    const seen = names.filter((name) => running.includes(name));
    // A part may have no interface, but then no other part carries the packets by itself.
    return running.length === 0 || seen.length === names.length || (seen.length > 0 && shown === null);
  });
  const [only, second] = fitting.length > 1 ? fitting.filter(({ name }) => !parts.includes(name)) : fitting;
  if (only === undefined || second !== undefined) return shown;
  // The port of flannel's tunnel is not collected.
  const isWhole = areCollected && !only.isPartlyRead && factsOfSetup(only).madeOf === undefined;
  return running.length === 0 || isWhole ? only : withShownTunnels(only, nodes);
}

/** Manifests may be behind or ahead of the cluster. */
function withShownTunnels(setup: PodNetworkSetup, nodes: readonly Host[]): PodNetworkSetup {
  const shown = findShown(recordOf(setup), nodes);
  const modes = (factsOfSetup(setup).modes ?? []).filter(({ name, overhead, shownBy }) =>
    overhead !== undefined && shownBy !== undefined ? shown.modes.includes(name) : setup.modes.includes(name),
  );
  return { ...setup, modes: modes.map(({ name }) => name), ports: { ...setup.ports, ...shown.ports } };
}

/** If one pod network runs on top of another, the one with the tunnel counts. */
function findShownSetup(nodes: readonly Host[]): PodNetworkSetup | null {
  const all = detectPodNetworks(nodes.flatMap((host) => linksInUse(host)))
    .map((record) => findShown(record, nodes))
    .filter(({ modes }) => modes.length > 0);
  return all.find((setup) => modesOf(setup).some(({ overhead }) => overhead !== undefined)) ?? all[0] ?? null;
}

function findShown(record: Software | undefined, nodes: readonly Host[]): PodNetworkSetup {
  // Such an interface exists whether or not the pod network uses it.
  const isIdle = (host: Host, name: string): boolean =>
    record?.alsoOutsideClusters?.test(name) === true && !host.addresses.some(({ link }) => link === name);
  const links = nodes.flatMap((host) => linksInUse(host).filter(({ name }) => !isIdle(host, name)));
  const shown = (record?.podNetwork?.modes ?? []).flatMap(({ name, shownBy, shownByRoutes }) => {
    const type = links.find((link) => shownBy?.test(link.name))?.type;
    const isRouted = nodes.some(({ routes }) => routes.some(({ protocol }) => protocol === shownByRoutes));
    return type !== undefined || isRouted ? [{ name, port: type?.kind === "vxlan" ? type.port : null }] : [];
  });
  return {
    name: record?.name ?? "",
    origin: "the nodes' interfaces",
    modes: shown.map(({ name }) => name),
    isPartlyRead: true,
    ports: Object.fromEntries(shown.flatMap(({ name, port }) => (port === null ? [] : [[name, port]]))),
  };
}
