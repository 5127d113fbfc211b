import type { RunProgram } from "#apply/engine/index.js";
import { groupBy, type HostId } from "#model/index.js";
import { familyOf, formatIp } from "#model/ip/index.js";
import { findNodes, pairNodes } from "#model/nodes/index.js";
import { hostsOfQuorum, type Quorum } from "#model/quorum/index.js";
import { changesIpv6, clustersOf, type GuardedStep, guardedStepsOf, invariantsOf } from "#plan/file/index.js";
import { readInvariants } from "#plan/review/index.js";
import { isWiringHost } from "#plan/search/index.js";
import { findFarAddresses } from "#simulate/boot/index.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { type Endpoint, followEndpoints } from "./endpoints.js";
import { type GateScene, withPort } from "./list-tests.js";
import type { FleetSurvey } from "./survey.js";

/** The fleet of a run before its first guarded step. */
export function buildScene(
  ready: Pick<ReadyPlan, "plan" | "states">,
  { hosts, movingAddresses, policy }: RunProgram,
  survey: FleetSurvey,
): GateScene {
  const { plan, states } = ready;
  const state = states.at(-1) ?? states[0];
  const steps = joinByHost(guardedStepsOf(plan));
  const far = [...findFarAddresses([...state.hosts.values()], state.segments)].map(formatIp);
  const skipped = new Set([...far, ...movingAddresses]);
  const isProbed = ({ address }: Endpoint): boolean => !skipped.has(address);
  const endpoints = [...state.hosts.keys()]
    .filter((id) => !isWiringHost(id))
    .map((id) => {
      const { waiting, changed } = followEndpoints(ready, id, { live: survey.get(id), step: steps.get(id) });
      return [id, { waiting: waiting.filter(isProbed), changed: changed.filter(isProbed) }] as const;
    });
  const now = new Map([...states[0].hosts].map(([id, host]) => [id, { ...host, ...survey.get(id)?.state }]));
  const removed = [...steps.values()].flatMap(({ addresses }) => addresses?.removed ?? []);
  const movesIpv6 =
    changesIpv6({ plan, ends: { before: states[0], after: state } }) ||
    removed.some((cidr) => cidr.includes(":"));
  const invariants = invariantsOf(plan);
  const nodes = findNodes(now, clustersOf(plan));
  const pairs = pairNodes([...nodes.values()], policy.allPairs);
  return {
    state,
    survey,
    nodes,
    partners: indexBySender(pairs.map(([from, to]) => [from.host.id, to.host.id])),
    quorumPorts: indexBySender((plan.quorums ?? []).flatMap((quorum) => listQuorumPorts(quorum, hosts))),
    endpoints: new Map(endpoints),
    virtualAddresses: followVips(movingAddresses, [...steps.values()]),
    named: invariants.flatMap(({ to }) =>
      to.kind === "prefix" && to.prefix.length === familyOf(to.prefix.address).bits
        ? formatIp(to.prefix.address)
        : [],
    ),
    movesIpv6,
    findStated: readInvariants(invariants, state),
    dnsGap: new Set(plan.gaps?.flatMap(({ cause, hosts }) => (cause === "dns-server-moves" ? hosts : []))),
    done: new Map(),
  };
}

/** What a step intends, such as new addresses, also holds in its host's later passes. */
export function joinByHost(steps: readonly GuardedStep[]): ReadonlyMap<string, GuardedStep> {
  const joined = new Map<string, GuardedStep>();
  for (const step of steps) joined.set(step.host, { ...joined.get(step.host), ...step });
  return joined;
}

type Sent<Target> = readonly [from: HostId, to: Target];

function indexBySender<Target>(all: readonly Sent<Target>[]): ReadonlyMap<HostId, readonly Target[]> {
  return new Map([...groupBy(all, ([from]) => from)].map(([from, own]) => [from, own.map(([, to]) => to)]));
}

/** Ceph takes longer than a gate to notice a closed port. Each is tried from the next member. Daemons that move listen elsewhere. */
function listQuorumPorts(quorum: Quorum, hosts: readonly HostId[]): readonly Sent<string>[] {
  const members = hostsOfQuorum(quorum).filter((host) => hosts.includes(host));
  return (quorum.movesIn === undefined ? quorum.links : []).flatMap(({ ends, ports }) =>
    ends.flatMap(({ host, ip }) => {
      const from = (host && members[members.indexOf(host) + 1]) ?? members[0];
      if (from === undefined || ip === null) return [];
      const connected = ports.filter(({ protocol }) => protocol === "tcp");
      return connected.map(({ number }) => [from, withPort(formatIp(ip), number)] as const);
    }),
  );
}

function followVips(
  addresses: readonly string[],
  steps: readonly GuardedStep[],
): GateScene["virtualAddresses"] {
  const moved = steps.flatMap(({ movedVip }) => movedVip ?? []);
  return addresses
    .filter((address) => !moved.some(({ from }) => from === address))
    .map((address) => [address, moved.find(({ to }) => to === address)?.from ?? address]);
}
