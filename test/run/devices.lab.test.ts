import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { RunControl } from "#apply/engine/index.js";
import { requestConfirm } from "#apply/prepare/index.js";
import { type ApplyRequest, apply, type Failure, plan, type RunReport, rollback } from "#commands/index.js";
import { labExec } from "#hosts/lab/index.js";
import { buildLab, removeLab } from "../../src/commands/lab/lab.js";
import { makeScratch, writePlan } from "./incident-plan.js";

/** A label and a directory that no other lab on this machine uses. */
const LABEL = "devices";
const LAB = "home";
const scratch = makeScratch();
const stateFolder = join(scratch.path, "state");

/** Two nodes, plus two routers and a NAS that allow no login. The second router is to get a new address, and then the nodes' traffic. */
const FLEET = `version: 1
name: home
hosts:
  n1: { role: node, configuration: [{ ifupdown: n1 }] }
  n2: { role: node, configuration: [{ ifupdown: n2 }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24], dmz: [10.1.0.1/24] } } }
  gw2: { role: router, device: { links: { lan: [10.0.0.3/24], dmz: [10.1.0.3/24] } } }
  nas: { device: { links: { lan: [10.1.0.9/24] }, routes: { default: 10.1.0.1 } } }
segments:
  main: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: gw, link: lan }, { host: gw2, link: lan }] }
  dmz: { ports: [{ host: nas, link: lan }, { host: gw, link: dmz }, { host: gw2, link: dmz }] }
`;

function write(path: string, text: string): string {
  const file = join(scratch.path, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  return file;
}

let planPath: string;

beforeAll(async () => {
  process.env["POINTSMAN_LAB_LABEL"] = LABEL;
  process.env["POINTSMAN_LAB_FOLDER"] = join(scratch.path, "labs");
  mkdirSync(join(scratch.path, "labs"));
  const now = write("now.yaml", FLEET);
  const wanted = write("wanted.yaml", FLEET.replace("10.0.0.3/24", "10.0.0.2/24"));
  for (const [tree, gateway] of [
    ["before", "10.0.0.1"],
    ["after", "10.0.0.2"],
  ]) {
    for (const [host, address] of [
      ["n1", "10.0.0.11"],
      ["n2", "10.0.0.12"],
    ])
      write(
        `${tree}/${host}`,
        `auto eth0\niface eth0 inet static\n  address ${address}/24\n  gateway ${gateway}\n`,
      );
  }
  const end = (file: string, tree: string) =>
    ({ kind: "fleet", file, tree: join(scratch.path, tree), nix: "never" }) as const;
  const made = plan({
    from: end(now, "before"),
    to: end(wanted, "after"),
    names: { from: join(scratch.path, "before"), to: join(scratch.path, "after") },
    strategy: "auto",
    version: "0.0.0",
  });
  if (!made.ok || made.value.file === null)
    throw new Error(JSON.stringify(made.ok ? made.value.outcome : made.error));
  planPath = writePlan(scratch.path, made.value.file);
  const lab = await buildLab({ name: LAB, source: end(now, "before"), kind: "netns", operator: null });
  if (!lab.ok) throw new Error(describeFailure(lab.error));
});

afterAll(async () => {
  await removeLab(LAB);
  delete process.env["POINTSMAN_LAB_LABEL"];
  delete process.env["POINTSMAN_LAB_FOLDER"];
  scratch.remove();
});

function describeFailure({ message, more, hint }: Failure): string {
  return [message, ...more, hint].join("\n");
}

function reportOf(result: Awaited<ReturnType<typeof apply>>): RunReport {
  if (!result.ok) throw new Error(describeFailure(result.error));
  return result.value;
}

type Work = Parameters<NonNullable<RunControl["isDone"]>>[0];

/** The operator at the second router, who alone performs the run's manual steps. */
class Operator {
  readonly told: Work[] = [];

  readonly isDone = async (work: Work): Promise<boolean> => {
    this.told.push(work);
    const [add, remove] =
      work.way === "there" ? ["10.0.0.2/24", "10.0.0.3/24"] : ["10.0.0.3/24", "10.0.0.2/24"];
    await labExec(LAB, "gw2", ["ip", "addr", "add", add, "dev", "lan"]);
    await labExec(LAB, "gw2", ["ip", "addr", "del", remove, "dev", "lan"]);
    return true;
  };
}

function request(control: Partial<RunControl>): ApplyRequest {
  return {
    planPath,
    stateFolder,
    fleetPath: null,
    reach: { kind: "lab", name: LAB },
    policy: { persist: "never", logWatchSeconds: 0 },
    configuration: null,
    systems: new Map(),
    skippedChecks: [],
    window: null,
    hooks: { before: null, after: null },
    webhook: null,
    control: { wish: () => "go-on", mayGoOn: async () => true, isConfirmed: async () => true, ...control },
    emit: () => undefined,
    clock: {
      now: () => new Date().toISOString(),
      monotonicMs: () => performance.now(),
      sleep: (ms) => sleep(ms),
    },
    version: "0.0.0",
  };
}

async function gatewayOf(host: string): Promise<string> {
  const { stdout } = await labExec(LAB, host, ["ip", "route", "show", "default"]);
  return /via (\S+)/.exec(stdout)?.[1] ?? "";
}

const LAST = { stateFolder, fleetPath: null, run: null, reach: null };

describe("A plan with a router that allows no login", () => {
  it("waits for the operator at the router, measures, and continues with the nodes", async () => {
    const operator = new Operator();
    const report = reportOf(await apply(request({ isDone: operator.isDone })));
    expect(report.outcome).toEqual({ kind: "done" });
    expect(operator.told.map(({ steps }) => steps)[0]).toEqual([
      "On `gw2`: add the address `10.0.0.2/24` to `lan`.",
      "On `gw2`: remove the address `10.0.0.3/24` from `lan`.",
    ]);
    expect(await Promise.all(["n1", "n2"].map(gatewayOf))).toEqual(["10.0.0.2", "10.0.0.2"]);
    expect(report.program.hosts).toEqual(["n1", "n2"]);
  });

  it("is rolled back with the operator's help", async () => {
    const operator = new Operator();
    const given = request({ isDone: operator.isDone });
    const report = reportOf(await rollback({ ...given, ...LAST, repairsJournal: false }));
    expect(report.outcome.kind).toBe("rolled-back");
    expect(operator.told.map(({ way }) => way)).toEqual(["back"]);
    expect(await Promise.all(["n1", "n2"].map(gatewayOf))).toEqual(["10.0.0.1", "10.0.0.1"]);
  });

  it("takes the operator's confirmation from another terminal if the run has none", async () => {
    const operator = new Operator();
    const given = request({});
    const report = reportOf(
      await apply({
        ...given,
        emit: (event) => {
          const isAsked =
            event.kind === "journal" &&
            event.entry.kind === "note" &&
            event.entry.what === "asked-by-hand-there-1";
          if (isAsked)
            void operator
              .isDone({ phase: 1, way: "there", steps: [], differs: [] })
              .then(() => requestConfirm(LAST));
        },
      }),
    );
    expect(report.outcome).toEqual({ kind: "done" });
    expect(await gatewayOf("n1")).toBe("10.0.0.2");
  });
});
