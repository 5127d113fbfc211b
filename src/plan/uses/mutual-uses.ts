import { type Host, type HostId, isDevice, networkOf, viewOf } from "#model/index.js";
import { FAMILIES, formatPrefix } from "#model/ip/index.js";
import { SSH_PORT } from "#model/nodes/index.js";
import { hostsOfQuorum, type Quorum } from "#model/quorum/index.js";
import { findQuorumFlows, type NetworkEnds, ownAddresses, type PlanIntent } from "#plan/planner/index.js";
import type { MutualUse, Use } from "./use.js";

/** Whether a use, or one flow of it, is what hosts need of each other. */
export function isMutual({ evidence: { kind } }: Use): boolean {
  return kind === "ping" || kind === "login" || kind === "quorum";
}

/**
 * SSH to each host: the operator's, or else that of any other host. The proof has the operator's only under the present rules, and the
 * others' not at all.
 */
export function listLogins({ before, after }: NetworkEnds, intent: PlanIntent): readonly MutualUse[] {
  const hosts = [...before.snapshot.hosts.values()].filter((host) => !isDevice(host));
  const hasRules = [...before.snapshot.hosts.values(), ...after.snapshot.hosts.values()].some(
    ({ firewall, ipv6 }) => (firewall ?? ipv6?.firewall) !== undefined,
  );
  if (!hasRules) return [];
  const clients = intent.operator === null ? pickClients(hosts) : [intent.operator];
  return hosts.map((host) => ({
    kind: "mutual",
    host: host.id,
    clients,
    addresses: FAMILIES.flatMap((family) => ownAddresses(viewOf(host, family))).map(({ ip }) => ip),
    port: { protocol: "tcp", number: intent.sshPorts.get(host.id) ?? SSH_PORT },
    evidence: { kind: "login" },
  }));
}

/** Each is tried with every host. */
const MAX_CLIENTS = 16;

/** In a large fleet, picks the first host of every network before the second of any. */
function pickClients(hosts: readonly Host[]): readonly HostId[] {
  const counts = new Map<string, number>();
  const ranked = hosts.map((host) => {
    const networks = String(ownAddresses(host).map((address) => formatPrefix(networkOf(address))));
    counts.set(networks, (counts.get(networks) ?? 0) + 1);
    return { id: host.id, rank: counts.get(networks) ?? 0 };
  });
  return ranked
    .sort((a, b) => a.rank - b.rank)
    .slice(0, MAX_CLIENTS)
    .map(({ id }) => id);
}

/** All that hosts need of each other under rules that no proof has seen: logins, the links of corosync and Ceph, and pings. */
export function listMutualUses(ends: NetworkEnds, intent: PlanIntent): readonly MutualUse[] {
  const { hosts } = ends.before.snapshot;
  const clients = [...hosts.keys()];
  const pings = [...hosts.values()].map(
    ({ id: host, addresses, ipv6 }): MutualUse => ({
      kind: "mutual",
      host,
      clients,
      addresses: [...addresses, ...(ipv6?.addresses ?? [])]
        .filter(({ scope, origin }) => scope === "global" && origin !== "temporary")
        .map(({ ip }) => ip),
      evidence: { kind: "ping" },
    }),
  );
  const links = (intent.quorums ?? []).flatMap((quorum) => listLinks(quorum, ends));
  return [...listLogins(ends, intent), ...links, ...pings];
}

/** A link that the change removes is not needed. One that moves is followed from its old addresses. */
function listLinks(quorum: Quorum, { after }: NetworkEnds): readonly MutualUse[] {
  const { portsOf } = findQuorumFlows([quorum], after.snapshot, true);
  const { links, target = links } = quorum;
  const clients = hostsOfQuorum(quorum);
  return [...new Set([...links.filter(({ id }) => target.some((link) => link.id === id)), ...target])]
    .flatMap(({ ends }) => ends)
    .flatMap(({ host, ip }) =>
      host === null || ip === null
        ? []
        : portsOf({ from: host, to: ip }).map(
            (port): MutualUse => ({
              kind: "mutual",
              host,
              clients,
              addresses: [ip],
              port,
              evidence: { kind: "quorum" },
            }),
          ),
    );
}
