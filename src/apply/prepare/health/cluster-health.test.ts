import { expect, it } from "vitest";
import { type HostSession, hostId, ok } from "#model/index.js";
import { fleetCluster } from "../../../../test/run/run-parts.js";
import { sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { type HealthRequest, watchHealth } from "./cluster-health.js";
import { say } from "./messages.js";

it("reads the logs from when stopped services ran again, not from before their stop", async () => {
  const host = hostId("s1");
  let [clock, loggedAt] = [100, 150];
  const session: HostSession = {
    host,
    close: async () => {},
    run: async ({ words: [, , script, , since] }) => {
      const stdout = script?.includes("journalctl")
        ? `read\n${Number(since) <= loggedAt ? 1 : 0} lost leader\n`
        : `clock ${clock}\nunit active k3s.service\n`;
      return { kind: "ended", code: 0, stdout, stderr: "" };
    },
  };
  const services = [{ host, units: ["k3s.service"] }];
  const { measure } = watchHealth({
    clusters: [],
    sessionOf: async () => ok(session),
    services,
    baseline: null,
  });
  await measure("all");
  clock = 200;
  await measure("all");
  expect((await measure("logs")).kind).toBe("healthy");
  loggedAt = 250;
  expect((await measure("logs")).kind).toBe("unhealthy");
});

const UP = 'curl\n{"health":"true"}\ncode 0\n';
const ABSENT = "curl\ncode 7\nk3s active\n";
const WELL = {
  member: UP,
  units: "clock 100\nunit active k3s.service\nunit failed kubelet.service\n",
  api: "seen\nnode a True\n",
  logs: "read\n",
};
type Answers = Partial<Record<keyof typeof WELL, string | null>>;

/** One cluster of these servers, which are well but for the given answers. A test may change them later. */
function watching(hosts: Record<string, Answers>, more: Partial<HealthRequest> = {}) {
  const asked: string[] = [];
  const signs = [
    ["member", "/health"],
    ["units", "list-units"],
    ["logs", "journalctl"],
  ] as const;
  const sessionOf = sessionsAnswering((host, script, [word]) => {
    const [topic = "api"] = signs.find(([, sign]) => script.includes(sign)) ?? [];
    if (word !== undefined) asked.push(`${topic} ${host} ${word}`);
    return { ...WELL, ...hosts[host] }[topic];
  });
  return {
    asked,
    ...watchHealth({
      clusters: [fleetCluster(Object.keys(hosts))],
      sessionOf,
      services: [],
      baseline: null,
      ...more,
    }),
  };
}

const STOPPED = { services: [{ host: hostId("a"), units: ["k3s.service"] }] };

it("notes members, clocks and active units, and the view of the first server that has one", async () => {
  const { takeBaseline } = watching({
    a: { api: null },
    b: {
      member: `${UP}etcd_server_is_learner 1\n`,
      units: null,
      api: "seen\nnode a True\nnode b False\npod x/up Running true\npod x/down Pending\n",
    },
    c: { member: UP.replace("true", "false"), units: "clock 7\n" },
    d: { member: ABSENT, units: null },
    e: { member: null, units: null },
  });
  expect(await takeBaseline()).toEqual({
    members: ["a", "b", "c"],
    others: ["d"],
    clocks: { a: 100, c: 7 },
    units: { a: ["k3s.service"], c: [] },
    kubernetes: {
      home: { known: ["a", "b"], nodes: ["b"], pods: ["x/down"], well: { "x/up": 1, "x/down": 0 } },
    },
  });
});

it.each([
  [[UP, UP, UP], "healthy"],
  [[UP, UP], "unhealthy"],
  [[UP, ABSENT], "healthy"],
])("knows whether the first member can be spared (%#): %s", async (members, kind) => {
  const { measure, takeBaseline } = watching(
    Object.fromEntries(members.map((member, at) => [`s${at}`, { member }])),
  );
  await takeBaseline();
  expect([(await measure("quorum")).kind, (await measure("quorum", [hostId("s0")])).kind]).toEqual([
    "healthy",
    kind,
  ]);
});

const PENDING = { api: "seen\npod x/p Pending\n" };
const HEALTHY = { kind: "healthy", lagSeconds: 60 };

it.each<[string, Answers | null, Answers, object]>([
  ["stays well", {}, {}, HEALTHY],
  [
    "loses a node",
    {},
    { api: "seen\nnode a False\n" },
    { kind: "unhealthy", what: [say.nodes("home", "`a`")] },
  ],
  [
    "loses a pod",
    { api: "seen\npod x/p Running true\n" },
    PENDING,
    { kind: "unhealthy", what: [say.pods("home", "`x/p`")] },
  ],
  [
    "loses a unit",
    {},
    { units: "clock 1\nunit  k3s.service\n" },
    { kind: "unhealthy", what: [say.unit("a", "k3s.service", "unknown")] },
  ],
  [
    "loses its API",
    {},
    { api: null },
    { kind: "not-measured", why: say.apiServer("home", "the session was lost: cut") },
  ],
  [
    "loses kubectl",
    {},
    { api: "absent" },
    { kind: "not-measured", why: say.apiServer("home", "kubectl is no longer available") },
  ],
  ["had no API before", { api: null }, { api: null }, { kind: "healthy" }],
  ["has no baseline and no kubectl", null, { api: "absent" }, { kind: "healthy" }],
  ["has no baseline for its pods", null, PENDING, HEALTHY],
  [
    "has no baseline and failed units",
    null,
    { units: "clock 1\nunit failed k3s.service\nunit failed k3s-agent.service\n" },
    {
      kind: "unhealthy",
      what: ["k3s", "k3s-agent"].map((unit) => say.unit("a", `${unit}.service`, "failed")),
    },
  ],
])("evaluates a cluster that %s", async (_, before, after, expected) => {
  const hosts = { a: before ?? {}, b: { api: "absent" } };
  const { measure, takeBaseline } = watching(hosts);
  if (before !== null) await takeBaseline();
  hosts.a = after;
  expect(await measure("all")).toEqual(expected);
});

it.each([
  ["its own", "10.0.0.1", "10.0.0.1", true],
  ["the planned one", "10.0.0.1", "10.1.0.1", true],
  ["a virtual one", "10.0.0.1", "10.0.0.100", false],
  ["that of another host", "10.0.0.1", "10.0.0.2", false],
  ["any, if the plan did not know its address", "10.7.0.1", "10.0.0.100", true],
])("lets a Node have as its address %s: %s to %s is %s", async (_, before, after, isWell) => {
  const at = (address: string) => ({ api: `${WELL.api}at a ${address}\n` });
  const hosts = { a: at(before) };
  const { measure, takeBaseline } = watching(hosts);
  await takeBaseline([["10.0.0.1", "10.1.0.1"], ["10.0.0.2"]]);
  hosts.a = at(after);
  expect(await measure("all")).toMatchObject(
    isWell ? { kind: "healthy" } : { kind: "unhealthy", what: [say.strayAddress("a", after)] },
  );
});

it("needs an answer about a stopped unit from its own host alone", async () => {
  const { measure, asked } = watching({ a: { units: null }, b: { units: null } }, STOPPED);
  expect(await measure("all")).toEqual({
    kind: "not-measured",
    why: say.units("a", "the session was lost: cut"),
  });
  expect(asked).toEqual(["units a k3s.service"]);
});

it("ignores by name the pods that an older note lists as not ready", async () => {
  const baseline = { members: [], clocks: {}, units: {}, kubernetes: { home: { nodes: [], pods: ["x/p"] } } };
  expect(
    await watching({ a: { api: `${PENDING.api}pod x/q Pending\n` } }, { baseline }).measure("all"),
  ).toEqual({ kind: "unhealthy", what: [say.pods("home", "`x/q`")] });
});

it.each<[string, Partial<HealthRequest>, string, string[]]>([
  ["the baseline", {}, "active", ["logs a 100"]],
  ["the recovery after restarts", { hasRestarts: true }, "active", ["logs a 200"]],
  ["the baseline until that recovery", { hasRestarts: true }, "failed", ["logs a 100"]],
  ["no time until stopped services run", STOPPED, "failed", []],
])("reads the logs of nodes from %s, also in a continued run", async (_, more, state, expected) => {
  const hosts = { a: {}, b: { units: "clock 5\n" } };
  const first = watching(hosts, more);
  const baseline = await first.takeBaseline();
  hosts.a = { units: `clock 200\nunit ${state} k3s.service\n` };
  for (const { measure, asked } of [first, watching(hosts, { ...more, baseline })]) {
    await measure("all");
    await measure("logs");
    expect(asked.filter((line) => line.startsWith("logs"))).toEqual(expected);
  }
});

it.each<[(string | null)[], string, true | undefined]>([
  [[], "not-measured", true],
  [["no-right", "no-pod-log", "no-journalctl"], "not-measured", true],
  [["no-right", null], "not-measured", undefined],
  [["read"], "healthy", undefined],
])("gives up on the logs only if no host can have any: %j", async (answers, kind, isHopeless) => {
  const { measure } = watching(Object.fromEntries(answers.map((logs, at) => [`s${at}`, { logs }])));
  await measure("all");
  expect({ ...(await measure("logs")), why: undefined }).toEqual({ kind, isHopeless });
});

it("names lost logins once, instead of each member, unit and API server that could not be asked", async () => {
  const silent = { member: null, units: null, api: null };
  const error = { kind: "timed-out", why: "", hint: "", brief: "timed out", jump: "j" } as const;
  const lostOn = (...hosts: string[]) => ({
    lostLogins: () => new Map(hosts.map((host) => [hostId(host), error])),
  });
  const { measure } = watching({ a: silent, b: silent }, lostOn("a", "b"));
  const reading = {
    kind: "not-measured",
    why: "cannot log in to `a`, `b` (SSH to the jump host `j`: timed out)",
  };
  expect([await measure("quorum"), await measure("all")]).toEqual([reading, reading]);
  const stranger = await watching({ a: silent, b: silent }, lostOn("nas")).measure("all");
  expect(stranger).toMatchObject({ why: expect.stringContaining("etcd member on `a`") });
});
