import { describe, expect, it } from "vitest";
import { buildWorld, evaluateFlow, type FlowKey, MAX_HOPS } from "#simulate/dataplane/index.js";
import { type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { buildStaged } from "../../../../test/builders/random-network.js";
import { A_TO_B, vary } from "../../../../test/builders/routed-variants.js";
import { buildStraightEvaluator } from "./straight-flows.js";

const BRIDGED = "r: bridge br0, master e1 br0, addresses e1, addresses br0 10.0.1.2/24, mtu e1";

function both(text: string, key: FlowKey = A_TO_B) {
  const { world, segments } = vary(text);
  return { read: buildStraightEvaluator(world, segments)(key), walked: evaluateFlow(world, key, true) };
}

it.each([
  ["", "delivered"],
  ["a: mtu e1 576; r: mtu e1 576", "delivered"],
  [`${BRIDGED} 576`, "delivered"],
  ["a: down e1", "lost"],
  ["a: route B via 10.0.1.9", "lost"],
  ["r: ip_forward 0", "lost"],
  ["r: route prohibit B", "lost"],
  ["s: route B via 10.0.3.9", "lost"],
  ["b: conf.all.rp_filter 2, route blackhole A", "lost"],
  ["b: route prohibit A", "lost-reply"],
  ["b: addresses e3 10.0.3.7/24 B, route A via 10.0.3.9", "lost-reply"],
  ["r: route A via 10.0.1.9", "lost-reply"],
])(
  "The single path in `%s` is read from the graphs as %s, with the walk's drop as its only hop",
  (text, verdict) => {
    const { read, walked } = both(text);
    const hops = walked.hops.filter(({ decision }) => decision === "drop").slice(-1);
    expect(read).toEqual({ ...walked, verdict, hops, findings: [] });
  },
);

it.each([
  "a: addresses e9 B",
  "a: filter",
  "a: route blackhole B | filter",
  "a: route B via 10.0.1.9; x: mac e1 02:00:00:00:01:01",
  "r: route blackhole B, conf.e1.accept_local 1",
  "s: route broadcast B dev e3 table local, conf.e2.rp_filter 1, route A dev e3",
  "r: route B via 10.0.1.3; x: route blackhole B",
  "a: filter | route blackhole B",
  "b: filter",
  "r: filter, route blackhole B",
  "s: route broadcast B dev e3 table local",
  "s: route broadcast A dev e2 table local, route blackhole B",
  "b: icmp_echo_ignore_all 1",
  "a: route B via 10.0.1.3",
  "a: - | route B via 10.0.1.9",
  "r: - | route B via 10.0.2.9",
  "r: route A via 10.0.2.2",
  "s: conf.e2.arp_ignore 8",
  "x: mac e1 02:00:00:00:01:01",
  "x: conf.e1.proxy_arp 1",
  "a: mtu e1 575; s: route blackhole B",
  "r: mtu e1 575; s: route blackhole B",
  `${BRIDGED} 575`,
  "r: route A via 10.0.1.3; x: addresses e9 A",
])("The ping in `%s` is walked in full", (text) => {
  const { read, walked } = both(text);
  expect(read).toEqual(walked);
});

it.each<Partial<FlowKey>>([
  { size: "full" },
  { pod: ip("10.0.1.1") },
  { port: { protocol: "udp", number: 53 } },
])("A flow with %j is walked in full", (more) => {
  const { read, walked } = both("", { ...A_TO_B, ...more });
  expect(read).toEqual(walked);
});

describe("Among routers that never hand a packet back", () => {
  const router = (own: number, next: number): HostSketch => ({
    links: {
      e0: { on: `c${own}`, addresses: [`10.1.${own}.1/24`] },
      e1: { on: `c${next}`, addresses: [`10.1.${next}.${own + 2}/24`] },
    },
    routes: [`default via 10.1.${next}.1`],
    sysctls: { ip_forward: 1 },
  });
  function open(nexts: readonly number[]) {
    const { hosts, segments } = buildStaged(nexts.map((next, own) => [router(own, next)]));
    const world = buildWorld(hosts, segments);
    return { world, evaluate: buildStraightEvaluator(world, segments) };
  }

  it.each([[[1, 2, 0]], [[1, 2, 3, 1]]])("a ping into the ring %j is walked in full", (nexts) => {
    const { world, evaluate } = open(nexts);
    expect(evaluate(A_TO_B)).toEqual(evaluateFlow(world, A_TO_B, true));
  });

  it("pings whose TTL expires at one port share the drop of one walk", () => {
    const { world, evaluate } = open(Array.from({ length: MAX_HOPS + 2 }, (_, own) => own + 1));
    const [first, second] = [evaluate(A_TO_B), evaluate({ host: 0, to: ip("10.9.0.1") })];
    expect(first.hops).toEqual(
      evaluateFlow(world, A_TO_B, true).hops.filter(({ decision }) => decision === "drop"),
    );
    expect(second).toEqual({ ...first, to: "10.9.0.1" });
    expect(second.hops[0]).toBe(first.hops[0]);
  });
});

it("Pings that are lost at one port for different reasons each have their own drop", () => {
  const { world, segments } = vary("r: route blackhole B");
  const evaluate = buildStraightEvaluator(world, segments);
  for (const key of [A_TO_B, { host: 0, to: ip("10.0.2.9") }])
    expect(evaluate(key).hops).toEqual(
      evaluateFlow(world, key, true).hops.filter(({ decision }) => decision === "drop"),
    );
});
