import { describe, expect, it } from "vitest";
import { linkName, mapHosts } from "#model/index.js";
import { at, buildSnapshot, ip } from "../../../test/builders/fleet-builder.js";
import { configure, k3s, lines, runRule } from "../../../test/builders/rule-case.js";
import { runBy } from "../../../test/run/run-parts.js";
import { nodeIpAmbiguous } from "./node-ip-ambiguous.js";

const TWO = {
  a: { links: { eth0: { addresses: ["10.10.0.2/16"] }, eth1: { addresses: ["10.20.0.2/16"] } } },
};
const ONE = {
  a: { links: { eth0: { addresses: ["10.10.0.2/16"] }, cni0: { addresses: ["10.42.0.1/24"] } } },
};

describe("node-ip-ambiguous", () => {
  it("warns of several addresses if none is specified", () => {
    const configurations = configure({ a: { k3s: k3s() } });
    const findings = runRule(nodeIpAmbiguous, { snapshot: TWO, configurations });
    expect(lines(findings)).toEqual(["warning a: `a` has 2 addresses, but `--node-ip` is not set."]);
    expect(findings[0]?.source).toEqual(at("k3s.nix", 5));
    expect(findings[0]?.evidence).toEqual(["`10.10.0.2/16` on `eth0`", "`10.20.0.2/16` on `eth1`"]);
  });

  it.each([
    ["k3s", "k3s"],
    ["rke2-server", "RKE2"],
  ])("names the program of the unit %s", (unit, program) => {
    const snapshot = mapHosts(buildSnapshot(TWO), (host) => ({ ...host, ...runBy(unit) }));
    const [found] = runRule(nodeIpAmbiguous, { snapshot, configurations: configure({ a: { k3s: k3s() } }) });
    expect(found?.wayOut).toContain(`to the ${program} flags`);
  });

  it("accepts a single address besides those on the cluster's links, and a specified one", () => {
    expect(
      runRule(nodeIpAmbiguous, { snapshot: ONE, configurations: configure({ a: { k3s: k3s() } }) }),
    ).toEqual([]);
    const configurations = configure({ a: { k3s: k3s({ nodeIp: ip("10.20.0.2") }) } });
    expect(runRule(nodeIpAmbiguous, { snapshot: TWO, configurations })).toEqual([]);
  });

  it("counts a link whose address is leased, but not one that gets IPv6 alone", () => {
    const dynamic = (protocol: string) => [{ link: linkName("eth1"), protocol, source: at("a.yaml", 1) }];
    const found = (protocol: string) =>
      runRule(nodeIpAmbiguous, {
        snapshot: ONE,
        configurations: configure({ a: { k3s: k3s(), dynamicLinks: dynamic(protocol) } }),
      });
    expect(found("dhcp")[0]?.evidence).toEqual([
      "`10.10.0.2/16` on `eth0`",
      "a dynamic address (`dhcp`) on `eth1`",
    ]);
    expect(found("dhcpv6")).toEqual([]);
  });

  it("leaves a link specified for flannel to its own rule, since its address is the node's", () => {
    const configurations = configure({ a: { k3s: k3s({ flannelLink: linkName("eth0") }) } });
    expect(runRule(nodeIpAmbiguous, { snapshot: TWO, configurations })).toEqual([]);
  });

  it("is an error if the named address is not the host's", () => {
    const configurations = configure({ a: { k3s: k3s({ nodeIp: ip("10.10.0.9") }) } });
    expect(lines(runRule(nodeIpAmbiguous, { snapshot: ONE, configurations }))).toEqual([
      "error a: k3s on `a` uses `--node-ip=10.10.0.9`, but the host does not have that address.",
    ]);
  });
});
