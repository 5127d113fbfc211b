import { describe, expect, it } from "vitest";
import { hostId, type Invariant } from "#model/index.js";
import { at, buildSnapshot, type HostSketch, net } from "../../../test/builders/fleet-builder.js";
import { findPlan } from "./find-plan.js";

const ROUTE = ["10.20.0.0/16 via 10.0.0.11"];

function site(server: HostSketch["links"], desk: HostSketch = {}): ReturnType<typeof buildSnapshot> {
  return buildSnapshot({
    server: { links: { eth0: { on: "lan", addresses: ["10.0.0.11/24"] }, ...server } },
    desk: { links: { eth0: { on: "lan", addresses: ["10.0.0.5/24"] } }, ...desk },
  });
}

function planFor(
  [before, after]: readonly [ReturnType<typeof site>, ReturnType<typeof site>],
  to: Invariant["to"] = { kind: "host", host: hostId("server") },
): string {
  const from = { kind: "host", host: hostId("desk") } as const;
  const invariants = [{ from, to, expect: "delivered", why: "", source: at("fleet", 1) }] as const;
  return findPlan({ before, after, clusters: [], invariants, strategies: ["live"] }).kind;
}

describe("An invariant that a host must be reached", () => {
  const storage = { eth1: { on: "storage", addresses: ["10.9.0.11/24"] } };
  const pods = { cni0: { addresses: ["10.9.0.11/24"] } };

  it.each([
    ["its pods", pods],
    ["its containers", { docker0: { addresses: ["10.9.0.11/24"] } }],
    ["a storage network", storage],
  ])("does not ask for the address of %s, unless it names that", (_, links) => {
    const ends = [site(links), site(links, { routes: ROUTE })] as const;
    expect(planFor(ends)).toBe("proved");
    expect(planFor(ends, { kind: "prefix", prefix: net("10.9.0.11/32") })).toBe("refused");
  });

  it("lets the host join a network that the sender is not in", () => {
    expect(planFor([site({ eth1: { on: "storage", addresses: [] } }), site(storage)])).toBe("proved");
  });

  it("keeps a second address that the sender reaches", () => {
    const routed = site(storage, { routes: ["10.9.0.0/24 via 10.0.0.11"] });
    expect(planFor([routed, site(storage)])).toBe("refused");
  });

  it("refuses any change after which none of the host's own addresses answers", () => {
    const apart = { links: { eth0: { on: "other", addresses: ["10.0.0.5/24"] } } };
    const links = { ...storage, docker0: { addresses: ["172.17.0.1/16"] } };
    expect(planFor([site(links, apart), site(links, { ...apart, routes: ROUTE })])).toBe("refused");
  });
});
