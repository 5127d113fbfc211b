import { expect, it } from "vitest";
import { buildHost } from "../../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../../test/builders/ipv6-builder.js";
import {
  changeBy,
  DEVICE_LINK,
  lanOf,
  onLan,
  partOf,
  readyFrom,
  readyWith,
} from "../../../../test/run/run-parts.js";
import { listPingedAddresses } from "./ipv6-addresses.js";

it("Planned addresses are pinged unless they are on a link of containers, without carrier, or behind a device", () => {
  const state = lanOf({
    a: {
      links: {
        e0: { ipv6: ["fd00::1/64"] },
        docker0: { ipv6: ["fd01::1/64"] },
        cni0: { ipv6: ["fd02::1/64"] },
        e1: { ipv6: ["fd03::1/64"], hasCarrier: false },
      },
    },
    r: { links: { wan: { ipv6: ["fd04::1/64"] }, ...DEVICE_LINK } },
  });
  expect(listPingedAddresses(readyWith([state]), undefined)).toEqual([
    [{ host: "a", address: "fd00::1", network: "fd00::/64", link: "e0", isPlanned: true }],
  ]);
});

it.each([
  ["a", ["link set e0 mtu 1400"], true],
  ["a", ["link set e0 down", "link set e0 up"], false],
  ["a", ["addr del 10.0.0.1/24 dev e0"], false],
  ["port:a/e0", ["link set e0 mtu 1400"], false],
  ["port:b/e0", ["link set e0 mtu 1400"], true],
])("After `%s` runs %j, an advertised address is still pinged: %s", (host, lines, isKept) => {
  const lan = lanOf({ a: "10.0.0.1/24" });
  const ready = readyFrom(lan, {}, [partOf(changeBy(buildHost(host, onLan("10.0.0.1/24")), ...lines))]);
  expect(
    listPingedAddresses(ready, withIpv6(lan, { a: ["addr fd00::1/64 dynamic dev e0"] }))[1],
  ).toMatchObject(isKept ? [{ address: "fd00::1", isPlanned: false }] : []);
});
