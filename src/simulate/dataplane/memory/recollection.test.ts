import { describe, expect, it } from "vitest";
import { hostId, linkName, type Operation, type Recollection, type StagedHost } from "#model/index.js";
import { mac } from "#model/ip/index.js";
import { buildSnapshot, type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { walkFlow } from "../flows/flow.js";
import { buildChooser } from "../walk/chooser.js";
import { startWalk } from "../walk/walk.js";
import { buildWorld } from "../walk/world.js";
import { narrow } from "./ages.js";

const NOTHING: Operation = { kind: "sysctl", key: "conf.all.log_martians", value: 0 };
const FLUSH: Operation = { kind: "neighbour-flush", link: null };

/** What `h` has learnt between its two flushes, while `a` had the address of `b` too. */
const OLD_OWNER: Recollection = {
  host: hostId("h"),
  learntIn: { from: 1, to: 2 },
  until: 2,
  of: hostId("a"),
  stage: 1,
  entry: { kind: "neighbour", link: linkName("e0"), ip: ip("10.0.0.100"), mac: mac([2, 0, 0, 0, 1, 1]) },
};

function plain(...addresses: readonly string[]): HostSketch {
  return { links: { e0: { on: "lan", addresses } } };
}

/** The outcome of a flow from `h` to the address, with each host in the given stage. */
function evaluated(at: Readonly<Record<string, number>>): string {
  const layers = [[], ["10.0.0.100/32"], [], []].map((more) =>
    buildSnapshot({ h: plain("10.0.0.9/24"), a: plain("10.0.0.1/24", ...more), b: plain("10.0.0.100/24") }),
  );
  const hosts = ["h", "a", "b"].map((name): StagedHost => {
    const stages = layers.flatMap((layer) => layer.hosts.get(hostId(name)) ?? []);
    const operations = name === "h" ? [FLUSH, NOTHING, FLUSH] : [NOTHING, NOTHING, NOTHING];
    const whole: StagedHost = { id: hostId(name), stages, way: { operations, left: [], starts: [0] } };
    return narrow(whole, at[name] ?? 0, at[name] ?? 0);
  });
  const walk = startWalk(buildWorld(hosts, layers[0]?.segments ?? [], [OLD_OWNER]), buildChooser(), false);
  const { verdict } = walkFlow(walk, { host: 0, to: ip("10.0.0.100") });
  return walk.isImpossible ? "impossible" : verdict;
}

describe("A neighbour entry in a counterexample", () => {
  it("can exist only between the flushes before and after it was learnt", () => {
    expect([0, 1, 2, 3].map((h) => evaluated({ h, a: 2 }))).toEqual([
      "impossible",
      "lost",
      "lost",
      "impossible",
    ]);
  });

  it("cannot exist before its owner had the address, and does harm once the owner has released it", () => {
    expect([0, 2, 3].map((a) => evaluated({ h: 1, a }))).toEqual(["impossible", "lost", "lost"]);
  });
});
