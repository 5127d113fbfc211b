import { expect, it } from "vitest";
import { diagnosePaste } from "../diagnose.js";
import type { Cause } from "../diagnosis.js";
import { RULES } from "../rules/all.js";
import { PROFILES } from "./resemble.js";

const causesOf = (text: string): readonly Cause[] => diagnosePaste([{ file: "-", text, host: null }]).causes;

it("Each profile is that of a class", () => {
  const classes = RULES.map((rule) => rule.class);
  expect(Object.keys(PROFILES).filter((name) => !classes.includes(name))).toEqual([]);
});

it.each([
  [
    "l2-loop-mac-flap",
    "since a second cable joins the switches the whole network stops, and all lights blink",
    "whole network",
  ],
  [
    "cni-routes-missing",
    "after a restart of the VPN flannel.1 is gone, and no route leads to other nodes",
    "flannel.1",
  ],
  [
    "vip-not-on-announcing-node",
    "keepalived is still master, but the VIP 10.1.0.100 is missing on eth0",
    "10.1.0.100",
  ],
  [
    "no-default-route",
    "the cluster is air-gapped, no gateway is configured, and Services are unreachable",
    "air-gapped",
  ],
])("Words alone give the guess %s, with what fits", (name, told, fact) => {
  const [first] = causesOf(`# n1, seen: ${told}`);
  expect(first).toMatchObject({ class: name, hosts: ["n1"], sure: "possible" });
  expect(first?.summary).toMatch(/^A guess: /);
  expect(first?.summary).toContain(fact);
});

it.each([
  ["nobody complains", "# n1, setup: two switches with spanning tree, a bond and a bridge"],
  [
    "the fault is of another kind",
    "# n1, seen: pods cannot start, the disk is full and images are not pulled",
  ],
  ["its daemon is not there", "# n1, seen: all servers have no leader after their peers moved"],
  [
    "the words stand in a long log",
    `# n1, seen: it fails\nn1$ cat log\n${"STP storm on the switch\n".repeat(30)}`,
  ],
])("There is no guess where %s", (_, text) => {
  expect(causesOf(text)).toEqual([]);
});

it("Words add no guess to a fault that the lines show", () => {
  const text =
    "n1$ dmesg\nnf_conntrack: table full, dropping packet\n# n1, seen: not a storm or a loop of the switch?";
  expect(causesOf(text).map((cause) => cause.class)).toEqual(["conntrack-full"]);
});
