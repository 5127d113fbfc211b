import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { z } from "zod";
import { labReboot } from "#hosts/lab/index.js";
import { pointsman } from "../cli/command-line.js";
import { testPlaces } from "../lab-hosts/places.js";
import { ROOT } from "../repository/root.js";
import { IncidentLab, NODES } from "./incident-lab.js";
import { Outage } from "./outage.js";

/** The change that the incident needed, on systemd hosts, over SSH, with etcd running. Each test continues from the previous one. */
const { places, remove } = testPlaces("in");
let lab: IncidentLab;
let plan: string;
let systems: readonly string[];
let before: readonly string[];
let booted: readonly string[];

beforeAll(async () => {
  lab = await IncidentLab.boot({ name: "incident", places });
  before = await lab.networks();
  booted = await Promise.all(NODES.map(([node]) => lab.bootsNext(node)));
  systems = await lab.installSystems("fixed");
}, 400_000);

afterAll(async () => {
  await lab.remove();
  await remove();
});

/** The plan's `route-add` destinations, in `ip route` order. */
const NEW_ROUTES = ["10.0.0.0/16", "10.11.0.0/16", "10.20.0.0/16"].map((to) => `${to} via 10.0.0.1 dev`);

function hasNewRoutes(network: string): boolean {
  return NEW_ROUTES.every((route) => network.includes(route));
}

const isNew = async (): Promise<readonly boolean[]> => (await lab.networks()).map(hasNewRoutes);
const ALL = NODES.map(() => true);

/** The output of `lab build` for the config directory `fixed`. */
function built(...options: readonly string[]): string {
  const env = { POINTSMAN_LAB_LABEL: places.label, POINTSMAN_LAB_FOLDER: places.base };
  const words = ["lab", "build", lab.name, "--fleet", lab.fleetFile, "--from", lab.tree("fixed"), "--no-nix"];
  const run = pointsman(lab.folder, [...words, ...options], env);
  expect(run).toMatchObject({ code: 0, stderr: "" });
  return run.stdout;
}

describe("the incident on real hosts", () => {
  it("has a new system in each store, which `lab build` names as `apply` takes it, or in the form of its schema", () => {
    expect(built().trim().split(/\s+/)).toEqual(systems);
    const schema = readFileSync(join(ROOT, "schemas", "lab-build.schema.json"), "utf8");
    const document: unknown = JSON.parse(built("--json"));
    z.fromJSONSchema(JSON.parse(schema)).parse(document);
    expect(document).toMatchObject({ systems: NODES.map(([host]) => ({ host })) });
  });

  it("is collected completely over SSH, and the operator's own host without SSH", async () => {
    const out = join(lab.folder, "snapshot");
    const words = ["--fleet", lab.fleetFile, "--out", out, "--ssh-config", lab.sshConfig];
    const collected = await lab.pointsman("collect", ...words).ended;
    expect(collected.code, collected.stdout + collected.stderr).toBe(0);
    for (const host of ["nl-k8s-01", "r5c", "operator"])
      expect(existsSync(join(out, "hosts", host)), host).toBe(true);
  });

  it("refuses to start while an etcd member is stopped", async () => {
    const planned = await lab.plan("fixed");
    expect(planned.code, planned.stderr).toBe(0);
    plan = planned.path;
    await lab.must("nl-k8s-03", "systemctl", "stop", "k3s");
    const refused = await lab.apply(plan, systems).ended;
    expect(refused.code, refused.stdout + refused.stderr).toBe(3);
    expect(refused.stdout + refused.stderr).toContain("etcd is not running on `nl-k8s-03`");
    expect(await lab.networks()).toEqual(before);
    await lab.must("nl-k8s-03", "systemctl", "start", "k3s");
    await lab.waitForEtcd();
  });

  it("applies the change live: no ping is lost between any two nodes, and etcd keeps its leader", async () => {
    const etcd = await lab.etcd();
    expect(etcd.map(({ term }) => term > 0)).toEqual(ALL);
    const watch = lab.watch();
    const applied = await lab.apply(plan, systems).ended;
    const flows = await watch.stop();
    expect(applied.code, applied.stdout + applied.stderr).toBe(0);
    expect(flows.map(({ from, owner, gaps }) => `${from} ${owner} lost ${gaps?.lost ?? "unknown"}`)).toEqual(
      flows.map(({ from, owner }) => `${from} ${owner} lost 0`),
    );
    for (const { gaps } of flows) expect(gaps?.sent).toBeGreaterThan(500);
    expect(await lab.etcd()).toEqual(etcd);
    expect(await isNew()).toEqual(ALL);
  });

  it("has written what each node boots next, and one that boots comes up with it", async () => {
    for (const [node] of NODES) expect(systems).toContain(`${node}=${await lab.bootsNext(node)}`);
    const running = await lab.networkOf("nl-k8s-02");
    await labReboot(lab.name, "nl-k8s-02", places);
    await lab.waitForEtcd();
    expect(await lab.networkOf("nl-k8s-02")).toBe(running);
  });

  it("is fully rolled back, including files, even on the node that has rebooted since", async () => {
    const taken = await lab.rollback().ended;
    expect(taken.code, taken.stdout + taken.stderr).toBe(0);
    expect(await lab.networks()).toEqual(before);
    expect(await Promise.all(NODES.map(([node]) => lab.bootsNext(node)))).toEqual(booted);
  });

  it("is ended by `diagnose`, `apply` and `verify` if a unit answers ARP for the other nodes", async () => {
    const outage = new Outage(lab);
    await outage.startSpeaker();
    await outage.end(await outage.diagnose("host-answers-for-others"));
    expect(await lab.must("r5c", "ip", "neigh", "show", "to", "10.10.0.2")).not.toContain(
      "54:e1:ad:a5:1d:0f",
    );
  });
});
