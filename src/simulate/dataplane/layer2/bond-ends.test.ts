import { expect, it } from "vitest";
import { BROADCAST_MAC } from "#model/ip/index.js";
import { buildHost, type LinkSketch } from "../../../../test/builders/fleet-builder.js";
import { receiveOnBond } from "../cables/bond-choices.js";
import { areMismatched, readBondEnd } from "./bond-ends.js";

const PORTS: Readonly<Record<string, LinkSketch>> = {
  A: { bondState: "active" },
  b: { bondState: "backup" },
  x: { hasCarrier: false },
  X: { isUp: false, hasCarrier: true },
};

/** `MODE PORTS OPTION=VALUE...`. Each port is `A` (active), `b` (backup), `?` (not observed), `x` (no carrier) or `X` (down). */
function bondOf(text: string) {
  const [mode = "", ports = "", ...options] = text.split(" ");
  const attributes = Object.fromEntries(options.map((option) => `bond.${option}`.split("=")));
  const below = Object.fromEntries(
    [...ports].map((port, at) => [`e${at}`, { master: "b0", ...PORTS[port] }]),
  );
  const host = buildHost("a", { links: { b0: { type: { kind: "bond", mode }, attributes }, ...below } });
  const [, link, , second] = host.links;
  if (!link || !second) throw new Error("expected two ports");
  return { at: { index: 0, host, link }, second, end: readBondEnd(host, link) };
}

it.each([
  ["balance-rr ?xX?", "static: all of e0,e3"],
  ["balance-xor ??", "static: all of e0,e1"],
  ["broadcast ??", "static: all of e0,e1"],
  ["802.3ad A?", "lacp: one of e0,e1"],
  ["802.3ad AbA min_links=2", "lacp: all of e0,e2"],
  ["802.3ad Ab min_links=2", "lacp: all of "],
  ["802.3ad Ab all_slaves_active=1", "lacp: all of e0,e1"],
  ["balance-tlb bA", "none: e1 of e1,e0"],
  ["balance-alb AA", "none: one of e0,e1"],
  ["balance-alb ??", "none: one of e0,e1"],
  ["balance-alb bA all_slaves_active=1", "none: one of e0,e1"],
  ["active-backup bA primary=e0", "none: one of e1"],
  ["active-backup ?? primary=e1", "none: one of e1"],
  ["active-backup ?? primary=e1 primary_reselect=failure", "none: one of e0,e1"],
  ["active-backup x? miimon=100", "none: one of e1"],
  ["active-backup x? miimon=0 arp_interval=100", "none: one of e1"],
  ["active-backup x? miimon=0 all_slaves_active=1", "none: one of e0,e1"],
  ["active-backup Ab all_slaves_active=1", "none: all of e0,e1"],
])("The bond `%s` has the grouping and ports `%s`", (text, expected) => {
  const { grouping, usesAll, main, ports } = bondOf(text).end;
  expect(`${grouping}: ${usesAll ? "all" : (main?.name ?? "one")} of ${ports.map(({ name }) => name)}`).toBe(
    expected,
  );
});

it.each([
  ["balance-rr ??", "balance-xor ??", false],
  ["802.3ad AA", "balance-rr AA", false],
  ["802.3ad Ab", "balance-rr AA", true],
  ["802.3ad AA", "balance-rr ??", true],
  ["active-backup Ab", "balance-rr AA", true],
])("The bonds `%s` and `%s` disagree: %s", (first, second, expected) => {
  const [one, other] = [bondOf(first).end, bondOf(second).end];
  expect([areMismatched(one, other), areMismatched(other, one)]).toEqual([expected, expected]);
});

it.each([
  ["balance-rr ??", "yes yes yes"],
  ["active-backup bA", "yes yes yes"],
  ["active-backup Ab", "no no no"],
  ["active-backup ??", "maybe maybe maybe"],
  ["balance-tlb bA", "yes yes yes"],
  ["balance-tlb Ab", "no no no"],
  ["balance-alb Ab", "no yes maybe"],
  ["balance-alb ??", "unknown unknown unknown"],
])(
  "On its second port, `%s` takes a broadcast, a frame for that port, and one for a guest: %s",
  (text, expected) => {
    const { at, second } = bondOf(text);
    const taken = {
      ends: [{ host: 0, link: at.link.name, screens: [], taught: [] }],
      isSure: true,
      isOpaque: false,
    };
    const frames = [
      { destination: BROADCAST_MAC },
      { destination: second.mac, isForHost: true },
      { destination: null },
    ];
    const fates = frames.map((frame) =>
      receiveOnBond(at, second, { source: BROADCAST_MAC, tag: 0, ...frame }, () => taken),
    );
    const words = fates.map(({ isOpaque, isSure, ends }) =>
      isOpaque ? "unknown" : ends.length === 0 ? "no" : isSure ? "yes" : "maybe",
    );
    expect(words.join(" ")).toBe(expected);
  },
);
