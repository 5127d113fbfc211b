import { expect, it } from "vitest";
import { findBalancers, readManifest } from "#formats/pins/index.js";
import { hostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { assignedService, kubeVip, ofMetalLb, POOLS } from "../../../test/kubernetes/pool-manifests.js";
import { listMovingAddresses } from "./moving-address.js";

const METALLB = POOLS.metallb("10.0.0.200-10.0.0.210") + ofMetalLb("L2Advertisement");

/** For two nodes, of which `n2` also has these addresses. */
function list(manifests: string, ...held: readonly string[]): readonly string[] {
  const node = (...addresses: readonly string[]) => ({ links: { eth0: { on: "lan", addresses } } });
  const { hosts, segments } = buildSnapshot({ n1: node("10.0.0.1/24"), n2: node("10.0.0.2/24", ...held) });
  const nodes = new Map([...hosts].map(([id, host]) => [id, { ...host, listening: [6443, 10250] }]));
  const balancers = findBalancers(readManifest(manifests, "pools.yaml", hostId("n1")));
  return listMovingAddresses({ snapshot: { hosts: nodes, segments }, balancers }).map(
    ({ ip, program, candidates, isOnInterface }) =>
      `${formatIp(ip)} ${program} ${candidates} ${isOnInterface}`,
  );
}

const SHOP = assignedService("shop", "10.0.0.200");

it.each([
  ["MetalLB only answers for it", METALLB + SHOP, [], "10.0.0.200 MetalLB n1,n2 false"],
  ["kube-vip needs no pool", kubeVip("svc_enable", "vip_arp") + SHOP, [], "10.0.0.200 kube-vip n1,n2 true"],
  [
    "a kube-vip for its own class leaves it to MetalLB",
    METALLB + kubeVip("svc_enable", "vip_arp", "lb_class_only") + SHOP,
    [],
    "10.0.0.200 MetalLB n1,n2 false",
  ],
  ["an unknown program has put it on a node", SHOP, ["10.0.0.200/32"], "10.0.0.200 null n1,n2 true"],
])("The address of a Service moves: %s", (_, manifests, held, expected) => {
  expect(list(manifests, ...held)).toEqual([expected]);
});

it("A node's own address does not move, although ServiceLB gives it to a Service", () => {
  expect(list(kubeVip("svc_enable", "vip_arp") + assignedService("shop", "10.0.0.2"))).toEqual([]);
});
