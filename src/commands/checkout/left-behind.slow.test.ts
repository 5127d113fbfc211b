import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { sha256Of } from "#model/index.js";
import { loadPlan, renderAppliedFiles } from "#workspace/index.js";
import { downSiteFiles, nodeFile, saveSnapshot } from "../../../test/builders/down-site.js";
import { need, saveFiles } from "../../../test/builders/saved-fleet.js";
import { runHere } from "../../../test/cli/in-process.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { listBehind } from "./left-behind.js";

const ROUTE = "\n[Route]\nDestination=10.50.0.0/24\nGateway=10.10.0.1\n";
const ON_A1 = { "a1/10-lan.network": nodeFile(21, ROUTE) };
const ON_A2 = { "a2/10-lan.network": nodeFile(22, ROUTE) };

async function plan(folder: string, snapshot: string, from: string, ...more: readonly string[]) {
  const ends = ["--fleet", "pointsman.yaml", "--snapshot", snapshot, "--from", from, "--to", "new"];
  const { code, stderr } = await runHere(folder, ["plan", ...ends, "-o", "plan.json", ...more]);
  expect(code, stderr).toBe(0);
  return JSON.parse(readFileSync(join(folder, "plan.json"), "utf8"));
}

/** The directory after a run that gave a route to `a1` and left `a2` out. `down`: the hosts that its new snapshot lacks. */
async function afterRun(down: readonly string[]) {
  const folder = saveFiles(downSiteFiles());
  writeFiles(join(folder, "new"), { ...downSiteFiles(), ...ON_A1, ...ON_A2 });
  writeFiles(join(folder, "held"), { ...downSiteFiles(), ...ON_A1 });
  saveSnapshot(folder, "first", ["a2"]);
  await plan(folder, "first", ".", "--leave-out", "a2");
  const read = need(loadPlan(join(folder, "plan.json")));
  const run = {
    folder: { runId: "r1" },
    read,
    end: "after",
    fleetFile: join(folder, "pointsman.yaml"),
  } as const;
  const behind = listBehind(run);
  const digests = Object.fromEntries(read.plan.files.map(({ path, after }) => [path, after]));
  saveSnapshot(folder, "second", down, "held");
  writeFiles(
    join(folder, "second"),
    Object.fromEntries(renderAppliedFiles({ digests, unsynced: [], files: behind })),
  );
  return { folder, run, behind };
}

describe("A host that was left out of edited files", () => {
  it("is recorded with its old text until the run is rolled back", async () => {
    const { run, behind } = await afterRun([]);
    expect(behind).toMatchObject([{ host: "a2", path: "a2/10-lan.network", run: "r1", text: nodeFile(22) }]);
    expect(listBehind({ ...run, end: "before" }, behind).filter((file) => file.run)).toEqual([]);
  });

  it.each(["held", "new"])("is all that the next plan from `%s` changes", async (from) => {
    const { folder } = await afterRun([]);
    const { files, phases } = await plan(folder, "second", from);
    expect(files).toMatchObject([{ host: "a2", before: sha256Of(nodeFile(22)) }]);
    expect(phases).toMatchObject([{ steps: [{ host: "a2" }] }]);
    expect((await runHere(folder, ["prove", "plan.json", "--fleet", "pointsman.yaml"])).code).toBe(0);
  });

  it("is read from a snapshot of release 0.4.0 too", async () => {
    const { folder } = await afterRun([]);
    const behind = [{ host: "a2", path: "a2/10-lan.network", run: "r1", text: nodeFile(22) }];
    writeFiles(folder, { "second/applied.json": JSON.stringify({ digests: {}, unsynced: [], behind }) });
    expect((await plan(folder, "second", "new")).files).toMatchObject([{ host: "a2" }]);
  });

  it("stops no later plan while it stays down", async () => {
    const { folder } = await afterRun(["a2"]);
    expect(await plan(folder, "second", "new")).toMatchObject({
      result: "nothing-to-do",
      down: [{ host: "a2" }],
    });
  });
});

it("A rollback takes back the version that a host and the checkout had in common", async () => {
  const { run } = await afterRun([]);
  const [written, other] = ["a1/10-lan.network", "a1/20-other.network"].map((path) => ({
    host: "a1",
    path,
    text: "",
  }));
  const earlier = [written, other].flatMap((file) => (file ? { ...file, agreed: "new" } : []));
  expect(listBehind({ ...run, end: "before" }, earlier)).toEqual([written, { ...other, agreed: "new" }]);
});

describe("A host that was left out of a file that only a guarded step writes", () => {
  const pathOf = (host: string) => `${host}/keepalived/keepalived.conf`;
  const conf = (id: number) =>
    `vrrp_instance lan {\n  interface eth0\n  virtual_router_id ${id}\n  virtual_ipaddress {\n    10.10.0.9/24\n  }\n}\n`;
  const withId = (id: number) => Object.fromEntries(["a1", "a2"].map((host) => [pathOf(host), conf(id)]));

  it("gets it from the next plan, although the edit is in both its ends by then", async () => {
    const folder = saveFiles({ ...downSiteFiles(), ...withId(51) });
    writeFiles(join(folder, "new"), { ...downSiteFiles(), ...withId(52) });
    saveSnapshot(folder, "first", ["a2"]);
    await plan(folder, "first", ".", "--leave-out", "a2", "--guarded");
    const read = need(loadPlan(join(folder, "plan.json")));
    const fleetFile = join(folder, "pointsman.yaml");
    const behind = listBehind({ folder: { runId: "r1" }, read, end: "after", fleetFile });
    expect(behind).toMatchObject([{ host: "a2", path: pathOf("a2"), run: "r1", text: conf(51) }]);
    saveSnapshot(folder, "second", []);
    expect(await plan(folder, "second", "new")).toMatchObject({ result: "nothing-to-do" });
    const applied = renderAppliedFiles({ digests: {}, unsynced: [], files: behind });
    writeFiles(join(folder, "second"), Object.fromEntries(applied));
    const { guarded } = await plan(folder, "second", "new", "--guarded");
    expect(guarded.batches.flat()).toMatchObject([{ host: "a2" }]);
  });
});
