import { expect, it } from "vitest";
import { balancedCluster } from "../../../test/builders/balanced-cluster.js";
import {
  assignedService,
  kubeVip,
  ofMetalLb,
  POOLS,
  reportedService,
} from "../../../test/kubernetes/pool-manifests.js";
import { buildCheckInput } from "../check-input.js";
import { serviceHolder } from "./service-holder.js";

const IP = "10.0.0.200";
const POOL = POOLS.metallb(`${IP}-10.0.0.210`);
const L2 = POOL + ofMetalLb("L2Advertisement");
const KUBE_VIP = POOLS.kubeVip(`${IP}-10.0.0.210`) + kubeVip("svc_enable", "vip_arp");
const shop = (ready: boolean, speakers?: readonly string[]): string =>
  reportedService("shop", IP, ready, speakers);
const IT = `\`${IP}\` of the Service \`default/shop\``;
const NONE = `No node announces ${IT}, which has a ready endpoint.`;
const TWO = `\`n1\` and \`n2\` each announce ${IT}.`;
const [ON_ONE, ON_BOTH] = [{ n1: `${IP}/32` }, { n1: `${IP}/32`, n2: `${IP}/32` }];

function check(objects: string, held = {}, isTarget = false): readonly string[] {
  const network = balancedCluster(objects, held);
  const input = buildCheckInput({ ...network, booted: null, ...(isTarget && { today: network.snapshot }) });
  return serviceHolder.check(input).map(({ severity, message }) => `${severity} ${message}`);
}

it.each<[string, string, object, string]>([
  ["no speaker", L2 + shop(true, []), {}, NONE],
  ["two speakers", L2 + shop(true, ["n1", "n2"]), {}, TWO],
  [
    "a speaker whose interface is a port",
    L2 + shop(true, ["n1 eth1"]),
    {},
    `${NONE} MetalLB has elected \`n1\`, where it cannot answer on \`eth1\`.`,
  ],
  ["kube-vip on no node", KUBE_VIP + shop(true), {}, NONE],
  ["kube-vip on two, also in an old snapshot", KUBE_VIP + assignedService("shop", IP), ON_BOTH, TWO],
])("A Service with %s is named", (_, objects, held, message) => {
  expect(check(objects, held)).toEqual([`warning ${message}`]);
  expect(check(objects, held, true)).toEqual([]);
});

it.each<[string, string, object]>([
  ["one speaker", L2 + shop(true, ["n1"]), {}],
  ["a speaker with one of its interfaces", L2 + shop(true, ["n1 eth1 br0"]), {}],
  ["no ready endpoint", L2 + shop(false, []), {}],
  ["a MetalLB that writes no status", L2 + shop(true), {}],
  ["BGP", POOL + ofMetalLb("BGPAdvertisement") + shop(true, []), {}],
  ["BGP beside layer 2", L2 + ofMetalLb("BGPAdvertisement") + shop(true, []), {}],
  ["kube-vip on one node", KUBE_VIP + shop(true), ON_ONE],
  ["kube-vip with BGP on all", kubeVip("svc_enable", "bgp_enable") + shop(true), ON_BOTH],
  ["an address that kube-vip was not asked for", kubeVip("svc_enable", "vip_arp") + shop(true), {}],
  ["an old snapshot of MetalLB", L2 + assignedService("shop", IP), {}],
  ["an old snapshot of kube-vip", KUBE_VIP + assignedService("shop", IP), {}],
])("A Service with %s is fine", (_, objects, held) => {
  expect(check(objects, held)).toEqual([]);
});
