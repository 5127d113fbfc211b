import { grouped } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { addressesIn } from "./legs.js";
import type { ReadCandidate } from "./read-candidate.js";

/** The members of one cluster. */
export interface GuessedCluster {
  readonly distribution: "k3s" | "rke2";
  readonly servers: readonly string[];
  readonly agents: readonly string[];
}

/** Groups the k3s nodes by the server that they join. An unknown join address leads to the first server, if there is only one. */
export function guessClusters(hosts: readonly ReadCandidate[]): readonly GuessedCluster[] {
  const nodes = hosts.filter(({ configuration }) => configuration.k3s !== null);
  const founders = nodes.filter(
    (node) => isServer(node) && (joinOf(node) === "" || node.configuration.k3s?.isClusterInit),
  );
  const leaderOf = (node: ReadCandidate): ReadCandidate | undefined =>
    founders.includes(node)
      ? node
      : ([...founders, ...nodes].find((one) => isServer(one) && answersTo(one, joinOf(node))) ??
        (founders.length === 1 ? founders[0] : undefined));
  return grouped(nodes, (node) => leaderOf(leaderOf(node) ?? node) ?? joinOf(leaderOf(node) ?? node))
    .filter((members) => members.some(isServer))
    .map((members) => ({
      distribution: members[0].entries.some(({ path }) => path.endsWith("rke2/config.yaml")) ? "rke2" : "k3s",
      servers: members.filter(isServer).map(({ name }) => name),
      agents: members.filter((one) => !isServer(one)).map(({ name }) => name),
    }));
}

/** `config.yaml` does not state the role, but only a server takes some of its keys. */
function isServer({ configuration: { k3s }, os }: ReadCandidate): boolean {
  if (k3s === null || k3s.role !== null) return k3s?.role === "server";
  return (
    os === "nixos" ||
    k3s.server === null ||
    k3s.tlsSans.length > 0 ||
    (k3s.podCidr ?? k3s.flannelBackend) !== null
  );
}

function joinOf({ configuration }: ReadCandidate): string {
  const [, six, other] = /\/\/(?:\[([^\]]+)\]|([^:/]+))/.exec(configuration.k3s?.server ?? "") ?? [];
  return six ?? other ?? "";
}

function answersTo({ name, configuration }: ReadCandidate, target: string): boolean {
  const own = [
    ...addressesIn(configuration).map(({ ip }) => formatIp(ip)),
    ...(configuration.k3s?.tlsSans ?? []),
  ];
  return own.includes(target) || target.split(".")[0] === name;
}
