import { expect, it } from "vitest";
import { findWorkLeft } from "./work-left.js";

it("names each kind of work once, and not what had to hold before the run", () => {
  const caveats = [
    { kind: "mtu", message: "The proof assumes that the switches of `lan` carry an MTU of 9000." },
    { kind: "pins", message: "One place." },
    { kind: "pins", message: "Another place." },
    { kind: "pod-gap", message: "Pod traffic may stop for a moment." },
  ] as const;
  const pods = { kind: "mtu", message: "Pods that run on `n1` keep their old MTU." } as const;
  expect(findWorkLeft(caveats)).toEqual(["pins"]);
  expect(findWorkLeft([...caveats, pods])).toEqual(["mtu", "pins"]);
});
