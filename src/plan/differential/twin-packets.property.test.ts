import fc from "fast-check";
import { expect, it } from "vitest";
import type { Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { planIntent } from "#plan/planner/index.js";
import { changeBetween, type Network } from "#simulate/boot/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import { variedChange } from "../../../test/builders/varied-fleet.js";
import { compareEachHost, comparePackets, type PacketComparison } from "./compare-packets.js";
import { openSides } from "./sides.js";

function asNetwork(snapshot: Snapshot): Network {
  const nothing = { fleet: null, tree: null, issues: [], damage: [], assumptions: [] };
  return { ...nothing, snapshot, configurations: new Map(), placeOf: (source) => source };
}

function listLosses({ losses }: PacketComparison): readonly string[] {
  return losses.map(({ host, from, to, harm, ports }) => {
    const ranges = ports?.map(({ sample, ranges: [first] }) => `${sample?.protocol} ${first?.from}`);
    return `${host} ${from && formatIp(from.sample)} > ${formatIp(to.sample)} ${harm.kind} ${ranges}`;
  });
}

it("Skipping twins and what a change cannot reach finds the same losses as trying every host", () => {
  const seen = { losing: 0, shorter: 0 };
  fc.assert(
    fc.property(variedChange(7), ({ before, after }) => {
      const ends = changeBetween(asNetwork(before), asNetwork(after));
      const intent = planIntent(ends);
      const short = comparePackets(ends, intent, []);
      const full = openSides(ends, intent, []).map(compareEachHost);
      expect(listLosses(short)).toEqual(full.flatMap(listLosses));
      if (short.losses.length > 0) seen.losing += 1;
      if (short.watched.length < full.flatMap(({ watched }) => watched).length) seen.shorter += 1;
    }),
    { numRuns: runs(25) },
  );
  expect(Math.min(seen.losing, seen.shorter)).toBeGreaterThan(0);
});
