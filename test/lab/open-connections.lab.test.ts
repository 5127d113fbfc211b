import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import type { Snapshot } from "#model/index.js";
import { findPlan } from "#plan/planner/index.js";
import { findGaps } from "#plan/review/index.js";
import { renderSteps } from "#plan/steps/index.js";
import { withRules } from "../builders/firewall-builder.js";
import { canBuildNamespaces } from "./laboratory.js";

const SCRIPT = fileURLToPath(new URL("open_connections.py", import.meta.url));

/** A node and its router, with two cables between them. */
const USUAL = { addresses: ["10.0.0.11/24"], gateway: "10.0.0.1", mtu: 1500, routerMtu: 1500 };
type Site = typeof USUAL;
type Command = readonly [host: string, command: string];

const ROUTER = ["10.0.0.1/24", "10.0.0.2/24"];

function model({ addresses, gateway, mtu, routerMtu }: Site): Snapshot {
  const links = (first: object, second: string) => ({
    eth0: { on: "a", ...first },
    eth1: { on: "b", addresses: [second] },
  });
  return withRules(
    {
      n1: { links: links({ addresses, mtu }, "10.1.0.11/24"), routes: [`default via ${gateway}`] },
      gw: { links: links({ addresses: ROUTER, mtu: routerMtu }, "10.1.0.1/24") },
    },
    { n1: ["-t nat -A POSTROUTING -s 10.244.1.0/24 -j MASQUERADE"] },
  );
}

function setUp({ addresses, gateway, mtu, routerMtu }: Site): readonly Command[] {
  const links = (first: readonly string[], size: number, second: string): string =>
    [
      `ip link set eth0 mtu ${size}`,
      ...first.map((each) => `ip addr add ${each} dev eth0`),
      `ip addr add ${second} dev eth1`,
    ].join("; ");
  return [
    ["gw", links(ROUTER, routerMtu, "10.1.0.1/24")],
    ["n1", `${links(addresses, mtu, "10.1.0.11/24")}; ip route add default via ${gateway}`],
  ];
}

/** The commands of the plan, and the causes of the gaps that it declares for its phases. */
function planOf(
  from: Site,
  to: Site,
): { readonly steps: readonly Command[]; readonly causes: readonly string[] } {
  const outcome = findPlan({
    before: model(from),
    after: model(to),
    clusters: [],
    invariants: [],
    strategies: ["live"],
  });
  if (outcome.kind !== "proved") throw new Error(`no plan: ${JSON.stringify(outcome).slice(0, 400)}`);
  const steps = outcome.phases
    .flatMap((phase) => phase.steps)
    .flatMap(({ host, fromStage, toStage }) => {
      const { stages = [], operations = [] } =
        outcome.change.changes.find((change) => change.host === host) ?? {};
      const start = stages[fromStage];
      return (start ? renderSteps(start, operations.slice(fromStage, toStage)) : []).map(
        (command): Command => [host, command],
      );
    });
  const gaps = findGaps({ ...outcome, ...outcome.change, clusters: [], files: [] });
  return { steps, causes: gaps.flatMap(({ cause, phase }) => (phase === null ? [] : cause)) };
}

const JUMBO = { mtu: 9000, routerMtu: 9000 };

// Without root the campaign beside this file fails and says why: one failure is enough.
describe.runIf(canBuildNamespaces())(
  "A plan declares a gap exactly when the kernel breaks an open connection",
  () => {
    it.each<[string, Partial<Site>, Partial<Site>, string[], string[]]>([
      ["one end shrinks", JUMBO, { routerMtu: 9000 }, ["mtu-shrinks"], ["n1"]],
      ["both ends shrink", JUMBO, {}, ["mtu-shrinks-in-turn"], ["n1"]],
      ["an end shrinks to the size of the other", { mtu: 9000 }, {}, [], []],
      ["an end shrinks by 4 bytes", {}, { mtu: 1496 }, [], []],
      ["both ends grow", {}, JUMBO, [], []],
      ["another prefix", {}, { addresses: ["10.0.0.11/23"] }, ["masquerade-reset"], ["pod"]],
      ["a second address", {}, { addresses: ["10.0.0.11/24", "10.0.0.12/24"] }, [], []],
      ["another address", {}, { addresses: ["10.0.0.12/24"] }, ["address-removed"], ["n1", "pod"]],
      ["another gateway", {}, { gateway: "10.0.0.2" }, [], []],
      ["a gateway on another interface", {}, { gateway: "10.1.0.1" }, ["masquerade-reset"], ["pod"]],
    ])("%s", (_, ...[from, to, declared, broken]) => {
      const { steps, causes } = planOf({ ...USUAL, ...from }, { ...USUAL, ...to });
      // A busy machine can only slow a connection down: the one that has to work gets all the time it needs.
      const seconds = Object.fromEntries(
        ["n1", "pod"].map((sender) => [sender, broken.includes(sender) ? 1 : 30]),
      );
      const input = JSON.stringify({ setup: setUp({ ...USUAL, ...from }), steps, seconds });
      const measured = JSON.parse(execFileSync("python3", ["-B", SCRIPT], { input, encoding: "utf8" }));
      expect({ causes, broken: measured }).toEqual({ causes: declared, broken });
    });
  },
);
