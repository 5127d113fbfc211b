import { type ElectedAddress, grouped, hostId, isNetworkTool } from "#model/index.js";
import { formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { few, fewHosts } from "#model/text/index.js";
import {
  buildRunStep,
  type FoundGap,
  type GapCause,
  type GuardedGap,
  type GuardedStep,
  NO_HOLDER,
  storeCluster,
} from "#plan/file/index.js";
import { listDisturbed } from "#plan/steps/index.js";
import { type HolderLoss, listHolderLosses } from "#plan/story/index.js";
import { listMoves } from "./moves.js";
import type { PlannedSteps } from "./planned-steps.js";

/** Why elected addresses stop answering, and for how long with their programs' default timers. */
interface Cause {
  readonly cause: GapCause;
  readonly seconds: number | null;
  readonly explain: (hosts: string) => string;
}

/** kube-vip adds a missing address again within 3 s (pkg/arp/arp.go). keepalived's election takes three advertisements and a skew. */
const REMOVED: Cause = {
  cause: "virtual-address-removed",
  seconds: 4,
  explain: (hosts) =>
    `A virtual address that gets ahead of the host's own on ${hosts} is removed, and its program adds it again.`,
};

/** Beside the program's 4 s, the daemon takes a moment to set the interface up. */
const RELOADED: Cause = {
  cause: "holder-reloads",
  seconds: 6,
  explain: (hosts) =>
    `Reloading the network on ${hosts} may remove a virtual address, and its program adds it again.`,
};

/**
 * The other hosts look at kube-vip's Lease every 2 to 4.4 s (client-go, leaderelection.go). Unless it is released, they wait for 15 s from
 * the look at which they saw its last renewal.
 */
const OF_OUTCOME: Readonly<Record<HolderLoss["outcome"], Cause>> = {
  "handed-over": {
    cause: "holder-hands-over",
    seconds: 6,
    explain: (hosts) => `kube-vip on ${hosts} is stopped for the step, and another server takes over.`,
  },
  expires: {
    cause: "holder-restarts",
    seconds: 25,
    explain: (hosts) =>
      `If kube-vip on ${hosts} is the holder when it loses its API server or interface, the failover waits for its Lease to expire.`,
  },
  "no-heir": {
    cause: NO_HOLDER,
    seconds: null,
    explain: (hosts) => `kube-vip needs the API, and no other host can take over from ${hosts}.`,
  },
};

const RETIRED: Cause = {
  ...OF_OUTCOME["handed-over"],
  explain: (hosts) =>
    `kube-vip on ${hosts} restarts without the old virtual IP, and hands over its Services.`,
};

/** The kubelet starts a changed static pod 10 to 15 s after it has stopped the old one. */
const RETIRED_ALONE: Cause = {
  ...OF_OUTCOME.expires,
  explain: (hosts) =>
    `kube-vip on ${hosts} restarts without the old virtual IP, and no other host can take over its Services.`,
};

type Hit = Pick<HolderLoss, "host" | "addresses">;

/** The gaps of elected addresses in proved phases. One that was handed over is no longer there to be removed. */
export function findHolderGaps(steps: PlannedSteps): readonly FoundGap[] {
  const { before, changes, phases, strategy, guarded = [] } = steps;
  if (![...before.hosts.values()].some(({ elected }) => elected !== undefined)) return [];
  const known = new Map(changes.map((change) => [change.host, change]));
  const plan = { strategy, clusters: steps.clusters.map(storeCluster), ends: { before } };
  const moves = listMoves(steps);
  return phases.flatMap((phase, index) => {
    const own = phase.steps.map((step) => buildRunStep(step, known.get(step.host)));
    const losses = listHolderLosses(plan, { steps: own, guarded: [], isTrial: phase.isTrial === true });
    const removed = (moves[index] ?? []).map(({ host, first, operations }) => {
      const handed = losses.find((each) => each.host === host && each.outcome === "handed-over");
      const disturbed = operations.flatMap((operation) => listDisturbed(first, operation));
      return { host, addresses: disturbed.flatMap(({ ip }) => (handed?.addresses.includes(ip) ? [] : ip)) };
    });
    const gaps = [...describe(REMOVED, removed), ...describeLosses(losses, guarded)];
    return gaps.map((gap) => ({ ...gap, phase: index + 1 }));
  });
}

/** The gaps of elected addresses in a guarded step. Servers take such steps one at a time. */
export function findGuardedHolderGaps(
  step: GuardedStep,
  { before, clusters }: Pick<PlannedSteps, "before" | "clusters">,
): readonly GuardedGap[] {
  const host = before.hosts.get(hostId(step.host));
  if (host?.elected === undefined) return [];
  const plan = { strategy: "live" as const, clusters: clusters.map(storeCluster), ends: { before } };
  const losses = listHolderLosses(plan, { steps: [], guarded: [step], isTrial: false });
  const isReloaded = step.activations.some(({ tool }) => isNetworkTool(tool));
  const isRetired = step.activations.some(({ variant }) => variant === "kube-vip-retire");
  const ofServices = host.elected.filter(
    ({ ip, program }) => program === "kube-vip" && formatIp(ip) !== step.movedVip?.from,
  );
  const isAlone = ofServices.some((each) => each.isAlone);
  const hit = (elected: readonly ElectedAddress[]): readonly Hit[] => [
    { host: host.id, addresses: elected.map(({ ip }) => ip) },
  ];
  const gaps = [
    ...describe(RELOADED, hit(isReloaded ? host.elected : [])),
    ...describe(isAlone ? RETIRED_ALONE : RETIRED, hit(isRetired ? ofServices : [])),
    ...describeLosses(losses, []),
  ];
  return gaps.map((gap) => ({ ...gap, ...(step.pass && { pass: step.pass }) }));
}

/** The copy of kube-vip that holds a new virtual IP shares the fate of the original. */
function describeLosses(
  losses: readonly HolderLoss[],
  guarded: readonly GuardedStep[],
): readonly Omit<FoundGap, "phase">[] {
  const moved = guarded.flatMap(({ movedVip }) => movedVip ?? []);
  const withCopy = (ip: Ip): readonly Ip[] => [
    ip,
    ...moved.flatMap(({ from, to }) => (from === formatIp(ip) ? (parseIp(to) ?? []) : [])),
  ];
  return grouped(losses, ({ outcome }) => outcome).flatMap((same) =>
    describe(
      OF_OUTCOME[same[0].outcome],
      same.map(({ host, addresses }) => ({ host, addresses: addresses.flatMap(withCopy) })),
    ),
  );
}

function describe(
  { cause, seconds, explain }: Cause,
  all: readonly Hit[],
): readonly Omit<FoundGap, "phase">[] {
  const hits = all.filter(({ addresses }) => addresses.length > 0);
  if (hits.length === 0) return [];
  const hosts = hits.map(({ host }) => host);
  const addresses = [...new Set(hits.flatMap((hit) => hit.addresses))].map(formatIp);
  const length = seconds === null ? "until an API server is back" : `for up to ${seconds} s`;
  const message = `${few(addresses)} may not answer ${length}, also in a rollback. ${explain(fewHosts(hosts))}`;
  return [{ kind: "interruption", cause, hosts, addresses, seconds, message }];
}
