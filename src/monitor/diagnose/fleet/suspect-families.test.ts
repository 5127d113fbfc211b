import { expect, it } from "vitest";
import {
  hostId,
  linkName,
  type Operation,
  type Snapshot,
  snapshotIn,
  viewOf,
  withView,
} from "#model/index.js";
import { type Family, IPV4, IPV6, mac } from "#model/ip/index.js";
import type { MeasuredPair } from "#model/probes/index.js";
import { evaluateMatrix } from "#simulate/dataplane/index.js";
import { filtersOf } from "../../../../test/builders/firewall-builder.js";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { ipv6Operation, withIpv6 } from "../../../../test/builders/ipv6-builder.js";
import type { Diagnosis } from "../diagnosis.js";
import { fixed, withHost } from "../hypotheses/hypothesis.js";
import { outcomeOf } from "../scene/flows.js";
import { diagnoseNetwork } from "./diagnose-network.js";

const link = linkName("e0");
const leg = (subnet: number, host: number, origin = "") => ({
  on: `s${subnet}`,
  addresses: [`10.0.${subnet}.${host}/24`],
  ipv6: [`fd0${subnet}::${host}/64 ${origin}`],
});
const host = (subnet: number, own: number, origin = "") => ({
  links: { e0: leg(subnet, own, origin) },
  routes: [`default via 10.0.${subnet}.1`],
});
const ADVERTISED = ["route default via fe80::1 dev e0 proto ra"];
const HEALTHY = withIpv6(
  buildSnapshot({
    a: host(1, 2, "dynamic"),
    b: host(1, 3, "dynamic"),
    c: host(2, 2),
    r: { links: { e0: leg(1, 1), e1: leg(2, 1) }, sysctls: { ip_forward: 1 } },
  }),
  {
    a: ADVERTISED,
    b: ADVERTISED,
    c: ["route default via fd02::1"],
    r: ["addr fe80::1/64 dev e0", "sysctl conf.all.forwarding 1"],
  },
);

/** The model stands in for the kernel; `test/ipv6` uses real hosts. */
function diagnose(id: string, ...faults: readonly (string | Operation)[]): Diagnosis {
  const operations = faults.map(
    (each): Operation => (typeof each === "string" ? { kind: "ipv6", operation: ipv6Operation(each) } : each),
  );
  return explain(fixed(HEALTHY, { mend: [{ host: hostId(id), operations }] }));
}

function explain(snapshot: Snapshot, booted = HEALTHY): Diagnosis {
  const measurement = {
    at: "2026-01-01T00:00:00Z",
    pairs: measure(snapshot, IPV4),
    ipv6: measure(snapshot, IPV6),
  };
  const files = {
    configurations: new Map(),
    tree: null,
    fleet: null,
    issues: [],
    damage: [],
    assumptions: [],
  };
  return diagnoseNetwork({
    network: { ...files, snapshot, booted, measurement, placeOf: (source) => source },
    tryChange: () => true,
  }).diagnosis;
}

function measure(snapshot: Snapshot, family: Family): readonly MeasuredPair[] {
  return evaluateMatrix(snapshotIn(HEALTHY, family)).map(({ from, to }) => {
    const flow = {
      from,
      to: ip(to),
      probe: { kind: "echo" },
      owners: [],
      isMeasured: true,
      why: "",
    } as const;
    return { ...flow, observed: outcomeOf(snapshot, flow) === "delivered" ? "delivered" : "lost" };
  });
}

it("finds nothing in a healthy dual-stack site", () => {
  expect(diagnose("a")).toMatchObject({ causes: [], missing: [] });
});

const GONE: Operation = {
  kind: "ipv6",
  operation: { kind: "address-delete", link, ip: ip("fd02::2"), length: 64, peer: null },
};
const neighbour = {
  link,
  ip: ip("fd02::1"),
  mac: mac([2, 9, 9, 9, 9, 9]),
  state: "permanent",
  isProxy: false,
};

it.each<[string, string, readonly (string | Operation)[], RegExp]>([
  ["forward-drop", "r", ["sysctl conf.all.forwarding 0"], /^sysctl .*net.ipv6.conf.all.forwarding=1$/],
  ["ipv6-ra-ignored-forwarding", "a", ["sysctl conf.all.forwarding 1"], /net.ipv6.conf.e0.accept_ra=2/],
  ["address-missing", "c", ["sysctl conf.e0.disable_ipv6 1"], /disable_ipv6=0.*add fd02::2.*via fd02::1/],
  ["wrong-prefix-length", "c", [GONE, "addr fd02::2/8 dev e0"], /del fd02::2.8.*add fd02::2.64/],
  ["duplicate-address", "c", [GONE, "addr fd02::2/64 dev e0 failed"], /del fd02::2.*add fd02::2/],
  ["route-shadows", "c", ["route fd01::/64 blackhole"], /^ip -6 route del/],
  [
    "foreign-neighbour",
    "c",
    [{ kind: "ipv6", operation: { kind: "neighbour-replace", neighbour } }],
    /^ip -6 neigh del/,
  ],
])("explains and fixes %s in IPv6", (name, id, faults, fix) => {
  const { causes, symptoms, ipv6Symptoms } = diagnose(id, ...faults);
  expect(causes[0]).toMatchObject({ class: name, hosts: [id], explains: { symptoms: ipv6Symptoms?.length } });
  expect(
    causes[0]?.wayOut?.commands.map(({ command }) => command).join("; ") ?? causes[0]?.whyNoWayOut,
  ).toMatch(fix);
  expect(symptoms).toEqual([]);
});

it("gives one cause for a link that is down in both families", () => {
  const { causes, symptoms = [], ipv6Symptoms = [] } = diagnose("c", { kind: "link-down", link });
  expect(ipv6Symptoms).not.toEqual([]);
  expect(causes).toMatchObject([
    { class: "link-down", explains: { symptoms: symptoms.length + ipv6Symptoms.length } },
  ]);
});

const BLAMES_GATEWAY = { hosts: ["b"], summary: expect.stringContaining("10.0.1.9") };

/** Sends `b`'s traffic to a gateway that nobody has. */
function misroute(snapshot: Snapshot): Snapshot {
  return withHost(snapshot, hostId("b"), (own) => ({
    ...own,
    routes: own.routes.map((route) =>
      route.gateway === null ? route : { ...route, gateway: ip("10.0.1.9") },
    ),
  }));
}

it("does not blame a spare NIC that is down for a wrong gateway", () => {
  const spare = buildSnapshot({ b: { links: { e1: { on: "spare" } } } });
  const down = (spare.hosts.get(hostId("b"))?.links ?? [])
    .filter(({ name }) => name === "e1")
    .map((each) => ({ ...each, isUp: false }));
  const site = withHost(
    { ...HEALTHY, segments: [...HEALTHY.segments, ...spare.segments] },
    hostId("b"),
    (own) => ({
      ...own,
      links: [...own.links, ...down],
    }),
  );
  expect(explain(misroute(site), site).causes).toMatchObject([BLAMES_GATEWAY]);
});

it("reports a gateway that does not answer, even if the files name it", () => {
  const site = misroute(HEALTHY);
  expect(explain(site, site).causes).toMatchObject([BLAMES_GATEWAY]);
});

it("blames a rule that drops neighbour discovery, but takes one that drops pings as intended", () => {
  const [deaf, mute] = [135, 128].map((type) => {
    const rules = [`-A INPUT -p ipv6-icmp -m icmp6 --icmpv6-type ${type} -j DROP`];
    return explain(
      withHost(HEALTHY, hostId("c"), (own) =>
        withView(own, { ...viewOf(own, IPV6), ...filtersOf(own, rules, IPV6) }),
      ),
    );
  });
  expect(deaf?.causes).toMatchObject([
    { class: "arp-off", hosts: ["c"], decide: { command: "ip6tables-save -c" } },
  ]);
  expect([mute?.causes, mute?.ipv6Intended?.length]).toEqual([[], 4]);
});

it("names a second router that advertises itself and does not forward", () => {
  const rogue = HEALTHY.hosts.get(hostId("b"))?.ipv6?.addresses.find(({ scope }) => scope === "link")?.ip;
  expect(diagnose("a", `route default via ${rogue} dev e0 metric 100 proto ra`).causes[0]).toMatchObject({
    class: "route-shadows",
    summary: expect.stringContaining("a router advertisement"),
  });
});
