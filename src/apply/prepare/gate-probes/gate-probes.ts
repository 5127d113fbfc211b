import type { RunProgram } from "#apply/engine/index.js";
import type { Snapshot } from "#model/index.js";
import { type Cell, type CellReading, nameOfCell } from "#model/probes/index.js";
import { type CellEnds, type GateProbe, mapGates } from "../program/gates.js";
import { findKeptFlows, findTunnelledFlows } from "../program/measured-cells.js";
import { probeNewVips } from "../program/new-vip.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import type { ClusterWorkloads } from "../workloads/survey-workloads.js";
import { probeWorkloads } from "../workloads/workload-cells.js";
import { probeDownHosts } from "./down-cells.js";
import { probeFix } from "./fix-cells.js";
import { probeHolders, VIRTUAL_ADDRESS } from "./holder-cells.js";
import { probeIpv6 } from "./ipv6-cells.js";
import { probeOpenCells } from "./kept-cells.js";
import { PEERS, probePeers } from "./peer-cells.js";
import { probeSizes } from "./size-cells.js";
import type { FleetSurvey } from "./survey.js";
import { probeUses } from "./use-cells.js";

/** What was read from the hosts before a run, and the checks that the operator has skipped. */
interface Surveyed {
  readonly live?: Snapshot;
  readonly survey?: FleetSurvey;
  readonly workloads?: readonly ClusterWorkloads[];
  readonly skipped?: readonly string[];
}

/** The probes that have something to check in this run. Each sees the cells that the earlier ones expect. */
export function findGateProbes(
  ready: ReadyPlan,
  program: RunProgram,
  { live, survey = new Map(), workloads = [], skipped = [] }: Surveyed = {},
): readonly GateProbe[] {
  return [
    probeOpenCells(
      ready.states,
      program,
      new Set([...findKeptFlows(ready), ...findTunnelledFlows(ready, program)]),
    ),
    probeIpv6(ready, program, live),
    probeSizes(ready, program),
    probeNewVips(ready),
    probeUses(ready, program, survey),
    probeWorkloads(ready, program, workloads),
    skipped.includes(VIRTUAL_ADDRESS) ? null : probeHolders(ready, program, { live, workloads }),
    skipped.includes(PEERS) ? null : probePeers(ready, program),
    probeDownHosts(ready, program),
    probeFix(ready, program),
  ].filter((probe) => probe !== null);
}

/** Gives each gate what the probes expect, from the readings of their baselines. */
export function expectProbed(
  program: RunProgram,
  probes: readonly GateProbe[],
  readings: readonly CellReading[],
): RunProgram {
  const delivered = readings.filter(({ observed }) => observed === "delivered");
  const paths = new Map(delivered.map(({ cell, path }) => [nameOfCell(cell), path]));
  const worked = (cell: CellEnds): boolean => paths.has(nameOfCell(cell));
  const withPath = (cell: Cell): Cell => {
    const path = paths.get(nameOfCell(cell));
    return path === undefined ? cell : { ...cell, path };
  };
  const probed = probes.reduce(
    (run, { gates, expect }) =>
      mapGates(run, (gate) => (gates.includes(gate.kind) ? expect(gate, worked) : gate.cells)),
    program,
  );
  const atStart = new Set(probed.baseline.map(nameOfCell));
  const ofPhases = new Set(probed.phases.flatMap(({ expected }) => expected.map(nameOfCell)));
  const passedBefore = [...paths.keys()].filter((name) => ofPhases.has(name) && !atStart.has(name));
  return {
    ...mapGates(probed, ({ cells }) => cells.map(withPath)),
    ...(passedBefore.length > 0 && { passedBefore }),
  };
}
