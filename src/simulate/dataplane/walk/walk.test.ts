import { describe, expect, it } from "vitest";
import { linkName, type Snapshot } from "#model/index.js";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import type { CompiledLink } from "../routing/compiled-host.js";
import { buildChooser } from "./chooser.js";
import { cachedMac, domainOf, learn, note, overheard, startWalk, stateOf, type Walk } from "./walk.js";
import { buildSnapshotWorld, buildWorld } from "./world.js";

const E0 = linkName("e0");
const NEIGHBOUR = ip("10.0.0.2");

function snapshot(state: string): Snapshot {
  return buildSnapshot({
    a: {
      links: { e0: { on: "s", addresses: ["10.0.0.1/24"] } },
      neighbours: [`10.0.0.2 lladdr 02:00:00:00:00:99 dev e0 nud ${state}`],
    },
    b: { links: { e0: { on: "s", addresses: ["10.0.0.2/24"], mac: "02:00:00:00:00:0b" } } },
  });
}

function started(state: string): { readonly walk: Walk; readonly link: CompiledLink } {
  const walk = startWalk(buildSnapshotWorld(snapshot(state)), buildChooser(), true);
  const link = stateOf(walk, 0).linkByName.get(E0);
  if (link === undefined) throw new RangeError("expected link e0");
  return { walk, link };
}

/** `b` sends an ARP request, so every host on the segment sees its address. */
function announce(
  walk: Walk,
  options: { readonly isDeaf?: boolean; readonly isRepeated?: boolean } = {},
): void {
  const domain = domainOf(walk, 1, E0);
  const own = domain?.byHost.get(1)?.[0];
  if (domain === null || own === undefined) throw new RangeError("expected a leg of `b`");
  const withheldBy = options.isDeaf === true ? (domain.byHost.get(0) ?? []) : [];
  const isRepeated = options.isRepeated ?? false;
  walk.announcements.push({ domain, ip: NEIGHBOUR, from: own, isRepeated, withheldBy });
}

describe("cachedMac", () => {
  it.each(["reachable", "stale", "delay"])("uses a %s entry of the snapshot without asking", (state) => {
    const { walk, link } = started(state);
    expect(cachedMac(walk, 0, link, NEIGHBOUR)).toBe("02:00:00:00:00:99");
  });

  it("ignores a failed entry", () => {
    const { walk, link } = started("failed");
    expect(cachedMac(walk, 0, link, NEIGHBOUR)).toBeNull();
  });

  it("is corrected by a request that the neighbour broadcast on the segment", () => {
    const { walk, link } = started("stale");
    announce(walk);
    expect(cachedMac(walk, 0, link, NEIGHBOUR)).toBe("02:00:00:00:00:0b");
  });

  it("is not corrected if the host withheld its reply for a local address", () => {
    const { walk, link } = started("stale");
    announce(walk, { isDeaf: true });
    expect(cachedMac(walk, 0, link, NEIGHBOUR)).toBe("02:00:00:00:00:99");
  });

  it("gets no new entry from a request for another host", () => {
    const { walk, link } = started("failed");
    announce(walk);
    expect(cachedMac(walk, 0, link, NEIGHBOUR)).toBeNull();
  });

  it("keeps a permanent entry whatever is received or learnt", () => {
    const { walk, link } = started("permanent");
    announce(walk);
    learn(walk, 0, E0, { ip: NEIGHBOUR, mac: "02:00:00:00:00:0b" as never });
    expect(cachedMac(walk, 0, link, NEIGHBOUR)).toBe("02:00:00:00:00:99");
  });
});

describe("learn", () => {
  it("increments the walk's version only if something is new", () => {
    const { walk } = started("failed");
    const entry = { ip: NEIGHBOUR, mac: "02:00:00:00:00:0b" as never };
    learn(walk, 0, E0, entry);
    learn(walk, 0, E0, entry);
    expect(walk.version).toBe(1);
  });
});

describe("overheard", () => {
  it("ends a wait with a repeated or concurrent request", () => {
    const { walk } = started("failed");
    const domain = domainOf(walk, 0, E0);
    const own = domain?.byHost.get(0)?.[0];
    if (domain === null || own === undefined) throw new RangeError("expected a leg of `a`");
    announce(walk);
    expect(overheard(walk, domain, own, NEIGHBOUR)).toBeNull();
    announce(walk, { isRepeated: true });
    expect(overheard(walk, domain, own, NEIGHBOUR)).toBe("02:00:00:00:00:0b");
  });
});

describe("stateOf", () => {
  it("chooses a host's stage at the first query and keeps it, and records hosts that had a choice", () => {
    const [first, second] = [snapshot("stale"), snapshot("failed")].map((one) => [...one.hosts.values()]);
    const staged = (first ?? []).map((host, index) => ({
      id: host.id,
      stages: index === 0 ? [host, second?.[0] ?? host] : [host],
    }));
    const chooser = buildChooser();
    const world = buildWorld(staged, snapshot("stale").segments);
    const seen: unknown[] = [];
    do {
      const walk = startWalk(world, chooser, false);
      expect(stateOf(walk, 0)).toBe(stateOf(walk, 0));
      stateOf(walk, 1);
      seen.push([walk.support, stateOf(walk, 0).host.neighbours[0]?.state]);
    } while (chooser.advance());
    expect(seen).toEqual([
      [[0], "stale"],
      [[0], "failed"],
    ]);
  });
});

describe("note", () => {
  it("writes an explanation only if requested", () => {
    const { walk } = started("stale");
    note(walk, 1, { link: E0, decision: "drop", rule: "r", why: "w" });
    expect(walk.hops).toEqual([{ host: "b", link: "e0", decision: "drop", rule: "r", why: "w" }]);
    const silent = startWalk(walk.world, buildChooser(), false);
    note(silent, 1, { link: E0, decision: "drop", rule: "r", why: "w" });
    expect(silent.hops).toBeNull();
  });
});
