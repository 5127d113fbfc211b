import { describe, expect, it } from "vitest";
import { type Cluster, hostId, type Snapshot } from "#model/index.js";
import { renderPlanText } from "#output/results/index.js";
import { findPlan } from "#plan/planner/index.js";
import { type Reproof, reprovePlan } from "#plan/safety/index.js";
import { at, buildSnapshot, net } from "../../../test/builders/fleet-builder.js";
import { runbookOf } from "../../../test/builders/plan-files.js";
import { viewOf } from "../../../test/builders/plan-view.js";
import { parsePlanFile } from "./read.js";
import { renderPlanFile } from "./render.js";
import { buildPlanFile } from "./write.js";

/** `n1` behind a router on either side; its address belongs to the segment that it is in. */
function network(segment: "old" | "new"): Snapshot {
  const side = segment === "old" ? 1 : 2;
  return buildSnapshot({
    r: {
      links: {
        e1: { on: "old", addresses: ["10.1.0.1/16"] },
        e2: { on: "new", addresses: ["10.2.0.1/16"] },
      },
      sysctls: { ip_forward: 1 },
    },
    n1: {
      links: { e0: { on: segment, addresses: [`10.${side}.0.11/16`] } },
      routes: [`default via 10.${side}.0.1`],
    },
  });
}

const HERE = at("pointsman.yaml", 1);
const CLUSTER: Cluster = {
  name: "c",
  distribution: "k3s",
  servers: [],
  agents: [{ host: hostId("n1"), podCidr: null, source: HERE }],
  backend: "none",
  podCidr: net("10.42.0.0/16"),
  serviceCidr: net("10.43.0.0/16"),
  vip: null,
  source: HERE,
};

const [BEFORE, AFTER] = [network("old"), network("new")];
const OUTCOME = findPlan({
  before: BEFORE,
  after: AFTER,
  clusters: [CLUSTER],
  invariants: [],
  strategies: ["rolling-stop"],
});

function planFile(): ReturnType<typeof buildPlanFile> {
  if (OUTCOME.kind !== "proved") throw new Error(OUTCOME.kind);
  const fleet = {
    name: "f",
    hosts: ["r", "n1"].map((name) => ({
      id: hostId(name),
      role: "node" as const,
      os: "debian" as const,
      ssh: null,
      configuration: [],
      macs: new Map(),
      sysctls: new Map(),
      source: HERE,
    })),
    segments: [],
    clusters: [CLUSTER],
    zones: [],
    operator: null,
    invariants: [],
    assumptions: [],
  };
  const context = { version: "0", fleet, from: "now", to: "wanted", before: BEFORE, after: AFTER };
  return buildPlanFile(OUTCOME, { ...context, assumptions: [] });
}

function reproof(text: string): Reproof {
  const read = parsePlanFile(text, "plan.json");
  if (!read.ok) throw new Error(read.error.message);
  return reprovePlan(read.value);
}

describe("A plan that moves a switch port", () => {
  const file = planFile();
  const text = renderPlanFile(file);

  it("says what to do at the switch, and how to roll it back", () => {
    const step = file.phases.flatMap((phase) => phase.steps).find(({ host }) => host === "port:n1/e0");
    expect(step?.operations.map(({ command }) => command)).toEqual([
      "# by hand: move the switch port of `e0` on `n1` to segment `new`",
    ]);
    expect(step?.revert).toEqual(["# by hand: move the switch port of `e0` on `n1` to segment `old`"]);
  });

  it("is proved again from its own text, and refuted if the port goes elsewhere", () => {
    expect(reproof(text).kind).toBe("proved");
    expect(reproof(text.replaceAll('"master": "segment new"', '"master": "segment old"'))).toMatchObject({
      kind: "refuted",
      problem:
        "Host `port:n1/e0`: its steps do not reach the desired state: interface plug has master segment old instead of segment new.",
    });
  });

  it("expects only flows from hosts", () => {
    const senders = new Set(file.phases.flatMap((phase) => phase.expected.map(({ from }) => from)));
    expect([...senders]).toEqual(["r", "n1"]);
  });

  it("is shown with the port by its name", () => {
    const shown = renderPlanText(viewOf(file));
    expect(shown).toContain("  switch port of n1 e0\n    # by hand: move the switch port");
    expect(shown).toMatch(/~ switch port +segment \S+ -> segment /);
  });

  it("has a runbook checklist item with services stopped around it, and no shell for the switch", () => {
    const runbook = runbookOf(file);
    expect(runbook).toContain("- [ ] At the switch: Move the switch port of `e0` on `n1` to segment `new`.");
    expect(runbook).toContain("- [ ] At the switch: Move the switch port of `e0` on `n1` to segment `old`.");
    expect(runbook).not.toContain("port:n1");
    for (const half of runbook.split("## Rollback procedure")) {
      const order = half.match(/(?<=systemctl )(?:stop|start)(?= k3s)|(?<=At the )switch/g)?.join(" ");
      expect(order).toMatch(/^(stop start )*stop switch start( stop start)*$/);
    }
  });
});
