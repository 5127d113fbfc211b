import { describe, expect, it } from "vitest";
import { hostId, type Invariant } from "#model/index.js";
import { hostPrefix } from "#model/ip/index.js";
import { findSshPorts } from "#model/nodes/index.js";
import { allowedStages } from "#plan/search/index.js";
import { evaluateOne } from "#simulate/dataplane/index.js";
import { withRules } from "../../../test/builders/firewall-builder.js";
import {
  buildSnapshot,
  type HostSketch,
  ip,
  type SnapshotSketch,
} from "../../../test/builders/fleet-builder.js";
import { findPlan } from "./find-plan.js";
import type { PlanOutcome } from "./plan-outcome.js";
import type { PlanTask } from "./plan-task.js";

const [A, B] = [hostId("a"), hostId("b")];
const LIVE = { clusters: [], invariants: [], strategies: ["live"], helpers: [] } as const;

function host(lan: string, storage?: string): HostSketch {
  const e1 = storage === undefined ? {} : { e1: { on: "storage", addresses: [storage] } };
  return { links: { e0: { on: "lan", addresses: [lan] }, ...e1 } };
}

function planOf(before: SnapshotSketch, after: SnapshotSketch, more: Partial<PlanTask> = {}): PlanOutcome {
  return findPlan({ ...LIVE, before: buildSnapshot(before), after: buildSnapshot(after), ...more });
}

function stepsOf(outcome: PlanOutcome): readonly string[] | string {
  if (outcome.kind !== "proved") return outcome.kind;
  return outcome.phases.map(({ steps }) =>
    steps
      .flatMap(({ host: id, fromStage, toStage }) => {
        const own = outcome.change.changes.find((change) => change.host === id)?.operations ?? [];
        return own.slice(fromStage, toStage).map(({ kind }) => `${id} ${kind}`);
      })
      .join(", "),
  );
}

function invariant(from: Invariant["from"], to: Invariant["to"], desired: Invariant["expect"]): Invariant {
  return { from, to, expect: desired, why: "stated", source: { file: "", line: 1, column: 1 } };
}

const OLD = { a: host("10.1.0.1/24"), b: host("10.1.0.2/24") };
const NEW = { a: host("10.2.0.1/24"), b: host("10.2.0.2/24") };
const ADD_THEN_REMOVE = ["a address-add, b address-add", "a address-delete, b address-delete"];

describe("Hosts that renumber together", () => {
  it("add everywhere, then remove", () => {
    expect(stepsOf(planOf(OLD, NEW))).toEqual(ADD_THEN_REMOVE);
  });

  it("reach each other at some address in every state of their plan", () => {
    const outcome = planOf(OLD, NEW);
    if (outcome.kind !== "proved") throw new Error(outcome.kind);
    const { before, changes } = outcome.change;
    for (const index of outcome.phases.keys()) {
      const [a, b] = allowedStages({ hosts: [...before.hosts.values()], changes }, outcome.phases, index);
      for (const state of a?.stages.flatMap((one) => b?.stages.map((other) => [one, other]) ?? []) ?? []) {
        const snapshot = { ...before, hosts: new Map(state.map((each) => [each.id, each])) };
        const verdicts = ["10.1.0.2", "10.2.0.2"].map((to) => evaluateOne(snapshot, A, ip(to)).verdict);
        expect(verdicts).toContain("delivered");
      }
    }
  });

  it("keep a second network too, although the first one stays", () => {
    const before = { a: host("10.9.0.1/24", "10.1.0.1/24"), b: host("10.9.0.2/24", "10.1.0.2/24") };
    const after = { a: host("10.9.0.1/24", "10.2.0.1/24"), b: host("10.9.0.2/24", "10.2.0.2/24") };
    expect(stepsOf(planOf(before, after))).toEqual(ADD_THEN_REMOVE);
  });

  it("need two phases however many they are", () => {
    const fleet = (network: number): SnapshotSketch =>
      Object.fromEntries(
        Array.from({ length: 100 }, (_, n) => [`h${n}`, host(`10.${network}.0.${n + 1}/24`)]),
      );
    expect(stepsOf(planOf(fleet(1), fleet(2)))).toHaveLength(2);
  });

  it("get that order immediately if there are many non-equivalent hosts", () => {
    const fleet = (network: number): SnapshotSketch =>
      Object.fromEntries(
        Array.from({ length: 12 }, (_, n) => [
          `h${n}`,
          { ...host(`10.${network}.0.${n + 1}/24`), sysctls: { ip_default_ttl: 64 + n } },
        ]),
      );
    expect(planOf(fleet(1), fleet(2))).toMatchObject({ kind: "proved", attempts: 1, phases: [{}, {}] });
  });

  it("take one phase if an invariant exempts their flows", () => {
    const invariants = [invariant({ kind: "any" }, { kind: "any" }, "free")];
    expect(stepsOf(planOf(OLD, NEW, { invariants }))).toHaveLength(1);
  });

  it("meet an invariant that one of them is reached", () => {
    const invariants = [invariant({ kind: "any" }, { kind: "host", host: B }, "delivered")];
    expect(stepsOf(planOf(OLD, NEW, { invariants }))).toEqual(ADD_THEN_REMOVE);
  });

  it("do not meet an invariant on the old address", () => {
    const to = { kind: "prefix", prefix: hostPrefix(ip("10.1.0.2")) } as const;
    expect(planOf(OLD, NEW, { invariants: [invariant({ kind: "any" }, to, "delivered")] }).kind).toBe(
      "refused",
    );
  });
});

describe("A target", () => {
  it("is refused if renumbered hosts no longer reach each other", () => {
    expect(planOf(OLD, { ...NEW, b: host("10.3.0.2/24") })).toMatchObject({
      kind: "refused",
      broken: expect.arrayContaining([
        expect.objectContaining({
          from: "a",
          to: "10.1.0.2",
          follows: { host: "b", addresses: ["10.1.0.2", "10.3.0.2"] },
        }),
        expect.objectContaining({ from: "b", to: "10.1.0.1" }),
      ]),
    });
  });

  it("may drop a network whose hosts reach each other by another one", () => {
    const before = { a: host("10.9.0.1/24", "10.1.0.1/24"), b: host("10.9.0.2/24", "10.1.0.2/24") };
    const bare = (lan: string): HostSketch => ({ links: { ...host(lan).links, e1: { on: "storage" } } });
    expect(stepsOf(planOf(before, { a: bare("10.9.0.1/24"), b: bare("10.9.0.2/24") }))).toHaveLength(1);
  });

  it("need not connect hosts that cannot reach each other now", () => {
    const apart = { a: host("10.1.0.1/24"), b: host("10.4.0.2/24") };
    expect(stepsOf(planOf(apart, { a: host("10.2.0.1/24"), b: host("10.3.0.2/24") }))).toHaveLength(1);
  });
});

describe("The operator's SSH to a host that moves with the operator", () => {
  const admitting = (port: number, network: string, more: Partial<PlanTask> = {}): PlanOutcome => {
    const rules = { b: [`-A INPUT -p tcp --dport ${port} ! -s ${network} -j DROP`] };
    return findPlan({
      ...LIVE,
      operator: A,
      before: withRules(OLD, rules),
      after: withRules(NEW, rules),
      ...more,
    });
  };

  it("is refused with the rule if only the old network is admitted", () => {
    expect(admitting(22, "10.1.0.0/24")).toMatchObject({
      kind: "refused",
      broken: [
        { from: "a", port: { number: 22 }, follows: { host: "b" }, rule: expect.stringContaining("DROP") },
      ],
    });
  });

  it("is kept if both are admitted", () => {
    expect(stepsOf(admitting(22, "10.0.0.0/14"))).toEqual(ADD_THEN_REMOVE);
  });

  it.each([
    ["ssh://root@b.lan:2222", "refused"],
    ["ssh://[2001:db8::2]:2222", "refused"],
    ["root@b.lan", "proved"],
  ])("has the port of `%s`", (ssh, kind) => {
    expect(admitting(2222, "10.1.0.0/24", { sshPorts: findSshPorts([{ id: B, ssh }]) }).kind).toBe(kind);
  });
});
