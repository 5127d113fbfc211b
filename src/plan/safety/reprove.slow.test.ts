import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { plan } from "#commands/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { buildPlanFile, digestOf, parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { findPlan } from "#plan/planner/index.js";
import { buildSnapshot, type SnapshotSketch } from "../../../test/builders/fleet-builder.js";
import { ROOT } from "../../../test/repository/root.js";
import { type Reproof, reprovePlan } from "./reprove.js";

/** A plan file that a test may edit. */
type Edited = { -readonly [K in keyof PlanFile]: PlanFile[K] };

const FOLDER = join(ROOT, "examples", "inc-0004");
let incident: string;

beforeAll(() => {
  const end = (tree: string) =>
    ({
      kind: "fleet",
      file: join(FOLDER, "pointsman.yaml"),
      tree: join(FOLDER, tree),
      nix: "never",
    }) as const;
  const made = plan({
    from: end("wide"),
    to: end("fixed"),
    names: { from: "wide", to: "fixed" },
    strategy: "auto",
    version: "0.0.0",
  });
  if (!made.ok || made.value.file === null) throw new Error("the example has no plan");
  incident = renderPlanFile(made.value.file);
});

function reprove(text: string): Reproof {
  const read = parsePlanFile(text, "plan.json");
  if (!read.ok) throw new Error(read.error.message);
  return reprovePlan(read.value);
}

/** Proves an edited file, both as it is and with a matching digest. */
function edit(
  text: string,
  change: (plan: Edited) => void,
): { readonly raw: Reproof; readonly signed: Reproof } {
  const edited = JSON.parse(text) as Edited;
  change(edited);
  const signed = { ...edited, digest: digestOf(edited) };
  return { raw: reprove(JSON.stringify(edited)), signed: reprove(JSON.stringify(signed)) };
}

function problem(reproof: Reproof): string {
  return "problem" in reproof ? reproof.problem : reproof.kind;
}

function first<T>(list: readonly T[]): T {
  const [item] = list;
  if (item === undefined) throw new RangeError("an empty list");
  return item;
}

/** Edits steps in place; a plan file has no other owner here. */
function steps(plan: Edited, phase = 0): PlanFile["phases"][number]["steps"][number][] {
  return plan.phases[phase]?.steps ?? [];
}

describe("A plan file as it was written", () => {
  it("is proved again with the same numbers", () => {
    const proved = reprove(incident);
    expect(proved).toMatchObject({ kind: "proved", phases: [{ states: "6561" }] });
  });

  it("reads back as the same plan", () => {
    const read = parsePlanFile(incident, "plan.json");
    expect(read.ok && read.value.isIntact).toBe(true);
    expect(read.ok && renderPlanFile(read.value.plan)).toBe(incident);
  });
});

describe("An edited plan file is refuted, with or without a matching digest, if", () => {
  it("a host deletes its old prefix before the new one is there", () => {
    const { raw, signed } = edit(incident, (plan) => {
      const step = first(steps(plan));
      step.operations.unshift(...step.operations.splice(-1));
    });
    for (const reproof of [raw, signed]) {
      expect(reproof.kind).toBe("refuted");
      expect(problem(reproof)).toMatch(/^Host `nl-k8s-01`: |^Phase 1: when `nl-k8s-01` has run \d/);
    }
  });

  it("a host deletes a route before the one that takes its place, with the flow and its walk", () => {
    const { raw, signed } = edit(incident, (plan) => {
      const step = first(steps(plan));
      const at = step.operations.findIndex(({ command }) => command.startsWith("ip addr add"));
      const last = step.operations.pop();
      if (last !== undefined) step.operations.splice(at + 1, 0, last);
    });
    for (const reproof of [raw, signed]) {
      expect(reproof.kind).toBe("refuted");
      if (reproof.kind === "refuted" && reproof.witness !== null) {
        expect(reproof.witness.hops.length).toBeGreaterThan(0);
        expect(reproof.witness.stages.map((each) => each.host)).toContain("nl-k8s-01");
      }
    }
  });

  it("a host is left out of its phase", () => {
    const { raw, signed } = edit(incident, (plan) => void steps(plan).splice(1, 1));
    for (const reproof of [raw, signed]) {
      expect(reproof.kind).toBe("refuted");
      expect(problem(reproof)).toMatch(
        /^Host `nl-k8s-02`: its steps do not reach the desired state: missing address 10\.10\.0\.4\/16 dev ens18/,
      );
    }
  });

  it("a host is left out of the networks", () => {
    const { raw, signed } = edit(incident, (plan) => {
      for (const side of [plan.network.before, plan.network.after]) {
        for (const path of Object.keys(side))
          if (path.startsWith("hosts/nl-pve-01/")) Reflect.deleteProperty(side, path);
      }
    });
    for (const reproof of [raw, signed]) {
      expect(reproof.kind).toBe("refuted");
      expect(problem(reproof)).toContain("`nl-pve-01`");
    }
  });

  it("a command does not match its operation", () => {
    const { raw, signed } = edit(incident, (plan) => {
      first(first(steps(plan)).operations).command = "ip addr add 10.10.0.99/16 dev enp1s0";
    });
    for (const reproof of [raw, signed]) {
      expect(problem(reproof)).toBe(
        "Host `nl-k8s-01`: the command `ip addr add 10.10.0.99/16 dev enp1s0` does not match its stored operation (`ip addr add 10.10.0.2/16 dev enp1s0`).",
      );
    }
  });

  it("a flow is expected that the proof does not give", () => {
    const { raw, signed } = edit(incident, (plan) => {
      first(first(plan.phases).expected).after = ["lost"];
    });
    for (const reproof of [raw, signed]) {
      expect(problem(reproof)).toMatch(
        /^Phase 1: .* is delivered, then delivered, but the plan expects delivered, then lost\.$/,
      );
    }
  });

  it("a flow is expected that does not exist", () => {
    const { signed } = edit(incident, (plan) => {
      const expected = first(plan.phases).expected;
      expected.push({ ...first(expected), to: "10.99.0.1" });
    });
    expect(problem(signed)).toBe("Phase 1: the plan expects flows that do not exist.");
  });

  it("the rollback of a step leads to the wrong state", () => {
    const { raw, signed } = edit(incident, (plan) => void first(steps(plan)).revert.pop());
    for (const reproof of [raw, signed])
      expect(problem(reproof)).toBe(
        "Host `nl-k8s-01`: the rollback of phase 1 does not restore the previous state.",
      );
  });

  it("more states are claimed than there are", () => {
    const { signed } = edit(incident, (plan) => {
      first(plan.phases).proof.states = "9999";
    });
    expect(problem(signed)).toMatch(
      /^Phase 1: the plan claims a proof of 9999 states and (\d+) flows, but it has 6561 states and \1 flows\.$/,
    );
  });

  it("the strategy needs a quorum that is not there", () => {
    const { signed } = edit(incident, (plan) => {
      plan.strategy = "rolling-stop";
      for (const cluster of plan.clusters) {
        cluster.agents.push(...cluster.servers.splice(2));
        delete cluster.etcd;
      }
    });
    expect(problem(signed)).toContain("2 needed");
  });
});

describe("A plan file with only harmless edits", () => {
  it("is reported as altered if only the digest does not match", () => {
    const { raw } = edit(incident, (plan) => {
      plan.digest = `sha256:${"0".repeat(64)}`;
    });
    expect(raw).toEqual({ kind: "altered" });
    const renamed = edit(incident, (plan) => {
      plan.from = "elsewhere";
    });
    expect(renamed.raw).toEqual({ kind: "altered" });
  });

  it("is refuted if its steps are safe but differ from the generated ones", () => {
    const { raw, signed } = edit(incident, (plan) => {
      plan.phases = [first(plan.phases), { ...first(plan.phases), steps: [] }];
      const phase = plan.phases[1];
      if (phase !== undefined) phase.steps = steps(plan).splice(2, 2);
      // Update the figures for the new phases, as a thorough forger would.
      for (const [index, states] of [
        [0, "81"],
        [1, "81"],
      ] as const) {
        const own = plan.phases[index];
        if (own !== undefined) own.proof = { ...own.proof, states };
      }
    });
    expect(signed.kind).toBe("proved");
    expect(raw.kind).toBe("refuted");
    expect(problem(raw)).toMatch(
      /^The file was edited: command \d+ is `.*` on `nl-k8s-03` in phase 2, but a fresh plan has .* in phase 1\./,
    );
  });
});

/** Two routers in front of a server: the far one needs its route before the near one relies on it. */
function row(isMoved: boolean): SnapshotSketch {
  const ways = isMoved ? ["10.0.1.2", "10.0.9.9"] : ["10.0.9.9", "10.0.1.1"];
  const router = (index: number): SnapshotSketch[string] => ({
    links: {
      e0: { on: "ab", addresses: [`10.0.1.${index}/24`] },
      e1: { on: "d", addresses: [`10.0.9.${index}/24`] },
    },
    routes: [`10.50.0.0/24 via ${ways[index - 1]}`],
    sysctls: { ip_forward: 1 },
  });
  const d = {
    links: { e0: { on: "d", addresses: ["10.0.9.9/24", "10.50.0.1/32"] } },
    routes: ["10.0.1.0/24 via 10.0.9.1"],
  };
  return { a: router(1), b: router(2), d };
}

describe("A plan of two phases", () => {
  const [before, after] = [buildSnapshot(row(false)), buildSnapshot(row(true))];
  const outcome = findPlan({ before, after, clusters: [], invariants: [], strategies: ["live"] });
  if (outcome.kind !== "proved") throw new Error(outcome.kind);
  const context = {
    version: "0.0.0",
    fleet: null,
    from: "before",
    to: "after",
    before,
    after,
    assumptions: [],
  };
  const text = renderPlanFile(buildPlanFile(outcome, context));

  it("is proved again", () => {
    expect(reprove(text)).toMatchObject({ kind: "proved", phases: [{ states: "2" }, { states: "2" }] });
  });

  it("is refuted with a walk as counterexample if a step is moved to the other phase", () => {
    const { raw, signed } = edit(text, (plan) => {
      steps(plan, 0).push(...steps(plan, 1).splice(0, 1));
      plan.phases.pop();
    });
    for (const reproof of [raw, signed]) {
      expect(reproof).toMatchObject({ kind: "refuted", phase: 0 });
      const counterexample = reproof.kind === "refuted" ? reproof.witness : null;
      expect(counterexample?.stages).toEqual(
        expect.arrayContaining([
          { host: "a", stage: 1 },
          { host: "b", stage: 0 },
        ]),
      );
      expect(counterexample?.hops.length).toBeGreaterThan(1);
      expect(problem(reproof)).toMatch(
        /^Phase 1: when `[ab]` has run \d .*, the flow from `\w+` to `10\.[\d.]+` is \w+\.$/,
      );
    }
  });

  it("is refuted if the phases are exchanged", () => {
    const { signed } = edit(text, (plan) => void plan.phases.reverse());
    expect(signed).toMatchObject({
      kind: "refuted",
      phase: 0,
      witness: { stages: [{ host: "a", stage: 1 }] },
    });
  });
});

describe("A plan whose exempt flows depend on something unmodelled", () => {
  it("keeps that in the file, so that it is proved again", () => {
    const firewall = {
      code: "nft",
      severity: "unmodelled",
      message: "a firewall",
      source: null,
      hint: "",
    } as const;
    const sketch = (length: number): SnapshotSketch => ({
      a: { links: { e0: { on: "main", addresses: [`10.0.0.1/${length}`] } } },
      b: { links: { e0: { on: "main", addresses: [`10.0.0.2/${length}`] } } },
      desk: {
        links: { e0: { on: "main", addresses: ["10.0.0.9/24"] } },
        sysctls: { ip_forward: 0 },
        unmodelled: [firewall],
      },
    });
    const [from, to] = [buildSnapshot(sketch(24)), buildSnapshot(sketch(16))];
    const source = { file: "", line: 1, column: 1 };
    const free = (ends: object): unknown => ({
      from: { kind: "any" },
      to: { kind: "any" },
      expect: "free",
      why: "",
      source,
      ...ends,
    });
    const desk = { kind: "host", host: "desk" };
    const invariants = [free({ from: desk }), free({ to: desk })] as Parameters<
      typeof findPlan
    >[0]["invariants"];
    const found = findPlan({ before: from, after: to, clusters: [], invariants, strategies: ["live"] });
    if (found.kind !== "proved") throw new Error(found.kind);
    const fleet = {
      name: "f",
      hosts: [],
      segments: [],
      clusters: [],
      zones: [],
      operator: null,
      invariants,
      assumptions: [],
    };
    const written = buildPlanFile(found, {
      version: "0",
      fleet,
      from: "",
      to: "",
      before: from,
      after: to,
      assumptions: [],
    });
    expect(written.phases[0]?.expected.some(({ during }) => during.includes("unknown"))).toBe(true);
    expect(reprove(renderPlanFile(written)).kind).toBe("proved");
  });
});

describe("parsePlanFile", () => {
  it.each([
    ["nothing", "", "the JSON is incomplete or invalid"],
    ["half a document", '{"schemaVersion": 1, "tool"', "the JSON is incomplete or invalid"],
    ["a list", "[]", "at the top level, expected object, received array"],
    ["another version", '{"schemaVersion": 2}', "at `schemaVersion`, expected 1"],
  ])("reports %s as damaged, with the location", (_, text, what) => {
    const read = parsePlanFile(text, "plan.json");
    expect(read).toMatchObject({
      ok: false,
      error: {
        kind: "altered",
        where: "plan.json",
        message: `The plan file is damaged: ${what}.`,
      },
    });
  });

  it.each(["<!doctype html>", "# Planned change", "\nversion: 1"])(
    "reports that `%s` is not a plan",
    (text) => {
      expect(parsePlanFile(text, "change")).toMatchObject({
        error: {
          kind: "altered",
          message: "This is not a plan file: it is not JSON.",
        },
      });
    },
  );

  it("says which network is damaged", () => {
    const broken = JSON.parse(incident) as Edited;
    broken.network = { ...broken.network, after: {} };
    const read = parsePlanFile(JSON.stringify(broken), "plan.json");
    expect(!read.ok && read.error.message).toMatch(/^The plan file is damaged: in the desired state, /);
  });
});
