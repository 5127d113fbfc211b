import { expect, it } from "vitest";
import { hostId, type Snapshot } from "#model/index.js";
import type { Quorum } from "#model/quorum/index.js";
import { withRules } from "../../../../test/builders/firewall-builder.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { asNames, cellNamed, lanOf, onLan, quorumOf, readyWith } from "../../../../test/run/run-parts.js";
import { clusterOf } from "../../../../test/run/sketched-run.js";
import { probePorts } from "./port-cells.js";

const SKETCH = { a: onLan("10.0.0.1/24"), b: onLan("10.0.0.2/24") };
const LAN = lanOf(SKETCH);
const clusters = [clusterOf([], ["a", "b"])];
const run = (...hosts: string[]) => programWith({ hosts: hosts.map(hostId) });

it.each<[string, Snapshot, string[], string[]]>([
  ["between all nodes", LAN, ["a", "b"], ["a 10.0.0.2:10250", "b 10.0.0.1:10250"]],
  ["only from the hosts of the run", LAN, ["b"], ["b 10.0.0.1:10250"]],
  ["not to a renumbered node", lanOf({ ...SKETCH, b: "10.0.0.9/24" }), ["a", "b"], ["b 10.0.0.1:10250"]],
  [
    "not if the plan closes it",
    withRules(SKETCH, { a: ["-A INPUT -p tcp --dport 10250 -j DROP"] }),
    ["a", "b"],
    ["a 10.0.0.2:10250"],
  ],
])("The kubelet's port is expected %s", (_, after, hosts, expected) => {
  const probe = probePorts(readyWith([LAN, LAN, after], { clusters }), run(...hosts));
  expect(asNames(probe?.expect({ kind: "phase", phase: 2, cells: [] }, () => true))).toEqual(expected);
  expect([probe?.gates, probe?.expect({ kind: "phase", phase: 2, cells: [] }, () => false)]).toEqual([
    ["phase"],
    [],
  ]);
});

const RING = quorumOf({ a: "10.0.0.1", b: "10.0.0.2", c: "10.0.0.3" });
const OUTSIDE = [
  { name: "x", host: null, ip: ip("10.0.0.9") },
  { name: "y", host: null, ip: null },
];

it.each<[string, Partial<Quorum>, string[], string[] | null]>([
  ["from the next member", {}, ["a", "b", "c"], ["b 10.0.0.1", "c 10.0.0.2", "a 10.0.0.3"]],
  [
    "from the first for an address outside the fleet",
    { links: RING.links.map((link) => ({ ...link, ends: OUTSIDE })) },
    ["b", "c"],
    ["b 10.0.0.9"],
  ],
  ["only with a login", {}, [], null],
  ["only if they stay", { movesIn: 1 }, ["a"], null],
])("The TCP ports of a quorum are tried %s", (_, more, hosts, expected) => {
  expect(probePorts(readyWith([LAN], { quorums: [{ ...RING, ...more }] }), run(...hosts))?.baseline).toEqual(
    expected?.map((name) => cellNamed(`${name}:3300`, "any")),
  );
});
