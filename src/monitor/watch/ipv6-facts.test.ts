import { expect, it } from "vitest";
import { type HostIpv6Route, linkName } from "#model/index.js";
import { parseIPv6 } from "#model/ip/index.js";
import { buildHost, buildIpv6 } from "../../../test/fleet-builder.js";
import { ipv6Facts } from "./ipv6-facts.js";

const HOST = buildHost("a", { links: { e0: {}, wan: {} } });

function route(text: string): HostIpv6Route {
  const [destination = "", via = "", link = "", protocol = ""] = text.split(" ");
  return { table: "main", destination, gateway: parseIPv6(via), link: linkName(link), protocol };
}

it("keeps of IPv6 what the operator has set, and whether a router is advertised", () => {
  const addresses = { e0: ["fd00::1/64", "fd00::53/128", "fd00::100/128"], wan: ["2001:db8::1/64 dynamic"] };
  const routes = [
    ...["default fe80::1 e0 ra", "fd11::/64 fe80::2 e0 ra", "default fe80::3 wan static"],
    ...["fd00::/64 - e0 static", "fd22::/48 - lo static", "fd07::/48 fd00::7 e0 boot"],
  ].map(route);
  const lens = { plugged: [], uplinks: ["wan"], stated: ["fd00::53"] };
  const facts = ipv6Facts({ ...HOST, measuredIpv6: { ...buildIpv6(addresses), routes } }, HOST.links, lens);
  expect(Object.fromEntries(facts)).toEqual({
    "address fd00::1 dev e0": "fd00::1/64",
    "address fd00::53 dev e0": "fd00::53/128",
    "route ::/0": "default dev e0",
    "route fd07::/48": "fd07::/48 via fd00::7 dev e0",
  });
});
