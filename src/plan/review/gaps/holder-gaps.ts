import { type ElectedAddress, hostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { few, fewHosts } from "#model/text/index.js";
import { buildRunStep, type Gap, storeCluster } from "#plan/file/index.js";
import { listDisturbed } from "#plan/steps/index.js";
import { listRestarts } from "#plan/story/index.js";
import { listMoves } from "./moves.js";
import type { PlannedSteps } from "./planned-steps.js";

/** Why elected addresses stop answering, and for how long with their programs' default timers. */
interface Cause {
  readonly cause: string;
  readonly seconds: number;
  readonly explain: (hosts: string) => string;
}

/** kube-vip adds a missing address again within 3 s (pkg/arp/arp.go). keepalived's election takes three advertisements and a skew. */
const REMOVED: Cause = {
  cause: "virtual-address-removed",
  seconds: 4,
  explain: (hosts) =>
    `A virtual address that gets ahead of the host's own on ${hosts} is removed, and its program adds it again.`,
};

/** kube-vip's Lease lasts 15 s, and the other hosts try for it every 2 to 4.4 s (client-go, leaderelection.go). */
const RESTARTED: Cause = {
  cause: "holder-restarts",
  seconds: 20,
  explain: (hosts) =>
    `If kube-vip on ${hosts} is the holder when its API server restarts, the failover waits for its Lease to expire.`,
};

/** An elected address is removed where it gets ahead of a host's own. */
export function findReorderGaps(steps: PlannedSteps): readonly Gap[] {
  return listMoves(steps).flatMap((moves, index) => {
    const hit = moves.flatMap(({ host, first, operations }) =>
      operations
        .flatMap((operation) => listDisturbed(first, operation))
        .map((address) => ({ host, address })),
    );
    return describe(
      REMOVED,
      hit.map(({ host }) => host),
      hit.map(({ address }) => address),
      index + 1,
    );
  });
}

/** kube-vip renews its Leases through the API server on its own host. */
export function findFailoverGaps({ before, changes, phases, clusters }: PlannedSteps): readonly Gap[] {
  const listOfKubeVip = (host: string): readonly ElectedAddress[] =>
    before.hosts.get(hostId(host))?.elected?.filter(({ program }) => program === "kube-vip") ?? [];
  const known = new Map(changes.map((change) => [change.host, change]));
  const plan = { clusters: clusters.map(storeCluster), ends: { before } };
  return phases.flatMap((phase, index) => {
    const steps = phase.steps
      .filter(({ host }) => listOfKubeVip(host).length > 0)
      .map((step) => buildRunStep(step, known.get(step.host)));
    const hosts = listRestarts(plan, { steps, guarded: [] })
      .filter(({ kind }) => kind === "server" || kind === "static-pods")
      .map(({ host }) => host);
    return describe(RESTARTED, hosts, hosts.flatMap(listOfKubeVip), index + 1);
  });
}

function describe(
  { cause, seconds, explain }: Cause,
  holders: readonly string[],
  elected: readonly ElectedAddress[],
  phase: number,
): readonly Gap[] {
  if (elected.length === 0) return [];
  const hosts = [...new Set(holders)];
  const addresses = [...new Set(elected.map(({ ip }) => formatIp(ip)))];
  const message = `${few(addresses)} may not answer for up to ${seconds} s, also in a rollback. ${explain(fewHosts(hosts))}`;
  return [{ kind: "interruption", cause, hosts, addresses, phase, seconds, message }];
}
