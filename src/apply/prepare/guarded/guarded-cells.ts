import type { RunProgram } from "#apply/engine/index.js";
import { type HostId, hostId, readSysctl, type Snapshot } from "#model/index.js";
import { familyOf, formatIp } from "#model/ip/index.js";
import { findNodes, isClusterLink } from "#model/nodes/index.js";
import { type Cell, readCellTarget, readNamedTarget } from "#model/probes/index.js";
import { changesIpv6, clustersOf, type GuardedStep, guardedStepsOf, invariantsOf } from "#plan/file/index.js";
import { mayStop, readInvariants } from "#plan/review/index.js";
import { isWiringHost } from "#plan/search/index.js";
import { findFarAddresses } from "#simulate/boot/index.js";
import { type CellEnds, type GateProbe, nameOfCell } from "../program/gates.js";
import { choosePeers, SMALL_FLEET } from "../program/peers.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { type Endpoint, followEndpoints } from "./endpoints.js";
import { type GuardedScene, type GuardedTest, listHostTests, listPairTests } from "./list-tests.js";
import type { FleetSurvey } from "./survey.js";

type Planned = Pick<ReadyPlan, "plan" | "states">;

/**
 * The model cannot say what a guarded phase does, so its gate expects what was measured to work before the run. The same cells join the
 * baseline, against which a rollback is measured.
 */
export function probeGuarded(ready: Planned, program: RunProgram, survey: FleetSurvey): GateProbe | null {
  if (ready.plan.guarded === undefined) return null;
  const tests = listTestsByBatch(ready, program, survey);
  const baseline = distinct(tests.flat().map(({ from, before }) => ({ from, to: before, expected: "any" })));
  const proved = ready.plan.phases.length;
  return {
    baseline,
    gates: ["start", "phase"],
    expect: ({ phase, cells }, worked) => {
      if (phase === 0) return distinct([...cells, ...baseline.filter(worked).map(delivered)]);
      if (phase <= proved) return cells;
      const predicted = new Map(proved === 0 ? [] : cells.map((cell) => [nameOfCell(cell), cell.expected]));
      return distinct(
        (tests[phase - proved - 1] ?? []).flatMap((test) => expectTest(test, worked, predicted)),
      );
    },
  };
}

/** `predicted` has what the proved phases leave, which may be more than worked before them. */
function expectTest(
  test: GuardedTest,
  worked: (cell: CellEnds) => boolean,
  predicted: ReadonlyMap<string, Cell["expected"]>,
): readonly Cell[] {
  const { from, to, before, stated } = test;
  const works = worked({ from, to: before }) || predicted.get(nameOfCell(test)) === "delivered";
  const isPing = readNamedTarget(to) === null && readCellTarget(to).probe.kind === "echo";
  if (stated === "lost" && isPing && !works) return [{ from, to, expected: "lost" }];
  return works && !mayStop(stated) ? [delivered(test)] : [];
}

function delivered({ from, to }: CellEnds): Cell {
  return { from, to, expected: "delivered" };
}

/** The last of the same cells counts. */
function distinct(cells: readonly Cell[]): readonly Cell[] {
  return [...new Map(cells.map((cell) => [nameOfCell(cell), cell])).values()];
}

/** In a large fleet a gate covers its own batch, and the next one, whose rollback is measured against it. */
function listTestsByBatch(
  ready: Planned,
  program: RunProgram,
  survey: FleetSurvey,
): readonly (readonly GuardedTest[])[] {
  const { batches = [] } = ready.plan.guarded ?? {};
  const start = buildScene(ready, program, survey);
  const peers = choosePeers(
    ready,
    program.policy,
    (host) => start.endpoints.get(host)?.changed.map(({ network }) => network) ?? [],
  );
  const isAll = program.policy.allPairs === true || peers.size <= SMALL_FLEET;
  return batches.map((_, index) => {
    const scene = {
      ...start,
      movesIpv6: start.movesIpv6 && index < batches.length - 1,
      done: joinByHost(batches.slice(0, index + 1).flat()),
    };
    const near = new Set(
      batches
        .slice(index, index + 2)
        .flat()
        .map(({ host }) => hostId(host)),
    );
    const isWhole = isAll || [...near].some((host) => carriesOthers(start.state, host));
    const isCovered = (host: HostId): boolean => isWhole || near.has(host);
    const gone = findGone(scene);
    return program.hosts.flatMap((from) => {
      const others = [...(peers.get(from) ?? [])].filter((to) => isCovered(from) || isCovered(to));
      const own = others.length === 0 ? [] : listHostTests(scene, from);
      return [
        ...others.flatMap((to) => listPairTests(scene, from, to)),
        ...own.filter(({ to }) => !gone.has(readNamedTarget(to)?.subject ?? to)),
      ];
    });
  });
}

/** Whether a host routes or bridges for others, so that a change to it can break pairs that it is no end of. */
function carriesOthers({ hosts, segments }: Snapshot, id: HostId): boolean {
  const host = hosts.get(id);
  if (host === undefined) return false;
  const cables = segments.flatMap(({ ports }) => ports.filter((port) => port.host === id));
  const isBridge = host.links.some((link) => link.type.kind === "bridge" && !isClusterLink(link));
  const isRouter = readSysctl(host.sysctls, "ip_forward") !== 0 && !host.links.some(isClusterLink);
  return isRouter || (isBridge && cables.length > 1);
}

/** What a step intends, such as new addresses, also holds in its host's later passes. */
function joinByHost(steps: readonly GuardedStep[]): ReadonlyMap<string, GuardedStep> {
  const joined = new Map<string, GuardedStep>();
  for (const step of steps) joined.set(step.host, { ...joined.get(step.host), ...step });
  return joined;
}

/** The addresses that guarded steps have removed by now. One may have been another host's gateway. */
function findGone({ done, endpoints }: GuardedScene): ReadonlySet<string> {
  return new Set(
    [...endpoints].flatMap(([host, { waiting, changed }]) =>
      done.has(host)
        ? waiting.flatMap(({ address }) => (changed.some((own) => own.address === address) ? [] : address))
        : [],
    ),
  );
}

function buildScene(ready: Planned, { movingAddresses }: RunProgram, survey: FleetSurvey): GuardedScene {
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
  const movesIpv6 = changesIpv6(plan) || removed.some((cidr) => cidr.includes(":"));
  const invariants = invariantsOf(plan);
  return {
    state,
    survey,
    nodes: findNodes(now, clustersOf(plan)),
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

function followVips(
  addresses: readonly string[],
  steps: readonly GuardedStep[],
): GuardedScene["virtualAddresses"] {
  const moved = steps.flatMap(({ movedVip }) => movedVip ?? []);
  return addresses
    .filter((address) => !moved.some(({ from }) => from === address))
    .map((address) => [address, moved.find(({ to }) => to === address)?.from ?? address]);
}
