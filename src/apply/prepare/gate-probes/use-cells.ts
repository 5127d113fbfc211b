import type { RunProgram } from "#apply/engine/index.js";
import { type HostId, hostId, readSysctl, type Snapshot } from "#model/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { type Cell, nameOfCell, readCellTarget, readNamedTarget } from "#model/probes/index.js";
import { mayStop } from "#plan/review/index.js";
import type { CellEnds, GateProbe } from "../program/gates.js";
import { choosePeers, SMALL_FLEET } from "../program/peers.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { buildScene, joinByHost } from "./gate-scene.js";
import { type GateScene, listHostTests, listPairTests, type UseTest } from "./list-tests.js";
import { selectForProved } from "./proved-uses.js";
import type { FleetSurvey } from "./survey.js";

type Planned = Pick<ReadyPlan, "plan" | "states">;

/**
 * What was measured to work before the run must work after each phase that can affect it. All gates draw on one list of tests: a guarded
 * phase can affect everything on its hosts, and a proved one what its proof cannot foresee. The cells also join the start gate,
 * against which a rollback is measured.
 */
export function probeUses(ready: Planned, program: RunProgram, survey: FleetSurvey): GateProbe {
  const tests = listTestsByPhase(ready, program, survey);
  const { phases, guarded } = ready.plan;
  // A rollback is measured before stopped services start again. The health checks cover those afterwards.
  const needsNoService = ({ use }: UseTest): boolean =>
    use === "gateway" || (use === "dns" && program.strategy === "live");
  const ofStart = cellsBefore([
    ...tests.slice(0, phases.length).flat().filter(needsNoService),
    ...tests.slice(phases.length).flat(),
  ]);
  return {
    baseline: cellsBefore(tests.flat()),
    gates: ["start", "phase"],
    expect: ({ phase, cells }, worked) => {
      // The first phases may open firewalls, which must leave everything as it was.
      if (phase <= (guarded?.first?.length ?? 0))
        return distinct([...cells, ...ofStart.filter(worked).map(delivered)]);
      const known = phases.length === 0 ? [] : cells;
      const predicted = new Map(known.map((cell) => [nameOfCell(cell), cell.expected]));
      const own = (tests[phase - 1] ?? []).flatMap((test) => expectTest(test, worked, predicted));
      return distinct(phase <= phases.length ? [...cells, ...own] : own);
    },
  };
}

function cellsBefore(tests: readonly UseTest[]): readonly Cell[] {
  return distinct(tests.map(({ from, before }) => ({ from, to: before, expected: "any" })));
}

/** `predicted` has what the proved phases leave, which may be more than worked before them. */
function expectTest(
  test: UseTest,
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

/** In a large fleet a guarded gate covers its own batch, and the next one, whose rollback is measured against it. */
function listTestsByPhase(
  ready: Planned,
  program: RunProgram,
  survey: FleetSurvey,
): readonly (readonly UseTest[])[] {
  const { batches = [] } = ready.plan.guarded ?? {};
  const start = buildScene(ready, program, survey);
  const peers = choosePeers(
    ready,
    program.policy,
    (host) => start.endpoints.get(host)?.changed.map(({ network }) => network) ?? [],
  );
  const list = (scene: GateScene, isCovered: (host: HostId) => boolean): readonly UseTest[] => {
    const gone = findGone(scene);
    return program.hosts.flatMap((from) => {
      const others = [...(peers.get(from) ?? [])].filter((to) => isCovered(from) || isCovered(to));
      const own = others.length === 0 ? [] : listHostTests(scene, from);
      return [
        ...others.flatMap((to) => listPairTests(scene, from, to)),
        ...own.filter(
          ({ use, to }) =>
            !gone.has(use === "quorum" ? readCellTarget(to).address : (readNamedTarget(to)?.subject ?? to)),
        ),
      ];
    });
  };
  const isAll = program.policy.allPairs === true || peers.size <= SMALL_FLEET;
  const ofGuarded = batches.map((_, index) => {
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
    return list(scene, (host) => isWhole || near.has(host));
  });
  const all = ready.states.length > 1 ? list(start, () => true) : [];
  return [...selectForProved(ready, program, { tests: all, survey }), ...ofGuarded];
}

/** Whether a host routes or bridges for others, so that a change to it can break pairs that it is no end of. */
export function carriesOthers({ hosts, segments }: Snapshot, id: HostId): boolean {
  const host = hosts.get(id);
  if (host === undefined) return false;
  const cables = segments.flatMap(({ ports }) => ports.filter((port) => port.host === id));
  const isBridge = host.links.some((link) => link.type.kind === "bridge" && !isClusterLink(link));
  const isRouter = readSysctl(host.sysctls, "ip_forward") !== 0 && !host.links.some(isClusterLink);
  return isRouter || (isBridge && cables.length > 1);
}

/** The addresses that guarded steps have removed by now. One may have been another host's gateway. */
function findGone({ done, endpoints }: GateScene): ReadonlySet<string> {
  return new Set(
    [...endpoints].flatMap(([host, { waiting, changed }]) =>
      done.has(host)
        ? waiting.flatMap(({ address }) => (changed.some((own) => own.address === address) ? [] : address))
        : [],
    ),
  );
}
