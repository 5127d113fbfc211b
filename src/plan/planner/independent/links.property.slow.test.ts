import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Segment, StagedHost } from "#model/index.js";
import { type Family, IPV4, IPV6, type Ip } from "#model/ip/index.js";
import { allowedStages, wholeStages } from "#plan/search/index.js";
import { buildChooser, buildWorld, narrow, startWalk, walkFlow } from "#simulate/dataplane/index.js";
import { buildSnapshot, type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { runs } from "../../../../test/builders/property-runs.js";
import { runIpLines } from "../../../../test/builders/run-ip-lines.js";
import { stagedIn } from "../one-family.js";
import { joinStages, numberJoined } from "./join-stages.js";

const VLANS = [1, 2, 3, 4, 5];

/** Arguments of `ip` or `bridge`. `V` is the number of a VLAN, `W` that of another, and `H` that of the host. */
const CREATE = ["link add link e0 name vV type vlan id 1V", "link set vV up", "addr add 10.V.0.H/24 dev vV"];
const AWARE = [
  "link add name br0 type bridge vlan_filtering 1",
  "link set e0 master br0",
  "link set br0 up",
  "addr del 10.0.0.H/24 dev e0",
  "addr add 10.0.0.H/24 dev br0",
];
const PASS_TAG = ["vlan add dev e0 vid 1V", "vlan add dev br0 vid 1V self"];
const BRIDGE = ["link add name bV type bridge", "link set vV master bV", "link set bV up"];
const OF_ONE_VLAN = [
  ["link set vV mtu 1400"],
  ["link set vV down", "link set vV up"],
  ["link set vV address 02:00:00:00:0V:0H"],
  ["neigh flush dev vV"],
  ["addr add 10.V.0.9/24 dev vV", "addr del 10.V.0.9/24 dev vV"],
  ["link del vV"],
  ["vlan del dev e0 vid 1V"],
  [...BRIDGE, "addr add 10.V.0.H/24 dev bV", "addr del 10.V.0.H/24 dev vV"],
];
const ENTANGLING = [
  ["addr add 10.W.0.9/24 dev vV"],
  ["route add default via 10.V.0.3"],
  ["route add 10.W.0.0/28 via 10.V.0.3"],
  ["route add 10.V.0.0/28 via 10.0.0.3 src 10.W.0.H"],
  ["route add 10.0.0.0/28 dev vV"],
  ["addr del 10.0.0.H/24 dev e0", "route add 10.0.0.0/24 dev e0"],
  [...BRIDGE, "link set vW master bV"],
  ["addr del 10.V.0.H/24 dev vV", "route add 10.V.0.0/24 dev vV"],
  ["rule add from 10.V.0.0/24 lookup 9 pref 9", "route add default via 10.0.0.2 table 9"],
  ["link set e0 mtu 1300"],
  ["link set e1 up"],
  ["vlan add dev e0 vid 1V pvid untagged"],
];

const vlan = fc.constantFrom(...VLANS);
const recipes = (all: readonly string[][], minLength: number, maxLength: number) =>
  fc.array(
    fc.tuple(fc.constantFrom(...all), vlan, vlan).map(([lines, own, other]) => fill(lines, own, other)),
    { minLength, maxLength },
  );

function fill(lines: readonly string[], own: number, other = own): readonly string[] {
  return lines.map((line) => line.replaceAll("V", String(own)).replaceAll("W", String(other)));
}

/** A host creates the VLANs in any order, on its NIC or on a bridge, and then changes them. */
const commands = fc
  .tuple(
    fc.boolean(),
    fc.shuffledSubarray(VLANS, { minLength: 5 }),
    recipes(ENTANGLING, 0, 1),
    recipes(OF_ONE_VLAN, 3, 7),
  )
  .map(([isAware, order, ...later]) => {
    const create = isAware ? [...CREATE.map((line) => line.replace("e0", "br0")), ...PASS_TAG] : CREATE;
    return [...(isAware ? AWARE : []), ...order.flatMap((id) => fill(create, id)), ...later.flat(2)];
  });

/** 10.1.0.3/24 becomes fd00:1::3/120. */
function inFamily(text: string, family: Family): string {
  if (family === IPV4) return text;
  return text
    .replace(/10\.(\d)\.0\.(\d)/g, "fd00:$1::$2")
    .replace(/\/(\d+)/, (_, length) => `/${96 + Number(length)}`)
    .replace(/^(route|rule|neigh)/, "-6 $1")
    .replace(/^addr add.*/, "$& nodad");
}

/** The second of two phases on three hosts that forward IPv4. The switch has the first VLAN untagged on the `e1` of the last. */
function secondPhase(lines: readonly (readonly string[])[], cut: number, family: Family, filter: number) {
  const router = (address: string): HostSketch => ({
    links: { e0: { on: "lan", addresses: [address], ipv6: [inFamily(address, IPV6)] }, e1: { on: "lan" } },
    sysctls: { ip_forward: 1, "conf.all.accept_redirects": 1, "conf.all.rp_filter": filter },
  });
  const bare = buildSnapshot({
    a: router("10.0.0.1/24"),
    b: router("10.0.0.2/24"),
    c: router("10.0.0.3/24"),
  });
  const site = withIpv6(bare, {});
  const hosts = [...site.hosts.values()];
  const changes = hosts.map((host, at) => {
    const own = ["link set e1 down", "route add default via 10.0.0.3 metric 2000", ...(lines[at] ?? [])];
    return runIpLines(
      host,
      own.map((line) => inFamily(line.replaceAll("H", String(at + 1)), family)),
    );
  });
  const phases = [cut, 99].map((end, at) => ({
    steps: changes.map(({ host, operations }) => ({
      host,
      fromStage: at * cut,
      toStage: Math.min(end, operations.length),
    })),
  }));
  const segments = site.segments.map(({ id, ports }) => ({
    id,
    ports: ports.map((port) => (port.link === "e1" && port.host === "c" ? { ...port, vlan: 11 } : port)),
  }));
  return {
    hosts: stagedIn(allowedStages({ hosts, changes }, phases, 1), family),
    whole: stagedIn(wholeStages({ hosts, changes }), family),
    segments,
  };
}

/** All ways of all hosts' flows to an address in one state, with whatever the caches hold. Stages count over the whole change. */
function waysTo(
  to: Ip,
  hosts: readonly StagedHost[],
  state: readonly number[],
  segments: readonly Segment[],
) {
  const fixed = hosts.map((host, at) => {
    const stage = (state[at] ?? 0) - (host.way?.left.length ?? 0);
    return narrow(host, stage, stage);
  });
  const world = buildWorld(fixed, segments);
  const ways = new Set<string>();
  for (const host of hosts.keys()) {
    const chooser = buildChooser();
    do {
      const walk = startWalk(world, chooser, false);
      const { verdict, path, back } = walkFlow(walk, { host, to, size: "full" });
      ways.add(`${host}: ${verdict} ${path} and ${back}, learning ${[...walk.learnt.keys()].sort()}`);
    } while (chooser.advance());
  }
  return [...ways].sort();
}

describe("joinStages with random commands for VLANs and bridges", () => {
  it.each([IPV4, IPV6])(
    "has a state for each real one that a $name flow cannot tell from it",
    async (family) => {
      const picks = fc.array(
        fc.noBias(fc.tuple(fc.nat(999), fc.nat(999), fc.nat(999), fc.nat(5), fc.constantFrom(1, 2, 3, 9))),
        {
          minLength: 12,
          maxLength: 12,
        },
      );
      let joinedRuns = 0;
      await fc.assert(
        fc.property(
          fc.tuple(commands, commands, commands),
          fc.nat(16),
          fc.nat(2),
          picks,
          (lines, cut, filter, all) => {
            const phase = secondPhase(lines, cut, family, filter);
            const { hosts, joinings } = joinStages(phase);
            if (joinings.size === 0) return;
            joinedRuns += 1;
            for (const pick of all) {
              const to = ip(inFamily(`10.${pick[3]}.0.${pick[4]}`, family));
              const state = phase.hosts.map(
                ({ way, stages }, at) => (way?.left.length ?? 0) + ((pick[at] ?? 0) % stages.length),
              );
              const standIn = hosts.map(({ id }, at) => {
                const [joining, stage = 0] = [joinings.get(id), state[at]];
                const numbers = joining && numberJoined(joining, to);
                return numbers?.joined.lastIndexOf(numbers.real[stage] ?? -1) ?? stage;
              });
              expect(waysTo(to, hosts, standIn, phase.segments)).toEqual(
                waysTo(to, phase.hosts, state, phase.segments),
              );
            }
          },
        ),
        { numRuns: runs(10), endOnFailure: true },
      );
      expect(joinedRuns).toBeGreaterThan(runs(10) / 4);
    },
  );
});
