import { expect, it } from "vitest";
import { hostId, type Operation } from "#model/index.js";
import type { Strategy } from "#plan/search/index.js";
import { buildHost, ip } from "../../../../test/builders/fleet-builder.js";
import {
  changeBy,
  hostIn,
  lanOf,
  memberMove,
  onLan,
  partOf,
  RESTART,
  readyFrom,
  runBy,
  withFields,
} from "../../../../test/run/run-parts.js";
import { clusterOf } from "../../../../test/run/sketched-run.js";
import { findBatches, findHeirs, findStarts, touchesNodes } from "./cluster-batches.js";

const member = (last: number, unit: string | null = "k3s") => ({
  ...runBy(unit),
  etcdPeer: ip(`10.0.0.${last}`),
});
const LAN = withFields(
  lanOf({ a: "10.0.0.1/24", b: "10.0.0.2/24", c: "10.0.0.3/24", w: "10.0.0.4/24", x: "10.0.0.5/24" }),
  { a: member(1), b: member(2), c: member(3, null), w: runBy("k3s-agent"), x: runBy("k3s") },
);
const clusters = [clusterOf(["a", "b", "c"], ["w"])];
const MTU = "link set e0 mtu 1400";
const on = (host: string, ...operations: (Operation | string)[]) =>
  partOf(changeBy(hostIn(LAN, host), ...operations));
const known = (address: string) => ({ address, announced: null });
const IDLE = {
  servers: [
    { host: "a", unit: "k3s" },
    { host: "b", unit: "k3s" },
  ],
  members: ["a", "b", "c"],
  restarts: [],
};
const AGENT = { host: "w", unit: "k3s-agent", before: known("10.0.0.4"), after: known("10.0.0.4") };
const BUSY = { ...IDLE, restarts: [AGENT] };

it.each<[Strategy, object[][]]>([
  ["live", [[IDLE], [BUSY], []]],
  ["rolling-stop", [[], [BUSY], []]],
  ["full-stop", [[], [], [BUSY]]],
])("Under `%s` a cluster is checked after the right phases, or at its start", (strategy, expected) => {
  const ready = readyFrom(
    LAN,
    { clusters, strategy },
    [on("a", MTU)],
    [on("w", MTU, RESTART), on("c", RESTART), on("x", RESTART)],
  );
  expect([findBatches(ready, 0), findBatches(ready, 1), findStarts(ready)]).toStrictEqual(expected);
});

it("A cluster is not checked if none of its nodes restarts, or no server has a known unit", () => {
  expect(findBatches(readyFrom(LAN, { clusters }, [on("a", MTU), on("x", RESTART)]), 0)).toEqual([]);
  expect(findBatches(readyFrom(LAN, { clusters: [clusterOf(["c"], ["w"])] }, [on("w", RESTART)]), 0)).toEqual(
    [],
  );
});

it("The gate knows the addresses and peer URLs of a member that moves, and of no other", () => {
  const move = memberMove(hostIn(LAN, "a"));
  expect(
    findBatches(readyFrom(LAN, { clusters }, [partOf(move, 0, 2), on("b", MTU)], [partOf(move, 2, 4)]), 1),
  ).toStrictEqual([
    {
      ...IDLE,
      restarts: [{ host: "a", unit: "k3s", before: known("10.0.0.1"), after: known("10.1.0.1") }],
      peers: [{ host: "a", before: ["10.0.0.1"], after: ["10.0.0.1", "10.1.0.1"] }],
    },
  ]);
});

it("An agent that waits for a new backend restarts only in the rollback", () => {
  const from = { kind: "backend", backend: "vxlan", isAgent: true } as const;
  const step = on("w", {
    ...RESTART,
    isRestart: false,
    settings: { from, to: { ...from, backend: "either" } },
  });
  expect(findBatches(readyFrom(LAN, { clusters }, [step], [on("a", RESTART)]), 0)).toEqual([
    { ...IDLE, restartsBack: [AGENT] },
  ]);
});

it.each([
  ["fd00::1", "fd00::2", true],
  ["fd00::1", "fd00::1", false],
  ["", "fd00::2", false],
  ["fd00::1", "", false],
])("A second address that goes from `%s` to `%s` is checked: %s", (was, is, isChecked) => {
  const stages = [was, is].map((own) => ({
    ...buildHost("w", onLan(`10.0.0.4/24 ${own && `${own}/64`}`)),
    ...runBy("k3s-agent", own ? { ipv6: { podNetworks: [], announced: null } } : {}),
  }));
  const step = on("w", RESTART);
  const [batch] = findBatches(
    readyFrom(LAN, { clusters }, [{ ...step, change: { ...step.change, stages } }]),
    0,
  );
  expect(batch?.restarts).toEqual([
    isChecked
      ? {
          ...AGENT,
          before: { ...AGENT.before, second: known(was) },
          after: { ...AGENT.after, second: known(is) },
        }
      : AGENT,
  ]);
});

it.each([
  ["a b c", "there", "3 2"],
  ["a c b", "there", "2 3"],
  ["c a b", "there", "3 2"],
  ["c a b", "back", "2 3"],
  ["c b a", "back", "3 2"],
  ["b a c", "back", "3 2"],
] as const)(
  "With restarts in the order %s, on the way %s, `a` offers the leadership to %s",
  (order, way, expected) => {
    const hosts = order.split(" ");
    const ready = readyFrom(LAN, { clusters }, ...hosts.map((host) => [on(host, RESTART), on("c", MTU)]));
    expect(findHeirs(ready, { host: hostId("a"), index: hosts.indexOf("a"), way })).toEqual(
      expected.split(" ").map((last) => `10.0.0.${last}`),
    );
    expect(findHeirs(ready, { host: hostId("w"), index: 0, way })).toEqual([]);
  },
);

it("A restart or a new MTU for pods touches the nodes, and a kernel command does not", () => {
  const to = { kind: "pod-mtu", bridge: "cni0", mtu: 1400 } as const;
  const operations = [RESTART, { ...RESTART, isRestart: false, settings: { from: to, to } }, MTU];
  expect(
    operations.map((each) => touchesNodes(readyFrom(LAN, {}, [on("a", MTU), on("b", MTU, each)]))),
  ).toEqual([true, true, false]);
});
