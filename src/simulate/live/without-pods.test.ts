import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { withoutPods } from "./without-pods.js";

describe("withoutPods", () => {
  it("removes pod links and everything that depends on them, and keeps every other link", () => {
    const bridge = { kind: "bridge", isVlanAware: false } as const;
    const live = buildSnapshot({
      n: {
        links: {
          eth0: { on: "lan", addresses: ["10.0.0.5/24"] },
          cni0: { type: bridge, addresses: ["10.42.0.1/24"] },
          veth1: { master: "cni0" },
          "cali1.x": {},
          veth2: { on: "lan" },
          veth3: { addresses: ["10.9.0.1/24"] },
          vmbr0: { type: bridge },
          eth1: { on: "lan", master: "vmbr0" },
          veth100i0: { master: "vmbr0" },
        },
        routes: ["10.42.0.9/32 dev cali1.x"],
        sysctls: { "conf.cali1/x.rp_filter": 1, "conf.eth0.rp_filter": 1 },
      },
    });
    const pruned = withoutPods(live).hosts.get(hostId("n"));
    expect(pruned?.links.map(({ name }) => name)).toEqual([
      "lo",
      "eth0",
      "cni0",
      "veth2",
      "veth3",
      "vmbr0",
      "eth1",
      "veth100i0",
    ]);
    expect(pruned?.routes.filter(({ link }) => link === "cali1.x")).toEqual([]);
    expect([...(pruned?.sysctls.keys() ?? [])]).toEqual(["conf.eth0.rp_filter"]);
  });

  it("keeps a Proxmox VE container without an uplink and an LXC container with one, and drops a pod of Amazon's CNI", () => {
    const bridge = { type: { kind: "bridge", isVlanAware: false } } as const;
    const kept = {
      vmbr1: bridge,
      veth100i0: { master: "vmbr1" },
      lxcbr0: bridge,
      eth0: { master: "lxcbr0" },
      vethQ3XK9P: { master: "lxcbr0" },
    };
    const live = buildSnapshot({ n: { links: { ...kept, eni0123456789a: {} } } });
    const pruned = withoutPods(live).hosts.get(hostId("n"));
    expect(pruned?.links.map(({ name }) => name)).toEqual(["lo", ...Object.keys(kept)]);
  });
});
