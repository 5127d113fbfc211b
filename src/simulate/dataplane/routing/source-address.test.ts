import { describe, expect, it } from "vitest";
import { linkName, type Scope } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { buildHost, type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { type CompiledHost, type CompiledLink, compileHost } from "./compiled-host.js";
import { isDirect, isOnlink, nextHopGateway, nextHopOf, selectAddress, sourceFor } from "./source-address.js";

function compiled(sketch: HostSketch): CompiledHost {
  return compileHost(buildHost("a", sketch));
}

function linkOf(host: CompiledHost, name: string): CompiledLink {
  const link = host.linkByName.get(linkName(name));
  if (link === undefined) throw new RangeError(`expected link ${name}`);
  return link;
}

function selected(links: HostSketch["links"], target: string | null, scope: Scope = "global"): string {
  const host = compiled({ links: links ?? {} });
  return formatIp(selectAddress(host, linkOf(host, "e0"), target === null ? null : ip(target), scope));
}

describe("selectAddress", () => {
  const two = { e0: { addresses: ["10.1.0.1/24", "10.2.0.1/24"] } };

  it("takes the first address whose prefix contains the gateway", () => {
    expect(selected(two, "10.2.0.9")).toBe("10.2.0.1");
  });

  it("takes the first address if no prefix contains it, or there is no gateway", () => {
    expect(selected(two, "10.9.0.9")).toBe("10.1.0.1");
    expect(selected(two, null)).toBe("10.1.0.1");
  });

  it("skips secondary addresses", () => {
    expect(selected({ e0: { addresses: ["10.1.0.1/24", "10.1.0.2/24"] } }, "10.1.0.9")).toBe("10.1.0.1");
  });

  it("skips addresses with a narrower scope than requested", () => {
    expect(selected({ e0: { addresses: ["10.1.0.1/24 scope host", "10.2.0.1/24"] } }, null)).toBe("10.2.0.1");
  });

  it("takes a global address of another link if its own has none", () => {
    expect(selected({ e0: {}, e1: { addresses: ["10.3.0.1/24"] } }, "10.9.0.9")).toBe("10.3.0.1");
    expect(selected({ e0: {} }, "10.9.0.9")).toBe("0.0.0.0");
  });
});

describe("sourceFor", () => {
  it("takes the route's src before any choice", () => {
    const host = compiled({
      links: { e0: { addresses: ["10.1.0.1/24", "10.2.0.1/24"] } },
      routes: ["default via 10.1.0.9 src 10.2.0.1"],
    });
    const route = host.host.routes.at(-1);
    expect(route === undefined ? null : sourceFor(host, route, linkOf(host, "e0"))).toBe(ip("10.2.0.1"));
  });
});

describe("a gateway that is the link's own address", () => {
  const host = compiled({
    links: { e0: { addresses: ["10.1.0.1/24"] }, e1: { addresses: ["10.2.0.1/24"] } },
    routes: ["10.8.0.0/16 via 10.1.0.1 dev e0", "10.9.0.0/16 via 10.2.0.1 dev e0 onlink"],
  });
  const [own, foreign] = host.host.routes.slice(-2);

  it("makes a device route, so the destination itself is resolved", () => {
    if (own === undefined) throw new RangeError("expected a route");
    expect([isDirect(host, own), nextHopOf(host, own, ip("10.8.0.9")), nextHopGateway(host, own)]).toEqual([
      true,
      ip("10.8.0.9"),
      null,
    ]);
  });

  it("does not if it is an address of another link", () => {
    if (foreign === undefined) throw new RangeError("expected a route");
    expect([isDirect(host, foreign), nextHopOf(host, foreign, ip("10.9.0.9"))]).toEqual([
      false,
      ip("10.2.0.1"),
    ]);
  });
});

describe("isOnlink", () => {
  it("requires one prefix that contains both", () => {
    const link = linkOf(compiled({ links: { e0: { addresses: ["10.1.0.1/24", "10.2.0.1/24"] } } }), "e0");
    const both = (a: string, b: string): boolean => isOnlink(link, ip(a), ip(b) as Ip | null);
    expect([both("10.1.0.5", "10.1.0.6"), both("10.1.0.5", "10.2.0.6")]).toEqual([true, false]);
  });
});
