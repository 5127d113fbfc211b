import { describe, expect, it } from "vitest";
import {
  type HealthReading,
  type Heartbeats,
  type PodBeat,
  type RunProgram,
  runProgram,
} from "#apply/engine/index.js";
import { changeTimeLimits, type TimeLimits } from "#apply/prepare/index.js";
import { hostId } from "#model/index.js";
import { buildProgram, Controller, FakeFleet } from "./fake-fleet.js";

interface Story {
  /** What differs from a healthy cluster at this second. */
  readonly beats?: (second: number) => Partial<Heartbeats> | null;
  /** Kubernetes reports harm from this second on. */
  readonly harmedFrom?: number;
  readonly logs?: (second: number) => HealthReading;
  /** The health of a cluster whose API cannot be asked has no lag. */
  readonly lag?: { readonly lagSeconds?: number };
  readonly given?: TimeLimits;
  readonly program?: Partial<RunProgram>;
}

/** The outcome of a run with the default waits and its seconds, in a cluster whose two nodes renew their Leases every ten seconds. */
async function run({ beats = () => ({}), harmedFrom = Infinity, logs, given = {}, ...story }: Story) {
  const usual = buildProgram({ phases: 1, policy: { readsLogs: true, deadlineSeconds: 200 } });
  const program = changeTimeLimits({ ...usual, ...story.program }, given);
  if (!program.ok) throw new Error(program.error.message);
  const { lag = { lagSeconds: 60 } } = story;
  const fleet = new FakeFleet(usual);
  const now = (): number => fleet.clock.monotonicMs() / 1000;
  const controller = new Controller(fleet);
  const outcome = await controller.run((ports) =>
    runProgram(program.value, {
      ...ports,
      health: async (aspect) => {
        if (aspect === "logs") return logs?.(now()) ?? { kind: "healthy" };
        const isIll =
          aspect === "all" && now() > harmedFrom && usual.hosts.some((host) => fleet.isNew(host, 1));
        return isIll ? { kind: "unhealthy", what: ["not ready"] } : { kind: "healthy", ...lag };
      },
      heartbeats: async () => {
        const own = beats(now());
        const renewals = new Map([0, 5].map((at) => [`n${at}`, String(Math.floor((now() + at) / 10))]));
        return own && { renewals, starting: [], ...web({}), ...own };
      },
    }),
  );
  const waits = controller.events.flatMap((event) => (event.kind === "waiting" ? event.for : []));
  return { kind: outcome?.kind, seconds: now(), waits: waits.join("\n") };
}

function web(beat: Partial<PodBeat>): Pick<Heartbeats, "pods"> {
  return { pods: new Map([["u1", { name: "web", failures: 2, seconds: 4, dueSeconds: 4, ...beat }]]) };
}

const complaints = (count: number): HealthReading => ({ kind: "unhealthy", what: [`${count} lost leader`] });

const WITHOUT_API: Story = { beats: () => ({ renewals: new Map() }), lag: {} };
const BEHIND_ROUTER: Story = { ...WITHOUT_API, program: { unseenHarm: "firewall" } };

describe("A run", () => {
  it.each<[string, Story, number, string]>([
    ["at once without Kubernetes", WITHOUT_API, 0, ""],
    ["after a minute without Kubernetes if a router may hide harm", BEHIND_ROUTER, 60, "firewall"],
    ["at once then with `--log-watch 0`", { ...BEHIND_ROUTER, given: { logWatchSeconds: 0 } }, 0, ""],
    [
      "at once then if no service has a log either",
      { ...BEHIND_ROUTER, logs: () => ({ kind: "not-measured", why: "", isHopeless: true }) },
      0,
      "",
    ],
    ["when the last node has renewed its Lease", {}, 10, "the next heartbeat of `n0`"],
    ["when the slowest probe has run", { beats: () => web({ dueSeconds: 90 }) }, 90, "probes of `web`"],
    [
      "without waiting for a rare probe that it has sent",
      { beats: () => web({ seconds: 90 }) },
      10,
      "heartbeat",
    ],
    [
      "when a pod that has failed once has passed again",
      { beats: (second) => web({ failures: second > 5 ? 3 : 2, seconds: 15 }) },
      22,
      "probes of `web`",
    ],
    [
      "after two minutes if a pod keeps failing and stays ready",
      { beats: (second) => web({ failures: Math.floor(second) }) },
      120,
      "probes of `web`",
    ],
    [
      "when a restarted node has its pod network",
      { beats: (second) => ({ starting: second < 30 ? [hostId("h1")] : [] }) },
      30,
      "flannel's start on `h1`",
    ],
    [
      "although one reading fails",
      { beats: (second) => (second > 5 && second < 8 ? null : {}) },
      10,
      "heartbeat",
    ],
    ["after a minute without heartbeats", { beats: () => null }, 60, "NotReady"],
    [
      "although the logs cannot be read",
      { logs: () => ({ kind: "not-measured", why: "" }) },
      10,
      "heartbeat",
    ],
    ["when errors in the logs have stopped", { logs: () => complaints(1) }, 20, "etcd"],
    ["after two minutes if they go on", { logs: complaints }, 120, "etcd"],
    [
      "despite them with `--log-watch 0`",
      { logs: complaints, given: { logWatchSeconds: 0 } },
      10,
      "heartbeat",
    ],
    ["after the watch that the operator has set", { given: { logWatchSeconds: 30 } }, 30, "--log-watch"],
    [
      "after a minute and the Leases if a router may hide harm",
      { program: { unseenHarm: "arp-entry" } },
      70,
      "MAC",
    ],
  ])("is done %s", async (_, story, least, reason) => {
    const { kind, seconds, waits } = await run(story);
    expect([kind, waits]).toEqual(["done", expect.stringContaining(reason)]);
    expect(seconds).toBeGreaterThanOrEqual(least);
    expect(seconds).toBeLessThan(least + 5);
  });

  it.each<[string, Story]>([
    ["one node no longer renews its Lease", { beats: () => ({ renewals: new Map([["n0", "0"]]) }) }],
    ["a pod keeps failing its probe", { beats: (second) => web({ failures: Math.floor(second / 4) }) }],
    [
      "a rare probe fails for the first time after 80 s",
      {
        beats: (second) => web({ seconds: 90, dueSeconds: 90, failures: second > 80 ? 3 : 2 }),
        harmedFrom: 115,
      },
    ],
    ["flannel starts late", { beats: (second) => ({ starting: second < 55 ? [hostId("h1")] : [] }) }],
    ["heartbeats cannot be read", { beats: () => null }],
    ["heartbeats can be read only at first", { beats: (second) => (second > 5 ? null : {}) }],
    ["a firewall on the new path drops a connection", { program: { unseenHarm: "firewall" } }],
  ])("is rolled back for harm that Kubernetes reports late, if %s", async (_, story) => {
    for (const given of [{}, { logWatchSeconds: 0 }])
      expect((await run({ harmedFrom: 50, ...story, given })).kind).toBe("rolled-back");
  });

  it("is rolled back for harm to etcd that a router hides, although the API cannot be asked", async () => {
    expect((await run({ ...BEHIND_ROUTER, harmedFrom: 50 })).kind).toBe("rolled-back");
  });

  it("is rolled back for harm that at first only the logs show", async () => {
    expect((await run({ harmedFrom: 100, logs: complaints })).kind).toBe("rolled-back");
  });

  it.each([
    [true, "rolled-back"],
    [false, "done"],
  ])(
    "resolves neighbours afresh before its last test; an old entry hides harm: %s",
    async (isHarmed, kind) => {
      const program = buildProgram({ phases: 1 });
      const fleet = new FakeFleet(program);
      let isFlushed = false;
      fleet.host("h2").onVerb = (verb) => {
        if (verb === "flush") isFlushed = true;
      };
      const outcome = await new Controller(fleet).run((ports) =>
        runProgram(program, {
          ...ports,
          measure: async (cells) =>
            isHarmed && isFlushed && fleet.isNew(hostId("h1"), 1)
              ? cells.map((cell) => ({ cell, observed: "lost", why: "" }))
              : ports.measure(cells),
        }),
      );
      expect([outcome?.kind, isFlushed]).toEqual([kind, true]);
    },
  );
});
