import { expect, it } from "vitest";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../test/builders/ipv6-builder.js";
import { tellOwners } from "../owners/tell-owners.js";
import { foldOverlays } from "./fold.js";

it("takes a node's IPv6 address under host-gw from its peers' routes, although a newer one comes first", () => {
  const links = { eth0: {}, cni0: {} };
  const node = (own: number, peer: number): readonly string[] => [
    `addr fd00::${own}/64 dev eth0`,
    `addr 2001:db8::${own}/64 dev eth0`,
    `addr fd00:42:0:${own}::1/64 dev cni0`,
    `route fd00:42:0:${peer}::/64 via fd00::${peer} dev eth0`,
  ];
  const live = withIpv6(buildSnapshot({ a: { links }, b: { links } }), { a: node(1, 2), b: node(2, 1) });
  const [a] = foldOverlays(tellOwners(live, [])).hosts.values();
  expect(a?.owners).toMatchObject({ isIpv6First: true, ipv6: { announced: { ip: "fd00::1" } } });
  expect(a?.ipv6?.overlay).toMatchObject({
    apart: [],
    table: { nodes: [{ address: "fd00::1" }, { address: "fd00::2" }] },
  });
});
