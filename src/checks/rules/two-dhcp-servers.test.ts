import { expect, it } from "vitest";
import { type DhcpRange, linkName } from "#model/index.js";
import { at, ip } from "../../../test/builders/fleet-builder.js";
import { buildIncident } from "../../../test/builders/incident-fleet.js";
import { configure, lines, runRule } from "../../../test/builders/rule-case.js";
import { twoDhcpServers } from "./two-dhcp-servers.js";

function range(link: string, first: string, last: string): DhcpRange {
  return { link: linkName(link), network: null, first: ip(first), last: ip(last), source: at("ap/dhcp", 7) };
}

function check(other: DhcpRange): readonly string[] {
  const configurations = configure({
    r5c: { dhcpRanges: [range("br-lan", "10.10.0.50", "10.10.0.149")] },
    "nl-k8s-01": { dhcpRanges: [other] },
  });
  return lines(runRule(twoDhcpServers, { snapshot: buildIncident(), configurations }));
}

it("two-dhcp-servers names both, and whether their ranges overlap", () => {
  expect(check(range("enp1s0", "10.10.0.100", "10.10.0.249"))).toEqual([
    "warning nl-k8s-01: `r5c` and `nl-k8s-01` run DHCP servers on the same segment: an address can be leased twice, and clients use the gateway of whichever replies first.",
  ]);
  expect(check(range("enp1s0", "10.10.0.150", "10.10.0.249"))[0]).toContain("segment: clients");
});

it("two-dhcp-servers says nothing of a server on another link", () => {
  expect(check(range("cni0", "10.10.0.100", "10.10.0.249"))).toEqual([]);
});
