import { describe, expect, it } from "vitest";
import { DEFAULT_RULES, hostId, linkName, type Overlay, type Rule } from "#model/index.js";
import { ipv4 } from "#model/ip/index.js";
import { buildHost, type HostSketch, ip, net } from "../../../../test/builders/fleet-builder.js";
import { compileHost } from "./compiled-host.js";
import { describeRoute } from "./describe-route.js";
import { isBroadcastAddress, isLocalAddress, lookupRoute } from "./route-lookup.js";

const LINKS = { e0: { addresses: ["10.0.0.1/24"] }, e1: { addresses: ["10.1.0.1/24"] } };

function found(sketch: HostSketch, destination: string, source = "0.0.0.0"): string {
  const host = compileHost(buildHost("a", { links: LINKS, ...sketch }));
  const result = lookupRoute(host, {
    source: ip(source),
    destination: ip(destination),
    incoming: null,
    outgoing: null,
  });
  switch (result.kind) {
    case "found":
      return describeRoute(result.route);
    case "refused":
      return result.type;
    case "none":
      return "none";
    case "unknown":
      return result.why;
  }
}

function rule(priority: number, table: number, more: Partial<Rule> = {}): Rule {
  const action = { kind: "lookup", table, suppressPrefixLength: null } as const;
  return {
    priority,
    isInverted: false,
    from: null,
    to: null,
    incoming: null,
    outgoing: null,
    mark: null,
    action,
    ...more,
  };
}

describe("An unmodelled feature", () => {
  const ofVrf = { kind: "unmodelled", text: '{"priority":1000,"l3mdev":null}', isOfVrf: true } as const;

  it("affects only packets that take a route with several next hops", () => {
    const plain = buildHost("a", {
      links: LINKS,
      routes: ["10.9.0.0/16 via 10.0.0.7", "10.8.0.0/16 via 10.0.0.7"],
    });
    const hops = [7, 8].map((last) => ({
      gateway: ip(`10.0.0.${last}`),
      link: linkName("e0"),
      isOnlink: false,
    }));
    const routes = plain.routes.map((route) =>
      route.destination.address === ip("10.9.0.0") ? { ...route, nextHops: hops } : route,
    );
    const host = compileHost({ ...plain, routes });
    const kindOf = (destination: string): string =>
      lookupRoute(host, {
        source: ip("0.0.0.0"),
        destination: ip(destination),
        incoming: null,
        outgoing: null,
      }).kind;
    expect([kindOf("10.9.0.1"), kindOf("10.8.0.1")]).toEqual(["unknown", "found"]);
  });

  it("affects packets on a VRF's links if a rule matches on VRFs", () => {
    const host = compileHost(
      buildHost("a", {
        links: {
          ...LINKS,
          blue: { type: { kind: "other", name: "vrf" } },
          e2: { addresses: ["10.2.0.1/24"], master: "blue" },
        },
        rules: [...DEFAULT_RULES, rule(1000, 254, { action: ofVrf })],
      }),
    );
    const from = (link: string): string => {
      const incoming = host.linkByName.get(linkName(link)) ?? null;
      return lookupRoute(host, {
        source: ip("10.9.9.9"),
        destination: ip("10.1.0.7"),
        incoming,
        outgoing: null,
      }).kind;
    };
    expect([from("e0"), from("e2")]).toEqual(["found", "unknown"]);
  });
});

describe("lookupRoute", () => {
  it("takes the longest prefix before the lowest metric", () => {
    const routes = ["10.9.0.0/16 via 10.0.0.7 metric 1", "10.9.9.0/24 via 10.0.0.8 metric 900"];
    expect(found({ routes }, "10.9.9.9")).toBe("10.9.9.0/24 via 10.0.0.8 dev e0 metric 900");
  });

  it("takes the lowest metric of one prefix, and the first inserted of one metric", () => {
    const routes = [
      "10.9.0.0/16 via 10.0.0.7 metric 3",
      "10.9.0.0/16 via 10.0.0.8 metric 2",
      "10.9.0.0/16 via 10.0.0.9 metric 2",
    ];
    expect(found({ routes }, "10.9.0.1")).toBe("10.9.0.0/16 via 10.0.0.8 dev e0 metric 2");
  });

  it("consults table local before main", () => {
    expect(found({}, "10.0.0.1")).toBe("local 10.0.0.1/32 dev e0 table local");
  });

  it.each(["blackhole", "unreachable", "prohibit"])(
    "stops at a route of type %s, even if a shorter prefix matches",
    (type) => {
      expect(found({ routes: ["default via 10.0.0.7", `${type} 10.9.0.0/16`] }, "10.9.0.1")).toBe(type);
    },
  );

  it("goes on with the next rule after a throw route", () => {
    const routes = ["throw 10.9.0.0/16 table 100", "default via 10.0.0.7"];
    expect(found({ routes, rules: [...DEFAULT_RULES, rule(10, 100)] }, "10.9.0.1")).toBe(
      "0.0.0.0/0 via 10.0.0.7 dev e0",
    );
  });

  it("evaluates rules in priority order and skips those that do not match", () => {
    const routes = ["default via 10.0.0.7", "default via 10.1.0.7 table 100"];
    const rules = [...DEFAULT_RULES, rule(10, 100, { from: net("10.1.0.0/24") })];
    expect(found({ routes, rules }, "9.9.9.9", "10.1.0.1")).toBe("0.0.0.0/0 via 10.1.0.7 dev e1 table 100");
    expect(found({ routes, rules }, "9.9.9.9", "10.0.0.1")).toBe("0.0.0.0/0 via 10.0.0.7 dev e0");
  });

  it("matches an inverted rule if its selector does not", () => {
    const rules = [
      ...DEFAULT_RULES,
      rule(10, 0, { to: net("10.0.0.0/8"), isInverted: true, action: { kind: "prohibit" } }),
    ];
    expect(found({ rules }, "9.9.9.9")).toBe("prohibit");
    expect(found({ rules }, "10.1.0.9")).toBe("10.1.0.0/24 dev e1");
  });

  it("leaves out what suppress_prefixlength suppresses", () => {
    const routes = ["default via 10.0.0.7", "default via 10.1.0.7 table 100"];
    const action = { kind: "lookup", table: 254, suppressPrefixLength: 0 } as const;
    const rules = [...DEFAULT_RULES, rule(10, 254, { action }), rule(20, 100)];
    expect(found({ routes, rules }, "9.9.9.9")).toBe("0.0.0.0/0 via 10.1.0.7 dev e1 table 100");
    expect(found({ routes, rules }, "10.0.0.9")).toBe("10.0.0.0/24 dev e0");
  });

  it("is unknown if a rule that matches is not modelled", () => {
    const rules = [...DEFAULT_RULES, rule(10, 0, { action: { kind: "unmodelled", text: "ipproto tcp" } })];
    expect(found({ rules }, "9.9.9.9")).toBe("rule 10 is not modelled: `ipproto tcp`");
  });

  it("finds nothing without a route", () => {
    expect(found({}, "9.9.9.9")).toBe("none");
  });
});

describe("The route to the pods of a peer", () => {
  const peer = { host: hostId("b"), subnet: net("10.42.2.0/24"), mac: null, address: ip("10.0.0.2") };
  const overlay: Overlay = {
    table: { backend: "host-gw", nodes: [peer] },
    link: linkName("e0"),
    apart: [],
    source: null,
  };

  it.each([
    ["goes before a shorter prefix", "10.42.0.0/16 via 10.1.0.7", "10.0.0.2"],
    ["goes before its own prefix with a higher metric", "10.42.2.0/24 via 10.1.0.7 metric 5", "10.0.0.2"],
    ["yields to a longer prefix", "10.42.2.0/25 via 10.1.0.7", "10.1.0.7"],
    ["yields to a longer prefix with a higher metric", "10.42.2.0/25 via 10.1.0.7 metric 5", "10.1.0.7"],
  ])("%s", (_, route, gateway) => {
    const host = compileHost({ ...buildHost("a", { links: LINKS, routes: [route] }), overlay });
    const key = { source: ipv4(0), destination: ip("10.42.2.9"), incoming: null, outgoing: null };
    expect(lookupRoute(host, key)).toMatchObject({ kind: "found", route: { gateway: ip(gateway) } });
  });
});

describe("isLocalAddress and isBroadcastAddress", () => {
  it("use only table local", () => {
    const host = compileHost(buildHost("a", { links: LINKS }));
    expect(
      [ip("10.0.0.1"), ip("127.9.9.9"), ip("10.0.0.2")].map((address) => isLocalAddress(host, address)),
    ).toEqual([true, true, false]);
    expect(
      [ip("10.0.0.255"), ip("10.0.0.0"), ipv4(0)].map((address) => isBroadcastAddress(host, address)),
    ).toEqual([true, false, false]);
  });
});
