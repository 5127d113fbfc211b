import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { PassThrough } from "node:stream";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { runCommandLine } from "#commands/cli/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { need, sha256Of } from "#model/index.js";
import { listAccepted } from "#plan/file/index.js";
import { loadPlan, openNetwork, renderAppliedFiles } from "#workspace/index.js";
import { runHere } from "../cli/in-process.js";
import { writeFiles } from "../cli/snapshot-files.js";

const SNAPSHOT = "snapshots/20260101T000000Z";
const FILE = "etc/netplan/lan.yaml";
const ROUTE = "version: 1\nchanges: [{ hosts: n1, routes: { add: [10.20.0.0/16 via 10.0.0.1] } }]\n";

/** Neither host forwards. */
const WAIVABLE = [1, 2]
  .map((n) => `{ hosts: n${n}, routes: { add: [10.2${n}.0.0/16 via 10.0.0.1${3 - n}] } }`)
  .join();
/** It also breaks what `REQUIRED` requires. */
const FINAL = `${WAIVABLE}, { hosts: n1, addresses: { add: [10.6.0.1/24] } }`;
const REQUIRED = "invariants: [{ flow: { from: n2, to: 10.6.0.1/32 }, expect: delivered, why: backups }]\n";

/** If a run began after all, it would find no host. */
const NO_HOSTS = ["--lab", "none"];

let folder: string;

function netplan(host: number): string {
  return `network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [10.0.0.1${host}/24]\n`;
}

/** Nothing listens on port 1 of this machine. */
function writeFleet({ ssh = "ssh: 'ssh://root@127.0.0.1:1', ", head = "" } = {}): void {
  const host = (n: number): string => `  n${n}: { ${ssh}configuration: [{ netplan: n${n}/${FILE} }] }\n`;
  writeFiles(folder, {
    "pointsman.yaml": `${head}version: 1\nname: site\nhosts:\n${host(1)}${host(2)}  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }\nsegments:\n  lan: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: gw, link: lan }] }\n`,
    [`n1/${FILE}`]: netplan(1),
    [`n2/${FILE}`]: netplan(2),
    "change.yaml": ROUTE,
  });
}

/** A snapshot of the hosts as their files have them, which records this text for the file of one. */
function writeSnapshot(host: string, held: string, run?: string): void {
  const { snapshot } = need(openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml") }));
  const path = `${host}/${FILE}`;
  const old = sha256Of(readFileSync(join(folder, path), "utf8"));
  const unsynced = run === undefined ? [] : [{ path, run, old, text: held }];
  const files = [
    ...renderSnapshot(snapshot),
    ...renderAppliedFiles({ digests: { [path]: sha256Of(held) }, unsynced }),
  ];
  writeFiles(join(folder, SNAPSHOT), Object.fromEntries(files));
}

async function nextOfPlan(): Promise<string> {
  const { code, stdout, stderr } = await runHere(folder, [
    "plan",
    "--change",
    "change.yaml",
    "-o",
    "plan.json",
  ]);
  expect(code, stderr).toBe(0);
  return stdout.slice(stdout.lastIndexOf("Next:")).replace(/\s+/g, " ").replaceAll("`", "").trim();
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "next-"));
  writeFleet();
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const APPLY = "Next: pointsman apply plan.json";

describe("The last line of a plan", () => {
  it("names `apply` if the hosts have the files that it starts from", async () => {
    writeSnapshot("n1", netplan(1));
    expect(await nextOfPlan()).toBe(APPLY);
  });

  it("names `--refresh` if a host has another version of a file that it writes", async () => {
    writeSnapshot("n1", `${netplan(1)}# by hand\n`);
    expect(await nextOfPlan()).toMatch(/^Next: The hosts had another version of n1\S+ .* --refresh,/);
  });

  it("names `apply` if it does not write that file", async () => {
    writeSnapshot("n2", `${netplan(2)}# by hand\n`);
    expect(await nextOfPlan()).toBe(APPLY);
  });

  it("names `sync` if the checkout lacks a run", async () => {
    writeSnapshot("n1", `${netplan(1)}      mtu: 1500\n`, "RUN");
    expect(await nextOfPlan()).toMatch(/Run pointsman sync RUN, then plan again\.$/);
  });

  it("names `init` if the hosts are known only from files, without logins", async () => {
    const head = "# pointsman-init: files\n";
    writeFleet({ head });
    expect(await nextOfPlan()).toBe(APPLY);
    writeFleet({ head, ssh: "" });
    expect(await nextOfPlan()).toMatch(/no login for n1, n2\. .* pointsman init USER@HOST/);
  });

  it("gives the reason for which `apply` refuses it, and following that helps", async () => {
    // NixOS has no default place for a file of netplan.
    const fleet = readFileSync(join(folder, "pointsman.yaml"), "utf8").replace("n1: { ", "n1: { os: nixos, ");
    writeFiles(folder, { "pointsman.yaml": fleet });
    expect(await nextOfPlan()).toContain("Add at: /path/on/the/host");
    expect((await runHere(folder, ["apply", "plan.json", "--yes", ...NO_HOSTS])).stderr).toContain(
      "Add `at: ",
    );
    writeFiles(folder, { "pointsman.yaml": fleet.replace(FILE, `${FILE}, at: /${FILE}`) });
    expect(await nextOfPlan()).toBe(APPLY);
  });
});

it.each([
  ["sysctls: { net.core.somaxconn: 5000 }", "--yes", true],
  ["sysctls: { net.core.somaxconn: 5000 }", "--yes --guarded", false],
  ["sysctls: { net.core.somaxconn: 5000 }", "--check", false],
  ["routes: { add: [10.20.0.0/16 via 10.0.0.1] }", "--yes", false],
  ["routes: { add: [10.20.0.0/16 via 10.0.0.1] }", "--yes --guarded", false],
])("`apply` of a saved plan for `%s` with `%s` asks for `--guarded`: %s", async (keys, options, isAsked) => {
  writeFiles(folder, { "change.yaml": `version: 1\nchanges: [{ hosts: n1, ${keys} }]\n` });
  await nextOfPlan();
  const { code, stderr } = await runHere(folder, ["apply", "plan.json", ...options.split(" "), ...NO_HOSTS]);
  expect([code === 3, stderr.includes("add `--guarded`"), /lab.*`none`/.test(stderr)], stderr).toEqual([
    isAsked,
    isAsked,
    !isAsked,
  ]);
});

describe("`apply` without a saved plan", () => {
  it.each([
    ["--verbose", 64, "no terminal"],
    ["--change change.yaml", 64, "no terminal"],
    ["plan.json --strict --yes", 64, "`--strict` cannot be used with a saved plan"],
    ["--change change.yaml --yes --digest sha256:0", 64, "only with a saved plan"],
    ["--change change.yaml --yes --deadline soon", 64, "whole number of seconds"],
    ["--change missing.yaml --yes", 64, "does not exist"],
    ["--change pointsman.yaml --yes", 9, "Error: "],
  ])("contacts no host for `%s`", async (line, code, text) => {
    const { stderr, ...rest } = await runHere(folder, ["apply", ...line.split(" ")]);
    expect(rest).toEqual({ code, stdout: "" });
    expect(stderr).toContain(text);
    expect(stderr).not.toContain("Reading 2 hosts");
  });

  it("keeps the last snapshot as the newest if no host answers", async () => {
    writeSnapshot("n1", netplan(1));
    const { code, stderr } = await runHere(folder, ["apply", "--change", "change.yaml", "--yes"]);
    expect([code, stderr]).toEqual([9, expect.stringContaining("Cannot read the live state of")]);
    expect(readdirSync(join(folder, "snapshots"))).toEqual([basename(SNAPSHOT)]);
  });

  it.each([
    ["sysctls: { net.core.somaxconn: 5000 }", 3, "guarded"],
    ["gateway: 10.0.0.99, prefix: 31", 3, "refused"],
    ["prefix: 24", 0, "nothing-to-do"],
  ])("starts no run for `%s`, and prints what `plan --json` does", async (keys, code, result) => {
    writeSnapshot("n1", netplan(1));
    writeFiles(folder, { "change.yaml": `version: 1\nchanges: [{ hosts: n1, ${keys} }]\n` });
    const args = ["--change", "change.yaml", "--fleet", "pointsman.yaml", "--snapshot", SNAPSHOT, "--json"];
    const applied = await runHere(folder, ["apply", ...args, "--yes", ...NO_HOSTS]);
    expect([applied.code, JSON.parse(applied.stdout).result]).toEqual([code, result]);
    expect(applied.stdout).toBe((await runHere(folder, ["plan", ...args])).stdout);
  });
});

describe("`apply --change` in a terminal", () => {
  async function answering(answer: string, entry: string, ...more: readonly string[]) {
    if (entry === FINAL) writeFleet({ head: REQUIRED });
    writeSnapshot("n1", netplan(1));
    writeFiles(folder, { "change.yaml": `version: 1\nchanges: [${entry}]\n` });
    const args = ["--change", "change.yaml", "--fleet", "pointsman.yaml", "--snapshot", SNAPSHOT, ...more];
    const { code, stdout, stderr } = await runHere(
      folder,
      ["apply", ...args, "-o", "plan.json", ...NO_HOSTS],
      { TERM: "dumb" },
      (words, streams = process) => {
        const stdin = Object.assign(new PassThrough(), { isTTY: true });
        stdin.end(`${answer}\n`);
        Object.assign(streams.stderr, { isTTY: true });
        return runCommandLine(words, { ...streams, stdin: stdin as unknown as NodeJS.ReadStream });
      },
    );
    const names = [...stderr.matchAll(/^Objection (\S+): /gm)].map(([, name]) => name);
    const plan = existsSync(join(folder, "plan.json"))
      ? need(loadPlan(join(folder, "plan.json"))).plan
      : null;
    return { code, stdout, names, accepted: plan && listAccepted(plan) };
  }

  it("lists the objections, and has the plan record them if they are accepted", async () => {
    const { names, accepted } = await answering("yes", WAIVABLE);
    expect(names).not.toEqual([]);
    expect(accepted).toEqual(names);
  });

  it.each([
    ["the answer is no", "no", WAIVABLE, []],
    ["`--yes` is given", "yes", WAIVABLE, ["--yes"]],
    ["`--check` is given", "yes", WAIVABLE, ["--check"]],
    ["an objection cannot be waived", "yes", FINAL, []],
  ])("is refused if %s", async (_, answer, entry, options) => {
    const { names, ...rest } = await answering(answer, entry, ...options);
    expect(rest).toEqual({ code: 3, stdout: expect.stringMatching(/^Refused/), accepted: null });
    expect(names.length > 0).toBe(answer === "no");
  });
});
