import { DISTRIBUTIONS, type HostId } from "#model/index.js";
import { type FoundCluster, hostsOf } from "./find-clusters.js";
import type { FoundHost } from "./found.js";

/** A host that has k3s or RKE2 files but is not in any discovered cluster. */
export interface MissedNode {
  readonly id: HostId;
  /** A description of the problem and what to do about it. */
  readonly text: string;
}

/** Finds the missed nodes. A server that is still starting lists no nodes, and an agent never does. */
export function findMissedNodes(
  hosts: readonly FoundHost[],
  clusters: readonly FoundCluster[],
): readonly MissedNode[] {
  const members = new Set(clusters.flatMap(hostsOf));
  return hosts.flatMap(({ id, survey }) => {
    const paths = [...survey.files.keys(), ...survey.unread];
    const product = PRODUCTS.find(([, pattern]) => paths.some((path) => pattern.test(path)))?.[0];
    return product === undefined || members.has(id) ? [] : [{ id, text: say.noNodes(product) }];
  });
}

const PRODUCTS: readonly (readonly [string, RegExp])[] = [
  ["RKE2", new RegExp(`^${DISTRIBUTIONS.rke2.configDir}/`)],
  ["k3s", new RegExp(`^(?:${DISTRIBUTIONS.k3s.configDir}/|/etc/systemd/system/k3s)`)],
];

const say = {
  noNodes: (product: string): string =>
    `${product} is installed but listed no nodes. Run \`pointsman init\` again when it has started, or pass a running server.`,
} as const;
