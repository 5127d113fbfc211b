import { expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { compileHost } from "#simulate/dataplane/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { A_TO_B, present, stagesOf } from "../../../../test/builders/routed-variants.js";
import { hasCompetingDefaults, treatmentOf } from "./treatment.js";

const stageOf = (text: string) => present(stagesOf(`r: ${text}`)[0]);
const ONWARDS = "out; e2 10.0.2.2; from 10.0.2.1";

function treat(stage: ReturnType<typeof stageOf>, address: string): string {
  const { kind, exits, sources, refusing } = treatmentOf(stage, ip(address));
  return [
    kind,
    ...exits.map(({ link, nextHop }) => `${link} ${formatIp(nextHop)}`),
    ...sources.map((source) => `from ${formatIp(source)}`),
    ...(refusing.length > 0 ? [`refused on ${refusing}`] : []),
  ].join("; ");
}

it.each([
  ["-", "10.0.3.2", ONWARDS],
  ["-", "10.0.1.1", "out; e1 10.0.1.1; from 10.0.1.2"],
  ["-", "10.0.2.1", "own; from 10.0.2.1; refused on lo,e1,e2"],
  ["addresses e2 10.0.2.1/24 10.0.2.7/24", "10.0.2.7", "own; from 10.0.2.1; refused on lo,e1,e2"],
  ["-", "10.0.1.255", "odd"],
  ["-", "224.0.0.1", "odd"],
  ["-", "127.0.0.1", "odd"],
  ["route local B dev lo table local proto kernel", "10.0.3.2", "odd"],
  ["route prohibit B", "10.0.3.2", "drop"],
  ["down e2", "10.0.3.2", "drop"],
  ["conf.all.rp_filter 1", "10.0.3.2", `${ONWARDS}; refused on e1`],
  ["conf.all.rp_filter 2", "10.0.3.2", ONWARDS],
  ["conf.all.rp_filter 2, route blackhole B", "10.0.3.2", "drop; refused on e1,e2"],
  ["conf.e2.rp_filter 2, route blackhole B", "10.0.3.2", "drop; refused on e2"],
  ["down e2, addresses e1, addresses e2", "10.0.3.2", "drop"],
  ["down e2, addresses e1, addresses e2, conf.lo.rp_filter 1", "10.0.3.2", "drop"],
  ["down e2, addresses e1, addresses e2, conf.e1.rp_filter 1", "10.0.3.2", "odd"],
  ["unmodelled sizes", "10.0.3.2", ONWARDS],
])("The router `%s` treats %s as: %s", (text, address, expected) => {
  expect(treat(stageOf(text), address)).toBe(expected);
});

it.each([
  "unmodelled",
  "unmodelled forwarding",
  "lease",
  "filter",
  "-P FORWARD DROP",
  "marks use table 7",
  "route default via 10.0.1.3",
  "conf.e2.accept_local 1",
  "conf.e2.route_localnet 1",
])("A router with `%s` is odd for own, routed and dropped addresses", (text) => {
  const stage = stageOf(`route blackhole B, ${text}`);
  expect(["10.0.2.1", "10.0.1.1", "10.0.3.2"].map((to) => treat(stage, to))).toEqual(["odd", "odd", "odd"]);
});

it("A multipath route has one exit for each next hop", () => {
  const { host } = stageOf("-");
  const nextHops = [1, 2].map((at) => ({
    gateway: ip(`10.0.${at}.3`),
    link: linkName(`e${at}`),
    isOnlink: false,
  }));
  const routes = host.routes.map((route) =>
    route.gateway === null ? route : { ...route, gateway: null, link: null, nextHops },
  );
  const { exits } = treatmentOf(compileHost({ ...host, routes }), A_TO_B.to);
  expect(new Set(exits.map(({ nextHop }) => formatIp(nextHop)))).toEqual(new Set(["10.0.1.3", "10.0.2.3"]));
});

it.each(["", ", route blackhole 10.0.1.2/32"])(
  "Sources are not validated with an address that lost its local route%s",
  (more) => {
    const { host } = stageOf(`conf.all.rp_filter 1${more}`);
    const routes = host.routes.filter(({ type, link }) => type !== "local" || link !== "e1");
    expect(treat(compileHost({ ...host, routes }), "10.0.3.2")).toBe(`${ONWARDS}; refused on e1`);
  },
);

it("Addresses that a stage treats alike share one treatment", () => {
  const stage = stageOf("route blackhole B");
  const all = ["10.8.0.1", "10.9.0.1", "10.0.3.2", "10.8.0.1"].map((to) => treatmentOf(stage, ip(to)));
  expect(all.map((one) => all.indexOf(one))).toEqual([0, 0, 2, 0]);
});

it.each([
  ["-", false],
  ["route default via 10.0.1.3", true],
  ["route default via 10.0.1.3 metric 1", false],
  ["route default via 10.0.1.3 table 7", false],
  ["route default dev e1", false],
  ["route 0.0.0.0/1 via 10.0.1.3", false],
])("`%s` competes with the default route: %s", (text, expected) => {
  expect(hasCompetingDefaults(stageOf(text))).toBe(expected);
});

it("A node of a pod network is odd, because its routes depend on its peers", () => {
  const overlay = {
    table: { backend: "host-gw", nodes: [] },
    link: linkName("e1"),
    apart: [],
    source: null,
  } as const;
  expect(treat(compileHost({ ...stageOf("-").host, overlay }), "10.0.3.2")).toBe("odd");
});
