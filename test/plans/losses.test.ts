import { describe, expect, it } from "vitest";
import { newLink, type Site } from "./case.js";
import { type Compared, type Excuses, findLosses } from "./losses.js";
import { findLostMounts, findUnnamedMounts } from "./mounts.js";
import { planSchema } from "./plan-file.js";

const routes = [{ to: "10.50.0.0/16", via: "10.0.0.1" }];
const site: Site = {
  hosts: [
    {
      name: "a",
      role: "hypervisor",
      tool: "networkd",
      ports: [],
      links: [newLink("br0", { addresses: ["10.0.0.2/24"], routes })],
      guests: [{ port: "tap1", bridge: "br0", number: 10, vlan: 30 }],
    },
  ],
  surroundings: {
    outsiders: [{ name: "far", segment: "lan", address: "10.0.0.1/24", behind: ["10.50.0.5", "10.99.0.5"] }],
    listeners: [],
    used: [],
    named: [{ host: "a", address: "10.50.0.5" }],
    seed: 1,
  },
};
const packet = { from: "a", to: "far", address: "10.50.0.5", port: "tcp/2049" };
const lost: Compared = { packet, before: "10.0.0.2", after: null, isUsed: false };
const range = { effect: "lost", hosts: ["a"], sender: "host", to: ["10.50.0.0/16"] };

function planWith(named: object) {
  return planSchema.parse({
    result: "proved",
    strategy: "live",
    operator: null,
    clusters: [],
    phases: [],
    caveats: [{ kind: "loss", ...named }],
  });
}

function judge(compared: Compared, named: object = {}, rest: Partial<Excuses> = {}): readonly string[] {
  const plan = planWith(named);
  return findLosses([compared], { site, plan, freed: [], removed: [], ...rest }).map(({ kind }) => kind);
}

describe("A lost packet", () => {
  it("passes if a caveat names it", () => {
    expect(judge(lost, { packets: [{ ...range, ports: ["tcp/2000-2049"] }] })).toEqual([]);
  });

  it.each([
    { effect: "new-source" },
    { effect: "interrupted" },
    { hosts: ["b"] },
    { sender: "pods" },
    { to: ["10.50.1.0/24"] },
    { ports: ["icmp", "udp/2049", "tcp/1-2048"] },
  ])("is a violation if the caveat has %j instead", (other) => {
    expect(judge(lost, { packets: [{ ...range, ...other }] })).toEqual(["loss not named: from host"]);
  });

  it("passes if a caveat names its reply", () => {
    const inward = { ...packet, from: "far", source: "10.50.0.5", to: "a", address: "10.0.0.2" };
    const compared = { ...lost, packet: inward, before: inward.source };
    expect(judge(compared, { packets: [range] })).toEqual([]);
    expect(judge(compared, { packets: [{ ...range, ports: ["tcp/2049"] }] })).toHaveLength(1);
  });

  it("passes if a caveat names the bridge and the VLAN of its guest", () => {
    const ofGuest = { ...lost, packet: { ...packet, from: "a/tap1" } };
    expect(judge(ofGuest, { frames: [{ host: "a", bridge: "br0", vlans: "2 21-40" }] })).toEqual([]);
    expect(judge(ofGuest, { frames: [{ host: "a", bridge: "br0", vlans: "31-40" }] })).toHaveLength(1);
  });

  it("needs an invariant if it was in use", () => {
    const used = { ...lost, isUsed: true };
    expect(judge(used, { packets: [range] })).toEqual(["loss in use: from host"]);
    expect(judge(used, {}, { freed: [{ from: "a", to: "10.50.0.0/16" }] })).toEqual([]);
  });

  it("passes if only a default route covered it, unless it was in use", () => {
    const hidden = { ...lost, packet: { ...packet, address: "10.99.0.5" } };
    expect(judge(hidden)).toEqual([]);
    expect(judge({ ...hidden, isUsed: true })).toEqual(["loss in use: from host"]);
  });
});

it("A renumbered sender may have a new source, but may not lose packets", () => {
  const moved = { ...lost, after: "10.0.0.3" };
  expect(judge(moved)).toEqual(["new source not named: from host"]);
  expect(judge(moved, {}, { removed: ["10.0.0.2"] })).toEqual([]);
  expect(judge(lost, {}, { removed: ["10.0.0.2"] })).toEqual(["loss not named: from host"]);
});

it("A connection may lose an address that moves, but not one that ends", () => {
  const [used, removed] = [{ ...lost, isUsed: true }, [packet.address]];
  expect(judge(used, {}, { removed })).toEqual([]);
  expect(judge(used, {}, { removed, ended: removed })).toEqual(["loss in use: from host"]);
});

describe("A mounted machine", () => {
  it("is lost only if no port answers", () => {
    const ping = { ...lost, packet: { ...packet, port: "icmp" }, after: lost.before };
    expect(findLostMounts([lost], site, [])).toHaveLength(1);
    expect(findLostMounts([lost, ping], site, [])).toEqual([]);
  });

  it("must be named with its file; its range is not enough", () => {
    const mounts = findLostMounts([lost], site, []);
    const uses = [{ what: packet.address, place: "/etc/fstab" }];
    expect(findUnnamedMounts(mounts, planWith({ uses }))).toEqual([]);
    expect(findUnnamedMounts(mounts, planWith({ packets: [range] }))).toHaveLength(1);
  });
});
