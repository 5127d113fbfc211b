import { expect, it } from "vitest";
import { type Host, linkName } from "#model/index.js";
import { filtersOf } from "../../../../test/builders/firewall-builder.js";
import { buildHost, buildSnapshot, type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { podAt, somePodOf } from "../hops/pods.js";
import { compileHost } from "../routing/compiled-host.js";
import { buildSnapshotWorld, buildWorld } from "./world.js";

const ISSUE = { code: "a", severity: "unmodelled", message: "", source: null, hint: "" } as const;
const BRIDGE = { type: { kind: "bridge", isVlanAware: false } } as const;
const BRIDGED = { links: { br0: BRIDGE, e0: { master: "br0" } } };
const PLAIN = buildHost("a", { links: { e0: {} } });

it.each<[string, HostSketch, Partial<Host>]>([
  ["", { routes: ["10.7.0.0/16 dev e0"] }, {}],
  ["proxies", { sysctls: { ip_forward: 1, "conf.e0.proxy_arp": 1 } }, {}],
  ["proxies needsFullSourceCheck", { routes: ["local 10.7.0.0/16 dev lo"] }, {}],
  ["needsFullSourceCheck", { links: { red: { type: { kind: "vrf", table: 7 } } } }, {}],
  [
    "tenants",
    {
      unmodelled: [
        { ...ISSUE, concerns: "lease", lease: { link: linkName("e0"), kind: "wired", routes: [] } },
      ],
    },
    {},
  ],
  ["hasStaticBonds", { links: { b0: { type: { kind: "bond", mode: "balance-rr" } } } }, {}],
  ["", { links: { b0: { type: { kind: "bond", mode: "802.3ad" } } } }, {}],
  ["hasRules", {}, filtersOf(PLAIN, ["-P INPUT DROP"])],
  ["hasFilteredBridges", BRIDGED, { filter: { issue: ISSUE, seesBridged: true } }],
  ["", BRIDGED, { filter: { issue: ISSUE, seesBridged: false } }],
  ["", {}, { filter: { issue: ISSUE, seesBridged: true } }],
  ["isResized", { links: { e0: { mtu: 1400 } } }, {}],
])("A world has the traits `%s` if one stage of one host has %j", (expected, sketch, more) => {
  const stage = { ...buildHost("a", { ...sketch, links: { e0: {}, ...sketch.links } }), ...more };
  const other = buildHost("b", {});
  const world = buildWorld(
    [
      { id: PLAIN.id, stages: [PLAIN, stage, PLAIN] },
      { id: other.id, stages: [other] },
    ],
    [],
  );
  const traits = [
    ...(["proxies", "tenants", "partlyRead"] as const).filter((name) => world[name].length > 0),
    ...(["hasStaticBonds", "hasRules", "hasFilteredBridges"] as const).filter((name) => world[name]),
    world.isResized(0, linkName("e0")) && "isResized",
    compileHost(stage).needsFullSourceCheck && "needsFullSourceCheck",
  ];
  expect(traits.filter(Boolean).join(" ")).toBe(expected);
});

const PODS = { ...BRIDGE, addresses: ["10.42.0.1/24"] };
const CALICO = "cali0123456789a";
const routed = (name: string, link = {}, length = 32): HostSketch => ({
  links: { [name]: link },
  routes: [`10.42.0.4/${length} dev ${name}`],
});

it.each<[string, HostSketch, string, number | null]>([
  ["a pod bridge", { links: { cni0: PODS } }, "4,254", 254],
  ["one without carrier", { links: { cni0: { ...PODS, hasCarrier: false } } }, "", null],
  [
    "one with only a dummy port",
    { links: { cni0: PODS, d: { master: "cni0", type: { kind: "dummy" } } } },
    "",
    null,
  ],
  ["one in another network", routed("cni0", { ...BRIDGE, addresses: ["10.42.1.1/32"] }), "", null],
  ["Docker's bridge", { links: { docker0: PODS, veth0: { master: "docker0" } } }, "4,254", null],
  ["a route to a pod's link", routed(CALICO), "4", 4],
  ["a wider route there", routed(CALICO, {}, 30), "", null],
  ["such a link on a segment", routed(CALICO, { on: "lan" }), "", null],
  ["a route to a NIC", routed("e0"), "", null],
  ["Cilium's route to its own pods", routed("cilium_host", { addresses: ["10.42.0.5/32"] }, 30), "4", 6],
  ["Cilium's route to other nodes", routed("cilium_host", { addresses: ["10.42.0.1/32"] }, 30), "", null],
])("A node with %s has these pods, and one that stands for all", (_, a, expected, sample) => {
  const [world, state] = [buildSnapshotWorld(buildSnapshot({ a })), compileHost(buildHost("a", a))];
  expect([0, 1, 4, 254, 255].filter((last) => podAt(world, state, ip(`10.42.0.${last}`))).join()).toBe(
    expected,
  );
  expect(somePodOf(world, state)).toBe(sample && ip(`10.42.0.${sample}`));
});
