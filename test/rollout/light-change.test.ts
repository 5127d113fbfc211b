import { describe, expect, it } from "vitest";
import { type HealthReading, type Heartbeats, runProgram } from "#apply/engine/index.js";
import { changeTimeLimits, type TimeLimits } from "#apply/prepare/index.js";
import { buildProgram, Controller, FakeFleet } from "./fake-fleet.js";

interface Story {
  /** What differs from a healthy cluster at this second. */
  readonly beats?: (second: number) => Partial<Heartbeats> | null;
  /** Kubernetes reports harm from the 50th second on. */
  readonly isHarmed?: true;
  readonly logs?: HealthReading;
  readonly given?: TimeLimits;
}

/** The outcome of a light change and its seconds, in a cluster whose two nodes renew their Leases every ten seconds. */
async function run({ beats = () => ({}), isHarmed, logs = { kind: "healthy" }, given = {} }: Story) {
  const usual = buildProgram({ phases: 1, policy: { logWatchSeconds: 120, deadlineSeconds: 200 } });
  const program = changeTimeLimits({ ...usual, light: { endsWatchEarly: true } }, given);
  if (!program.ok) throw new Error(program.error.message);
  const fleet = new FakeFleet(usual);
  const now = (): number => fleet.clock.monotonicMs() / 1000;
  const outcome = await new Controller(fleet).run((ports) =>
    runProgram(program.value, {
      ...ports,
      health: async (aspect) => {
        if (aspect === "logs") return logs;
        const isIll =
          aspect === "all" && isHarmed && now() > 50 && usual.hosts.some((host) => fleet.isNew(host, 1));
        return isIll ? { kind: "unhealthy", what: ["not ready"] } : { kind: "healthy", lagSeconds: 60 };
      },
      heartbeats: async () => {
        const own = beats(now());
        const renewals = [0, 5].map((offset) => String(Math.floor((now() + offset) / 10)));
        return own && { renewals, failedProbes: new Map([["old", 2]]), probeSeconds: 0, ...own };
      },
    }),
  );
  return { kind: outcome?.kind, seconds: now() };
}

describe("A light change", () => {
  it.each<[string, Story, number]>([
    ["at once without Kubernetes", { beats: () => ({ renewals: [] }) }, 0],
    ["when the last node has renewed its Lease", {}, 10],
    ["when the slowest readiness probe has run", { beats: () => ({ probeSeconds: 30 }) }, 30],
    ["after the full watch if that probe takes over a minute", { beats: () => ({ probeSeconds: 90 }) }, 120],
    [
      "after the full watch if a read of the logs fails",
      { logs: { kind: "not-measured", why: "timed out" } },
      120,
    ],
    [
      "after the full watch if the logs show errors",
      { logs: { kind: "unhealthy", what: ["lost leader"] } },
      120,
    ],
    ["after the watch that the operator has set", { given: { logWatchSeconds: 30 } }, 30],
  ])("is done %s", async (_, story, least) => {
    const { kind, seconds } = await run(story);
    expect(kind).toBe("done");
    expect(seconds).toBeGreaterThan(least);
    expect(seconds).toBeLessThan(least + 5);
  });

  it.each<[string, NonNullable<Story["beats"]>]>([
    ["one node no longer renews its Lease", (second) => ({ renewals: [String(second), "0"] })],
    [
      "a pod begins to fail its probe",
      (second) => ({ failedProbes: new Map(second > 8 ? [["web", 1]] : []) }),
    ],
    ["a pod fails its probe again", (second) => ({ failedProbes: new Map([["old", second > 8 ? 3 : 2]]) })],
    ["heartbeats cannot be read", () => null],
    ["heartbeats can be read only at first", (second) => (second > 5 ? null : {})],
  ])("is rolled back for harm that Kubernetes reports late, if %s", async (_, beats) => {
    for (const given of [{}, { logWatchSeconds: 0 }])
      expect((await run({ beats, given, isHarmed: true })).kind).toBe("rolled-back");
  });
});
