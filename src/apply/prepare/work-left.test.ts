import { expect, it } from "vitest";
import type { Snapshot } from "#model/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { findWorkLeft } from "./work-left.js";

const withPods = (mtu: number): Snapshot => buildSnapshot({ n1: { links: { cni0: { mtu } } } });

it("names each kind of work once, and not what had to hold before the run", () => {
  const caveats = [
    { kind: "mtu", message: "The proof assumes that the switches of `lan` carry an MTU of 9000." },
    { kind: "pins", message: "One place." },
    { kind: "pins", message: "Another place." },
    { kind: "pod-gap", message: "Pod traffic may stop for a moment." },
  ] as const;
  const pods = { kind: "mtu", message: "Pods that run on `n1` keep their old MTU." } as const;
  expect(findWorkLeft(caveats, { before: withPods(1450), after: withPods(1450) })).toEqual(["pins"]);
  expect(findWorkLeft([...caveats, pods], { before: withPods(1450), after: withPods(8950) })).toEqual([
    "mtu",
    "pins",
  ]);
});
