import { join } from "node:path";
import { expect, it } from "vitest";
import { SECRET_MARK } from "#formats/secrets/index.js";
import { need, sha256Of } from "#model/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { changedFile } from "../../../test/run/run-parts.js";
import { amendPlan, commitAll, SMALL_PLAN, scratchWith, UNATTENDED } from "../../../test/run/scratch-run.js";
import { prepareRun } from "./prepare.js";
import type { ApplyRequest } from "./request.js";

const SYSTEM = `/nix/store/${"0".repeat(32)}-system`;
const FLEET = "version: 1\nname: home\noperator: b\nhosts:\n  a: { os: openwrt, ssh: root@a }\n  b: {}\n";
const NIXOS = {
  files: [changedFile("a", "nixos"), changedFile("b", "nixos", { path: "gone", before: null })].map(
    (file) => ({ ...file, before: null }),
  ),
};
const SYSCTL = { files: [changedFile("a", "sysctl", { before: null })] };
const NEVER = { policy: { persist: "never" } } as const;
const LAB = { reach: { kind: "lab", name: "lab" } } as const;
const checkout = () =>
  scratchWith({
    "pointsman.yaml": FLEET,
    "after/nixos": "new",
    "after/sysctl": "new",
    nixos: "new",
    sysctl: "new",
  });

function prepare(plan: Partial<PlanFile>, more: Partial<ApplyRequest> = {}, folder = checkout()) {
  const planPath = join(scratchWith({ plan: amendPlan(SMALL_PLAN, plan) }), "plan");
  return prepareRun({
    ...UNATTENDED,
    planPath,
    fleetPath: join(folder, "pointsman.yaml"),
    reach: { kind: "ssh", configFile: null },
    policy: {},
    configuration: null,
    systems: new Map(),
    skippedChecks: [],
    window: null,
    ...more,
  });
}

it("Hosts are reached as the fleet file says, or else as the plan does", async () => {
  const plan = {
    fleet: "home",
    hosts: [
      { name: "a", role: "", os: "", ssh: "planned" },
      { name: "b", role: "", os: "", ssh: null },
    ],
  };
  expect(need(await prepare(plan, NEVER)).hosts).toMatchObject({
    destinations: new Map([["a", "root@a"]]),
    thisMachine: null,
    elsewhere: "b",
    stateFolders: new Map([["a", "/etc/pointsman"]]),
  });
  expect(need(await prepare(plan, { ...NEVER, fleetPath: null })).hosts).toMatchObject({
    destinations: new Map([["a", "planned"]]),
    thisMachine: null,
  });
});

it.each<[string, Partial<PlanFile>, Partial<ApplyRequest>, string]>([
  ["an unknown check", {}, { skippedChecks: ["baseline", "x"] }, "cannot turn off `x`"],
  ["another digest", {}, { digest: "x" }, "Expected the plan digest"],
  ["a missing fleet file", {}, { fleetPath: "no-fleet.yaml" }, "fleet file"],
  ["another fleet", { fleet: "work" }, {}, "is for fleet `work`"],
  ["a system for no host", {}, { systems: new Map([["x", SYSTEM]]) }, "Unknown host `x`"],
  ["a path that is no system", {}, { systems: new Map([["a", "/x"]]) }, "Expected the store path"],
  ["a closed window", SYSCTL, { window: "12:00-13:00 UTC" }, "maintenance window"],
  ["modules without a flake", NIXOS, {}, "there is no `flake.nix`"],
  ["a lab without systems", NIXOS, LAB, "no new NixOS system was given"],
])("A run is refused for %s", async (_, plan, request, text) => {
  expect(await prepare(plan, request)).toMatchObject({ error: { message: expect.stringContaining(text) } });
});

it.each<[string, Partial<ApplyRequest>, string[]]>([
  ["is built by the operator's command", { buildWith: ["echo", SYSTEM] }, [SYSTEM]],
  ["may be given", { systems: new Map([["a", SYSTEM]]) }, [SYSTEM]],
  ["is not needed for a temporary change", NEVER, []],
])("A NixOS system %s", async (_, request, systems) => {
  const { program, configurationFolder } = need(await prepare(NIXOS, request));
  expect(program.phases.at(-1)?.steps[0]?.persist).toEqual(
    systems.map((system) => ({ kind: "nixos-system", system })),
  );
  expect(configurationFolder).toEqual(systems.length === 0 ? null : expect.stringMatching(/after$/));
});

it("Only files from a directory need to be committed, and an older commit is pointed out", async () => {
  const folder = checkout();
  const [old] = [commitAll(folder), commitAll(folder)];
  const folders = [null, "git:HEAD"].map(
    async (configuration) => need(await prepare(SYSCTL, { configuration }, folder)).configurationFolder,
  );
  expect(await Promise.all(folders)).toEqual([join(folder, "after"), null]);
  const told: string[] = [];
  for (const configuration of [null, "git:HEAD", `git:${old}`])
    await prepare(NIXOS, { configuration, tell: (what) => told.push(what) }, folder);
  expect(told).toEqual([expect.stringContaining(`from commit ${old.slice(0, 7)}`)]);
});

it.each([
  ["on-confirm", 1],
  ["never", 0],
] as const)(
  "With `--persist %s`, a change file leaves %i edits and masked copies, and nothing to commit",
  async (persist, count) => {
    const old = `# ${SECRET_MARK}\n[Match]\nName=e0\n[Network]\nAddress=10.0.0.1/24\n`;
    const folder = scratchWith({
      "pointsman.yaml":
        "version: 1\nname: home\nhosts:\n  a: { configuration: [{ networkd: a.network }] }\nsegments: { lan: { ports: [{ host: a, link: e0 }] } }\n",
      "before/a.network": old,
      "change.yaml": "version: 1\nchanges:\n  - { hosts: a, prefix: 16 }\n",
    });
    const files = [
      changedFile("a", "networkd", {
        path: "a.network",
        before: sha256Of(old),
        after: sha256Of(old.replace("24", "16")),
      }),
    ];
    const run = need(await prepare({ to: "change.yaml", files }, { policy: { persist } }, folder));
    expect([run.checkout?.files.length ?? 0, run.oldTexts.size, run.configurationFolder]).toEqual([
      count,
      count,
      null,
    ]);
  },
);
