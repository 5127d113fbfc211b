import { type MeasureHealth, type RunProgram, rulesOfRun } from "#apply/engine/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { err, type Failure, failure, ok, type Result } from "#model/index.js";
import { quoted, shellQuote } from "#model/text/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { watchHealth } from "./health/cluster-health.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import type { PreparedRun } from "./prepare.js";
import type { ApplyRequest } from "./request.js";

/** Each unit that a plan stops must be named by the operator, and no other. */
export function checkStops({ fix }: PlanFile, { stopUnits = [] }: ApplyRequest): Result<null, Failure> {
  const stops = fix?.stops ?? [];
  const open = stops.find(({ unit }) => !stopUnits.includes(unit));
  if (open !== undefined)
    return err(
      failure(
        "usage",
        `This plan stops \`${open.unit}\` on \`${open.host}\`, which needs your consent. Nothing was changed.`,
        {
          hint: `If the host can do without it, pass \`--stop-unit ${shellQuote(open.unit)}\`. \`--yes\` does not cover this.`,
        },
      ),
    );
  const other = stopUnits.find((name) => !stops.some(({ unit }) => unit === name));
  if (other === undefined) return ok(null);
  const hint = "Check that this is the right plan, or omit `--stop-unit`.";
  return err(failure("usage", `This plan does not stop \`${other}\`. Nothing was changed.`, { hint }));
}

/** Limits a fix to the hosts that answer and those that it must change, and notes whether there is a quorum to keep. */
export async function fitToOutage(
  { program, clusters }: PreparedRun,
  { sessionOf, leaveOut }: OpenedHosts,
  tell: ApplyRequest["tell"],
): Promise<RunProgram> {
  if (!rulesOfRun(program).toleratesSilentHosts) return program;
  const changed = new Set(program.phases.flatMap(({ steps }) => steps.map(({ host }) => host)));
  const answers = await inParallel(program.hosts, 32, sessionOf);
  const lost = program.hosts.filter((host, at) => !answers[at]?.ok && !changed.has(host));
  if (lost.length > 0) tell?.(`Continuing without ${quoted(lost)}, which cannot be reached.`);
  leaveOut?.(lost);
  const quorum = await watchHealth({ clusters, sessionOf, services: [], baseline: null }).measure("quorum");
  return {
    ...program,
    hosts: program.hosts.filter((host) => !lost.includes(host)),
    fix: { keepsQuorum: quorum.kind === "healthy" },
  };
}

/** A fix only has to keep a quorum that it found. Kubernetes reports an outage late, so it would blame the fix for it. */
export function healthFor(program: RunProgram, measure: MeasureHealth): MeasureHealth {
  const { needsHealthyCluster, needsQuorum } = rulesOfRun(program);
  if (needsHealthyCluster) return measure;
  return async (aspect) => {
    if (aspect === "all") return { kind: "not-measured", why: "a fix does not wait for nodes and pods" };
    return aspect === "logs" || needsQuorum ? measure(aspect) : { kind: "healthy" };
  };
}
