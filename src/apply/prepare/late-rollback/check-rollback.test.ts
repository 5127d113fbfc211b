import { expect, it } from "vitest";
import { hostId, mapHosts } from "#model/index.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import {
  changeBy,
  guardedBy,
  guardedStep,
  hostIn,
  lanOf,
  onLan,
  planWith,
} from "../../../../test/run/run-parts.js";
import { hostsIn, measuring, sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { checkRollback } from "./check-rollback.js";

const LAN = lanOf({ a: onLan("10.0.0.1/24", "default via 10.0.0.9") });
const A = hostIn(LAN, "a");
const UNKNOWN = {
  afterRun: A,
  forward: [],
  operations: [],
  later: [],
  added: [],
  removed: [],
  isExact: false,
  podNetwork: "stays",
} as const;

it.each([
  ["stops if the old one is gone", "lost", 1, "failed"],
  ["passes if the old one answers", "delivered", 1, "ok"],
  ["is not checked if that step is not in effect", "lost", 0, "skipped"],
] as const)("The rollback of a guarded step with a new gateway %s", async (_, old, kept, outcome) => {
  const checks = await checkRollback(
    {
      program: programWith({ hosts: [A.id] }),
      hosts: hostsIn(LAN, { measure: measuring({ "a 10.0.0.8": old }) }),
      ...{ fleet: null, clusters: [], skipped: [], accepted: [] },
      recentRuns: { peers: [], addresses: new Set() },
    },
    {
      plan: planWith(guardedBy(guardedStep("a", { gateways: [{ old: "10.0.0.8", next: "10.0.0.9" }] }))),
      steps: [{ host: hostId("a"), phase: 1, answer: "" }].slice(0, kept),
      live: LAN,
      harms: [],
      states: {
        ...{ beforeRun: LAN, afterRun: LAN, today: LAN, rolledBack: LAN },
        hosts: [{ ...UNKNOWN, today: A, rolledBack: A, move: null }],
      },
    },
  );
  expect(checks.filter(({ name }) => name === "new-gateway")).toMatchObject([{ outcome }]);
});

const UNREAD = "not-read:connections:a";
const ROUTE = "route add 10.0.1.0/24 dev e0";

it.each([
  ["stops a rollback that changes a route", ROUTE, {}, [UNREAD]],
  ["does not stop one that cannot cut any", "link set e0 mtu 1400", {}, []],
  ["does not stop it if that is accepted", ROUTE, { accepted: [UNREAD] }, []],
  ["is not asked about again if the run has accepted that", ROUTE, { acceptedByRun: [UNREAD, "other"] }, []],
])("A host whose connections cannot be read %s", async (_, command, given, expected) => {
  const rolledBack = changeBy(A, command).stages.at(-1) ?? A;
  const checks = await checkRollback(
    {
      program: programWith({ hosts: [A.id] }),
      hosts: hostsIn(LAN, { sessionOf: sessionsAnswering(() => 1) }),
      ...{ fleet: null, clusters: [], skipped: [], accepted: [], ...given },
      recentRuns: { peers: [], addresses: new Set() },
    },
    {
      plan: planWith({}),
      ...{ steps: [], live: LAN, harms: [] },
      states: {
        ...{ beforeRun: LAN, afterRun: LAN, today: LAN, rolledBack: mapHosts(LAN, () => rolledBack) },
        hosts: [{ ...UNKNOWN, isExact: true, today: A, rolledBack, move: null }],
      },
    },
  );
  expect(checks.flatMap(({ outcome, waivers = [] }) => (outcome === "failed" ? waivers : []))).toEqual(
    expected,
  );
  expect(checks.map(({ name }) => name)).not.toContain("accept");
});
