import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import {
  buildSnapshot,
  type HostSketch,
  type LinkSketch,
  type SnapshotSketch,
} from "../../../test/builders/fleet-builder.js";
import { runRule } from "../../../test/builders/rule-case.js";
import { bridgeLoop } from "./bridge-loop.js";

const BRIDGE: LinkSketch = { type: { kind: "bridge", isVlanAware: false } };
const STP = { br0: { ...BRIDGE, attributes: { "bridge.stp_state": "1" } } };
const BOND: LinkSketch = { type: { kind: "bond", mode: "active-backup" }, master: "br0" };
const BONDED = { bond0: BOND, e1: { on: "s", master: "bond0" }, e2: { on: "s", master: "bond0" } };
const VLAN: LinkSketch = { type: { kind: "vlan", id: 20, lower: linkName("e1") }, master: "br0" };
const ISOLATED = { on: "s", master: "br0", attributes: { "bridge_slave.isolated": "on" } };

function bridging(one: string, other: string, more: Readonly<Record<string, LinkSketch>> = {}): HostSketch {
  return {
    links: { br0: BRIDGE, e0: { on: one, master: "br0" }, e1: { on: other, master: "br0" }, ...more },
  };
}

describe("bridge-loop", () => {
  it.each<[string, number, SnapshotSketch]>([
    ["two NICs on one switch", 1, { a: bridging("s", "s") }],
    ["a NIC and a bond on one switch", 1, { a: bridging("s", "s", BONDED) }],
    ["a ring of three hosts", 1, { a: bridging("s", "t"), b: bridging("t", "u"), c: bridging("u", "s") }],
    ["a ring in which one bridge runs STP", 0, { a: bridging("s", "t"), b: bridging("t", "s", STP) }],
    ["a chain", 0, { a: bridging("s", "t"), b: bridging("t", "u") }],
    ["a bond and another switch", 0, { a: bridging("t", "s", BONDED) }],
    ["a port that is down", 0, { a: bridging("s", "s", { e1: { on: "s", master: "br0", isUp: false } }) }],
    ["isolated ports", 0, { a: bridging("s", "s", { e0: ISOLATED, e1: ISOLATED }) }],
    ["a VLAN of another switch", 0, { a: bridging("s", "t", { e1: { on: "t" }, v20: VLAN }) }],
  ])("with %s has %i findings", (_, count, snapshot) => {
    expect(runRule(bridgeLoop, { snapshot })).toHaveLength(count);
  });

  it.each([
    ["error", "t"],
    ["warning", "s"],
  ])("gives the severity %s if the second NIC is on %s today", (severity, segment) => {
    const today = buildSnapshot({ a: bridging("s", segment) });
    expect(runRule(bridgeLoop, { snapshot: { a: bridging("s", "s") }, today })).toMatchObject([{ severity }]);
  });
});
