import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { keepFilters, planIntent } from "#plan/planner/index.js";
import { changeBetween, type Network } from "#simulate/boot/index.js";
import { fleet } from "../../../test/builders/fleet-text.js";
import { runs } from "../../../test/builders/property-runs.js";
import { type VariedChange, variedChange } from "../../../test/builders/varied-fleet.js";
import { compareEachHost, comparePackets, type PacketComparison } from "./compare-packets.js";
import { findInterruptions, listWatchedIn } from "./interruptions.js";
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

it("Skipping twins and what a change cannot reach finds the same losses as trying every host", async () => {
  const seen = { losing: 0, shorter: 0 };
  await fc.assert(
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

/** All hosts pass through the state between in one phase. */
function orderOf({ before, between, after }: VariedChange): Parameters<typeof findInterruptions>[0] {
  const states = [before, keepFilters(before, between), keepFilters(before, after)];
  const changes = [...before.hosts.keys()].map((host) => ({
    host,
    operations: [],
    stages: states.flatMap(({ hosts }) => hosts.get(host) ?? []),
  }));
  const steps = changes.map(({ host }) => ({ host, fromStage: 0, toStage: 2 }));
  return { change: { before, changes }, phases: [{ steps }], strategy: "live" };
}

it("The short comparison finds an interruption exactly if trying every host and port does", async () => {
  const seen = new Set<boolean>();
  await fc.assert(
    fc.property(variedChange(7), (change) => {
      const { before, after } = change;
      const ends = changeBetween(asNetwork(before), asNetwork(keepFilters(before, after)));
      const [intent, order] = [planIntent(ends), orderOf(change)];
      const isInterrupted = (compared: PacketComparison): boolean =>
        findInterruptions(order, listWatchedIn(compared, null), intent).length > 0;
      const full = openSides(ends, intent, []).map(compareEachHost).some(isInterrupted);
      expect(isInterrupted(comparePackets(ends, intent, []))).toBe(full);
      seen.add(full);
    }),
    { numRuns: runs(100) },
  );
  expect(seen.size).toBe(2);
});

it("A port that a filter drops only in between is found, although the packets arrive without it", () => {
  const site = (addresses: string, gateway: string): Snapshot =>
    fleet(
      "gw: lan on=lan 10.1.0.1/24 10.1.0.2/24; up on=far 10.2.0.1/24; sysctl ip_forward=1",
      "db: e0 on=far 10.2.0.9/24; route default via 10.2.0.1; -A INPUT ! -s 10.1.0.0/25 -p tcp --dport 80 -j DROP",
      `a: e0 on=lan ${addresses}; route default via ${gateway}`,
      ...[1, 2, 3, 4, 5, 6].map((n) => `h${n}: e0 on=lan 10.1.0.2${n}/24`),
    );
  const [before, after] = [site("10.1.0.10/24", "10.1.0.1"), site("10.1.0.10/24", "10.1.0.2")];
  const ends = changeBetween(asNetwork(before), asNetwork(after));
  const intent = planIntent(ends);
  const { watched } = comparePackets(ends, intent, []);
  const portsLostWith = (other: string): readonly (number | undefined)[] => {
    const between = site(`${other} 10.1.0.10/24`, "10.1.0.1");
    const lost = findInterruptions(orderOf({ before, between, after }), watched, intent);
    return lost.map(({ ports }) => ports?.[0]?.sample?.number);
  };
  expect([portsLostWith("10.1.0.200/24"), portsLostWith("10.1.0.100/24")]).toEqual([[80], []]);
});

it.each([0, 4, 9])(
  "A loss is found although only a rule of another host tells h%i from its twins",
  (named) => {
    const site = (rule: string): Snapshot =>
      fleet(
        `db: e0 on=lan 10.1.0.2/24; ${rule}; -A INPUT -p tcp --dport 5432 -j DROP`,
        ...Array.from({ length: 10 }, (_, n) => `h${n}: e0 on=lan 10.1.0.2${n}/24`),
      );
    const admit = (source: string): string => `-A INPUT -s ${source} -p tcp --dport 5432 -j ACCEPT`;
    const losersWith = (rule: string): readonly string[] => {
      const ends = changeBetween(asNetwork(site(admit(`10.1.0.2${named}`))), asNetwork(site(rule)));
      return comparePackets(ends, planIntent(ends), []).losses.flatMap(({ hosts }) => hosts);
    };
    expect([losersWith(""), losersWith(admit("10.1.0.0/24"))]).toEqual([[`h${named}`], []]);
  },
);

it.each([
  [
    "the source that it gives them",
    "-t nat -A POSTROUTING -j MASQUERADE",
    "-A INPUT -s 10.2.0.3 -p tcp --dport 80 -j DROP",
  ],
  ["its own rule", "-A FORWARD -p tcp --dport 80 -j DROP", ""],
])("A port is found that a third router loses in between, by %s", (_, ofRouter, ofServer) => {
  const site = (gateway: number): Snapshot =>
    fleet(
      ...[1, 2, 3].map(
        (n) =>
          `r${n}: lan on=lan 10.1.0.${n}/24; up on=far 10.2.0.${n}/24; sysctl ip_forward=1; ${n === 3 ? ofRouter : ""}`,
      ),
      `db: e0 on=far 10.2.0.9/24; route default via 10.2.0.1; ${ofServer}`,
      `a: e0 on=lan 10.1.0.10/24; route default via 10.1.0.${gateway}`,
      "b: e0 on=lan 10.1.0.11/24; route default via 10.1.0.3",
    );
  const [before, after] = [site(1), site(2)];
  const ends = changeBetween(asNetwork(before), asNetwork(after));
  const intent = planIntent(ends);
  const { watched } = comparePackets(ends, intent, []);
  const portsLostVia = (gateway: number): readonly (number | undefined)[] =>
    findInterruptions(orderOf({ before, between: site(gateway), after }), watched, intent)
      .filter(({ owner, from }) => owner === "db" && from === null)
      .map(({ ports }) => ports?.[0]?.sample?.number);
  expect([portsLostVia(3), portsLostVia(2)]).toEqual([[80], []]);
});
