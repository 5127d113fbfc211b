import type { RunProgram } from "#apply/engine/index.js";
import { holdsIp, type Snapshot } from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import { nameOfClosedPort } from "#model/nodes/index.js";
import { type Cell, readCellTarget } from "#model/probes/index.js";
import { listAccepted } from "#plan/file/index.js";
import { nameOfDroppedPings } from "#plan/uses/index.js";
import type { ReadyPlan } from "./ready-plan.js";

/** What new firewall rules drop, and the plan has accepted, is not expected of the guarded phases that load them. */
export function openAccepted(
  program: RunProgram,
  { plan, states }: Pick<ReadyPlan, "plan" | "states">,
): RunProgram {
  const accepted = listAccepted(plan);
  const end = states.at(-1) ?? states[0];
  if (accepted.length === 0) return program;
  const open = (cell: Cell): Cell =>
    listNames(cell, end).some((name) => accepted.includes(name)) ? { ...cell, expected: "any" } : cell;
  const phases = program.phases.map((phase) =>
    phase.isGuarded ? { ...phase, expected: phase.expected.map(open) } : phase,
  );
  return { ...program, phases };
}

function listNames({ to }: Cell, { hosts }: Snapshot): readonly string[] {
  const { address, probe } = readCellTarget(to);
  if (probe.kind === "echo" || probe.kind === "full-size") return [nameOfDroppedPings(address)];
  const ip = parseIp(address);
  if (probe.kind !== "tcp" || ip === null) return [];
  const port = { protocol: "tcp", number: probe.port } as const;
  return [...hosts.values()].filter((host) => holdsIp(host, ip)).map(({ id }) => nameOfClosedPort(id, port));
}
