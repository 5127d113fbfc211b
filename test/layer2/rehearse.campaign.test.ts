import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { runProgram } from "../builders/run-program.js";
import { ROOT } from "../repository/root.js";
import { makeScratch } from "../run/incident-plan.js";

/** Plans one entry of a change file for a variant of the site, and returns the runs of its rehearsal under the full kernel. */
async function rehearseOnSite(variant: string, entry: string): Promise<unknown> {
  const { path: cwd, remove } = makeScratch();
  onTestFinished(remove);
  for (const name of ["site", variant]) cpSync(join(import.meta.dirname, name), cwd, { recursive: true });
  writeFileSync(join(cwd, "change.yaml"), `version: 1\nchanges:\n  - { ${entry} }\n`);
  const pointsman = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await runProgram([join(ROOT, "bin/pointsman"), ...line.split(" ")], {
      cwd,
      env: process.env,
    });
    expect(code, stdout + stderr).toBe(0);
    return stdout;
  };
  await pointsman("plan --fleet pointsman.yaml --change change.yaml -o plan.json");
  return JSON.parse(await pointsman("lab kernel -- pointsman rehearse plan.json --json")).runs;
}

it.each([
  ["sets up", "hosts: ubu, bond: { name: bond0, mode: 802.3ad }"],
  ["removes", "hosts: pve, bond: { name: bond0, mode: active-backup }"],
])("A rehearsal %s the switch's LACP channel when the run asks for it", async (_, entry) => {
  expect(await rehearseOnSite("stacked", entry)).toMatchObject([{ exitCode: 0, state: { whole: "new" } }]);
});

it("A rehearsal tags the native VLAN of a switch port during its host's turn", async () => {
  const runs = await rehearseOnSite("native", "hosts: ubu, vlan: { id: 20, move: true }");
  expect(runs).toMatchObject([{ exitCode: 0, state: { whole: "new" } }]);
});
