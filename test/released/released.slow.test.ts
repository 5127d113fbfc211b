import { execFileSync } from "node:child_process";
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { z } from "zod";
import { need } from "#model/index.js";
import { parsePlanFile, replayPlan } from "#plan/file/index.js";
import { type Answer, runHere } from "../cli/in-process.js";
import { unpack } from "../recordings/unpack.js";
import { buildPointsman } from "../repository/built.js";
import { ROOT } from "../repository/root.js";
import { type HelpOption, keysOfSchema, lostPaths, optionsOf, valueAt } from "./shapes.js";

const RELEASES = readdirSync(import.meta.dirname)
  .filter((name) => name.endsWith(".tar.gz"))
  .map((name) => basename(name, ".tar.gz"));

const callsSchema = z.array(
  z.object({
    name: z.string(),
    cwd: z.string(),
    args: z.string(),
    exit: z.number(),
    says: z.string().default(""),
    same: z.array(z.string()).default([]),
  }),
);

/** The JSON keys that are gone on purpose, with a part of their upgrade step in the changelog. */
const DROPPED_KEYS: ReadonlyMap<string, string> = new Map([[".ipv6", "no longer have the key `ipv6`"]]);

/** The same for options. */
const DROPPED_OPTIONS: ReadonlyMap<string, string> = new Map([
  ["--override-check", "`--override-check`, which is gone"],
]);

/**
 * Some stored changes cut off what a file names, or turn to a DNS server that does not listen. Those are refused now, so the fleet files
 * accept them, as the upgrade step says.
 */
const ACCEPTED = "\naccept: [10.10.0.0/24, 10.10.0.1, any-dns-10.0.0.1]\n";

beforeAll(() => {
  buildPointsman();
});

it.each([...DROPPED_KEYS, ...DROPPED_OPTIONS])("The changelog has an upgrade step for %s", (_, step) => {
  expect(readFileSync(join(ROOT, "CHANGELOG.md"), "utf8").replace(/\s+/g, " ")).toContain(step);
});

describe.each(RELEASES.map(openRelease))("Of release $release,", (archive) => {
  beforeAll(() => {
    // No call should reach a host. One that tries finds this in the place of ssh.
    mkdirSync(join(archive.folder, "bin"));
    writeFileSync(join(archive.folder, "bin", "ssh"), "#!/bin/sh\nexit 255\n", { mode: 0o755 });
    appendFileSync(join(archive.folder, "fleet", "pointsman.yaml"), ACCEPTED);
    mkdirSync(join(archive.folder, "node_modules"));
    symlinkSync(ROOT, join(archive.folder, "node_modules", "pointsman"));
  });

  describe("what the manual shows keeps working:", () => describeManual(archive));
  describe("what was stored opens:", () => describeStored(archive));
});

function openRelease(release: string) {
  const folder = unpack(join(import.meta.dirname, `${release}.tar.gz`));
  const read = (path: string): string => readFileSync(join(folder, path), "utf8");
  const env = {
    PATH: `${join(folder, "bin")}${delimiter}${process.env["PATH"]}`,
    XDG_STATE_HOME: join(folder, "no-state"),
  };
  const run = (args: readonly string[], cwd = "."): Promise<Answer> => runHere(join(folder, cwd), args, env);
  return { release, folder, env, read, readJson: (path: string): unknown => JSON.parse(read(path)), run };
}

type Archive = ReturnType<typeof openRelease>;

function describeManual({ folder, env, read, readJson, run }: Archive): void {
  it.each(readdirSync(join(folder, "help")))("the options in %s", async (page) => {
    const command = basename(page, ".txt")
      .split("-")
      .filter((word) => word !== "pointsman");
    const { stdout } = await run([...command, "--help"]);
    expect(stdout).toMatch(new RegExp(`^${["Usage: pointsman", ...command].join(" ")}`));
    const options = optionsOf(stdout);
    for (const [name, was] of optionsOf(read(`help/${page}`)))
      expect(covers(options.get(name), was), name).toBe(!DROPPED_OPTIONS.has(name));
  });

  it.each(readdirSync(join(folder, "schemas")))("the keys and values of the schema %s", (name) => {
    const now = keysOfSchema(JSON.parse(readFileSync(join(ROOT, "schemas", name), "utf8")));
    const was = [...keysOfSchema(readJson(`schemas/${name}`))];
    expect(was).not.toEqual([]);
    expect(was.filter((key) => !now.has(key))).toEqual([]);
  });

  function expectOutput(name: string, stdout: string, same: readonly string[]): void {
    const output = `outputs/${name}.json`;
    if (!existsSync(join(folder, output))) return;
    const [was, now]: readonly unknown[] = [readJson(output), JSON.parse(stdout)];
    expect(lostPaths(was, now).filter((path) => !DROPPED_KEYS.has(path))).toEqual([]);
    for (const path of same)
      expect(valueAt(now, path.split(".")), path).toEqual(valueAt(was, path.split(".")));
  }

  // The release proved its own plans, so each new plan is proved in their place.
  const calls = callsSchema.parse(readJson("calls.json")).filter(({ args }) => !args.startsWith("prove "));

  it.each(calls)("the call $name", async ({ name, args, cwd, exit, says, same }) => {
    const { code, stdout, stderr } = await run(args.split(" "), cwd);
    expect(code, stderr).toBe(exit);
    expect(stdout).toContain(says);
    expectOutput(name, stdout, same);
    if (!/^plan .* --json$/.test(args) || exit !== 0) return;
    writeFileSync(join(folder, "again.json"), stdout);
    const proved = await run(["prove", "../again.json", "--fleet", "pointsman.yaml", "--json"], cwd);
    expect(proved.code, proved.stdout + proved.stderr).toBe(0);
    expectOutput(name.replace("plan", "prove"), proved.stdout, same);
  });

  it("a program against the library", () => {
    const options = { cwd: join(folder, "fleet"), env, encoding: "utf8" } as const;
    expect(execFileSync(process.execPath, ["../program/review.mjs"], options)).toBe(
      read("program/review.txt"),
    );
  });
}

function describeStored({ release, folder, read, run }: Archive): void {
  const plans = readdirSync(join(folder, "plans")).map((name) => join("..", "plans", name));

  it.each(plans)("the plan %s, which must be made again before it is proved or applied", async (plan) => {
    for (const args of [["show"], ["show", "--runbook"]]) {
      const { code, stdout, stderr } = await run([...args, plan], "fleet");
      expect(code, stderr).toBe(0);
      expect(stdout).toContain(`made by Pointsman ${release}`);
      expect(stdout).not.toContain("Next:   pointsman apply");
    }
    expect(await run(["report", "--plan", plan], "fleet")).toMatchObject({ code: 0 });
    for (const args of [["prove"], ["apply", "--yes"]])
      expect(await run([...args, plan], "fleet")).toMatchObject({
        code: 7,
        stderr: expect.stringContaining(`made by Pointsman ${release}`),
      });
  });

  const runs = readdirSync(join(folder, "state"), { recursive: true, encoding: "utf8" })
    .filter((path) => basename(path) === "journal.ndjson")
    .map((path) => dirname(path));

  it.each(runs)("the run %s, with the states that its rollback is tested against", async (path) => {
    const id = basename(path);
    for (const args of [
      ["status", id, "--no-hosts"],
      ["report", "--run", id],
    ])
      expect(await run([...args, "--state", "state"])).toMatchObject({
        code: 0,
        stdout: expect.stringContaining(id),
      });
    const stored = need(parsePlanFile(read(join("state", path, "plan.json")), path));
    expect([stored.isIntact, replayPlan(stored).stuck]).toEqual([true, null]);
  });
}

function covers(now: HelpOption | undefined, was: HelpOption): boolean {
  if (now === undefined) return false;
  const takesValue = now.value === was.value || now.value === "[";
  return takesValue && (now.choices.length === 0 || was.choices.every((one) => now.choices.includes(one)));
}
