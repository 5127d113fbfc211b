import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { buildHost, type HostSketch, ip } from "../../../../test/builders/fleet-builder.js";
import { answerArp, arpSender } from "./arp-answer.js";
import { type CompiledHost, type CompiledLink, compileHost } from "./compiled-host.js";

const LINKS = { e0: { addresses: ["10.0.0.1/24"] }, e1: { addresses: ["10.1.0.1/24"] } };

function compiled(sketch: HostSketch): { readonly host: CompiledHost; readonly link: CompiledLink } {
  const host = compileHost(buildHost("a", { links: LINKS, ...sketch }));
  const link = host.linkByName.get(linkName("e0"));
  if (link === undefined) throw new RangeError("expected link e0");
  return { host, link };
}

function answer(sketch: HostSketch, sender: string, target: string): string {
  const { host, link } = compiled(sketch);
  return answerArp(host, { link, sender: ip(sender), target: ip(target) });
}

describe("answerArp", () => {
  it("answers any sender for a local address on any link", () => {
    expect(answer({}, "10.0.0.5", "10.0.0.1")).toBe("own");
    expect(answer({}, "172.16.0.5", "10.1.0.1")).toBe("own");
  });

  it("validates the source first: what rp_filter would drop is not answered", () => {
    expect(answer({ sysctls: { "conf.all.rp_filter": 1 } }, "172.16.0.5", "10.0.0.1")).toBe("silent");
    expect(answer({}, "10.1.0.1", "10.0.0.1")).toBe("silent");
  });

  it.each([
    [0, "10.0.0.5", "10.1.0.1", "own"],
    [1, "10.0.0.5", "10.1.0.1", "withheld"],
    [1, "172.16.0.5", "10.0.0.1", "own"],
    [2, "172.16.0.5", "10.0.0.1", "withheld"],
    [2, "10.0.0.5", "10.0.0.1", "own"],
    [8, "10.0.0.5", "10.0.0.1", "withheld"],
  ])("with arp_ignore %s, asked by %s for %s, is %s", (mode, sender, target, expected) => {
    expect(answer({ sysctls: { "conf.e0.arp_ignore": mode } }, sender, target)).toBe(expected);
  });

  it("with arp_ignore 3 does not answer for addresses of scope host", () => {
    const links = { e0: { addresses: ["10.0.0.1/24", "10.3.0.1/24 scope host"] } };
    const sysctls = { "conf.all.arp_ignore": 3 };
    expect(answer({ links, sysctls }, "10.0.0.5", "10.3.0.1")).toBe("withheld");
    expect(answer({ links, sysctls }, "10.0.0.5", "10.0.0.1")).toBe("own");
  });

  it("with arp_filter answers only if the return path uses this link", () => {
    const sysctls = { "conf.all.arp_filter": 1 };
    expect(answer({ sysctls }, "10.1.0.5", "10.0.0.1")).toBe("withheld");
    expect(answer({ sysctls }, "10.0.0.5", "10.1.0.1")).toBe("own");
  });

  it("answers as a proxy if proxy_arp is on and the target is behind another link", () => {
    const on = { ip_forward: 1, "conf.e0.proxy_arp": 1 };
    expect(answer({ sysctls: on }, "10.0.0.5", "10.1.0.9")).toBe("proxy");
    expect(answer({ sysctls: { ip_forward: 1, "conf.all.proxy_arp": 1 } }, "10.0.0.5", "10.1.0.9")).toBe(
      "proxy",
    );
    expect(answer({ sysctls: { "conf.e0.proxy_arp": 1 } }, "10.0.0.5", "10.1.0.9")).toBe("silent");
    expect(answer({ sysctls: on }, "10.0.0.5", "10.0.0.9")).toBe("silent");
  });

  it("answers as a proxy for a neighbour entry of kind proxy", () => {
    const sketch = { sysctls: { ip_forward: 1 }, neighbours: ["proxy 10.1.0.9 dev e0"] };
    expect(answer(sketch, "10.0.0.5", "10.1.0.9")).toBe("proxy");
    expect(answer(sketch, "10.0.0.5", "10.1.0.8")).toBe("silent");
  });

  it.each<[string, HostSketch, string]>([
    ["proxy_arp", { sysctls: { ip_forward: 1, "conf.e0.proxy_arp": 1 } }, "unknown"],
    ["proxy_arp_pvlan", { sysctls: { ip_forward: 1, "conf.e0.proxy_arp_pvlan": 1 } }, "unknown"],
    ["an entry of kind proxy", { neighbours: ["proxy 10.9.0.1 dev e0"] }, "unknown"],
    ["no proxy", {}, "silent"],
  ])("with %s, if a hash chooses the link to the target", (_, sketch, expected) => {
    const { host, link } = compiled({
      sysctls: { ip_forward: 1 },
      routes: ["10.9.0.0/16 via 10.0.0.7"],
      ...sketch,
    });
    const nextHops = [
      { gateway: ip("10.0.0.7"), link: linkName("e0"), isOnlink: false },
      { gateway: ip("10.1.0.7"), link: linkName("e1"), isOnlink: false },
    ];
    const routes = host.host.routes.map((route) => (route.gateway === null ? route : { ...route, nextHops }));
    const request = { link, sender: ip("10.0.0.5"), target: ip("10.9.0.1") };
    expect(answerArp(compileHost({ ...host.host, routes }), request)).toBe(expected);
  });

  it("does not proxy between links of the same medium", () => {
    const sysctls = { ip_forward: 1, "conf.e0.proxy_arp": 1, "conf.e0.medium_id": 7, "conf.e1.medium_id": 7 };
    expect(answer({ sysctls }, "10.0.0.5", "10.1.0.9")).toBe("silent");
    expect(answer({ sysctls: { ...sysctls, "conf.e1.medium_id": 8 } }, "10.0.0.5", "10.1.0.9")).toBe("proxy");
  });

  it("answers a probe from 0.0.0.0 only for a local address", () => {
    expect(answer({}, "0.0.0.0", "10.0.0.1")).toBe("own");
    expect(answer({}, "0.0.0.0", "10.0.0.9")).toBe("silent");
  });

  it("does not answer for loopback and multicast addresses", () => {
    expect([answer({}, "10.0.0.5", "127.0.0.1"), answer({}, "10.0.0.5", "224.0.0.1")]).toEqual([
      "silent",
      "silent",
    ]);
  });
});

describe("arpSender", () => {
  const sender = (mode: number, packetSource: string, target = "10.0.0.9"): string => {
    const { host, link } = compiled({ sysctls: { "conf.e0.arp_announce": mode } });
    return formatIp(arpSender(host, link, ip(target), ip(packetSource)));
  };

  it("with arp_announce 0 is the packet's own source, on whatever link that is", () => {
    expect(sender(0, "10.1.0.1")).toBe("10.1.0.1");
  });

  it("is chosen for the target if the packet is forwarded", () => {
    expect(sender(0, "172.16.0.5")).toBe("10.0.0.1");
  });

  it("with arp_announce 1 is the packet's source only if a prefix of the link has both", () => {
    expect([sender(1, "10.0.0.1"), sender(1, "10.1.0.1")]).toEqual(["10.0.0.1", "10.0.0.1"]);
  });

  it("with arp_announce 2 is always chosen for the target", () => {
    expect(sender(2, "10.1.0.1")).toBe("10.0.0.1");
  });
});
