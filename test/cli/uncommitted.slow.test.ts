import { execSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { sha256Of } from "#model/index.js";
import { addOutputFiles, orFail } from "#output/terminal/index.js";
import { findWorkingState, inheritApplied, openNetwork, renderAppliedFiles } from "#workspace/index.js";
import { makeScratch } from "../run/incident-plan.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

const COMMIT = "git add . && git -c user.name=a -c user.email=a@lan commit -qm a";
const SNAPSHOT = "snapshots/20200101T000000Z";
const netplan = (keys: string): string => `network: { version: 2, ethernets: { e0: { ${keys} } } }\n`;
const ROUTE = "routes: [{ to: 10.9.0.0/16, via: 10.0.0.2 }]";
const [OLD, NEW] = [netplan("addresses: [10.0.0.1/24]"), netplan(`addresses: [10.0.0.1/24], ${ROUTE}`)];
const FLEET = `version: 1
name: home
hosts:
  a: { configuration: [{ netplan: a }] }
  b: { sysctls: { net.ipv4.ip_forward: 1 }, configuration: [{ netplan: b }] }
segments:
  lan: { ports: [{ host: a, link: e0 }, { host: b, link: e0 }] }
`;

/** The fleet is in a subdirectory of the one in which the script runs. */
function checkout(script = `git init -q && ${COMMIT}`) {
  const { path, remove } = makeScratch();
  onTestFinished(remove);
  const home = join(path, "site");
  const write = (files: Record<string, string>) => writeFiles(home, files);
  write({ "pointsman.yaml": FLEET, "a/1.yaml": OLD, "b/1.yaml": netplan("addresses: [10.0.0.2/24]") });
  execSync(script, { cwd: path });
  const collect = (folder = SNAPSHOT): Promise<void> => {
    const { snapshot } = orFail(openNetwork({ kind: "fleet", file: join(home, "pointsman.yaml") }));
    return addOutputFiles(join(home, folder), renderSnapshot(snapshot));
  };
  return { home, write, collect, run: (...words: string[]) => runHere(home, words) };
}

describe("`plan` without options", () => {
  it.each([
    ["an edited", "a/1.yaml", NEW, ":"],
    ["a staged", "a/1.yaml", NEW, "git add ."],
    ["an untracked", "a/2.yaml", netplan(ROUTE), ":"],
  ])("plans %s file against live state", async (_, path, text, script) => {
    const { home, write, collect, run } = checkout();
    await collect();
    write({ [path]: text });
    execSync(script, { cwd: home });
    const plan = JSON.parse((await run("plan", "--json")).stdout);
    expect(plan).toMatchObject({ result: "proved", snapshot: SNAPSHOT, to: ".", files: [{ path }] });
  });

  it("takes a file that only the edited fleet file lists", async () => {
    const { home, write, collect, run } = checkout();
    await collect();
    write({ "2.yaml": netplan(ROUTE), "pointsman.yaml": FLEET.replace("a }]", "a }, { netplan: 2.yaml }]") });
    await run("plan", "-o", "plan.json");
    expect(JSON.parse(readFileSync(join(home, "plan.json"), "utf8")).files).toMatchObject([
      { path: "2.yaml" },
    ]);
    expect(await run("prove", "plan.json", "--fleet", "pointsman.yaml")).toMatchObject({ code: 0 });
  });

  it.each([":", "git init -q", `git init -q && echo site >.gitignore && ${COMMIT}`])(
    "has no start after `%s`, unless the hosts were read",
    async (script) => {
      expect(await checkout(script).run("plan")).toMatchObject({
        code: 64,
        stderr: expect.stringContaining("is in no commit"),
      });
    },
  );

  it("says that it has not read the hosts", async () => {
    const { code, stdout, stderr } = await checkout().run("plan");
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^Nothing to do/)]);
    expect(stderr).toMatch(/only your uncommitted edits.*--refresh/s);
  });
});

it("While the checkout is behind a run, `check` reads the files as the hosts have them, and commands name `sync`", async () => {
  const { write, collect, run } = checkout();
  write({ "a/1.yaml": NEW });
  await collect();
  const synced = await run("check");
  write({ "a/1.yaml": OLD });
  expect((await run("check")).stdout).not.toBe(synced.stdout);
  const unsynced = [{ path: "a/1.yaml", run: "r1", old: sha256Of(OLD), text: NEW }];
  write({
    [`${SNAPSHOT}/applied.json`]: JSON.stringify({ digests: { "a/1.yaml": sha256Of(NEW) }, unsynced }),
  });
  expect(await run("check")).toMatchObject({
    stdout: synced.stdout,
    stderr: expect.stringContaining("sync r1"),
  });
  write({ "a/1.yaml": NEW });
  const { stdout, stderr } = await run("plan");
  expect(stdout).toContain("a/1.yaml");
  expect(stderr).not.toContain("sync r1");
});

it("A later snapshot takes over the files that the checkout still lacks, and only those", async () => {
  const { home, write, collect, run } = checkout();
  const [later, fleet] = ["snapshots/20210101T000000Z", join(home, "pointsman.yaml")];
  await collect();
  const unsynced = [{ path: "a/1.yaml", run: "r1", old: sha256Of(OLD), text: NEW }];
  write({ [`${SNAPSHOT}/applied.json`]: JSON.stringify({ digests: {}, unsynced }) });
  await addOutputFiles(join(home, later), renderAppliedFiles(inheritApplied(fleet)));
  await collect(later);
  expect((await run("check")).stderr).toMatch(/20210101T.*sync r1/s);
  write({ "a/1.yaml": NEW });
  expect(inheritApplied(fleet).unsynced).toEqual([]);
});

it("No command finds a snapshot that is still being written", async () => {
  const { home, collect } = checkout(":");
  const writing = collect();
  const seen = new Set<boolean>();
  const timer = setInterval(() => {
    const found = findWorkingState(home).snapshot;
    if (found !== null) seen.add(openNetwork({ kind: "snapshot", directory: found.directory }).ok);
  });
  onTestFinished(() => clearInterval(timer));
  await writing;
  await expect.poll(() => [...seen]).toContain(true);
  expect([...seen]).toEqual([true]);
});
