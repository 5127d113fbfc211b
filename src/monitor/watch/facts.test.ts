import { describe, expect, it } from "vitest";
import { type Host, linkName, operation } from "#model/index.js";
import {
  buildHost,
  flannelType,
  type HostSketch,
  ip,
  type LinkSketch,
  net,
} from "../../../test/builders/fleet-builder.js";
import { factsOf, findDifferences } from "./facts.js";
import { say } from "./messages.js";

const OWNERS = {
  service: "k3s",
  podNetworks: [net("10.42.0.0/16")],
  virtualAddresses: [ip("10.0.0.100")],
  announced: null,
};
const LENS = { plugged: ["eth0"], uplinks: ["wan"], stated: ["10.0.0.9"] };
const PEER = "10.42.1.0 lladdr 02:00:00:00:01:00 dev flannel.1 nud permanent";
const DEFAULT = "default via 192.0.2.1 dev wan";
const ROUTES = [DEFAULT, "10.42.1.0/24 via 10.42.1.0 dev flannel.1 onlink"];
const eth0 = (...more: readonly string[]): LinkSketch => ({ addresses: ["10.0.0.1/24", ...more] });
const flannel = { type: flannelType("10.0.0.1", "eth0"), addresses: ["10.42.0.0/32"] };

type Variant = HostSketch & { readonly remote?: string; readonly signed?: string };

function node({ links, remote = "10.0.0.2", signed, ...rest }: Variant): Host {
  const host = buildHost("n", {
    links: { eth0: eth0(), wan: { addresses: ["192.0.2.7/24"] }, "flannel.1": flannel, ...links },
    routes: ROUTES,
    neighbours: [PEER],
    ...rest,
  });
  const fdb = host.neighbours.flatMap(({ mac }) =>
    mac === null
      ? []
      : [
          {
            mac,
            link: linkName("flannel.1"),
            master: null,
            vlan: null,
            remote: ip(remote),
            isPermanent: true,
          },
        ],
  );
  const route = { destination: net("10.42.7.0/26"), gateway: ip("10.0.0.7"), link: linkName("eth0") };
  const more = signed === undefined ? [] : [operation.route({ ...route, protocol: signed })];
  return { ...host, routes: [...host.routes, ...more], fdb, owners: OWNERS };
}

const differences = (variant: Variant): readonly string[] =>
  findDifferences(factsOf(node({}), LENS), factsOf(node(variant), LENS)).map((one) => say.differs("n", one));

describe("The facts of a host", () => {
  it.each<[string, Variant]>([
    ["a pod", { links: { cni0: { addresses: ["10.42.0.1/24"] }, veth12ab34cd: { master: "cni0" } } }],
    [
      "a pod of Calico",
      { links: { cali0123456789a: {} }, routes: [...ROUTES, "10.42.0.5/32 dev cali0123456789a"] },
    ],
    ["a block of Calico", { routes: [...ROUTES, "blackhole 10.42.9.0/26"] }],
    ["a guest", { links: { tap100i0: {}, fwbr100i0: {}, vnet3: {} } }],
    ["a network of Docker", { links: { "br-0123456789ab": { addresses: ["172.18.0.1/16"] } } }],
    ["a service under IPVS", { links: { "kube-ipvs0": { addresses: ["10.43.0.9/32"] } } }],
    ["the virtual address", { links: { eth0: eth0("10.0.0.100/24") } }],
    ["the address of a load balancer", { links: { eth0: eth0("10.0.0.77/32") } }],
    ["a route of BIRD", { signed: "bird" }],
    [
      "another lease",
      {
        links: { wan: { addresses: ["198.51.100.4/22"] } },
        routes: ROUTES.with(0, "default via 198.51.100.1 dev wan"),
      },
    ],
    ["a neighbour that was learnt", { neighbours: [PEER, "10.0.0.8 lladdr 02:00:00:00:00:08 dev eth0"] }],
    ["a peer whose VTEP has another Ethernet address", { neighbours: [PEER.replace("01:00", "01:77")] }],
    ["a setting that says what the default does", { sysctls: { "conf.eth0.send_redirects": 1 } }],
  ])("stay the same with %s", (_, variant) => {
    expect(differences(variant)).toEqual([]);
  });

  it.each<[Variant, string]>([
    [
      { links: { eth0: { addresses: ["10.0.0.1/16"] } } },
      "address 10.0.0.1 dev eth0 is `10.0.0.1/16` (baseline: `10.0.0.1/24`)",
    ],
    [{ links: { eth0: eth0("10.0.0.9/32") } }, "address 10.0.0.9 dev eth0 is `10.0.0.9/32` (baseline: none)"],
    [
      { links: { eth0: { ...eth0(), hasCarrier: false } } },
      "link eth0 is `up without carrier` (baseline: `up`)",
    ],
    [{ links: { "flannel.1": { ...flannel, mtu: 1400 } } }, "mtu flannel.1 is `1400` (baseline: `1450`)"],
    [{ routes: ROUTES.slice(1) }, "route default is missing (baseline: `default dev wan`)"],
    [
      { routes: [DEFAULT] },
      "route 10.42.1.0/24 is missing (baseline: `10.42.1.0/24 via 10.42.1.0 dev flannel.1 onlink`)",
    ],
    [{ signed: "boot" }, "route 10.42.7.0/26 is `10.42.7.0/26 via 10.0.0.7 dev eth0` (baseline: none)"],
    [{ remote: "10.0.0.3" }, "vtep 10.42.1.0 dev flannel.1 is `at 10.0.0.3` (baseline: `at 10.0.0.2`)"],
    [
      { neighbours: [PEER, "proxy 10.0.0.5 dev eth0"] },
      "neighbour 10.0.0.5 dev eth0 is `proxy` (baseline: none)",
    ],
    [{ sysctls: { "conf.all.rp_filter": 1 } }, "setting net.ipv4.conf.all.rp_filter is `1` (baseline: `0`)"],
    [{ rules: [] }, "rule 32766 is missing (baseline: `from all lookup 254`)"],
  ])("differ with %j", (variant, text) => {
    expect(differences(variant)).toContain(`\`n\`: ${text}`);
  });
});
