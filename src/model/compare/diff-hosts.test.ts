import { describe, expect, it } from "vitest";
import { buildHost, type HostSketch } from "../../../test/builders/fleet-builder.js";
import type { Host } from "../host.js";
import { describeHostDifference } from "./describe-difference.js";
import { areHostsSame, diffHosts } from "./diff-hosts.js";
import type { Ignored } from "./host-difference.js";

const LINKS = { e0: { addresses: ["10.0.0.2/24"] } };
const host = (sketch: HostSketch = {}): Host => buildHost("a", { links: LINKS, ...sketch });
const lines = (before: Host, after: Host, ignored?: Ignored): readonly string[] =>
  diffHosts(before, after, ignored).map(describeHostDifference);

describe("The comparison of two hosts", () => {
  it("ignores where a fact was written", () => {
    const routes = ["default via 10.0.0.1"];
    expect(areHostsSame(host({ routes }), host({ routes, file: "interfaces" }))).toBe(true);
  });

  it("names the fields of an item that both have", () => {
    const changed = host({ links: { e0: { ...LINKS.e0, mtu: 9000 } } });
    expect(diffHosts(host(), changed)).toMatchObject([{ kind: "link", fields: ["mtu"] }]);
    expect(lines(host(), changed)).toEqual(["interface e0 has mtu 1500 instead of 9000"]);
    expect(lines(host(), changed, { fields: { link: ["mtu"] } })).toEqual([]);
  });

  it("counts an unknown field, on either side", () => {
    const plain = host();
    const more = {
      ...plain,
      links: plain.links.map((link) => ({ ...link, future: { protocol: "802.1ad" } })),
    };
    const other = {
      ...plain,
      links: plain.links.map((link) => ({ ...link, future: { protocol: "802.1Q" } })),
    };
    expect([areHostsSame(plain, more), areHostsSame(more, plain), areHostsSame(more, other)]).toEqual([
      false,
      false,
      false,
    ]);
  });

  it("lists additions before removals", () => {
    const [one, other] = [
      host({ routes: ["default via 10.0.0.1"] }),
      host({ routes: ["default via 10.0.0.9"] }),
    ];
    expect(lines(one, other)).toEqual([
      "missing route default via 10.0.0.9 dev e0",
      "extra route default via 10.0.0.1 dev e0",
    ]);
  });

  it("tells two routes apart that differ only in their source", () => {
    const routes = ["10.8.0.0/16 via 10.0.0.1", "10.8.0.0/16 via 10.0.0.1 src 10.0.0.2"];
    expect(lines(host({ routes }), host({ routes: routes.slice(1) }))).toEqual([
      "extra route 10.8.0.0/16 via 10.0.0.1 dev e0",
    ]);
  });

  it("sees which of two routes in one slot is first, even if the order of lists is ignored", () => {
    const routes = ["default via 10.0.0.1", "default via 10.0.0.9"];
    expect(lines(host({ routes }), host({ routes: routes.toReversed() }), { kinds: ["order"] })).toEqual([
      "out of order route default via 10.0.0.1 dev e0",
    ]);
  });

  it("sees another order of addresses", () => {
    const addresses = ["10.0.0.2/32", "10.1.0.2/32"];
    const [one, other] = [
      host({ links: { e0: { addresses } } }),
      host({ links: { e0: { addresses: addresses.toReversed() } } }),
    ];
    expect(diffHosts(one, other, { kinds: ["route"] })).toEqual([{ kind: "order", of: "address" }]);
  });

  it("treats the VLANs of a port as a set", () => {
    const port = (tagged: readonly number[]): Host =>
      host({ links: { e0: { bridgeVlans: { pvid: 1, untagged: [1], tagged } } } });
    expect([areHostsSame(port([2, 3]), port([3, 2])), areHostsSame(port([2, 3]), port([2]))]).toEqual([
      true,
      false,
    ]);
  });

  it("leaves out learnt neighbours on request, and never those that were set", () => {
    const entry = (state: string): Host =>
      host({ neighbours: [`10.0.0.1 lladdr 02:00:00:00:00:09 dev e0 nud ${state}`] });
    expect(areHostsSame(host(), entry("stale"))).toBe(false);
    expect(areHostsSame(host(), entry("stale"), { learnt: true })).toBe(true);
    expect(areHostsSame(host(), entry("permanent"), { learnt: true })).toBe(false);
  });

  it.each([
    ["224.0.0.22 lladdr 01:00:5e:00:00:16", true],
    ["10.0.0.255 lladdr ff:ff:ff:ff:ff:ff", true],
    ["10.0.0.1 lladdr 02:00:00:00:00:09", false],
  ])("counts the `noarp` entry %s as learnt: %s", (entry, isLearnt) => {
    const holder = host({ neighbours: [`${entry} dev e0 nud noarp`] });
    expect(areHostsSame(host(), holder, { learnt: true })).toBe(isLearnt);
  });

  it("compares sysctls by their effective value", () => {
    expect(areHostsSame(host(), host({ sysctls: { "conf.e0.send_redirects": 1 } }))).toBe(true);
    expect(diffHosts(host(), host({ sysctls: { "conf.e0.rp_filter": 2 } }))).toEqual([
      { kind: "sysctl", key: "conf.e0.rp_filter", before: 0, after: 2 },
    ]);
  });
});
