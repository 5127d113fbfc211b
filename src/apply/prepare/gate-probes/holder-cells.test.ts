import { expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { findBalancers, readManifest } from "#formats/pins/index.js";
import { type Host, hostId, mapHosts } from "#model/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { assignedService } from "../../../../test/kubernetes/pool-manifests.js";
import {
  activationBy,
  guardedBy,
  guardedStep,
  readyWith,
  runPhases,
} from "../../../../test/run/run-parts.js";
import { probeHolders } from "./holder-cells.js";

const VIP = "10.0.0.100";
const on = (...addresses: readonly string[]) => ({ links: { e0: { on: "lan", addresses } } });
const LAN = buildSnapshot({
  s1: on("10.0.0.1/24", `${VIP}/32`),
  s2: on("10.0.0.2/24"),
  gw: { ...on("10.0.0.254/24"), routes: ["10.9.0.0/24 via 10.0.0.1"] },
  far: { links: { e0: { on: "office", addresses: ["10.7.0.1/24"] } } },
});

interface Given {
  readonly plan?: Partial<PlanFile>;
  readonly program?: Partial<RunProgram>;
  readonly service?: string;
  readonly edit?: (host: Host) => Host;
  readonly worked?: boolean;
}

/** The cells at the start, and after each of two phases. */
function gatesOf({ plan, program, service, edit = (host) => host, worked = true }: Given): readonly string[] {
  const live = mapHosts(LAN, edit);
  const nodes = ["s1", "s2"].map(hostId);
  const balanced = findBalancers(readManifest(service ? assignedService("shop", service) : "", "")).services;
  const cluster = { servers: nodes, nodes: new Map(nodes.map((node) => [node, null])), balanced };
  const probe = probeHolders(
    readyWith([live], { clusters: [{ name: "home", servers: nodes, agents: [] }], ...plan }),
    programWith({
      hosts: [...live.hosts.keys()],
      phases: runPhases({}, {}),
      movingAddresses: [],
      ...program,
    }),
    { live, workloads: [{ ...cluster, api: null, dns: null, services: [], policed: new Set() }] },
  );
  return [0, 1, 2].map((phase) =>
    (probe?.expect({ kind: "phase", phase, cells: [] }, () => worked) ?? [])
      .map(({ from, to, asked = [from] }) => `${to} by ${asked}`)
      .join("; "),
  );
}

const program = { movingAddresses: [VIP] };
const HELD = `the holder of ${VIP} by s1,s2,gw`;
const SHOP = "the node that announces default/shop by s1,s2";
const always = (cells: string): readonly string[] => [cells, cells, cells];
const byKeepalived = (host: Host): Host =>
  host.id.startsWith("s") ? { ...host, elected: [{ ip: ip(VIP), program: "keepalived" }] } : host;
const byBird = (host: Host): Host => ({
  ...host,
  routes: host.routes.map((route) => (route.gateway === null ? route : { ...route, protocol: "bird" })),
});
const moved = guardedStep("s1", {
  movedVip: { from: VIP, to: "10.0.0.101", start: activationBy("command") },
});
const edited = guardedStep("s2", { activations: [activationBy("keepalived")] });
const gap = { kind: "interruption", cause: "pool-changes", phase: 1, seconds: null, message: "" } as const;

it.each<[string, Given, readonly string[]]>([
  ["a cluster's virtual IP, with the others in its subnet", { program }, always(HELD)],
  ["no address that had no single holder", { program, worked: false }, always("")],
  ["no load balancer in front", { program: { movingAddresses: ["10.0.0.99"] } }, always("")],
  ["nothing in a fix", { program: { ...program, fix: { keepsQuorum: false } } }, always("")],
  [
    "the successor of a virtual IP at the end, and itself after a rollback",
    { program: { movingAddresses: [VIP, "10.0.0.101"] }, plan: guardedBy(moved) },
    [HELD, "", HELD.replace(VIP, "10.0.0.101")],
  ],
  ["an address of keepalived", { edit: byKeepalived }, always(HELD)],
  [
    "it only after a rollback, if its config changes",
    { edit: byKeepalived, plan: guardedBy(edited) },
    [HELD, "", ""],
  ],
  ["a Service", { service: "10.0.0.200" }, always(`${SHOP},gw`)],
  [
    "it again at the end, if it is in a gap",
    { service: "10.0.0.200", plan: { gaps: [{ ...gap, hosts: [], addresses: ["10.0.0.200"] }] } },
    [`${SHOP},gw`, "", `${SHOP},gw`],
  ],
  ["no Service at a node's own address", { service: "10.0.0.2" }, always("")],
  [
    "a learnt route",
    { service: "10.9.0.1", edit: byBird },
    always(`${SHOP}; the learnt route to default/shop by gw`),
  ],
  ["no static one", { service: "10.9.0.1" }, always(SHOP)],
])("Gates test %s", (_, given, expected) => {
  expect(gatesOf(given)).toEqual(expected);
});
