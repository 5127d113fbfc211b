import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { wrapped } from "../builders/wrapped.js";
import { ROOT } from "../repository/root.js";
import { type Answer, runHere } from "./in-process.js";

interface PlanJson {
  digest: string;
  from: string;
  phases: { steps: { host: string; operations: { command: string }[]; revert: string[] }[] }[];
  network: { before: Record<string, unknown>; after: Record<string, unknown> };
}

let folder: string;
let text: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-plan-"));
  cpSync(join(ROOT, "examples", "inc-0004"), folder, { recursive: true });
  const made = await runHere(folder, [
    "plan",
    "--fleet",
    "pointsman.yaml",
    "--from",
    "wide",
    "--to",
    "fixed",
    "-o",
    "plan.json",
  ]);
  expect(made.stderr).toBe("");
  text = readFileSync(join(folder, "plan.json"), "utf8");
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Runs `prove` on the plan file after an edit. */
function proveEdited(edit: (plan: PlanJson) => void): Promise<Answer> {
  const plan = JSON.parse(text) as PlanJson;
  edit(plan);
  writeFileSync(join(folder, "edited.json"), JSON.stringify(plan));
  return runHere(folder, ["prove", "edited.json"]);
}

describe("pointsman prove", () => {
  it("exits 0 for the file that plan wrote, and prints the proof as JSON", async () => {
    const { code, stdout } = await runHere(folder, ["prove", "plan.json", "--json"]);
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      schemaVersion: 1,
      result: "proved",
      phases: [{ states: "6561" }],
    });
  });

  it("exits 3 if a step is moved to its own phase", async () => {
    const { code, stdout } = await proveEdited(({ phases }) => {
      const [phase] = phases;
      const step = phase?.steps.pop();
      if (phase !== undefined && step !== undefined) phases.push({ ...phase, steps: [step] });
    });
    expect(code).toBe(3);
    expect(stdout).toMatch(/^Refused: edited\.json\n {2}The file was edited: command \d+ is .*Phase\s+1:/s);
  });

  it("exits 3 with the reason if a host is dropped from its phase or from the networks, or reordered", async () => {
    const fromPhase = await proveEdited(({ phases }) => void phases[0]?.steps.shift());
    expect(fromPhase.code).toBe(3);
    expect(fromPhase.stdout).toMatch(wrapped("Host `nl-k8s-01`: its steps do not reach the desired state"));
    const fromNetworks = await proveEdited(({ network }) => {
      for (const side of [network.before, network.after])
        for (const path of Object.keys(side))
          if (path.startsWith("hosts/nl-k8s-04/")) Reflect.deleteProperty(side, path);
    });
    expect(fromNetworks.code).toBe(3);
    expect(fromNetworks.stdout).toMatch(
      wrapped("Host `nl-k8s-04`: a segment or a step refers to this host, but the plan has no state for it."),
    );
    const reordered = await proveEdited(({ phases }) => void phases[0]?.steps[0]?.operations.reverse());
    expect(reordered.code).toBe(3);
    expect(reordered.stdout).toMatch(wrapped("`nl-k8s-01`"));
  });

  it("exits 3 if a command or a rollback does not match the plan", async () => {
    const command = await proveEdited(({ phases }) => {
      const operation = phases[0]?.steps[0]?.operations[0];
      if (operation !== undefined) operation.command = "reboot";
    });
    expect(command.code).toBe(3);
    expect(command.stdout).toMatch(wrapped("the command `reboot` does not match"));
    expect((await proveEdited(({ phases }) => void phases[0]?.steps[0]?.revert.reverse())).code).toBe(3);
  });

  it("exits 7 if only a config directory's name or the digest was changed", async () => {
    const renamed = await proveEdited((plan) => {
      plan.from = "elsewhere";
    });
    expect(renamed.code).toBe(7);
    expect(renamed.stdout).toContain("Refused: edited.json was altered");
    const resigned = await proveEdited((plan) => {
      plan.digest = `sha256:${"0".repeat(64)}`;
    });
    expect(resigned.code).toBe(7);
  });

  it.each([
    ["half of it", (path: string) => writeFileSync(path, text.slice(0, text.length / 2))],
    ["binary behind its start", (path: string) => writeFileSync(path, Buffer.from([123, 255, 1, 254, 0]))],
    ["empty", (path: string) => writeFileSync(path, "")],
    ["another document", (path: string) => writeFileSync(path, '{"schemaVersion": 1}')],
  ])("exits 7 with one message for a file that is %s", async (_, damage) => {
    damage(join(folder, "damaged.json"));
    const { code, stdout, stderr } = await runHere(folder, ["prove", "damaged.json"]);
    expect(code).toBe(7);
    expect(stdout).toBe("");
    expect(stderr).toMatch(
      /^Error: The plan file is damaged: .+\n {2}Where: damaged\.json\n {2}Next: {2}Create a new plan/,
    );
  });

  it("exits 7 with one message for a file of 100 MB", async () => {
    writeFileSync(join(folder, "large.json"), "");
    truncateSync(join(folder, "large.json"), 100_000_000);
    const { code, stderr } = await runHere(folder, ["prove", "large.json"]);
    expect(code).toBe(7);
    expect(stderr).toContain("large.json");
  });
});

describe("pointsman show", () => {
  it("prints the file as JSON, byte for byte", async () => {
    const { code, stdout } = await runHere(folder, ["show", "plan.json", "--json"]);
    expect(code).toBe(0);
    expect(stdout).toBe(text);
  });

  it("shows an altered plan, and exits 7", async () => {
    writeFileSync(join(folder, "altered.json"), text.replace('"from": "wide"', '"from": "narrow"'));
    const { code, stdout } = await runHere(folder, ["show", "altered.json"]);
    expect(code).toBe(7);
    expect(stdout).toContain("narrow -> fixed for inc-0004");
  });
});

describe("pointsman plan", () => {
  it("plans from one snapshot directory to another", async () => {
    const run = await runHere(folder, [
      "plan",
      "--snapshot",
      "snapshots/stale-redirect",
      "--to-snapshot",
      "snapshots/stale-redirect",
    ]);
    expect(run.code).toBe(0);
    expect(run.stdout).toContain("Nothing to do");
  });

  it("writes nothing if there is no plan", async () => {
    const args = [
      "plan",
      "--fleet",
      "pointsman.yaml",
      "--from",
      "before",
      "--to",
      "wide",
      "-o",
      "none.json",
      "--runbook",
      "none.md",
    ];
    expect((await runHere(folder, args)).code).toBe(3);
    expect(existsSync(join(folder, "none.json"))).toBe(false);
    expect(existsSync(join(folder, "none.md"))).toBe(false);
  });

  it.each([
    [["--fleet", "pointsman.yaml", "--from", "before"], "The desired state is missing"],
    [["--snapshot", "a"], "Cannot plan with `--snapshot`."],
    [["--snapshot", "a", "--to", "b"], "Add `--fleet pointsman.yaml`"],
    [[], "is in no commit"],
  ])("asks for both ends: %j", async (args, message) => {
    const { code, stderr } = await runHere(folder, ["plan", ...args]);
    expect(code).toBe(64);
    expect(stderr).toContain(message);
  });
});
