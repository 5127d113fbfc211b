import { expect, it } from "vitest";
import type { Activation } from "#model/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { fleet } from "../../../test/builders/fleet-text.js";
import { withIpv6 } from "../../../test/builders/ipv6-builder.js";
import { findIpv6Pauses, findKeptGuests } from "./index.js";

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
  expect(caveatsOf("ifupdown2")).toMatchObject([{ message: expect.stringContaining(": `pve:tap101i0`. ") }]);
  expect(caveatsOf("sysctl")).toEqual([]);
});

it("A plan that reapplies profiles of NetworkManager names the hosts whose IPv6 pauses", () => {
  const hosts = withIpv6(fleet("both: e0; four: e0"), { both: ["addr fd00::1/64 dev e0"] });
  const caveatsOf = (at: string) =>
    findIpv6Pauses(
      ["both", "four"].map((host) => ({
        host,
        files: [{ at, source: null, diff: [] }],
        activations: [],
        checks: [],
      })),
      hosts,
    );
  expect(caveatsOf("/etc/NetworkManager/system-connections/e0.nmconnection")).toMatchObject([
    { message: expect.stringContaining("on `both` while") },
  ]);
  expect(caveatsOf("/etc/hosts")).toEqual([]);
});
