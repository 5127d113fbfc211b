import { expect, it } from "vitest";
import { buildHost } from "../../../test/builders/fleet-builder.js";
import { factsOf, findDifferences } from "./facts.js";
import { parseBaseline } from "./stored.js";

it("A baseline with pods and guests that an older release watched raises no alert", () => {
  const onceWatched = ["eni0123456789a", "azv0123456789a", "gke0123456789a", "vif3.0"];
  const neverWatched = ["lxcbr0", "tap_vpn", "cali1", "veth100i0", "fwbr100i0", "macvtap0", "sit0"];
  const host = buildHost("n", {
    links: {
      ...Object.fromEntries([...onceWatched, ...neverWatched, "guest0", "vif4.0"].map((name) => [name, {}])),
      "vif5.0": { addresses: ["10.0.0.1/24"] },
    },
    routes: ["10.42.0.7/32 dev eni0123456789a"],
  });
  const lens = { plugged: ["vif4.0"], uplinks: [], stated: [] };
  const facts = factsOf(host, { ...lens, plugged: [...lens.plugged, ...onceWatched] });
  const stored = { version: 1, sinceMs: 0, pairs: [], hosts: [{ id: "n", lens, facts, hasEtcd: false }] };

  const read = parseBaseline(JSON.stringify(stored))?.hosts[0]?.facts ?? {};

  expect(findDifferences(facts, factsOf(host, lens))).toHaveLength(5);
  expect(findDifferences(read, factsOf(host, lens))).toEqual([]);
  expect(
    Object.keys(read)
      .filter((subject) => subject.startsWith("link "))
      .sort(),
  ).toEqual(["link guest0", "link lo", "link vif4.0", "link vif5.0"]);
});
