import { expect, it } from "vitest";
import type { FilterTable } from "#model/index.js";
import { sure } from "../../../../test/builders/fleet-text.js";
import { compiled } from "../../../../test/builders/walk-builder.js";
import type { Station } from "../walk/held.js";
import { type Rank, ranksAt } from "./hook-order.js";

const FIREWALL = sure(compiled("chain ip input accept").host.firewall);
const named = (ranks: readonly Rank[]): string =>
  ranks
    .map((rank) =>
      rank
        .map((order) => order.map((step) => (step.kind === "chain" ? step.table.name : step.kind)).join(""))
        .join("|"),
    )
    .join(" ");

it.each<[Station["hook"], string]>([
  ["prerouting", "conntrack nat"],
  ["input", "ip ipvs nat"],
  ["forward", ""],
  ["output", "conntrack nat ipvs"],
  ["postrouting", "nat"],
])("With conntrack, %s runs `%s`, and a bridge's hook none of that", (hook, expected) => {
  const firewall = { ...FIREWALL, tables: FIREWALL.tables.slice(-1), isTracking: true };
  const ranks = ranksAt(firewall, { family: "ip", hook });
  expect([named(ranks), ranksAt(firewall, { family: "bridge", hook })]).toEqual([expected, []]);
  expect(ranksAt(firewall, { family: "ip", hook })).toBe(ranks);
});

it.each([
  ["nftables", "cba"],
  ["iptables-legacy", "cba|bca|bac"],
] as const)("After two chains of nftables, one of %s runs as in `%s`", (last, expected) => {
  const tables = [..."abc"].map(
    (name): FilterTable => ({
      ...sure(FIREWALL.tables.at(-1)),
      name,
      backEnd: name === "c" ? last : "nftables",
    }),
  );
  expect(named(ranksAt({ ...FIREWALL, tables }, { family: "ip", hook: "input" }))).toEqual(expected);
});
