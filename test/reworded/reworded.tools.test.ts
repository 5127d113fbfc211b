import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import * as engine from "#apply/engine/index.js";
import { runHere } from "../cli/in-process.js";
import {
  BLOCKS,
  expectAsShown,
  freshExamples,
  type Installed,
  runBlock,
  type Transcript,
} from "../repository/console-blocks.js";
import { ROOT } from "../repository/root.js";
import { buildProgram, Controller, FakeFleet } from "../rollout/fake-fleet.js";
import { buildReworded, rewordModule, rewordScript, withoutMarks } from "./reword.js";

const scratch = mkdtempSync(join(tmpdir(), "pointsman-reworded-"));
const load = createRequire(import.meta.url);
let original: Installed;
let reworded: Installed;

beforeAll(() => {
  reworded = install(buildReworded(scratch));
  original = install(ROOT);
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

function install(home: string): Installed {
  const { runCommandLine } = load(join(home, "dist/program-cli.js"));
  return { home, run: (cwd, args) => runHere(cwd, args, {}, runCommandLine) };
}

/** The words of an output, without what depends on word length or time: wrapping, capitals, digests and times. */
function wordsOf(text: string, { home }: Installed): string {
  return withoutMarks(text)
    .replaceAll(join(home, "docs"), "docs")
    .replace(/\b[0-9a-f]{7,}\b|\d{4}-?\d\d-?\d\dT[\d:.]+Z|[\d.e-]+\s+m?s\b/g, "")
    .replace(/^ +# /gm, "")
    .toLowerCase()
    .replace(/\s+/g, "\n");
}

function inWords(transcript: Transcript, program: Installed) {
  return transcript.map(({ command, code, text }) => ({
    command: command.text,
    code,
    words: wordsOf(text, program),
  }));
}

describe("The rewording", () => {
  it.each([
    '"Pods keep the MTU.".startsWith("Pods ")',
    '/claimed by/.test("claimed by r1")',
    '"loses its route" === "loses its route"',
  ])("breaks %s", (code) => {
    let mark = 0;
    const results = [code, rewordModule(code, () => String(mark++))].map((one) =>
      Function(`return ${one}`)(),
    );
    expect(results).toEqual([true, false]);
  });

  it("changes the sentences of a shell script, and not its keywords", () => {
    expect(rewordScript('say "why taken by $x"; say "armed $ID"')).toBe(
      'say "why tQ0aken bQ0y $x"; say "armed $ID"',
    );
  });
});

describe("A program with every message reworded", () => {
  it.each(BLOCKS)("gives the exit codes, results and advice of $page:$line", async (block) => {
    const expected = await runBlock(block, original, scratch);
    expectAsShown(block, expected);
    const found = await runBlock(block, reworded, scratch);
    expect(inWords(found, reworded)).toEqual(inWords(expected, original));
  });

  it.each([
    ["inc-0004", "before", "changes/fixed.yaml"],
    ["renumber", "before", "change.yaml"],
    ["control-plane", ".", "vip.yaml"],
    ["control-plane", ".", "host-gw.yaml"],
  ])(
    "proves the saved plan of %s from %s for %s, and writes the same runbook",
    async (example, from, change) => {
      const cwd = join(freshExamples(scratch, [example]), "examples", example);
      const plan = ["plan", "--fleet", "pointsman.yaml", "--from", from, "--change", change, "-o"];
      await original.run(cwd, [...plan, "old.json"]);
      await reworded.run(cwd, [...plan, "new.json"]);
      const runbook = async (program: Installed) =>
        wordsOf((await program.run(cwd, ["show", "old.json", "--runbook"])).stdout, program);

      const read = (name: string) => readFileSync(join(cwd, name), "utf8");
      const ownEnglish = (name: string) =>
        (read(name).match(/[^"\n]* (?:the|of|is) [^"\n]*/g) ?? []).filter(
          (text) => !read("pointsman.yaml").includes(text),
        );

      expect(ownEnglish("old.json")).not.toEqual([]);
      expect(ownEnglish("new.json")).toEqual([]);
      expect(await reworded.run(cwd, ["prove", "old.json"])).toMatchObject({ code: 0 });
      expect(await original.run(cwd, ["prove", "new.json"])).toMatchObject({ code: 0 });
      const expected = await runbook(original);
      expect(expected).toContain("ssh");
      expect(await runbook(reworded)).toBe(expected);
    },
  );

  // test/run/apply.lab.test.ts does so on real hosts, with the reworded host program.
  it.each(["live", "rolling-stop", "full-stop"] as const)(
    "resumes a %s run that was killed at any journal entry",
    async (strategy) => {
      const other: typeof engine = load(join(reworded.home, "dist/apply/engine/index.js"));
      const program = buildProgram({ strategy });
      const finish = async (seq: number, { resumeRun }: typeof engine) => {
        const fleet = new FakeFleet(program);
        await new Controller(fleet, { kill: { seq, when: "after" } }).run((ports) =>
          engine.runProgram(program, ports),
        );
        const outcome = await new Controller(fleet).run((ports) => resumeRun(fleet.disk, ports));
        return { kind: outcome?.kind, journal: wordsOf(JSON.stringify(fleet.disk), original) };
      };
      const whole = new FakeFleet(program);
      await new Controller(whole).run((ports) => engine.runProgram(program, ports));

      const outcomes = [];
      for (const { seq } of whole.disk) {
        const resumed = await finish(seq, other);
        expect(resumed, `killed after entry ${seq}`).toEqual(await finish(seq, engine));
        outcomes.push(resumed.kind);
      }
      expect(outcomes).toContain("done");
    },
  );
});
