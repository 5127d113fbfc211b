import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { bootHost, emptyConfiguration, type Host, linkName, type Snapshot } from "#model/index.js";
import { buildSnapshotWorld, evaluateFlow } from "#simulate/dataplane/index.js";
import { at, buildSnapshot, type HostSketch, ip } from "../../../test/builders/fleet-builder.js";
import { buildWires, placeLeases } from "./leases.js";

/** Segment 0 and 1 have the networks 10.0.0.0/24 and 10.0.1.0/24; 2 is no segment. */
const anyLink = fc.record({
  segment: fc.constantFrom(0, 1, 2),
  how: fc.constantFrom("static", "static", "leased", "both"),
  metric: fc.constantFrom(0, 100),
  router: fc.integer({ min: 1, max: 4 }),
  route: fc.constantFrom(null, "default", "default", "10.0.0.0/16", "10.0.1.2/32"),
  routeMetric: fc.constantFrom(0, 50, 200),
});
const anyHost = fc.record({
  links: fc.tuple(anyLink, anyLink),
  forwards: fc.boolean(),
  rpFilter: fc.constantFrom(0, 1, 2),
});
type Drawn = typeof anyHost extends fc.Arbitrary<infer T> ? T : never;

/** The first host has an address on both segments, so that their networks are known. */
const ANCHOR: HostSketch = {
  links: { e0: { on: "s0", addresses: ["10.0.0.4/24"] }, e1: { on: "s1", addresses: ["10.0.1.4/24"] } },
  sysctls: { ip_forward: 1 },
};

function sketch({ links, forwards, rpFilter }: Drawn, index: number, isFilled: boolean): HostSketch {
  const made = links.map(({ segment, how, metric, router, route, routeMetric }, place) => {
    const net = segment === 2 ? `10.${index + 1}.${place}` : `10.0.${segment}`;
    const isLeased = isFilled && how !== "static";
    const addresses = [
      ...(how === "leased" ? [] : [`${net}.${index + 1 + place * 10}/24`]),
      ...(isLeased ? [`${net}.${100 + index + place * 10}/24`] : []),
    ];
    const routes = [
      ...(how === "leased" || route === null
        ? []
        : [`${route} via ${net}.${router} dev e${place} metric ${routeMetric}`]),
      ...(isLeased ? [`default via ${net}.${5 - router} dev e${place} metric ${metric}`] : []),
    ];
    return {
      name: `e${place}`,
      link: { addresses, ...(segment === 2 ? {} : { on: `s${segment}` }) },
      routes,
    };
  });
  return {
    links: Object.fromEntries(made.map(({ name, link }) => [name, link])),
    routes: made.flatMap(({ routes }) => routes),
    sysctls: { ip_forward: Number(forwards), "conf.all.rp_filter": rpFilter },
  };
}

function build(drawn: readonly Drawn[], isFilled: boolean): Snapshot {
  const hosts = drawn.map((host, index) => [`h${index}`, sketch(host, index, isFilled)]);
  return buildSnapshot({ ...Object.fromEntries(hosts), anchor: ANCHOR });
}

function withLeases(host: Host, drawn: Drawn | undefined): Host {
  const dynamicLinks = (drawn?.links ?? []).flatMap(({ how, metric }, place) =>
    how === "static" ? [] : { link: linkName(`e${place}`), protocol: "dhcp", metric, source: at("f", 1) },
  );
  const configuration = { ...emptyConfiguration(), dynamicLinks };
  const { unmodelled } = bootHost({ id: host.id, configuration, hardware: [], sysctls: new Map() }).host;
  return { ...host, unmodelled };
}

function buildOpen(drawn: readonly Drawn[]): Snapshot {
  const bare = build(drawn, false);
  const wires = buildWires(bare);
  const hosts = [...bare.hosts.values()].map((host, index) =>
    placeLeases(withLeases(host, drawn[index]), wires),
  );
  return { ...bare, hosts: new Map(hosts.map((host) => [host.id, host])) };
}

describe("A verdict in a network with leases", () => {
  it("is unknown, or that of the network with real leases", async () => {
    const seen = { delivered: 0, lost: 0 };
    const agrees = (drawn: readonly Drawn[]): void => {
      const open = buildOpen(drawn);
      const [doubtful, real] = [buildSnapshotWorld(open), buildSnapshotWorld(build(drawn, true))];
      const stated = [...open.hosts.values()].flatMap(({ addresses }) => addresses.map((each) => each.ip));
      for (const to of new Set([...stated, ip("10.0.0.77"), ip("192.0.2.1")])) {
        for (const host of doubtful.hosts.keys()) {
          const { verdicts, from, to: address } = evaluateFlow(doubtful, { host, to }, false);
          if (verdicts.includes("unknown")) continue;
          seen[verdicts.includes("delivered") ? "delivered" : "lost"] += 1;
          const truth = evaluateFlow(real, { host, to }, false).verdicts;
          expect(verdicts, `${from} to ${address}`).toEqual(expect.arrayContaining([...truth]));
        }
      }
    };
    await fc.assert(fc.property(fc.tuple(anyHost, anyHost, anyHost), agrees), {
      seed: 17,
      numRuns: 60,
    });
    expect(Math.min(seen.delivered, seen.lost)).toBeGreaterThan(200);
  });
});
