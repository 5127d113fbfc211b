import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { runHere } from "./in-process.js";
import { snapshotFiles, writeFiles } from "./snapshot-files.js";

const FILES = {
  "pointsman.yaml": `version: 1
name: one
hosts: { a: { os: debian, ssh: root@10.0.0.2, configuration: [{ ifupdown: a/etc/network/interfaces }] } }
segments: { lan: { ports: [{ host: a, link: eth0 }] } }
`,
  "a/etc/network/interfaces": "source interfaces.d/*\n",
  "a/etc/network/interfaces.d/lan": "auto eth0\niface eth0 inet static\n  address 10.0.0.2/24\n",
  "change.yaml":
    'version: 1\nchanges: [{ hosts: a, files: [{ from: site.conf, to: /etc/site.conf }], activate: "true" }]\n',
  "site.conf": "port 80\n",
  "../notes": "mine\n",
};
const PLAN = "plan --change change.yaml";

let top: string;
const at = (path: string): string => join(top, "repo", path);
const run = (line: string) => runHere(at("."), line.split(" "));

beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), "written-"));
  writeFiles(at("."), FILES);
  chmodSync(at("site.conf"), 0o644);
});
afterEach(() => rmSync(top, { recursive: true }));

it.each([
  [`${PLAN} -o`, "change.yaml"],
  [`${PLAN} -o`, "site.conf"],
  [`${PLAN} --runbook`, "a/etc/network/interfaces.d/lan"],
  ["check -o", "./a/../pointsman.yaml"],
  ["matrix --snapshot state -o", "state/hosts/h1/addr.json"],
  ["diagnose site.conf -o", "site.conf"],
  ["report --notes site.conf -o a.md -o", "site.conf"],
])("`%s %s` does not overwrite its input", async (line, path) => {
  writeFiles(at("state"), snapshotFiles());
  const text = readFileSync(at(path), "utf8");
  expect((await run(`${line} ${path}`)).stderr).toContain("would overwrite an input");
  expect(readFileSync(at(path), "utf8")).toBe(text);
});

it("An earlier output is replaced, but two outputs cannot share a file", async () => {
  for (const _ of [1, 2]) expect((await run(`${PLAN} -o plan.json`)).code).toBe(0);
  expect((await run(`${PLAN} -o out --runbook ./out`)).stderr).toContain("name the same file");
});

it.each([
  ["init --files", ".pointsman-init.json"],
  [`${PLAN} -o plan.json`, "plan.json"],
])("`%s` writes nothing if %s is a link that leads outside", async (line, link) => {
  if (line.startsWith("init")) rmSync(at("pointsman.yaml"));
  symlinkSync("../notes", at(link));
  const names = readdirSync(at("."));
  expect((await run(line)).stderr).toContain("Remove the symbolic link");
  expect([readFileSync(at("../notes"), "utf8"), readdirSync(at("."))]).toEqual(["mine\n", names]);
});

it("An output follows no linked directory outside, and spares the change file of a saved plan", async () => {
  symlinkSync("..", at("reports"));
  expect((await run(`${PLAN} -o reports/notes`)).stderr).toContain("Remove the symbolic link");
  await run(`${PLAN} -o plan.json`);
  expect((await run("report --plan plan.json -o change.yaml")).stderr).toContain("would overwrite an input");
});

it("`edit -o` keeps a private file private", async () => {
  chmodSync(at("a/etc/network/interfaces"), 0o600);
  await run("edit --change change.yaml -o after");
  expect(statSync(at("after/a/etc/network/interfaces")).mode & 0o777).toBe(0o600);
});

it.each([
  ["port 80\n", 0o644, "0644"],
  ["port 80\n", 0o640, "0600"],
  ["requirepass hush\n", 0o644, "0600"],
])(
  "A plan names the mode of a new file with %j, and fits a checkout with other modes (%#)",
  async (text, own, mode) => {
    writeFiles(at("."), { "site.conf": text });
    chmodSync(at("site.conf"), own);
    expect((await run(`${PLAN} -o plan.json --runbook run.md`)).stdout).toContain(`mode ${mode} if new`);
    expect(readFileSync(at("run.md"), "utf8")).toContain(`chmod ${mode} for a new one`);
    chmodSync(at("site.conf"), 0o644);
    expect((await run("prove plan.json --fleet pointsman.yaml")).code).toBe(0);
  },
);
