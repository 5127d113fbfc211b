import { describe, expect, it } from "vitest";
import { type HostId, hostId, type Snapshot } from "#model/index.js";
import { twoRouters, withRules } from "../../../../test/builders/firewall-builder.js";
import { buildSnapshot, ip, type SnapshotSketch } from "../../../../test/builders/fleet-builder.js";
import { walkFlow } from "../flows/flow.js";
import { evaluateOne } from "../flows/matrix.js";
import { buildChooser } from "../walk/chooser.js";
import { startWalk } from "../walk/walk.js";
import { buildSnapshotWorld } from "../walk/world.js";

const ISSUE = { code: "test", severity: "unmodelled", message: "rules", source: null, hint: "" } as const;

/** A fleet in which some hosts' firewalls are unknown. */
function filtered(sketch: SnapshotSketch, names: readonly string[]): Snapshot {
  const { hosts, segments } = buildSnapshot(sketch);
  const known = [...hosts].map(([id, host]): [HostId, typeof host] => [
    id,
    names.includes(id) ? { ...host, filter: { issue: ISSUE, seesBridged: true } } : host,
  ]);
  return { hosts: new Map(known), segments };
}

const ROW: SnapshotSketch = {
  a: {
    links: { e0: { on: "left", addresses: ["10.1.0.1/24"] } },
    routes: ["10.2.0.0/24 via 10.1.0.9"],
  },
  r: {
    links: {
      e0: { on: "left", addresses: ["10.1.0.9/24"] },
      e1: { on: "right", addresses: ["10.2.0.9/24"] },
    },
    sysctls: { ip_forward: 1 },
  },
  b: { links: { e0: { on: "right", addresses: ["10.2.0.2/24"] } } },
  c: { links: { e0: { on: "left", addresses: ["10.1.0.3/24"] } } },
};

describe("Unknown firewalls", () => {
  const fleet = filtered(ROW, ["r"]);

  it("make a flow through them unknown, with a separate verdict for routing alone", () => {
    expect(evaluateOne(fleet, hostId("a"), ip("10.2.0.9"))).toMatchObject({
      verdict: "unknown",
      routing: "delivered",
      filters: ["r"],
    });
    // `b` has no return path, unless the firewall gives the request an address that it knows.
    expect(evaluateOne(fleet, hostId("a"), ip("10.2.0.2"))).toMatchObject({
      verdict: "unknown",
      routing: "lost-reply",
    });
  });

  it("do not affect flows that bypass them or have no route", () => {
    const near = evaluateOne(fleet, hostId("a"), ip("10.1.0.3"));
    expect(near.verdict).toBe("delivered");
    expect(near).not.toHaveProperty("routing");
    expect(evaluateOne(filtered(ROW, ["b", "r"]), hostId("b"), ip("10.1.0.1")).verdict).toBe("lost");
  });

  it.each([
    ["from where the request went", "10.0.2.2", "delivered"],
    ["from no other address", "10.9.0.1", "lost-reply"],
  ])("that masquerade a request return a reply %s", (_, to, verdict) => {
    const routers = twoRouters();
    const snapshot = withRules(
      { ...routers, r: { ...routers["r"], routes: ["10.9.0.1/32 via 10.0.2.3"] } },
      { r: { "nft.json": null }, s: ["-t nat -A PREROUTING -d 10.9.0.1 -j DNAT --to 10.0.2.2"] },
    );
    const [world, chooser] = [buildSnapshotWorld(snapshot), buildChooser()];
    const masqueraded = new Set<string>();
    do {
      const key = { host: 0, to: ip(to), followsFilters: true } as const;
      const outcome = walkFlow(startWalk(world, chooser, false), key);
      if (outcome.questions.some(({ isTranslated }) => isTranslated)) masqueraded.add(outcome.verdict);
    } while (chooser.advance());
    expect([...masqueraded]).toEqual([verdict]);
  });

  it("see frames that their host's bridge forwards", () => {
    const bridged: SnapshotSketch = {
      a: { links: { e0: { on: "guest", addresses: ["10.1.0.1/24"] } } },
      b: { links: { e0: { on: "lan", addresses: ["10.1.0.2/24"] } } },
      hypervisor: {
        links: {
          br0: { type: { kind: "bridge", isVlanAware: false } },
          tap0: { on: "guest", master: "br0" },
          eno1: { on: "lan", master: "br0" },
        },
      },
    };
    const flow = evaluateOne(filtered(bridged, ["hypervisor"]), hostId("a"), ip("10.1.0.2"));
    expect(flow).toMatchObject({ verdict: "unknown", routing: "delivered", filters: ["hypervisor"] });
  });
});
