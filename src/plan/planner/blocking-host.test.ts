import { describe, expect, it } from "vitest";
import { type Cluster, hostId, type Invariant } from "#model/index.js";
import type { Quorum } from "#model/quorum/index.js";
import { at, buildSnapshot, type HostSketch, ip, net } from "../../../test/builders/fleet-builder.js";
import { findPlan } from "./find-plan.js";
import type { PlanTask } from "./plan-task.js";

interface Edit extends Pick<HostSketch, "etcdPeer" | "routes" | "unmodelled"> {
  /** More addresses on the second NIC, and its segment. */
  readonly more?: readonly string[];
  readonly on?: string;
}

/** A host with two NICs and Tailscale. */
function member(
  last: number,
  { more = [], on = "store", routes = ["default via 10.0.0.1"], ...rest }: Edit,
): HostSketch {
  return {
    links: {
      eth0: { on: "lan", addresses: [`10.0.0.${last}/24`] },
      eth1: { on, addresses: [`10.1.0.${last}/24`, ...more] },
      tailscale0: { type: { kind: "other", name: "tun" }, mac: null, addresses: [`100.64.0.${last}/24`] },
    },
    routes,
    ...rest,
  };
}

/** Plans a change of `b`. The hosts have these settings until then. */
function planFor(edit: Edit, task: Partial<PlanTask>, start: (last: number) => Edit = () => ({})): string {
  const site = { a: member(11, start(11)), b: member(12, start(12)) };
  const before = buildSnapshot(site);
  const after = buildSnapshot({ ...site, b: member(12, { ...start(12), ...edit }) });
  return findPlan({
    before,
    after,
    clusters: [],
    invariants: [],
    strategies: ["live", "rolling-stop"],
    ...task,
  }).kind;
}

const [A, B] = [hostId("a"), hostId("b")];

describe("A flow through a tunnel stops a plan", () => {
  const cluster: Cluster = {
    name: "home",
    distribution: "k3s",
    servers: [{ host: B, podCidr: null, source: at("fleet", 1) }],
    agents: [{ host: A, podCidr: null, source: at("fleet", 1) }],
    backend: "none",
    podCidr: net("10.42.0.0/16"),
    serviceCidr: net("10.43.0.0/16"),
    vip: null,
    source: at("fleet", 1),
  };

  it.each([
    ["100.64.0.12", "unknown"],
    ["10.1.0.12", "proved"],
  ])("if a node moves into the tunnel: a move to %s is %s", (etcdPeer, verdict) => {
    const start = (last: number): Edit => (last === 12 ? { etcdPeer: "10.0.0.12" } : {});
    expect(planFor({ etcdPeer }, { clusters: [cluster] }, start)).toBe(verdict);
  });

  const ring = (network: string): Quorum["links"] => [
    {
      id: "0",
      ports: [{ protocol: "udp", number: 5405 }],
      ends: [A, B].map((host, index) => ({ name: host, host, ip: ip(`${network}.${11 + index}`) })),
    },
  ];
  const corosync = (network: string): Quorum => ({
    kind: "corosync",
    name: "pve",
    file: "/etc/corosync/corosync.conf",
    members: [A, B].map((host) => ({ name: host, host, votes: 1 })),
    spareVotes: 0,
    links: ring(network),
    hasHa: true,
  });

  it.each([
    ["100.64.0", "unknown"],
    ["10.1.0", "proved"],
  ])("if corosync uses it: with a link in %s.0/24, a new gateway is %s", (network, verdict) => {
    expect(planFor({ routes: ["default via 10.0.0.2"] }, { quorums: [corosync(network)] })).toBe(verdict);
  });

  it.each([
    ["100.64.0", "unknown"],
    ["10.1.0", "proved"],
  ])("if corosync moves into the tunnel: a move to %s.0/24 is %s", (network, verdict) => {
    const quorums = [{ ...corosync("10.0.0"), target: ring(network) }];
    expect(planFor({ more: ["10.1.0.50/24"] }, { quorums })).toBe(verdict);
  });
});

it.each<[Invariant["expect"], string, string]>([
  ["delivered", "10.1.0.50/32", "unknown"],
  ["lost", "10.1.0.50/32", "unknown"],
  ["lost", "b", "unknown"],
  ["delivered", "10.1.0.12/32", "proved"],
  ["delivered", "b", "proved"],
])(
  "If an unread host's flow must be %s at %s, the new address 10.1.0.50 of b is %s",
  (expected, to, verdict) => {
    const doubt = {
      code: "nixos/unread",
      severity: "unmodelled",
      message: "",
      hint: "",
      source: null,
    } as const;
    const invariant: Invariant = {
      from: { kind: "host", host: A },
      to: to === "b" ? { kind: "host", host: B } : { kind: "prefix", prefix: net(to) },
      expect: expected,
      why: "",
      source: at("fleet", 1),
    };
    const start = (last: number): Edit => (last === 11 ? { unmodelled: [doubt], on: "far" } : {});
    expect(planFor({ more: ["10.1.0.50/24"] }, { invariants: [invariant] }, start)).toBe(verdict);
  },
);
