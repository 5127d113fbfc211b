import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import type { HostSketch } from "../../../test/builders/fleet-builder.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { nicsSwapped } from "./nics-swapped.js";

/** A host's links, given its addresses in the first and the second network. */
type Shape = (first: string, second: string) => HostSketch;

const vlan = (lower: string, id: number, address: string) =>
  ({ type: { kind: "vlan", id, lower: linkName(lower) }, addresses: [address] }) as const;
const tagOf = (address: string): number => Number(address.split(".")[1]);

const plain: Shape = (first, second) => ({
  links: { e1: { on: "a", addresses: [first] }, e2: { on: "b", addresses: [second] } },
});
const SHAPES: Readonly<Record<string, Shape>> = {
  NICs: plain,
  "VLANs of one trunk": (first, second) => ({
    links: { e1: { on: "a" }, v8: vlan("e1", 8, first), v9: vlan("e1", 9, second) },
  }),
  "NICs below VLANs": (first, second) => ({
    links: {
      e1: { on: "a" },
      e2: { on: "b" },
      v1: vlan("e1", tagOf(first), first),
      v2: vlan("e2", tagOf(second), second),
    },
  }),
  "NICs below a bond and a bridge": (first, second) => ({
    links: {
      e1: { on: "a", master: "bond0" },
      e2: { on: "b", master: "br0" },
      bond0: { type: { kind: "bond", mode: "active-backup" }, addresses: [first] },
      br0: { type: { kind: "bridge", isVlanAware: false }, addresses: [second] },
    },
  }),
};

const right = (shape: Shape, n: number): HostSketch => shape(`10.8.0.${n}/24`, `10.9.0.${n}/24`);
const swapped = (shape: Shape, n: number): HostSketch => shape(`10.9.0.${n}/24`, `10.8.0.${n}/24`);
const blamed = (snapshot: Record<string, HostSketch>) =>
  runRule(nicsSwapped, { snapshot }).map(({ host }) => host);

describe("nics-swapped", () => {
  it.each(Object.entries(SHAPES))("finds swapped %s, on both hosts if there are only two", (_, shape) => {
    const [b, c] = [right(shape, 2), right(shape, 3)];
    expect(blamed({ a: right(shape, 1), b, c })).toEqual([]);
    expect(blamed({ a: swapped(shape, 1), b, c })).toEqual(["a"]);
    expect(blamed({ a: swapped(shape, 1), b }).sort()).toEqual(["a", "b"]);
  });

  it("names the interfaces", () => {
    const snapshot = { a: swapped(plain, 1), b: right(plain, 2), c: right(plain, 3) };
    expect(lines(runRule(nicsSwapped, { snapshot }))).toEqual([
      "warning a: `a` has `10.9.0.0/24` on `e1` and `10.8.0.0/24` on `e2`, but the other hosts of those subnets are behind `e2` and `e1`.",
    ]);
  });

  it("finds a single subnet on the other network's NIC", () => {
    const a = { links: { e1: { on: "a", addresses: ["10.8.0.1/24", "10.9.0.1/24"] }, e2: { on: "b" } } };
    expect(blamed({ a, b: right(plain, 2), c: right(plain, 3) })).toEqual(["a"]);
  });

  it("says nothing of two subnets on one segment", () => {
    const shared: Shape = (first, second) => ({
      links: { e1: { on: "a", addresses: [first] }, e2: { on: "a", addresses: [second] } },
    });
    expect(blamed({ a: swapped(shared, 1), b: right(shared, 2), c: right(shared, 3) })).toEqual([]);
  });

  it("says nothing of a full mesh that has one subnet on all cables", () => {
    const mesh = (n: number, ...cables: string[]): HostSketch => ({
      links: Object.fromEntries(cables.map((on) => [on, { on, addresses: [`10.8.0.${n}/24`] }])),
    });
    expect(blamed({ a: mesh(1, "ab", "ac"), b: mesh(2, "ab", "bc"), c: mesh(3, "ac", "bc") })).toEqual([]);
  });
});
