import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Answer, runHere } from "../cli/in-process.js";
import { ROOT } from "../repository/root.js";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-change-file-"));
  cpSync(join(ROOT, "examples", "inc-0004"), folder, { recursive: true });
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function run(line: string): Promise<Answer> {
  return runHere(folder, line.split(" "));
}

const FROM = "--fleet pointsman.yaml --from before";

function writeChange(entry: string): void {
  writeFileSync(join(folder, "change.yaml"), `version: 1\nchanges:\n  - ${entry}\n`);
}

/** The text of each file in a config directory, by path. */
function filesOf(tree: string): Readonly<Record<string, string>> {
  const paths = readdirSync(join(folder, tree), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  return Object.fromEntries(
    paths.map((path) => [path.slice(join(folder, tree).length + 1), readFileSync(path, "utf8")]),
  );
}

describe("A change file of the incident", () => {
  it("has a diff that `git apply` takes, after which there is nothing left to do", async () => {
    const { code, stdout } = await run(`edit ${FROM} --change changes/fixed.yaml --diff`);
    expect(code).toBe(0);
    const applied = spawnSync("git", ["apply"], { cwd: join(folder, "before"), input: stdout });
    expect(applied.stderr.toString()).toBe("");
    const again = await run(`edit ${FROM} --change changes/fixed.yaml`);
    expect(again.code).toBe(0);
    expect(again.stdout).toMatch(/^Nothing to do/);
    const left = await run("plan --fleet pointsman.yaml --from before --to fixed");
    expect(left.stdout).toContain("Nothing to do: the network is already in the desired state.");
  });

  it("touches only the lines that change, and keeps comments", async () => {
    const { stdout } = await run(`edit ${FROM} --change changes/wide.yaml --diff`);
    const changed = stdout.split("\n").filter((line) => /^[-+][^-+]/.test(line));
    expect(changed).toHaveLength(16);
    expect(new Set(changed.map((line) => line.replace(/"(?:10\.10\.0\.[2-5]|en\w+)"/g, '"_"')))).toEqual(
      new Set([
        '-        { address = "_"; prefixLength = 16; }',
        '+        { address = "_"; prefixLength = 8; }',
        '-    defaultGateway = { address = "10.10.0.1"; interface = "_"; };',
        '+    defaultGateway = { address = "10.0.0.1"; interface = "_"; };',
      ]),
    );
  });

  it.each([
    ["fixed", 0],
    ["wide", 3],
  ])("is planned like the equivalent config directory `%s`", async (target, expected) => {
    const outcome = async (line: string): Promise<unknown> => {
      const { code, stdout } = await run(`plan ${FROM} ${line} --json`);
      const { result, phases, findings } = JSON.parse(stdout);
      return { code, result, phases, rules: rulesOf(findings ?? []) };
    };
    const change = await outcome(`--change changes/${target}.yaml`);
    expect(change).toMatchObject({ code: expected });
    expect(change).toEqual(await outcome(`--to ${target}`));
  });

  it("is shown as a diff with --verbose", async () => {
    const { code, stdout } = await run(`plan ${FROM} --change changes/fixed.yaml -o plan.json --verbose`);
    expect(code).toBe(0);
    expect(stdout).toContain(
      '+        { address = "10.20.0.0"; prefixLength = 16; via = "10.0.0.1"; options.onlink = ""; }',
    );
    expect(stdout.indexOf("+++ b/machines/nl-k8s-01/networking.nix")).toBeLessThan(
      stdout.indexOf("before -> changes/fixed.yaml"),
    );
    expect((await run("prove plan.json")).code).toBe(0);
  });

  it("is written out as a config directory usable as a target, and never overwrites files", async () => {
    expect((await run(`edit ${FROM} --change changes/fixed.yaml -o wanted`)).code).toBe(0);
    // The lab's fleet has its own files in the same config directory.
    const ofThisFleet = Object.keys(filesOf("before")).filter((path) => !/-lab$|operator/.test(path));
    expect(Object.keys(filesOf("wanted"))).toEqual(ofThisFleet);
    expect((await run("plan --fleet pointsman.yaml --from wanted --to fixed")).stdout).toContain(
      "Nothing to do",
    );
    const again = await run(`edit ${FROM} --change changes/wide.yaml -o wanted`);
    expect(again.code).toBe(64);
    expect(again.stderr).toContain("is not empty");
  });

  it("changes NixOS, interfaces(5), UCI and the flags of k3s in one go", async () => {
    writeChange("{ hosts: all, renumber: { from: 10.10.0.0/16, to: 10.30.0.0/16 } }");
    const { code, stdout } = await run(`edit ${FROM} --change change.yaml --json`);
    expect(code).toBe(0);
    const { files, notes } = JSON.parse(stdout);
    expect(notes).toEqual([]);
    expect(files.map(({ path }: { path: string }) => path)).toEqual([
      ...[1, 2, 3, 4].flatMap((number) => [
        `machines/nl-k8s-0${number}/k3s.nix`,
        `machines/nl-k8s-0${number}/networking.nix`,
      ]),
      "machines/r5c/network",
    ]);
    expect(files.at(-1).diff).toContain("-\tlist ipaddr '10.10.0.1/16'\n+\tlist ipaddr '10.30.0.1/16'\n");
    expect(files[1].diff).toContain(
      '+    defaultGateway = { address = "10.30.0.1"; interface = "enp1s0"; };',
    );
    expect(files[2].diff).toContain('+    serverAddr = "https://10.30.0.2:6443";');
  });
});

describe("An edit that is refused", () => {
  it("exits 3, says what to write by hand, and still shows what other hosts need", async () => {
    const module = join(folder, "before/machines/nl-k8s-01/networking.nix");
    writeFileSync(module, readFileSync(module, "utf8").replace("prefixLength = 16", "prefixLength = 8 + 8"));
    const { code, stdout } = await run(`edit ${FROM} --change changes/wide.yaml -o wanted`);
    expect(code).toBe(3);
    expect(existsSync(join(folder, "wanted"))).toBe(false);
    expect(stdout).toMatch(
      /^Refused.*8 \+ 8.*Where: before\S+01\/networking.nix:11:9\n +Fix: .*prefixLength = 8;/s,
    );
    expect(stdout).toContain("+++ b/machines/nl-k8s-02/networking.nix");
    expect(stdout).not.toContain("+++ b/machines/nl-k8s-01/networking.nix");
    const planned = await run(`plan ${FROM} --change changes/wide.yaml --verbose`);
    expect(planned.code).toBe(3);
    expect(planned.stdout).toBe(stdout);
  });
});

describe("The command line of change files", () => {
  it.each([
    [`plan --snapshot snapshots/same-mac --change changes/wide.yaml`, "needs a fleet file"],
    [`plan ${FROM} --to wide --change changes/wide.yaml`, "`--change` and `--to` cannot"],
    [`edit ${FROM} --change changes/wide.yaml --diff --json`, "`--diff` and `--json` cannot"],
    [`edit ${FROM} --change changes/wid.yaml`, "The change file does not exist."],
  ])("says what was expected for `%s`", async (line, message) => {
    const { code, stderr } = await run(line);
    expect(code).toBe(64);
    expect(stderr).toContain(message);
  });
});

function rulesOf(findings: readonly { readonly rule: string; readonly host: string }[]): unknown {
  return findings.map(({ rule, host }) => [rule, host]);
}
