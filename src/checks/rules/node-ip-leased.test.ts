import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { at, ip } from "../../../test/builders/fleet-builder.js";
import { configure, k3s, runRule } from "../../../test/builders/rule-case.js";
import { nodeIpLeased } from "./node-ip-leased.js";

describe("node-ip-leased", () => {
  it.each([
    ["a lease that is to come", "10.0.0.2", [], "dhcp", 1],
    ["a lease that the host has", "10.0.0.2", ["10.0.0.2/24"], "dhcp", 1],
    ["an address of another interface", "10.1.0.2", [], "dhcp", 0],
    ["a lease of IPv6", "10.0.0.2", ["10.0.0.2/24"], "dhcpv6", 0],
    ["Tailscale's address", "100.64.0.2", [], "dhcp", 0],
  ])("evaluates %s", (_, ...[nodeIp, addresses, protocol, count]) => {
    const dynamicLinks = [{ link: linkName("eth0"), protocol, source: at("s1.yaml", 1) }];
    const findings = runRule(nodeIpLeased, {
      snapshot: { s1: { links: { eth0: { on: "lan", addresses }, eth1: { addresses: ["10.1.0.2/24"] } } } },
      configurations: configure({ s1: { k3s: k3s({ nodeIp: ip(nodeIp) }), dynamicLinks } }),
    });
    expect(findings).toHaveLength(count);
  });
});
