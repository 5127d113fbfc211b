import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { labWords } from "#hosts/lab/index.js";
import { followRunbook } from "../builders/follow-runbook.js";
import { runProgram } from "../builders/run-program.js";
import { testPlaces } from "../lab-hosts/places.js";
import { RenumberLab } from "./renumber-lab.js";
import { expectAt, expectSuccess } from "./trials.js";
import { startWriters } from "./writers.js";

it("A runbook moves three servers and an agent to another subnet and back, and loses no write", async () => {
  const { places, remove } = testPlaces("book");
  onTestFinished(remove);
  const lab = await RenumberLab.boot({ name: "book", places, agents: 1, api: true });
  onTestFinished(() => lab.remove());
  const writers = await startWriters(lab);
  const path = join(lab.folder, "runbook.md");
  expectSuccess(await lab.plan("--runbook", path));
  // The lab lacks the link `kubectl`, which the installer of k3s makes.
  const page = readFileSync(path, "utf8").replaceAll("'kubectl ", "'k3s kubectl ");
  const [there = "", back = ""] = page.split("## Rollback procedure");
  const desk = {
    paste: (script: string) =>
      runProgram(
        labWords(lab.name, "operator", ["bash"], places),
        { cwd: lab.folder, env: process.env },
        script,
      ),
    sshConfig: lab.sshConfig,
    on: (host: string, script: string) => lab.sh(host, script),
  };

  await followRunbook(there, desk);
  await expectAt(lab, "after");
  await followRunbook(back, desk);
  await expectAt(lab, "before");
  expect((await writers.verdict()).lost).toEqual([]);
});
