import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { blameSwitch } from "./blame-switch.js";

const ports = [..."abcd"].map((host) => ({ host, link: "eth0" }));

/** The names in the message if these probes are lost. `ab` goes from `a` to `b`. */
function blame(pairs: string, lost: string): string {
  const probeOf = ([from = "", to = ""]: string) => ({ from: hostId(from), to, peer: to, unless: "s" });
  const lines = blameSwitch(
    [{ fix: "fix", segment: "lan", ports, probes: pairs.split(" ").map(probeOf) }],
    lost
      .split(" ")
      .map((pair) => ({ cell: { ...probeOf(pair), expected: "delivered" }, observed: "lost", why: "" })),
  );
  return [...lines.join().matchAll(/`(.*?)`/g)].map(([, name]) => name).join(" ");
}

describe("A failed test of the switch", () => {
  it.each([
    ["only the port that passes nothing", "ab bc cd da", "ab bc", "b:eth0 lan"],
    ["no router that answers another host", "ar br", "ar", "a:eth0 lan"],
    ["a router that answers no host", "ar br", "ar br", "a:eth0 b:eth0 lan r"],
    ["hosts instead of ports if each port passes something", "ab bc cd da", "bc da", "b c d a"],
    ["nothing for a large ping if the small one is lost too", "ab", "ab as", ""],
  ])("names %s", (_, pairs, lost, names) => {
    expect(blame(pairs, lost)).toBe(names);
  });
});

it("A test of the switch that has passed blames nothing", () => {
  expect(
    blameSwitch(
      [{ fix: "fix", segment: "lan", ports, probes: [{ from: hostId("a"), to: "b", peer: "b" }] }],
      [],
    ),
  ).toEqual([]);
});

it("Only the path to a router is blamed if the host reaches others", () => {
  expect(blame("ab ar", "ar")).toBe("r");
});
