import { describe, expect, it } from "vitest";
import { type Flow, hostId } from "#model/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet } from "../../../../test/builders/fleet-text.js";
import { PAIR, PAIR6, stagesOf, worldOf } from "../../../../test/builders/walk-builder.js";
import { classifyHosts } from "./classes.js";
import { addClusterFlows } from "./cluster-flows.js";
import { addConnections, describePackets, type FormattedFlow, formatFlow, packetsOf } from "./flow-ports.js";
import { foldFlows } from "./fold.js";
import { addFullSize, hasMixedMtus } from "./full-size.js";

const SITE = fleet(PAIR);
const [HOSTS, WORLD] = [stagesOf(SITE), worldOf(SITE)];
const FLEET = { world: WORLD, classes: classifyHosts(HOSTS, SITE.segments) };
const PING: Flow = { from: hostId("b"), to: ip("10.0.0.1") };
const FOLDED = addFullSize(
  foldFlows({ ...FLEET, demandOf: ({ from }) => (from === "b" ? "kept" : null) }),
  () => "kept",
);
const tcp = (number: number) => ({ port: { protocol: "tcp", number } }) as const;
const [pod, keptMtus] = [ip("10.42.0.5"), { from: 1450, to: null }];
const follows = { host: hostId("a"), addresses: [ip("10.0.0.1"), ip("10.1.0.1")] };

it.each<[Partial<Flow>, Partial<FormattedFlow>, string]>([
  [{}, {}, ""],
  [{ size: "full" }, {}, " with full-size packets"],
  [tcp(22), {}, " on TCP port 22"],
  [{ ...tcp(22), pod }, { pod: "10.42.0.5" }, " on TCP port 22 from a pod"],
  [{ size: "full", keptMtus }, {}, " with full-size packets of running pods (MTU 1450)"],
  [{ ...tcp(443), isService: true }, {}, " (a Service address)"],
  [
    { follows },
    { follows: { ...follows, addresses: ["10.0.0.1", "10.1.0.1"] } },
    " (a, at 10.0.0.1 or 10.1.0.1)",
  ],
])("A flow with %j has these fields alone, and their description", (packets, texts, words) => {
  const flow = { ...PING, ...packets };
  expect([packetsOf(flow), formatFlow(flow)]).toStrictEqual([packets, { ...flow, to: "10.0.0.1", ...texts }]);
  expect([describePackets(flow), describePackets(formatFlow(flow))]).toEqual([words, words]);
});

it("Each required connection of a small flow is a kind of its own", () => {
  const connections = [tcp(22), tcp(80), { ...tcp(80), pod }, tcp(81)];
  const { kinds, kindOf } = addConnections(
    FOLDED,
    () => connections,
    ({ port }) => (port?.number === 81 ? null : "kept"),
  );
  expect(kinds.map(({ flow }) => packetsOf(flow))).toEqual([
    {},
    { size: "full" },
    ...connections.slice(0, 3),
  ]);
  expect([{}, ...connections].map((packets) => kindOf({ ...PING, ...packets }))).toEqual([
    kinds[0],
    ...kinds.slice(2),
    null,
  ]);
});

describe("The flows of a cluster", () => {
  const toService = { to: ip("10.43.0.1"), ...tcp(443), isService: true } as const;
  const cluster = { ...FLEET, servicesOf: () => [toService.to], podMtusOf: () => keptMtus };

  it("add the packets of running pods to each small flow, and each Service once for a class", () => {
    const { kinds, kindOf } = addClusterFlows(FOLDED, cluster, () => "kept");
    expect(kinds.slice(2).map(({ key, count }) => [key, count])).toEqual([
      [{ host: 1, to: PING.to, size: "full", keptMtus }, 2],
      [{ host: 0, ...toService }, 2],
    ]);
    expect([{}, { keptMtus }, toService].map((packets) => kindOf({ ...PING, ...packets }))).toEqual([
      kinds[0],
      ...kinds.slice(2),
    ]);
  });

  it("leave out what is not required, and pods that send like their hosts", () => {
    expect(addClusterFlows(FOLDED, cluster, () => null).kinds).toEqual(FOLDED.kinds);
    expect(addClusterFlows(FOLDED, { ...cluster, podMtusOf: () => null }, () => "kept").kinds).toHaveLength(
      3,
    );
  });
});

it.each([
  [PAIR, "10.0.0.1", "a 2,b 2"],
  [`${PAIR} e0 10.0.0.9/32; b: e0 10.0.0.9/32`, "10.0.0.9", "a 2"],
  [PAIR, "8.8.8.8", "a 2"],
  [PAIR6, "fd09::9", "a 2"],
  [`${PAIR} e1 10.1.0.1/24; b: e1 10.2.0.1/24`, "10.2.0.9", "b 2,a 2"],
  [`${PAIR6} e0 fd00::9/64,temporary`, "fd00::9", ""],
  [`${PAIR6} e0 fd00::9/64,temporary; b: e0 fd00::9/64`, "fd00::9", "a 1,b 1"],
])("In `%s`, the flows to %s fold into these senders and counts: %s", (text, to, expected) => {
  const site = fleet(text);
  const classes = classifyHosts(stagesOf(site), site.segments);
  const { kinds, kindOf } = foldFlows({
    world: worldOf(site),
    classes,
    outside: [ip(to)],
    demandOf: (flow) => (flow.to === ip(to) ? "kept" : null),
  });
  expect(kinds.map(({ flow, count }) => `${flow.from} ${count}`).join()).toEqual(expected);
  expect(kinds.map(({ flow }) => kindOf(flow))).toEqual(kinds);
  expect([kindOf({ ...PING, to: ip("10.1.0.9") }), kindOf({ from: hostId("gone"), to: ip(to) })]).toEqual([
    null,
    null,
  ]);
});

it.each([
  [PAIR, "v vlan=5 lower=e0 mtu=1400", true],
  [PAIR, "br0 bridge mtu=1400; tap master=br0; bond0 bond=802.3ad master=br0; e0 master=bond0", true],
  [PAIR, "e1 on=alone; v vlan=5 lower=e1 mtu=1400", false],
  [PAIR, "sysctl conf.e0.mtu=1400", false],
  [PAIR6, "sysctl conf.e0.mtu=1400", true],
  [PAIR6, "sysctl conf.e0.mtu=1500", false],
])("In `%s`, a stage with `%s` mixes MTUs: %s", (text, change, expected) => {
  expect(hasMixedMtus(stagesOf(fleet(text), fleet(text, change)), fleet(text, change).segments)).toEqual(
    expected,
  );
});
