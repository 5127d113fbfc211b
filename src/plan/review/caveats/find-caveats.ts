import { type Finding, isOfUnknownRule } from "#checks/index.js";
import {
  DISTRIBUTIONS,
  grouped,
  type HostId,
  isIpv6Read,
  isOwnDoubt,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import { formatIp, IPV6 } from "#model/ip/index.js";
import { hostList } from "#model/text/index.js";
import {
  type Caveat,
  clustersOf,
  type GuardedStep,
  invariantsOf,
  listAccepted,
  type PlanFile,
} from "#plan/file/index.js";
import {
  describeBackProblem,
  evaluateRollback,
  findTriedHosts,
  markAccepted,
  type PlanIntent,
  type PlanOutcome,
  podLifeUnder,
  rateMeasured,
} from "#plan/planner/index.js";
import type { HostChange } from "#plan/search/index.js";
import { actionsOf, describeSwitchPorts, instructionOf, listUntestedPorts } from "#plan/steps/index.js";
import { type Network, nodeAddressOf, nodeFamiliesOf, type OpenedChange } from "#simulate/boot/index.js";
import { listMoves } from "../gaps/moves.js";
import { findAdvertisedCaveats, findEndedAutoconfiguration } from "./advertised.js";
import { findBoundCnis } from "./bound-cnis.js";
import { findBusyboxHosts } from "./busybox-hosts.js";
import { findFreedFlows } from "./freed-flows.js";
import { findSettingCaveats } from "./k3s-settings.js";
import { findLastingConnections } from "./lasting-connections.js";
import { caveat } from "./messages.js";
import { findMtuCaveats } from "./mtus.js";
import { nameNodeProgram } from "./node-programs.js";
import { findOutsideCaveats } from "./outside.js";
import { findPodNetworkWork } from "./pod-network-needs.js";
import { findPodNetworkCaveats } from "./pod-networks.js";
import { findRestarted, findRestartStepCaveats } from "./restarts.js";
import { findDownCaveats } from "./servers-down.js";
import { findSourceCaveats } from "./source-order.js";
import { findUnmodelledCaveats } from "./unmodelled.js";
import { findIpv6Caveats } from "./unproved-ipv6.js";
import { findUnusedRoutes } from "./unused-routes.js";

/** Differences between two networks that no step covers: other distributions, restarts, settings, and anything unmodelled. */
export function compareEnds(
  change: OpenedChange & { readonly guardedSteps?: readonly GuardedStep[] },
  outcome: PlanOutcome,
): readonly Caveat[] {
  const { before, after } = change;
  const restarted = findRestarted(outcome.kind === "proved" ? outcome.change.changes : []);
  return [
    ...findPodNetworkCaveats(before, after),
    ...findPodNetworkWork(change, outcome, restarted),
    ...findFilterCaveats(before),
    ...findRestartCaveats(before, after, restarted),
    ...findSettingCaveats(before, after, restarted),
    ...findBackendCaveats(after),
    ...findOutsideCaveats(before, after),
    ...findOutsideCaveats(inIpv6(before), inIpv6(after)),
    ...findUnusedRoutes(before, after),
    ...(outcome.kind === "proved" ? findEndedAutoconfiguration(before, after) : []),
    ...(outcome.kind === "proved" ? findMtuCaveats(before, after) : []),
    ...(outcome.kind === "proved" ? findBoundCnis(before, after, restarted) : []),
    ...findUnmodelledCaveats(before, after, change.guardedSteps),
  ];
}

function inIpv6(network: Network): Network {
  const having = [...network.snapshot.hosts].filter(([, { ipv6 }]) => ipv6 !== undefined);
  return { ...network, snapshot: snapshotIn({ ...network.snapshot, hosts: new Map(having) }, IPV6) };
}

function findFilterCaveats({ snapshot }: Pick<Network, "snapshot">): readonly Caveat[] {
  const hosts = [...snapshot.hosts.values()].flatMap((host) => {
    const usesIpv6 = isIpv6Read(host) && host.ipv6?.addresses.some(({ scope }) => scope === "global");
    return host.filter || (usesIpv6 && host.ipv6?.filter) ? host.id : [];
  });
  return hosts.length === 0 ? [] : [caveat.packetFilter(hosts)];
}

/** Rules that were read but still leave flows undecided; `findings` are those of the target. */
export function findUnknownRules(findings: readonly Finding[]): readonly Caveat[] {
  const found = findings.filter(isOfUnknownRule);
  const hosts = [...new Set(found.flatMap(({ host }) => host ?? []))];
  return found.slice(0, 1).map(({ message }) => caveat.unknownRules(hosts, message));
}

/** Caveats from a plan's steps: flows that invariants exempt, and manual steps. */
export function findStepCaveats(
  outcome: Extract<PlanOutcome, { readonly kind: "proved" }>,
  given: PlanIntent,
): readonly Caveat[] {
  const { changes, before } = outcome.change;
  const byHand = listMoves({ changes, phases: outcome.phases })
    .flat()
    .flatMap(({ first, operations }) => actionsOf(first, operations))
    .filter(({ kind }) => kind === "manual");
  const [first] = byHand;
  const tried = changes.length === 0 ? [] : findTriedHosts(before);
  return [
    ...findBusyboxHosts(changes).map(({ host, command }) => caveat.busybox(host, command)),
    ...findPartlyRead(before),
    ...(tried.length === 0 ? [] : [caveat.leases(tried)]),
    ...findDownCaveats({ ...outcome.change, clusters: given.clusters, strategy: outcome.strategy }),
    ...findRestartStepCaveats(changes, outcome.strategy),
    ...findIpv6Caveats(outcome.change, outcome.phases),
    ...findAdvertisedCaveats(changes),
    ...findSourceCaveats(outcome.change.changes),
    ...findLastingConnections(changes),
    ...findFreedFlows(outcome, given),
    ...(outcome.switchSteps ?? []).flatMap((step) => {
      const ports = listUntestedPorts(step);
      return ports.length === 0
        ? []
        : caveat.untestedPorts(describeSwitchPorts({ ...step, ports }, 3), step.vlan);
    }),
    ...(first === undefined ? [] : [caveat.byHand(byHand.length, instructionOf(first))]),
  ];
}

/**
 * Derives the caveats from a plan file's start and replayed steps, ignoring those that it lists. Excludes rollback caveats, which need
 * a proof.
 */
export function findReplayedCaveats(
  plan: PlanFile,
  change: { readonly before: Snapshot; readonly changes: readonly HostChange[] },
): readonly Caveat[] {
  const [clusters, strategy] = [clustersOf(plan), plan.strategy ?? "live"];
  return [
    ...findPartlyRead(change.before),
    ...findFilterCaveats({ snapshot: change.before }),
    ...findDownCaveats({ ...change, clusters, strategy }),
    ...findRestartStepCaveats(change.changes, strategy),
    ...findIpv6Caveats(change, plan.phases),
    ...findAdvertisedCaveats(change.changes),
    ...findSourceCaveats(change.changes),
    ...findFreedFlows(
      { change, phases: plan.phases },
      { clusters, invariants: markAccepted(invariantsOf(plan), listAccepted(plan)) },
    ),
  ];
}

function findPartlyRead({ hosts }: Snapshot): readonly Caveat[] {
  const unsure = [...hosts.values()].flatMap(({ id, unmodelled }) => (unmodelled.some(isOwnDoubt) ? id : []));
  return unsure.length === 0 ? [] : [caveat.partlyRead(unsure)];
}

/** What a rollback of these phases would break. Phases with the same kind of problem share a caveat. */
export function findRollbackCaveats(
  { change, phases, strategy }: Extract<PlanOutcome, { readonly kind: "proved" }>,
  intent: PlanIntent,
): readonly Caveat[] {
  const rated = rateMeasured({ ...change, ...intent, pods: podLifeUnder([strategy]) });
  const problems = evaluateRollback({ ...change, ...intent, phases, strategy, rated });
  const alike = grouped(
    problems,
    ({ kind, isBrief, witness }) => `${kind} ${isBrief} ${witness?.verdict} ${witness?.flow.size}`,
  );
  return alike.map(([first, ...later]) => {
    const others = `${later.length === 1 ? "phase" : "phases"} ${hostList(later.map(({ phase }) => String(phase + 1)))}`;
    return caveat.wayBack(
      `${describeBackProblem(first)}${later.length === 0 ? "" : ` Likewise for ${others}.`}`,
    );
  });
}

/** What a node-by-node change of the flannel backend relies on, and what it leaves behind. */
function findBackendCaveats({ fleet, snapshot }: Network): readonly Caveat[] {
  return (fleet?.clusters ?? []).flatMap(({ name, servers: [first] }) => {
    const { settings, flannelPod } = (first && snapshot.hosts.get(first.host)?.owners) ?? {};
    if (settings?.kind !== "backend") return [];
    return [
      caveat.mixedBackends(name, flannelPod?.configMap),
      settings.backend === "vxlan" ? caveat.largerPods() : caveat.leftTunnel(),
    ];
  });
}

/**
 * Members that get a new node address but that no step restarts. The network can serve both addresses, but k3s must restart to use the
 * new one.
 */
function findRestartCaveats(
  before: Network,
  after: Network,
  restarted: ReadonlySet<HostId>,
): readonly Caveat[] {
  return (
    (after.fleet ?? before.fleet)?.clusters.flatMap(({ name, distribution, servers, agents }) => {
      if (distribution === "other") return [];
      const moves = [...servers, ...agents]
        .flatMap(({ host }) => nodeFamiliesOf(before, host).map((family) => ({ host, family })))
        .flatMap(({ host, family }) => {
          const [old, young] = [nodeAddressOf(before, host, family), nodeAddressOf(after, host, family)];
          if (restarted.has(host) || old === young || old === null || young === null) return [];
          return [`\`${host}\` (\`${formatIp(old)}\` to \`${formatIp(young)}\`)`];
        });
      return moves.length === 0
        ? []
        : [caveat.restart(name, moves, nameNodeProgram(DISTRIBUTIONS[distribution]))];
    }) ?? []
  );
}
