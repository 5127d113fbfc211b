import { describe, expect, it } from "vitest";
import {
  hostId,
  linkName,
  makeUpMac,
  mapHosts,
  type Operation,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import { IPV6, mac } from "#model/ip/index.js";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { classifyHosts } from "../classes/classes.js";
import { foldFlows } from "../classes/fold.js";
import { buildSnapshotWorld, buildWorld, indexHosts } from "../walk/world.js";
import { evaluateFlow } from "./flow.js";
import { evaluateMatrix, evaluateOne } from "./matrix.js";

type Lines = Readonly<Record<string, readonly string[]>>;

/** Each link that a host's lines name is on the segment of that name. */
function fleet(lines: Lines, mtus: Readonly<Record<string, number>> = {}): Snapshot {
  const hosts = Object.entries(lines).map(([host, own]) => {
    const names = own.flatMap((line) => /dev (\w+)/.exec(line)?.[1] ?? []);
    return [host, { links: Object.fromEntries(names.map((on) => [on, { on, mtu: mtus[on] ?? 1500 }])) }];
  });
  return snapshotIn(withIpv6(buildSnapshot(Object.fromEntries(hosts)), lines), IPV6);
}

function explain(lines: Lines, to: string): string {
  const { verdict, path, back, hops, findings } = evaluateOne(fleet(lines), hostId("a"), ip(to));
  return [`${verdict}: ${path} / ${back}`, ...hops.map(({ why }) => why), ...findings].join("\n");
}

const FORWARDS = "sysctl conf.all.forwarding 1";
const ROUTED = {
  a: ["addr fd00:1::a/64 dev e1", "route default via fe80::1 dev e1"],
  r: [FORWARDS, ...[1, 2].flatMap((n) => [`addr fd00:${n}::1/64 dev e${n}`, `addr fe80::1/64 dev e${n}`])],
  b: ["addr fd00:2::b/64 dev e2", "route default via fe80::1 dev e2"],
};

describe("an IPv6 ping", () => {
  it("crosses a router that is fe80::1 on both segments", () => {
    expect(explain(ROUTED, "fd00:2::b")).toContain("delivered: r,b / r,a");
  });

  it.each([
    ["delivered", ["default from fd00:1::/64 via fe80::1"]],
    ["lost", ["default from fd00:9::/64 via fe80::1"]],
    ["delivered", ["default from fd00::/16 via fe80::9 metric 1", "default from fd00:1::/64 via fe80::1"]],
    ["delivered", ["default from fd00:9::/64 via fe80::9", "default via fe80::1"]],
    ["lost", ["fd00:2::/64 from fd00:9::/64 via fe80::9", "fd00:2::/64 via fe80::1"]],
  ])("is %s with the routes %j", (verdict, routes) => {
    const a = ["addr fd00:1::a/64 dev e1", ...routes.map((route) => `route ${route} dev e1`)];
    expect(explain({ ...ROUTED, a }, "fd00:2::b").split(":")[0]).toBe(verdict);
  });

  it("has the `src` of the next hop that it takes, if config files state that", () => {
    const a = [...ROUTED.a, "addr fd09::a/128 dev e1", "route default via fd00:1::1 src fd09::a"];
    expect(evaluateOne(fleet({ ...ROUTED, a }), hostId("a"), ip("fd00:2::b")).verdicts).toEqual([
      "delivered",
      "lost-reply",
    ]);
  });

  it("is not forwarded by a link's own setting", () => {
    const r = ["sysctl conf.e1.forwarding 1", ...ROUTED.r.slice(1)];
    expect(explain({ ...ROUTED, r }, "fd00:2::b")).toMatch(/^lost: r .*conf.all.forwarding` is 0/s);
  });

  it("is not forwarded from a link-local source", () => {
    expect(explain({ ...ROUTED, a: ROUTED.a.slice(1) }, "fd00:2::b")).toMatch(
      /^lost: r .*only valid on `e1`/s,
    );
  });

  it("gets no advertisement from a neighbour with a wrong permanent entry for the sender", () => {
    const wrong = {
      link: linkName("e1"),
      ip: ip("fd00:1::a"),
      mac: mac([2, 9, 9, 9, 9, 9]),
      state: "permanent",
      isProxy: false,
    };
    const pinned = mapHosts(fleet(ROUTED), (host) => ({ ...host, neighbours: [wrong] }));
    expect(evaluateOne(pinned, hostId("a"), ip("fd00:1::1")).verdict).toBe("lost");
  });

  it("does not reach the owner of an address that failed duplicate detection on the sender", () => {
    expect(explain({ ...ROUTED, a: [...ROUTED.a, "addr fd00:1::1/64 dev e1 failed"] }, "fd00:1::1")).toMatch(
      /^lost:/,
    );
  });

  it("is answered by a router for the first address of its subnet", () => {
    expect(explain(ROUTED, "fd00:1::")).toMatch(/^delivered: r .*`fd00:1::a` from `fd00:1::1`/s);
  });

  it("is as large as the IPv6 MTU of the link allows", () => {
    const lowered = fleet({ ...ROUTED, b: [...ROUTED.b, "sysctl conf.e2.mtu 1492"] });
    expect(evaluateOne(lowered, hostId("a"), ip("fd00:2::b"), "full")).toMatchObject({
      verdict: "delivered",
      bytes: 1492,
    });
    expect(evaluateOne(lowered, hostId("b"), ip("fd00:1::a"), 1500).verdict).toBe("lost");
  });

  it("is unknown if its gateway may be the generated address of a router that only files describe", () => {
    const known = fleet({
      ...ROUTED,
      a: ["addr fd00:1::a/64 dev e1", "route default via fe80::1:2:3:4 dev e1"],
    });
    const stated = mapHosts(known, (host) =>
      host.id === "r"
        ? { ...host, links: host.links.map((link, at) => ({ ...link, mac: makeUpMac(at) })) }
        : host,
    );
    expect([known, stated].map((each) => evaluateOne(each, hostId("a"), ip("fd00:2::b")).verdict)).toEqual([
      "lost",
      "unknown",
    ]);
  });

  it("teaches both ends the MTU between two routers, which never fragment", () => {
    const r = [...ROUTED.r, "route default via fd00:2::2 dev e2"];
    const s = [
      FORWARDS,
      "addr fd00:2::2/64 dev e2",
      "addr fd00:3::1/64 dev e3",
      "route default via fe80::1 dev e2",
    ];
    const b = ["addr fd00:3::b/64 dev e3", "route default via fd00:3::1 dev e3"];
    const world = buildSnapshotWorld(fleet({ a: ROUTED.a, r, s, b }, { e2: 1400 }));
    const key = { host: 0, to: ip("fd00:3::b"), size: "full", keptMtus: { from: 1500, to: 1500 } } as const;
    expect(evaluateFlow(world, key, true)).toMatchObject({
      verdict: "delivered",
      bytes: 1400,
      findings: [
        "`r` reports a path MTU of 1400 to `fd00:1::a`",
        "`s` reports a path MTU of 1400 to `fd00:3::b`",
      ],
    });
  });

  it.each(["dev e2", "dev e1 tentative"])("finds no neighbour whose address is `%s`", (where) => {
    const b = ["addr fd00:1::2/64 dev e1", `addr fd00:1::b/64 ${where}`];
    expect(explain({ a: ROUTED.a, b }, "fd00:1::b")).toContain("no neighbour advertisement for `fd00:1::b`");
  });

  it.each([
    ["the newest of equals", "fd00:1::c/64 dev e1", "fd00:1::c"],
    ["no deprecated address", "fd00:1::c/64 dev e1 deprecated", "fd00:1::a"],
    ["no temporary address by default", "fd00:1::c/64 dev e1 temporary", "fd00:1::a"],
    ["the longer match", "fd00:8::c/64 dev e1", "fd00:1::a"],
    ["the outgoing link before the longer match", "fd00:3::c/64 dev e3", "fd00:1::a"],
  ])("takes as its source %s", (_, added, source) => {
    expect(explain({ ...ROUTED, a: [...ROUTED.a, `addr ${added}`] }, "fd00:2::b")).toContain(
      `\`fd00:2::b\` from \`${source}\``,
    );
  });
});

describe("what `a` remembers of IPv6", () => {
  /** The verdicts after a change that ends with these operations on `a`. */
  function verdictsAfter(
    old: Lines,
    now: Lines,
    to: string,
    operations: readonly Operation[],
  ): readonly string[] {
    const { hosts, segments } = fleet(old);
    const staged = [...fleet({ ...old, ...now }).hosts.values()].map((host) => {
      const isAsker = host.id === "a";
      const left = isAsker ? operations.map(() => host) : [hosts.get(host.id) ?? host];
      return {
        id: host.id,
        stages: [host],
        way: { left, operations: isAsker ? operations : [], starts: [0, isAsker ? 0 : 1] },
      };
    });
    return evaluateFlow(buildWorld(staged, segments), { host: 0, to: ip(to) }, false).verdicts;
  }

  it("includes the last owner of an address, until a flush", () => {
    const [one, two] = [["addr fd00:1::b/64 dev e1"], ["addr fd00:1::c/64 dev e1"]];
    const change = [{ a: ROUTED.a, b: one, c: two }, { b: two, c: one }, "fd00:1::b"] as const;
    expect(verdictsAfter(...change, [])).toEqual(["delivered", "lost"]);
    expect(verdictsAfter(...change, [{ kind: "neighbour-flush", link: null }])).toEqual(["delivered"]);
  });

  it("includes a redirect to a link-local router, until a flush", () => {
    const on = (n: number): readonly string[] => [`addr fe80::${n}/64 dev e1`, `addr fd00:1::${n}/64 dev e1`];
    const r = (n: number): readonly string[] => [FORWARDS, ...on(1), `route default via fe80::${n} dev e1`];
    // Redirects come from the oldest link-local address, and count only if that is the gateway.
    const a = ["addr fd00:1::a/64 dev e1", "route default via fe80::ff:fe00:101 dev e1"];
    const far = "addr fd00:9::9/128 dev e1";
    const change = [
      { a, r: r(2), b: [...on(2), far], c: [...on(3), far] },
      { r: r(3), b: on(2) },
      "fd00:9::9",
    ] as const;
    expect(verdictsAfter(...change, [])).toEqual(["delivered", "lost"]);
    expect(verdictsAfter(...change, [{ kind: "route-cache-flush" }])).toEqual(["delivered"]);
  });
});

describe("classes of IPv6 hosts", () => {
  function fold(lines: Lines): { readonly names: readonly string[]; readonly flows: number } {
    const { hosts, segments } = fleet(lines);
    const staged = [...hosts.values()].map((host) => ({ id: host.id, stages: [host] }));
    const classes = classifyHosts(staged, segments);
    const { kinds } = foldFlows({ world: indexHosts(staged), classes, demandOf: () => true });
    return { names: classes.names, flows: kinds.reduce((sum, { count }) => sum + count, 0) };
  }
  const node = (n: number, flag = ""): readonly string[] => [
    `addr fd00:1::${n}/64 dev e1${flag}`,
    `addr fd00:2::${n}/64 dev e1`,
    `addr fd00:2::${n}:9/64 dev e1 temporary`,
    `addr fd42:0:0:${n}::1/64 dev e2`,
  ];

  it("ignore own addresses but not their flags, and have no flows to link-local or temporary ones", () => {
    const lines = { a: node(1), b: node(2), c: node(3), d: node(4, " deprecated") };
    expect(fold(lines)).toEqual({ names: ["c0", "c0", "c0", "c1"], flows: 48 });
    expect(evaluateMatrix(fleet(lines))).toHaveLength(48);
  });

  it("keep apart the hosts for which a third one chooses different sources", () => {
    const on = (n: number): readonly string[] => [`addr fd00::${n}/64 dev e1`];
    const a = ["addr fd00::10/128 dev e1", "addr fd00::20/128 dev e1", "route fd00::/64 dev e1"];
    expect(fold({ a, b: on(11), c: on(12), d: on(21) }).names).toEqual(["c0", "c1", "c1", "c2"]);
  });

  it("keep apart the hosts whose own networks a third one routes differently", () => {
    const a = ["route fd42::/62 dev e1"];
    expect(fold({ a, b: node(1), c: node(2), d: node(4) }).names).toEqual(["c0", "c1", "c1", "c2"]);
  });
});
