import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { buildSnapshot, type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { buildChooser } from "../walk/chooser.js";
import { startWalk, type Walk } from "../walk/walk.js";
import { buildSnapshotWorld } from "../walk/world.js";
import { type Received, receivePacket } from "./receive.js";

const LINKS = { e0: { addresses: ["10.0.0.1/24"] }, e1: { addresses: ["10.1.0.1/24"] } };

function received(
  sketch: HostSketch,
  source: string,
  destination: string,
): { readonly received: Received; readonly walk: Walk } {
  const walk = startWalk(
    buildSnapshotWorld(buildSnapshot({ r: { links: LINKS, ...sketch } })),
    buildChooser(),
    true,
  );
  const packet = { source: ip(source), destination: ip(destination), isError: false };
  return { received: receivePacket(walk, { host: 0, link: linkName("e0") }, packet), walk };
}

describe("receivePacket", () => {
  it("accepts a local packet and names the route", () => {
    const { received: end, walk } = received({}, "10.0.0.5", "10.0.0.1");
    expect(end).toEqual({ kind: "end", end: "accepted" });
    expect(walk.hops?.[0]).toMatchObject({
      decision: "accept",
      rule: "local 10.0.0.1/32 dev e0 table local",
    });
  });

  it("drops a packet that it neither owns nor forwards", () => {
    const { received: end, walk } = received({}, "10.0.0.5", "10.1.0.9");
    expect(end).toEqual({ kind: "end", end: "lost" });
    expect(walk.hops?.[0]).toMatchObject({ decision: "drop", rule: "not local" });
  });

  it("forwards to the destination itself on a connected prefix", () => {
    const { received: next } = received({ sysctls: { ip_forward: 1 } }, "10.0.0.5", "10.1.0.9");
    expect(next).toMatchObject({
      kind: "forward",
      isRedirecting: false,
      egress: { host: 0, nextHop: ip("10.1.0.9") },
    });
  });

  it("reports a redirect if a direct neighbour's packet leaves by its incoming link", () => {
    const sketch = { sysctls: { ip_forward: 1 }, routes: ["10.9.0.0/16 via 10.0.0.7"] };
    const { received: next, walk } = received(sketch, "10.0.0.5", "10.9.0.1");
    expect(next).toMatchObject({ kind: "forward", isRedirecting: true });
    expect([...walk.findings]).toEqual([
      "`r` sends a redirect to `10.0.0.5`: new next hop `10.0.0.7` for `10.9.0.1`",
    ]);
  });

  it("is unknown on a host that is not fully modelled", () => {
    const issue = {
      code: "x/y",
      severity: "unmodelled",
      message: "A firewall.",
      source: null,
      hint: "",
    } as const;
    const { received: end, walk } = received({ unmodelled: [issue] }, "10.0.0.5", "10.0.0.1");
    expect(end).toEqual({ kind: "end", end: "unknown" });
    expect(walk.hops?.[0]?.why).toBe("A firewall.");
  });
});
