import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, delimiter, join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { z } from "zod";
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

beforeAll(() => {
  buildPointsman();
});

describe.each(RELEASES)("Of release %s,", (release) => {
  const folder = unpack(join(import.meta.dirname, `${release}.tar.gz`));
  const read = (path: string): string => readFileSync(join(folder, path), "utf8");
  const readJson = (path: string): unknown => JSON.parse(read(path));
  const env = {
    PATH: `${join(folder, "bin")}${delimiter}${process.env["PATH"]}`,
    XDG_STATE_HOME: join(folder, "no-state"),
  };
  const run = (args: readonly string[], cwd = "."): Promise<Answer> => runHere(join(folder, cwd), args, env);

  beforeAll(() => {
    // No call should reach a host. One that tries finds this in the place of ssh.
    mkdirSync(join(folder, "bin"));
    writeFileSync(join(folder, "bin", "ssh"), "#!/bin/sh\nexit 255\n", { mode: 0o755 });
    mkdirSync(join(folder, "node_modules"));
    symlinkSync(ROOT, join(folder, "node_modules", "pointsman"));
  });

  /** An option may leave the help and still be taken. The unknown one behind it keeps the command from running. */
  async function takesHidden(command: readonly string[], name: string, was: HelpOption): Promise<boolean> {
    const value = was.value === "" ? [] : [was.choices[0] ?? "1"];
    const { stderr } = await run([...command, name, ...value, "--no-such-option"]);
    return /^.*--no-such-option/.test(stderr);
  }

  it.each(readdirSync(join(folder, "help")))("the options in %s are still taken", async (page) => {
    const command = basename(page, ".txt")
      .split("-")
      .filter((word) => word !== "pointsman");
    const { stdout } = await run([...command, "--help"]);
    expect(stdout).toMatch(new RegExp(`^${["Usage: pointsman", ...command].join(" ")}`));
    const options = optionsOf(stdout);
    for (const [name, was] of optionsOf(read(`help/${page}`))) {
      const now = options.get(name);
      expect(now === undefined ? await takesHidden(command, name, was) : covers(now, was), name).toBe(true);
    }
  });

  it.each(readdirSync(join(folder, "schemas")))("the schema %s keeps its keys and values", (name) => {
    const now = keysOfSchema(JSON.parse(readFileSync(join(ROOT, "schemas", name), "utf8")));
    const was = [...keysOfSchema(readJson(`schemas/${name}`))];
    expect(was).not.toEqual([]);
    expect(was.filter((key) => !now.has(key))).toEqual([]);
  });

  const calls = callsSchema.parse(readJson("calls.json"));
  const plans = readdirSync(join(folder, "plans")).map((name) => join("..", "plans", name));

  it.each(plans)("the plan %s opens, and must be made again before it is proved or applied", async (plan) => {
    for (const args of [["show"], ["show", "--runbook"], ["report", "--plan"]]) {
      const { code, stderr } = await run([...args, plan], "fleet");
      expect(code, stderr).toBe(0);
    }
    for (const args of [["prove"], ["apply", "--yes"]])
      expect(await run([...args, plan], "fleet")).toMatchObject({
        code: 7,
        stderr: expect.stringContaining(`made by Pointsman ${release}`),
      });
  });

  it.each(calls.filter(({ args }) => !args.startsWith("prove ")))(
    "the call $name still works",
    async (call) => {
      const { code, stdout, stderr } = await run(call.args.split(" "), call.cwd);
      expect(code, stderr).toBe(call.exit);
      expect(stdout).toContain(call.says);
      const output = `outputs/${call.name}.json`;
      if (!existsSync(join(folder, output))) return;
      const [was, now]: readonly unknown[] = [readJson(output), JSON.parse(stdout)];
      expect(lostPaths(was, now)).toEqual([]);
      for (const path of call.same)
        expect(valueAt(now, path.split(".")), path).toEqual(valueAt(was, path.split(".")));
    },
  );

  it("a program against the library prints the same", () => {
    const options = { cwd: join(folder, "fleet"), env, encoding: "utf8" } as const;
    expect(execFileSync(process.execPath, ["../program/review.mjs"], options)).toBe(
      read("program/review.txt"),
    );
  });
});

function covers(now: HelpOption, was: HelpOption): boolean {
  const takesValue = now.value === was.value || now.value === "[";
  return takesValue && (now.choices.length === 0 || was.choices.every((one) => now.choices.includes(one)));
}
