import { describe, expect, it } from "vitest";
import { DEFAULT_RULES, type Host, hostId, linkName, type Rule } from "#model/index.js";
import { filtersOf } from "../../../../test/builders/firewall-builder.js";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { evaluateOne } from "../flows/matrix.js";

const OF_VRFS = DEFAULT_RULES.slice(0, 1).map((rule): Rule => ({ ...rule, action: { kind: "l3mdev" } }));

/** Why it is not known whether `a` reaches the port of a VRF of `b`. */
function reasons(change: (host: Host) => Host): readonly string[] | undefined {
  const { hosts, segments } = buildSnapshot({
    a: { links: { e0: { on: "s", addresses: ["10.0.0.1/24"] } } },
    b: {
      links: {
        red: { type: { kind: "vrf", table: 7 } },
        e0: { on: "s", addresses: ["10.0.0.2/24"], master: "red" },
      },
      rules: [...OF_VRFS, ...DEFAULT_RULES],
    },
  });
  const changed = [...hosts].map(([id, host]) => [id, id === "b" ? change(host) : host] as const);
  return evaluateOne({ hosts: new Map(changed), segments }, hostId("a"), ip("10.0.0.2")).reasons;
}

describe("A packet in a VRF", () => {
  it("is followed if nothing else is in doubt", () => {
    expect(reasons((host) => host)).toBeUndefined();
  });

  it("is unknown if the host has a firewall", () => {
    expect(reasons((host) => ({ ...host, ...filtersOf(host, ["-A INPUT -p tcp -j DROP"]) }))).toEqual([
      "b: firewall rules in the VRF `red` are not modelled",
    ]);
  });

  it("is unknown if a rule names the VRF", () => {
    const named = OF_VRFS.map((rule) => ({ ...rule, incoming: linkName("red") }));
    expect(reasons((host) => ({ ...host, rules: [...named, ...host.rules] }))).toHaveLength(1);
  });
});
