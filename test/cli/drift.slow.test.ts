import { execSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { SECRET_MARK } from "#formats/secrets/index.js";
import { need, sha256Of } from "#model/index.js";
import {
  type HeldFile,
  loadFleet,
  openNetwork,
  renderAppliedFiles,
  SHARED_FINDINGS,
} from "#workspace/index.js";
import { adoptDrift } from "../../src/commands/checkout/adopt-drift.js";
import { saveFiles } from "../builders/saved-fleet.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

const SNAPSHOT = "snapshots/20200101T000000Z";
const PATH = "hosts/a/etc/netplan/lan.yaml";
const NAME = "drift:a:/etc/netplan/lan.yaml";
const FLEET = `version: 1
name: home
hosts:
  a: { configuration: [{ netplan: hosts/a/etc/netplan }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24], wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: a, link: e0 }, { host: gw, link: lan }] }
`;

/** The file of `a`, with a route to 10.N.0.0/16 for each number. */
function lan(...networks: readonly number[]): string {
  const routes = networks.map((n) => `        - { to: 10.${n}.0.0/16, via: 10.0.0.1 }\n`).join("");
  return `network:\n  version: 2\n  ethernets:\n    e0:\n      addresses: [10.0.0.2/24]\n      routes:\n        - { to: default, via: 10.0.0.1 }\n${routes}`;
}

interface Site {
  /** The versions of the file in git, the oldest first. None: there is no repository. */
  readonly commits: readonly string[];
  readonly own?: string;
  /** The host's file, and the one that its kernel has loaded. */
  readonly held: string;
  readonly loaded?: string;
  /** What both last had. */
  readonly agreed?: string;
  /** What the committed findings say that the host has. */
  readonly found?: string;
  readonly script?: string;
  /** Another file of the host. */
  readonly beside?: HeldFile;
}

function arrange({ commits, own, held, loaded = held, agreed, found, script = ":", beside }: Site) {
  const folder = saveFiles({ "pointsman.yaml": FLEET, ".gitignore": "/snapshots/\n", [PATH]: loaded });
  const fleetFile = join(folder, "pointsman.yaml");
  const { snapshot } = need(openNetwork({ kind: "fleet", file: fleetFile }));
  const file = { host: "a", path: PATH, at: "/etc/netplan/lan.yaml", text: held };
  const files = [
    { ...file, ...(agreed !== undefined && { agreed: sha256Of(agreed) }) },
    ...(beside ? [beside] : []),
  ];
  const state = [...renderSnapshot(snapshot), ...renderAppliedFiles({ digests: {}, unsynced: [], files })];
  writeFiles(join(folder, SNAPSHOT), Object.fromEntries(state));
  if (found !== undefined)
    writeFiles(folder, { [SHARED_FINDINGS]: JSON.stringify({ digests: { [PATH]: sha256Of(found) } }) });
  for (const text of commits) {
    writeFiles(folder, { [PATH]: text });
    execSync("git init -q && git add . && git -c user.name=a -c user.email=a@lan commit -qm a", {
      cwd: folder,
    });
  }
  execSync(script, { cwd: folder });
  if (own !== undefined) writeFiles(folder, { [PATH]: own });
  const run = (...words: readonly string[]) => runHere(folder, words);
  const json = async (...words: readonly string[]) => JSON.parse((await run(...words, "--json")).stdout);
  return { folder, fleetFile, run, json };
}

const BEHIND: readonly (readonly [string, Site])[] = [
  ["an uncommitted edit", { commits: [lan()], own: lan(1), held: lan() }],
  ["a commit that was never applied", { commits: [lan(), lan(1)], held: lan(), agreed: lan() }],
  ["two commits, in a new clone", { commits: [lan(), lan(2), lan(1)], held: lan() }],
  [
    "a commit after one that a colleague has applied",
    { commits: [lan(), lan(2), lan(1)], held: lan(2), agreed: lan() },
  ],
  [
    "a second edit of what is applied and not committed",
    { commits: [lan()], own: lan(1), held: lan(2), agreed: lan(2) },
  ],
  [
    "an edit of what `init` has copied since",
    { commits: [lan()], own: lan(1), held: lan(2), agreed: lan(), found: lan(2) },
  ],
  ["an edit outside git", { commits: [], own: lan(1), held: lan(), agreed: lan() }],
];

const DRIFTED: readonly (readonly [string, Site])[] = [
  ["a hand edit", { commits: [lan(1)], held: lan(2), agreed: lan(1) }],
  ["a hand edit, in a new clone", { commits: [lan(1)], held: lan(2) }],
  [
    "a hand edit beside an edit of the checkout",
    { commits: [lan()], own: lan(1), held: lan(2), agreed: lan() },
  ],
  [
    "an old version that another tool has put back",
    { commits: [lan(), lan(1)], held: lan(), agreed: lan(1) },
  ],
  [
    "the version that old findings still name",
    { commits: [lan(), lan(1)], held: lan(), agreed: lan(1), found: lan() },
  ],
  [
    "the version that this clone saw before a colleague's run",
    { commits: [lan(), lan(1)], held: lan(), agreed: lan(), found: lan(1) },
  ],
  [
    "a commit that an old branch lacks",
    { commits: [lan(1), lan(2)], held: lan(2), agreed: lan(2), script: "git checkout -qb old HEAD~" },
  ],
  ["a file of unknown origin outside git", { commits: [], own: lan(1), held: lan(2) }],
];

describe("A host that lacks", () => {
  it.each(BEHIND)("%s gets it from `plan`, and is a warning of `check`", async (_, site) => {
    const { run, json } = arrange(site);
    const files = [{ path: PATH, before: sha256Of(site.held), after: sha256Of(lan(1)) }];
    expect(await json("plan")).toMatchObject({ result: "proved", files });
    expect((await json("check")).findings).toContainEqual(
      expect.objectContaining({ rule: "drift", severity: "warning" }),
    );
    expect((await run("check")).code).toBe(0);
  });
});

describe("A host that has", () => {
  it.each(DRIFTED)("%s is an error of `check`, and stops `plan` until that is accepted", async (_, site) => {
    const { run, json } = arrange(site);
    const checked = await run("check");
    expect([checked.code, checked.stdout]).toEqual([3, expect.stringContaining(NAME)]);
    expect((await json("plan")).objections).toMatchObject([{ name: NAME }]);
    expect((await run("plan", "--accept", NAME, "-o", "plan.json")).code).toBe(0);
    expect((await run("prove", "plan.json", "--fleet", "pointsman.yaml")).code).toBe(0);
    expect((await json("plan", "--accept", NAME)).files).toMatchObject([{ after: sha256Of(lan(1)) }]);
  });

  it("the checkout's file has no finding, and nothing to do", async () => {
    const { json } = arrange({ commits: [lan(1)], held: lan(1), agreed: lan(1) });
    expect([(await json("check")).findings, (await json("plan")).result]).toEqual([[], "nothing-to-do"]);
  });

  it("lost a line of its file, but not yet the route, gets the file back", async () => {
    const { run, json } = arrange({ commits: [lan(1)], held: lan(), loaded: lan(1), agreed: lan(1) });
    const { result, guarded } = await json("plan", "--accept", NAME, "-o", "plan.json");
    expect(result).toBe("guarded");
    expect(guarded.batches.flat()).toMatchObject([{ host: "a", files: [{ source: { path: PATH } }] }]);
    expect((await run("prove", "plan.json", "--fleet", "pointsman.yaml")).code).toBe(0);
  });

  it("lost a route that its file sets gets it back, once that is accepted", async () => {
    const { run, json } = arrange({ commits: [lan(1)], held: lan(1), loaded: lan(), agreed: lan(1) });
    expect((await json("check")).findings).toMatchObject([
      { rule: "configuration-not-in-force", severity: "error" },
    ]);
    const { objections } = await json("plan");
    expect(objections).toMatchObject([
      { name: expect.stringMatching(/^configuration-not-in-force:a:route/) },
    ]);
    const { stdout } = await run("plan", "--accept", objections[0].name, "-o", "plan.json");
    expect(stdout).toContain("+ route  10.1.0.0/16 via 10.0.0.1");
    expect((await run("prove", "plan.json", "--fleet", "pointsman.yaml")).code).toBe(0);
  });
});

it("A committed edit of a file with a real secret does not change that secret", async () => {
  const secured = (text: string, password: string): string =>
    text.replace("      routes:", `      auth: { method: ttls, identity: a, password: ${password} }\n$&`);
  const [old, masked] = [secured(lan(), "planted"), secured(lan(), SECRET_MARK)];
  const { json } = arrange({ commits: [old, secured(lan(1), "planted")], held: masked, agreed: masked });
  expect(await json("plan")).toMatchObject({ result: "proved" });
});

it("An edit that only a guarded step writes is planned, although the host lacks a route of another file", async () => {
  const { folder, json } = arrange({ commits: [lan(1)], held: lan(1), loaded: lan(), agreed: lan(1) });
  writeFiles(folder, { "hosts/a/etc/chrony/chrony.conf": "server 10.0.0.1\n" });
  expect(await json("plan", "--guarded")).toMatchObject({ result: "guarded" });
});

it.each([
  ["also from the host's file", lan(), true],
  ["only from the kernel", lan(1), false],
])("The fix for a route that is gone %s says whether it lasts", async (_, held, isWarned) => {
  const { run } = arrange({ commits: [lan(1)], held, loaded: lan(), agreed: lan(1) });
  const { stderr } = await run(
    "diagnose",
    "--fleet",
    "pointsman.yaml",
    "--snapshot",
    SNAPSHOT,
    "--fix-out",
    "fix.json",
  );
  expect(stderr).not.toContain("was not written");
  expect(stderr.includes(`apply --accept ${NAME}`), stderr).toBe(isWarned);
});

describe("A change file", () => {
  const CHANGE = "version: 1\nchanges: [{ hosts: a, routes: { add: [10.1.0.0/16 via 10.0.0.1] } }]\n";

  it("keeps a hand edit of the file that it edits", async () => {
    const { folder, run, json } = arrange({ commits: [lan()], held: lan(2), agreed: lan() });
    writeFiles(folder, { "change.yaml": CHANGE });
    const { stdout, stderr } = await run("plan", "--change", "change.yaml", "-o", "plan.json");
    expect(stdout).not.toContain("10.2.0.0");
    expect(stderr).toContain("another version");
    expect((await json("plan", "--change", "change.yaml")).files).toMatchObject([
      { before: sha256Of(lan(2)) },
    ]);
    expect((await run("prove", "plan.json", "--fleet", "pointsman.yaml")).code).toBe(0);
  });

  it("reaches a host that has lost what the checkout still says", async () => {
    const { folder, json } = arrange({ commits: [lan(1)], held: lan(), agreed: lan(1) });
    writeFiles(folder, { "change.yaml": CHANGE });
    expect(await json("plan", "--change", "change.yaml")).toMatchObject({
      result: "proved",
      files: [{ path: PATH }],
    });
  });
});

it.each([
  ["adopts a hand edit", { commits: [lan(1)], held: lan(2), agreed: lan(1) }, ["behind"], lan(2)],
  ["adopts it in a new clone", { commits: [lan(1)], held: lan(2) }, ["behind"], lan(2)],
  [
    "keeps an edit that is not applied yet",
    { commits: [lan(), lan(1)], held: lan(), agreed: lan() },
    [],
    lan(1),
  ],
  [
    "keeps a file that both sides have edited",
    { commits: [lan()], own: lan(1), held: lan(2), agreed: lan() },
    ["edited"],
    lan(1),
  ],
  ["keeps a file that is nowhere else", { commits: [], own: lan(1), held: lan(2) }, ["edited"], lan(1)],
])("`sync` %s", async (_, site, kinds, text) => {
  const { folder, fleetFile } = arrange(site);
  const files = await adoptDrift(
    { fleet: need(loadFleet(fleetFile)).fleet, fleetFile },
    join(folder, SNAPSHOT),
  );
  expect([files.map(({ kind }) => kind), readFileSync(join(folder, PATH), "utf8")]).toEqual([kinds, text]);
});

describe("A file that a package has brought", () => {
  const [at, path] = ["/etc/sysctl.conf", "hosts/a/etc/sysctl.conf"];
  const [stock, edited] = ["# Nothing\n", "net.core.somaxconn = 5000\n"];
  const site = (beside: Pick<HeldFile, "text" | "stock" | "isUnlisted">) =>
    arrange({ commits: [lan()], held: lan(), beside: { host: "a", path, at, ...beside } });
  const adopt = (fleetFile: string) =>
    adoptDrift({ fleet: need(loadFleet(fleetFile)).fleet, fleetFile }, join(fleetFile, "..", SNAPSHOT));

  it("needs no copy while nobody has changed it", async () => {
    const { run, fleetFile } = site({ text: stock, stock: "unchanged", isUnlisted: true });
    expect([(await run("check")).code, await adopt(fleetFile)]).toEqual([0, []]);
  });

  it("is drift once it has changed on the host, which no plan deletes and `sync` adopts", async () => {
    const { run, folder, fleetFile } = site({ text: edited, stock: "changed", isUnlisted: true });
    expect(await run("check")).toMatchObject({ code: 3, stdout: expect.stringContaining(at) });
    expect((await run("plan")).stdout).toMatch(/^Nothing to do/);
    expect(await adopt(fleetFile)).toHaveLength(1);
    expect(readFileSync(join(folder, path), "utf8")).toBe(edited);
  });

  it("is drift again if a commit takes its edited copy back", async () => {
    const { run, folder } = site({ text: edited, stock: "changed", isUnlisted: true });
    const commit = "git add -A && git -c user.name=a -c user.email=a@lan commit -qm a";
    writeFiles(folder, { [path]: edited });
    execSync(`${commit} && rm ${path} && ${commit}`, { cwd: folder });
    expect(await run("check")).toMatchObject({ code: 3, stdout: expect.stringContaining(at) });
  });

  it.each([
    ["default/ufw", 3],
    ["sysctl.d/90-own.conf", 0],
  ])("is never deleted if ufw needs it: a plan without %s exits %i", async (name, code) => {
    const { run, folder } = arrange({ commits: [], held: lan() });
    for (const end of ["old", "new"]) writeFiles(join(folder, end), { [PATH]: lan() });
    writeFiles(folder, { [`old/hosts/a/etc/${name}`]: name === "default/ufw" ? "IPV6=no\n" : edited });
    expect((await run("plan", "--from", "old", "--to", "new", "--guarded")).code).toBe(code);
  });

  it("is no drift if the checkout is the first to change it", async () => {
    const { run, folder } = site({ text: stock, stock: "unchanged" });
    writeFiles(folder, { [path]: edited });
    expect(await run("plan")).toMatchObject({ code: 0, stdout: expect.stringMatching(/^Guarded/) });
  });
});

it("A colleague's workstation without config files stops neither `check` nor `plan`, and a review is no edit", async () => {
  const { run, folder } = arrange({ commits: [lan()], own: lan(1), held: lan() });
  const fleet = FLEET.replace("hosts:\n", "operator: desk\nhosts:\n  desk: {}\n");
  writeFiles(folder, { "pointsman.yaml": fleet, "review/.gitignore": "*\n", "review/review.md": "" });
  execSync("git -c user.name=a -c user.email=a@lan commit -qm a pointsman.yaml", { cwd: folder });
  expect((await run("check")).code).toBe(0);
  expect(await run("plan")).toMatchObject({ code: 0, stdout: expect.not.stringContaining("review.md") });
});
