import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { digestOf, type PlanFile, parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { writeFiles } from "../../../../test/cli/snapshot-files.js";
import { fleetFiles, type RenumberCase, USUAL } from "../../../../test/renumber-lab/fleet.js";
import { makeScratch, planTrees, writePlan } from "../../../../test/run/incident-plan.js";
import { findWorkLeft } from "../work-left.js";
import { buildHostStep } from "./host-step.js";
import { readReadyPlan } from "./ready-plan.js";

const scratch = makeScratch();
afterAll(scratch.remove);

/** A server and an agent whose links get another MTU. */
function planMtu(backend: RenumberCase["backend"], mtu: number): PlanFile {
  const folder = join(scratch.path, `${backend}-${mtu}`);
  const files = Object.entries(fleetFiles({ ...USUAL, servers: 1, agents: 1, backend }));
  const withMtu = (text: string): string =>
    text
      .replace("      routes:", `      mtu: ${mtu}\n$&`)
      .replace("[Network]", `[Link]\nMTUBytes=${mtu}\n$&`);
  const after = files.flatMap(([path, text]) =>
    path.startsWith("before/") ? [[path.replace("before", "after"), withMtu(text)]] : [],
  );
  const fleet = files.map(([path, text]) => [path, text.replace("main: {", "$& mtu: 9000,")]);
  writeFiles(folder, Object.fromEntries([...fleet, ...after]));
  return planTrees(folder, "before", "after");
}

/** The host program's commands to roll back the last phase. */
function lastRollback(plan: PlanFile): readonly string[] {
  const ready = readReadyPlan(writePlan(scratch.path, plan));
  if (!ready.ok) throw new Error(ready.error.message);
  const index = ready.value.phases.length - 1;
  return (ready.value.steps[index] ?? []).flatMap((step) => {
    const built = buildHostStep(ready.value, {
      skipsSnapshot: false,
      step,
      index,
      persist: [],
      outlivesBoot: true,
      isTemporary: false,
    });
    if (!built.ok) throw new Error(built.error.message);
    return built.value.revert.map((words) => words.join(" "));
  });
}

/** The verdict of a plan whose last phase lists only some lines of its rollback. */
function verdictWith(plan: PlanFile, keeps: (line: string) => boolean): string {
  const phases = plan.phases.map((phase) => ({
    ...phase,
    steps: phase.steps.map((step) =>
      phase === plan.phases.at(-1) ? { ...step, revert: step.revert.filter(keeps) } : step,
    ),
  }));
  const edited = JSON.parse(renderPlanFile({ ...plan, phases }));
  const read = parsePlanFile(JSON.stringify({ ...edited, digest: digestOf(edited) }), "plan.json");
  if (!read.ok) throw new Error(read.error.message);
  return reprovePlan(read.value).kind;
}

describe("The rollback of a restart that gave flannel a new MTU", () => {
  it("lowers the link below a tunnel for the restart alone", () => {
    const plan = planMtu("vxlan", 9000);
    expect(lastRollback(plan)).toEqual([
      "node-restart k3s-agent eth0 1500 eth0 9000",
      "node-pods k3s-agent 1450 cni0 flannel.1",
    ]);
    expect(verdictWith(plan, () => true)).toBe("proved");
    expect(verdictWith(plan, () => false)).toBe("refuted");
    expect(verdictWith(plan, (line) => !line.endsWith("9000"))).toBe("refuted");
  });

  it("gives the link its old MTU under `host-gw` too", () => {
    const plan = planMtu("host-gw", 9000);
    expect(lastRollback(plan)).toEqual([
      "node-restart k3s-agent eth0 1500 eth0 9000",
      "node-pods k3s-agent 1500 cni0",
    ]);
    expect(verdictWith(plan, (line) => line.startsWith("#"))).toBe("refuted");
  });
});

it.each(["vxlan", "host-gw"] as const)("leaves no running pods to the operator under `%s`", (backend) => {
  const read = parsePlanFile(renderPlanFile(planMtu(backend, 9000)), "plan.json");
  expect(read.ok && findWorkLeft(read.value.plan.caveats ?? [], read.value)).not.toContain("mtu");
});
