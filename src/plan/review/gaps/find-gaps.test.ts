import { describe, expect, it } from "vitest";
import type { Cluster, Snapshot } from "#model/index.js";
import { findPlan } from "#plan/planner/index.js";
import { withRules } from "../../../../test/builders/firewall-builder.js";
import { buildSnapshot, type HostSketch, type LinkSketch } from "../../../../test/builders/fleet-builder.js";
import { KUBEADM, node, site } from "../../../../test/builders/pod-cluster.js";
import { findGaps } from "./find-gaps.js";

/** Each gap as `cause phase hosts addresses destinations`. */
function gapsOf(before: Snapshot, after: Snapshot, clusters: readonly Cluster[] = []): readonly string[] {
  const outcome = findPlan({ before, after, clusters, invariants: [], strategies: ["live"] });
  if (outcome.kind !== "proved") throw new Error(`no plan: ${JSON.stringify(outcome).slice(0, 300)}`);
  return findGaps({ ...outcome, ...outcome.change, clusters, files: [] }).map(
    ({ cause, phase, hosts, addresses, destinations = [] }) =>
      [cause, String(phase), ...hosts, ...addresses, ...destinations].join(" "),
  );
}

function lan(...mtus: readonly number[]): Snapshot {
  const hosts = mtus.map((mtu, index) => [
    `h${index + 1}`,
    { links: { eth0: { on: "lan", addresses: [`10.0.0.${index + 1}/24`], mtu } } },
  ]);
  return buildSnapshot(Object.fromEntries(hosts));
}

describe("Open connections under a new MTU", () => {
  it.each<[string, number[], number[], string[]]>([
    ["hang where one end shrinks", [9000, 9000], [1500, 9000], ["mtu-shrinks 1 h1"]],
    ["stall where both ends shrink", [9000, 9000], [1500, 1500], ["mtu-shrinks-in-turn 1 h1 h2"]],
    ["go on where an end shrinks to the size of the other", [9000, 1500], [1500, 1500], []],
    ["go on where it shrinks by the room for a VLAN tag", [1500, 1500], [1496, 1500], []],
    ["go on where one end grows", [1500, 1500], [9000, 1500], []],
    [
      "stall only in the rollback where both ends grow",
      [1500, 1500],
      [9000, 9000],
      ["mtu-rolled-back null h1 h2"],
    ],
    ["hang where the fleet lists no other end", [1500], [1400], ["mtu-shrinks 1 h1"]],
  ])("%s", (_, before, after, gaps) => {
    expect(gapsOf(lan(...before), lan(...after))).toEqual(gaps);
  });

  const bridged = (bridge: number, port: number): Snapshot =>
    buildSnapshot({
      a: {
        links: {
          eth0: { on: "lan", master: "br0", mtu: port },
          br0: { type: { kind: "bridge", isVlanAware: false }, addresses: ["10.0.0.1/24"], mtu: bridge },
        },
      },
      b: { links: { eth0: { on: "lan", addresses: ["10.0.0.2/24"], mtu: 9000 } } },
    });

  it("survive if a bridge's MTU shrinks, and hang if its port's does too", () => {
    expect(gapsOf(bridged(9000, 9000), bridged(1500, 9000))).toEqual([]);
    expect(gapsOf(bridged(9000, 9000), bridged(1500, 1500))).toEqual(["mtu-shrinks 1 a"]);
  });

  it("hang behind a gateway that is not in the fleet, as do running pods", () => {
    const alone = (mtu: number): Snapshot => buildSnapshot({ n1: node(1, {}, mtu) });
    expect(gapsOf(alone(1500), alone(1400), [{ ...KUBEADM, agents: [] }])).toEqual([
      "mtu-shrinks 1 n1",
      "pods-keep-mtu 1 n1",
    ]);
  });
});

describe("Open connections of an address", () => {
  const eth0 = (...addresses: string[]): HostSketch => ({ links: { eth0: { on: "lan", addresses } } });
  const change = (
    from: HostSketch,
    to: HostSketch,
    clusters: readonly Cluster[] = [KUBEADM],
  ): readonly string[] => gapsOf(site(node(1), node(2, from)), site(node(1), node(2, to)), clusters);

  it("hang if it is removed", () => {
    expect(change(eth0("10.0.0.12/24", "10.0.0.99/24"), {})).toEqual(["address-removed 1 n2 10.0.0.99"]);
  });

  it("hang as soon as the router leaves their network", () => {
    const moved = (net: string): Snapshot =>
      buildSnapshot({
        gw: { links: { eth0: { on: "lan", addresses: [`${net}.1/24`] } } },
        h: { ...eth0(`${net}.2/24`), routes: [`default via ${net}.1`] },
      });
    const [before, after] = [moved("10.0.0"), moved("10.1.0")];
    const outcome = findPlan({ before, after, clusters: [], invariants: [], strategies: ["live"] });
    if (outcome.kind !== "proved") throw new Error(outcome.kind);
    const phases = outcome.change.changes.map(({ host, operations }) => ({
      steps: [{ host, fromStage: 0, toStage: operations.length }],
    }));
    const gapsIn = (order: typeof phases) =>
      findGaps({ ...outcome, ...outcome.change, phases: order, clusters: [], files: [] }).map((each) => [
        each.phase,
        ...each.hosts,
      ]);
    expect(gapsIn(phases)).toEqual([[1, "gw", "h"]]);
    expect(gapsIn(phases.toReversed())).toEqual([
      [1, "h"],
      [2, "gw"],
    ]);
  });

  it("survive a new prefix, unless they are masqueraded", () => {
    expect(change({}, eth0("10.0.0.12/23"), [])).toEqual([]);
    expect(change({}, eth0("10.0.0.12/23"))).toEqual(["masquerade-reset 1 n2 10.0.0.12"]);
  });

  it("survive a second address, and a route by the same interface", () => {
    expect(change({}, eth0("10.0.0.12/24", "10.0.0.99/24"))).toEqual([]);
    expect(change({}, { routes: ["default via 10.0.0.1", "172.30.0.0/24 via 10.0.0.1"] })).toEqual([]);
  });

  it("are reset by the rollback of a second prefix if they are masqueraded", () => {
    expect(change({}, eth0("10.0.0.12/24", "10.0.0.12/23"))).toEqual([
      "masquerade-rolled-back null n2 10.0.0.12",
    ]);
  });

  it("are reset if they are masqueraded and their route takes another interface", () => {
    const links = { eth1: { on: "other", addresses: ["10.1.0.12/24"] } };
    expect(change({ links }, { links, routes: ["default via 10.1.0.1"] })).toEqual([
      "masquerade-reset 1 n2 10.0.0.12",
    ]);
  });

  it.each([
    ["198.51.100", "10.42.0.0/16", []],
    ["198.51.100", "203.0.113.0/24", ["masquerade-reset 1 r 198.51.100.2 203.0.113.0/24"]],
    ["192.168.0", "10.42.0.0/16", ["masquerade-reset 1 r 192.168.0.2 10.42.0.0/16"]],
  ])("over an uplink in %s.0/24 are reset by a route to %s only if they may go there", (wan, to, gaps) => {
    const links = {
      lan: { on: "lan", addresses: ["10.0.0.1/24"] },
      wan: { on: "wan", addresses: [`${wan}.2/24`] },
    };
    const router = (...routes: readonly string[]): Snapshot =>
      withRules(
        { r: { links, routes: [`default via ${wan}.1`, ...routes] } },
        { r: ["-t nat -A POSTROUTING -o wan -j MASQUERADE"] },
      );
    expect(gapsOf(router(), router(`${to} via 10.0.0.7`))).toEqual(gaps);
  });

  it.each([
    ["-t nat -A POSTROUTING -o wan -j MASQUERADE", "wan", true],
    ["-t nat -A POSTROUTING -o wan -j MASQUERADE", "lan", false],
    ["-t nat -A POSTROUTING ! -o lan -j MASQUERADE", "lan", false],
    ["-t nat -A POSTROUTING -o wan -j SNAT --to-source 10.1.0.1", "wan", false],
  ])("under `%s`, with a new prefix on %s, are reset: %s", (rule, changed, isReset) => {
    const router = (length: number): Snapshot => {
      const link = (name: string, ip: string): LinkSketch => ({
        on: name,
        addresses: [`${ip}/${name === changed ? length : 24}`],
      });
      return withRules(
        { r: { links: { lan: link("lan", "10.0.0.1"), wan: link("wan", "10.1.0.1") } } },
        { r: [rule] },
      );
    };
    expect(gapsOf(router(24), router(23))).toEqual(isReset ? ["masquerade-reset 1 r 10.1.0.1"] : []);
  });
});
