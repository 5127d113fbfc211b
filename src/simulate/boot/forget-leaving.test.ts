import { expect, it } from "vitest";
import { EMPTY_IPV6, hostId, mapHosts, snapshotIn } from "#model/index.js";
import { formatIp, IPV6, type Ip, ipv6, wideBitsOf } from "#model/ip/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { forgetLeaving } from "./forget-leaving.js";
import type { Network } from "./network.js";

function withRouter(addresses: readonly string[], mac = "02:00:00:00:00:01"): Network {
  const neighbours = [1, 2, 3, 9].map(
    (last) =>
      `10.0.0.${last} lladdr 02:00:00:00:00:01 dev eth0 nud ${last === 3 ? "permanent" : "reachable"}`,
  );
  const snapshot = buildSnapshot({
    gw: { links: { eth0: { on: "lan", addresses, mac } } },
    a: { links: { eth0: { on: "lan", addresses: ["10.0.0.5/24"] } }, neighbours },
  });
  const nothing = { fleet: null, tree: null, issues: [], damage: [], assumptions: [] };
  return { ...nothing, snapshot, configurations: new Map(), placeOf: (source) => source };
}

function knownTo({ snapshot }: Network): readonly string[] | undefined {
  return snapshot.hosts.get(hostId("a"))?.neighbours.map(({ ip }) => formatIp(ip));
}

it("Both ends forget the learnt entry of a gateway that is removed, and no other.", () => {
  const { before, after } = forgetLeaving({
    before: withRouter(["10.0.0.1/24", "10.0.0.2/24", "10.0.0.3/24"]),
    after: withRouter(["10.0.0.2/24"]),
  });
  expect(knownTo(before)).toEqual(["10.0.0.2", "10.0.0.3", "10.0.0.9"]);
  expect(knownTo(after)).toEqual(["10.0.0.2", "10.0.0.3", "10.0.0.9"]);
});

it("The same holds for IPv6.", () => {
  const inIpv6 = (network: Network): Network => {
    const twin = <T extends { readonly ip: Ip }>(each: T): T => ({
      ...each,
      ip: ipv6((0xfd00n << 112n) + wideBitsOf(each.ip)),
    });
    const snapshot = mapHosts(network.snapshot, (host) => ({
      ...host,
      ipv6: { ...EMPTY_IPV6, addresses: host.addresses.map(twin), neighbours: host.neighbours.map(twin) },
    }));
    return { ...network, snapshot };
  };
  const { after } = forgetLeaving({
    before: inIpv6(withRouter(["10.0.0.1/24", "10.0.0.2/24"])),
    after: inIpv6(withRouter(["10.0.0.2/24"])),
  });
  expect(knownTo({ ...after, snapshot: snapshotIn(after.snapshot, IPV6) })).toEqual([
    "fd00::a00:2",
    "fd00::a00:3",
    "fd00::a00:9",
  ]);
});

it("Both ends forget the learnt entry of an address that gets a new MAC address.", () => {
  const addresses = ["10.0.0.1/24", "10.0.0.3/24"];
  const { before, after } = forgetLeaving({
    before: withRouter(addresses),
    after: withRouter(addresses, "02:00:00:00:00:02"),
  });
  expect(knownTo(before)).toEqual(["10.0.0.2", "10.0.0.3", "10.0.0.9"]);
  expect(knownTo(after)).toEqual(["10.0.0.2", "10.0.0.3", "10.0.0.9"]);
});
