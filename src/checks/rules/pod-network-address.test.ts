import { describe, expect, it } from "vitest";
import { type Host, linkName, mapHosts, type Snapshot } from "#model/index.js";
import { fleet } from "../../../test/builders/fleet-text.js";
import { recordedCalico, withW2 } from "../../../test/builders/recorded-calico.js";
import { lines, runRule } from "../../../test/builders/rule-case.js";
import { podNetworkAddress } from "./pod-network-address.js";

const check = (snapshot: Snapshot): readonly string[] => lines(runRule(podNetworkAddress, { snapshot }));
const WRONG = recordedCalico("wrong-address");
const ETH1 = linkName("eth1");

/** Two nodes under BGP with a second network, to which `b` is cabled as given. */
function withBgp(more: string): Snapshot {
  const podNetwork = { name: "Calico", origin: "here", modes: ["BGP"], detection: "first-found" };
  const nodes = fleet(
    "a: e0 on=lan 10.0.0.1/24; e1 on=san 10.7.0.1/24; cali0123456789a",
    `b: e0 on=lan 10.0.0.2/24; cali0123456789a; ${more}`,
  );
  return mapHosts(nodes, (host) => ({ ...host, podNetwork }));
}

describe("The address that Calico uses", () => {
  it("is an error if the other nodes reach the node only at another one", () => {
    expect(check(WRONG)).toEqual([
      "error w2: Calico on `w2` uses `192.168.77.22`, which is on `eth1`. The other nodes reach `10.10.0.22` but not that address, so the pods on `w2` are cut off.",
    ]);
  });

  it("is an error if the host has lost it", () => {
    const lose = (host: Host): Host => ({
      ...host,
      addresses: host.addresses.filter(({ link }) => link !== ETH1),
    });
    expect(check(withW2(WRONG, lose)).join()).toContain("`192.168.77.22`, which the host no longer has");
  });

  it("follows from the detection if there is no tunnel", () => {
    expect(check(withBgp("")).join("\n")).toMatch(/^error a: Calico on `a` uses `10.7.0.1`[^\n]*$/);
  });

  it("is out of reach of a router outside the fleet if its network has no gateway", () => {
    expect(check(withBgp("route default via 10.0.0.254"))).toHaveLength(1);
  });

  it.each<[string, Snapshot]>([
    [
      "a router outside the fleet may lead to it",
      withBgp("route default via 10.0.0.254; a: route 10.8.0.0/16 via 10.7.0.254"),
    ],
    ["the cluster is healthy", recordedCalico("healthy")],
    ["the nodes reach each other's second address", withBgp("e1 on=san 10.7.0.2/24")],
    ["a firewall only drops pings to it", withBgp("e1 on=san 10.7.0.2/24; -A INPUT -i e1 -p icmp -j DROP")],
    [
      "its interface has no carrier",
      withW2(WRONG, (host) => ({
        ...host,
        links: host.links.map((link) => (link.name === ETH1 ? { ...link, hasCarrier: false } : link)),
      })),
    ],
    ["the node is not reached at all", { ...WRONG, segments: [] }],
  ])("is not blamed if %s", (_, snapshot) => {
    expect(check(snapshot)).toEqual([]);
  });
});
