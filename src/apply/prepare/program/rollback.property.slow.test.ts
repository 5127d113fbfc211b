import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { parseIpCommand } from "#formats/commands/index.js";
import { describeDifference } from "#model/difference/index.js";
import { applyOperation, type CommandWords, type Host, type Operation } from "#model/index.js";
import {
  buildSnapshot,
  type HostSketch,
  type SnapshotSketch,
} from "../../../../test/builders/fleet-builder.js";
import { runs } from "../../../../test/builders/property-runs.js";
import { planBetween } from "../../../../test/builders/proved-plan.js";
import { makeScratch, writePlan } from "../../../../test/run/incident-plan.js";
import { buildRunProgram } from "./build-run-program.js";
import { type ReadyPlan, readReadyPlan } from "./ready-plan.js";

const scratch = makeScratch();
afterAll(scratch.remove);

/** How a host of the small fleet is: everything that a change may change. */
interface Settings {
  readonly own: number;
  readonly length: number;
  /** Further addresses, in the same network or not. */
  readonly more: readonly string[];
  readonly gateway: number | null;
  readonly routes: readonly string[];
  readonly promotes: boolean;
  readonly mtu: number;
}

const settings: fc.Arbitrary<Settings> = fc.record({
  own: fc.integer({ min: 20, max: 29 }),
  length: fc.constantFrom(24, 24, 24, 25, 16),
  more: fc.subarray(["10.0.0.40/24", "10.0.0.41/24", "10.0.0.42/32", "10.7.0.2/24", "10.7.0.3/24"], {
    maxLength: 2,
  }),
  gateway: fc.constantFrom(1, 1, 2, null),
  routes: fc.subarray(["10.8.0.0/16 via 10.0.0.1", "10.9.0.0/16 via 10.0.0.2 metric 5"]),
  promotes: fc.boolean(),
  mtu: fc.constantFrom(1500, 1500, 1400),
});

const NAMES = ["a", "b"];
const PARTS = ["own", "length", "more", "gateway", "routes", "mtu"] as const;

const changes = fc
  .record({
    before: fc.tuple(settings, settings),
    after: fc.tuple(settings, settings),
    parts: fc.tuple(
      fc.subarray([...PARTS], { minLength: 1, maxLength: 2 }),
      fc.subarray([...PARTS], { maxLength: 1 }),
    ),
  })
  .map(({ before, after, parts }) => ({
    before: sketch(before),
    after: sketch(
      before.map((one, index) => {
        const taken = Object.fromEntries((parts[index] ?? []).map((part) => [part, after[index]?.[part]]));
        return { ...one, ...taken };
      }),
    ),
  }));

function sketch(all: readonly Settings[]): SnapshotSketch {
  const router = (address: string): HostSketch => ({
    links: { e0: { on: "lan", addresses: [address] } },
    sysctls: { ip_forward: 1 },
  });
  const hosts = all.map(
    ({ own, length, more, gateway, routes, promotes, mtu }, index): [string, HostSketch] => [
      NAMES[index] ?? "",
      {
        links: {
          e0: {
            on: "lan",
            addresses: [
              `10.0.0.${own + 10 * index}/${length}`,
              ...more.map((address) =>
                address.replace(/\.(\d+)\//, (_, last) => `.${Number(last) + 10 * index}/`),
              ),
            ],
            mtu,
          },
        },
        routes: [...(gateway === null ? [] : [`default via 10.0.0.${gateway}`]), ...routes],
        sysctls: { "conf.all.promote_secondaries": promotes ? 1 : 0 },
      },
    ],
  );
  return { ...Object.fromEntries(hosts), r1: router("10.0.0.1/24"), r2: router("10.0.0.2/24") };
}

/** The program of a proved plan, as `apply` makes it; null where there is no plan. */
function build(
  before: SnapshotSketch,
  after: SnapshotSketch,
): { ready: ReadyPlan; program: RunProgram } | null {
  const file = planBetween(buildSnapshot(before), buildSnapshot(after));
  if (file === null || file.phases.length === 0) return null;
  const ready = readReadyPlan(writePlan(scratch.path, file));
  if (!ready.ok) throw new Error(`${ready.error.message} ${join(...ready.error.more)}`);
  const request = { runId: "r", fleet: null, policy: { persist: "never" }, systems: new Map() } as const;
  const program = buildRunProgram(ready.value, {
    ...request,
    openTree: () => {
      throw new Error("nothing is written");
    },
  });
  if (!program.ok) throw new Error(program.error.message);
  return { ready: ready.value, program: program.value };
}

/** Runs a host's commands on the kernel model. */
function carryOut(host: Host, lines: readonly CommandWords[]): Host {
  return lines.flatMap(operationsOf).reduce((state, operation) => {
    const next = applyOperation(state, operation);
    if (!next.ok) throw new Error(`${operation.kind}: ${next.error.kernelMessage}`);
    return next.value;
  }, host);
}

function operationsOf(words: CommandWords): readonly Operation[] {
  if (words[0] === "ip-batch") {
    const commands = words.slice(1).join(" ").split(" ;").slice(0, -1);
    return commands.flatMap((command) => operationsOf(["ip", ...command.trim().split(" ")]));
  }
  const [, key, value] = words[0] === "sysctl" ? (/^net\.ipv4\.(.*)=(\d+)$/.exec(words[2] ?? "") ?? []) : [];
  if (key !== undefined) return [{ kind: "sysctl", key, value: Number(value) }];
  const read = parseIpCommand(words);
  if (!read.ok) throw new Error(`${words.join(" ")}: ${read.error}`);
  return read.value;
}

/** Applies each phase, then rolls all back from last to first. */
function thereAndBack({ ready, program }: { ready: ReadyPlan; program: RunProgram }): void {
  const [start] = ready.states;
  const now = new Map(start.hosts);
  const walk = (phase: RunProgram["phases"][number], way: "forward" | "revert"): void => {
    for (const step of phase.steps) {
      const host = now.get(step.host);
      if (host !== undefined) now.set(step.host, carryOut(host, step[way]));
    }
  };
  for (const phase of program.phases) walk(phase, "forward");
  for (const phase of program.phases.toReversed()) {
    walk(phase, "revert");
    for (const [id, host] of ready.states[phase.number - 1]?.hosts ?? []) {
      const found = now.get(id);
      expect(
        found === undefined ? ["missing"] : describeDifference(found, host),
        `${id}, phase ${phase.number}`,
      ).toEqual([]);
    }
  }
}

const NODE: Settings = {
  own: 20,
  length: 24,
  more: [],
  gateway: 1,
  routes: [],
  promotes: false,
  mtu: 1500,
};

describe("A proved plan gives a program whose rollback restores the original state", () => {
  it.each<[string, Partial<Settings>, Partial<Settings>]>([
    ["for another address of the same subnet", { promotes: true }, { own: 25 }],
    ["where a primary address leaves a secondary one behind", { more: ["10.0.0.40/24"] }, { length: 16 }],
    ["where several do", { more: ["10.0.0.40/24", "10.0.0.41/24"] }, { length: 16 }],
  ])("%s", (_, before, after) => {
    const old = { ...NODE, ...before };
    const built = build(sketch([old, NODE]), sketch([{ ...old, ...after }, NODE]));
    if (built === null) throw new Error("expected a plan");
    thereAndBack(built);
  });

  it("for any small change of one or two hosts", async () => {
    let plans = 0;
    await fc.assert(
      fc.property(changes, ({ before, after }) => {
        const built = build(before, after);
        if (built === null) return;
        plans += 1;
        thereAndBack(built);
      }),
      { numRuns: runs(100) },
    );
    expect(plans).toBeGreaterThan(2);
  });
});
