import { describe, expect, it } from "vitest";
import { mapHosts, type Snapshot } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { buildSnapshot, type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { runIpLines } from "../../../../test/builders/run-ip-lines.js";
import { stageHosts } from "../change-to-rate.js";
import { findPlan } from "../find-plan.js";
import { stagedIn } from "../one-family.js";
import type { PlanTask } from "../plan-task.js";
import { findParts } from "./find-parts.js";

/** Two hosts on a trunk, after these arguments of `ip`. `H` is the number of the host. */
function site(lines: readonly string[]): Snapshot {
  const sketch = (address: string): HostSketch => ({ links: { e0: { on: "lan", addresses: [address] } } });
  return mapHosts(buildSnapshot({ h1: sketch("10.0.0.1/24"), h2: sketch("10.0.0.2/24") }), (host) => {
    const { stages } = runIpLines(
      host,
      lines.map((line) => line.replaceAll("H", host.id.slice(1))),
    );
    expect(stages.length).toBeGreaterThan(lines.length);
    return stages.at(-1) ?? host;
  });
}

function vlans(count: number, subnetOf = (id: number): string => `10.${id}.0`): readonly string[] {
  return Array.from({ length: count }, (_, at) => at + 1).flatMap((id) => [
    `link add link e0 name v${id} type vlan id ${100 + id}`,
    `link set v${id} up`,
    `addr add ${subnetOf(id)}.H/24 dev v${id}`,
  ]);
}

describe("findParts", () => {
  /** The three VLANs' parts as letters, with `-` for a shared one. */
  function lettersOf(network: Snapshot, together: readonly string[] = []): string {
    const parts = findParts(stageHosts(network, []), network.segments, [together.map(ip)]);
    const own = [1, 2, 3].map((id) => parts?.ofAddress(ip(`10.${id}.0.1`)));
    return own.map((part) => (part ? "abc"[own.indexOf(part)] : "-")).join("");
  }

  it.each([
    ["nothing else", "abc", ["link set e0 up"]],
    ["a route of its own", "abc", ["route add 10.9.0.0/24 via 10.1.0.9"]],
    ["a default route beside them", "abc", ["route add default via 10.0.0.9"]],
    ["a default route on one", "-bc", ["route add default via 10.1.0.9"]],
    ["a route from one into another", "aac", ["route add 10.2.0.64/28 via 10.1.0.9"]],
    ["one as the source of another", "aba", ["route add 10.9.0.0/24 dev v1 src 10.3.0.H"]],
    ["one as the source of the trunk", "a-c", ["route add 10.9.0.0/24 via 10.0.0.9 src 10.2.0.H"]],
    ["one also on the trunk", "a-c", ["route add 10.2.0.0/16 dev e0"]],
    [
      "a bridge between two",
      "abb",
      ["link add name b type bridge", "link set v2 master b", "link set v3 master b"],
    ],
    [
      "a trunk that borrows its source",
      "-bc",
      ["addr del 10.0.0.H/24 dev e0", "route add 10.9.0.0/24 dev e0"],
    ],
    ["a tunnel from one", "ab-", ["link add name t type vxlan id 5 local 10.3.0.H dstport 4789"]],
    ["a VLAN inside one", "a-c", ["link add link v2 name inner type vlan id 9"]],
  ])("divides three VLANs with %s as `%s`", (_, letters, lines) => {
    expect(lettersOf(site([...vlans(3), ...lines]))).toBe(letters);
  });

  it.each([
    ["nothing else", false, []],
    ["a rule for one source", true, ["-6 rule add from fd00:8::/48 lookup 9 pref 9"]],
    [
      "a link that has borrowed its source before",
      true,
      ["-6 route add fd00:1::/64 dev v1", "-6 route del fd00:1::/64 dev v1"],
    ],
  ])("with %s, shares a VLAN that gets an IPv6 address: %s", (_, isShared, lines) => {
    const before = withIpv6(site(vlans(3)), { h1: ["addr fd00:9::1/64 dev e0"] });
    const changes = [...before.hosts.values()]
      .slice(0, 1)
      .map((host) => runIpLines(host, [...lines, "addr add fd00:2::1/64 dev v2 nodad"]));
    const parts = findParts(stagedIn(stageHosts(before, changes), IPV6), before.segments, []);
    expect(parts?.ofAddress(ip("fd00:2::1")) === null).toBe(isShared);
  });

  it("shares all IPv6 addresses of a host that has a route for one source", () => {
    const network = withIpv6(site(vlans(3)), {
      h1: [
        "addr fd00:9::1/64 dev e0",
        "addr fd00:2::1/64 dev v2",
        "route fd00:7::/48 from fd00:8::/48 via fd00:9::2 dev e0",
      ],
    });
    const parts = findParts(stagedIn(stageHosts(network, []), IPV6), network.segments, []);
    expect(parts?.ofAddress(ip("fd00:2::1"))).toBeNull();
  });

  it("joins the addresses that one flow tries", () => {
    expect(lettersOf(site(vlans(3)), ["10.1.0.1", "10.3.0.1"])).toBe("aba");
  });

  it("shares a VLAN that a switch port carries untagged", () => {
    const { hosts, segments } = site(vlans(3));
    const native = segments.map(({ id, ports }) => ({
      id,
      ports: ports.map((port) => ({ ...port, vlan: 102 })),
    }));
    expect(lettersOf({ hosts, segments: native })).toBe("a-c");
  });
});

describe("findPlan with many VLANs", () => {
  const plan = (before: readonly string[], after: readonly string[], more: Partial<PlanTask> = {}) =>
    findPlan({
      before: site(before),
      after: site(after),
      clusters: [],
      invariants: [],
      strategies: ["live"],
      ...more,
    });

  it("does about twice the work for twice as many", () => {
    const [few = 0, many = 0] = [6, 12].map((count) => {
      const budget = { perPhase: 1e6, left: 1e6, walks: 0 };
      expect(plan([], vlans(count), { budget, helpers: [] }).kind).toBe("proved");
      return 1e6 - budget.left;
    });
    expect(many / few).toBeLessThan(2.5);
  });

  it("removes no old address before the other host has the new one of that VLAN", () => {
    const outcome = plan(
      vlans(6),
      vlans(6, (id) => `10.${id}.1`),
    );
    if (outcome.kind !== "proved") throw new RangeError(outcome.kind);
    expect(outcome.phases.map(({ steps }) => steps.map(({ toStage }) => toStage))).toEqual([
      [6, 6],
      [12, 12],
    ]);
  });

  it.each([1, 40, 200])("gives up if it may do only %i steps of work", (left) => {
    const budget = { perPhase: left, left, walks: 0 };
    const outcome = plan(
      vlans(6),
      vlans(6, (id) => `10.${id}.1`),
      { budget },
    );
    expect(outcome).toMatchObject({
      kind: "gave-up",
      tried: [{ why: "the proof reached its limit of work" }],
    });
  });
});
