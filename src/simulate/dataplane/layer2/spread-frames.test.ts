import { describe, expect, it } from "vitest";
import { readSnapshot, renderSnapshot } from "#formats/iproute2/index.js";
import { hostId, type Snapshot, treeOf } from "#model/index.js";
import { buildSnapshot, ip, type LinkSketch } from "../../../../test/builders/fleet-builder.js";
import { evaluateFlow } from "../flows/flow.js";
import { evaluateOne } from "../flows/matrix.js";
import { topologyOf } from "../walk/topology.js";

/** `a` sends on both cables, and `b` listens on `e0` alone. Their MAC addresses end with these digits. */
function collect(digits: string, order: string, own: LinkSketch = {}): Snapshot {
  const host = (at: number, mode: string, bondState: "active" | "backup", more = {}) => {
    const [mac, addresses] = [`52:54:00:00:0${at}:0${digits[at]}`, [`10.0.0.${at + 1}/24`]];
    const bond0: LinkSketch = { type: { kind: "bond", mode }, mac, addresses, ...more };
    const e0: LinkSketch = { on: "c0", master: "bond0", bondState: "active" };
    return { links: { bond0, e0, e1: { ...e0, on: "c1", bondState } } };
  };
  const sketch = { a: host(0, "balance-xor", "active", own), b: host(1, "active-backup", "backup") };
  const files = new Map(renderSnapshot(buildSnapshot(sketch)));
  files.set("hosts/a/bonding.txt", [...order].map((port) => `Slave Interface: e${port}\n`).join(""));
  const read = readSnapshot(treeOf(files));
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  return read.value.snapshot;
}

describe("A static bond whose other end ignores a cable", () => {
  it.each<[string, Snapshot, string]>([
    ["delivers what it hashes to the other", collect("11", "01"), "delivered delivered"],
    ["counts its ports in the kernel's order", collect("11", "10"), "lost lost"],
    ["may lose only its ARP requests", collect("22", "01"), "lost delivered"],
    ["may lose all but its ARP requests", collect("12", "01"), "lost lost"],
    ["is unknown without that order", collect("11", "0"), "unknown unknown"],
    [
      "is unknown if it hashes ports",
      collect("11", "01", { attributes: { "bond.xmit_hash_policy": "layer3+4" } }),
      "unknown unknown",
    ],
    [
      "is unknown if it takes turns",
      collect("11", "01", { type: { kind: "bond", mode: "balance-rr" } }),
      "unknown unknown",
    ],
    [
      "delivers if it copies each frame",
      collect("11", "", { type: { kind: "bond", mode: "broadcast" } }),
      "delivered delivered",
    ],
  ])("%s", (_, snapshot, expected) => {
    const ask = (from: string, to: string) => evaluateOne(snapshot, hostId(from), ip(to));
    const flows = [ask("a", "10.0.0.2"), ask("b", "10.0.0.1")];
    expect(flows.map(({ verdict }) => verdict).join(" ")).toBe(expected);
    for (const { hops } of flows.filter(({ verdict }) => verdict === "lost"))
      expect(hops.at(-1)).toMatchObject({ host: "a", link: "e1", rule: "bond hash" });
  });

  it("is unknown where one host stands for its class", () => {
    const { world } = topologyOf(collect("11", "01"));
    expect(evaluateFlow(world, { host: 0, to: ip("10.0.0.2") }, false).verdict).toBe("unknown");
  });
});
