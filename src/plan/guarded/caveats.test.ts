import { expect, it } from "vitest";
import { type Activation, type Cluster, hostId } from "#model/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import { at, buildSnapshot, net } from "../../../test/builders/fleet-builder.js";
import { fleet } from "../../../test/builders/fleet-text.js";
import { findGuardedCaveats, findKeptGuests, offerCoreDnsRestart } from "./index.js";

it("A plan that reloads a hypervisor's network names its guests' ports, but no pod or NIC", () => {
  const bridge = { type: { kind: "bridge", isVlanAware: false } } as const;
  const links = {
    e0: { on: "lan", master: "vmbr0" },
    vmbr0: bridge,
    cni0: bridge,
    tap101i0: { master: "vmbr0" },
    veth0a1b2c3d: { master: "cni0" },
  };
  const caveatsOf = (tool: Activation["tool"]) =>
    findKeptGuests(
      [{ host: "pve", files: [], activations: [{ tool, activate: ":", undo: ":" }], checks: [] }],
      buildSnapshot({ pve: { links } }),
    );
  expect(caveatsOf("ifupdown2")).toMatchObject([
    { message: expect.stringContaining(" at `pve:tap101i0` may ") },
  ]);
  expect(caveatsOf("sysctl")).toEqual([]);
});

const CLUSTER: Cluster = {
  name: "c",
  distribution: "k3s",
  servers: [{ host: hostId("s1"), podCidr: null, source: at("fleet", 1) }],
  agents: [],
  backend: "none",
  podCidr: net("10.42.0.0/16"),
  serviceCidr: net("10.43.0.0/16"),
  vip: null,
  source: at("fleet", 1),
};

function stepOf(more: Partial<GuardedStep>): GuardedStep {
  return { host: "s1", files: [], activations: [], checks: [], ...more };
}

it.each<[Activation["tool"], number]>([
  ["k3s", 1],
  ["command", 1],
  ["netplan", 0],
  ["sysctl", 0],
])("A step with %s on the only server gives %i caveats on its API", (tool, count) => {
  const step = stepOf({ activations: [{ tool, activate: ":", undo: ":" }] });
  expect(findGuardedCaveats([step], [CLUSTER], fleet("s1: e0"))).toHaveLength(count);
});

it.each([
  ["dns-servers", 1],
  ["dns-search", 0],
] as const)("A change of %s gives %i caveats on CoreDNS", (kind, count) => {
  const step = stepOf({
    files: [{ at: "/etc/resolv.conf", source: null, diff: [] }],
    values: [{ kind, before: null, after: "x" }],
  });
  expect(offerCoreDnsRestart([step], [CLUSTER], { dns: [] })).toHaveLength(count);
});
