import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { buildSnapshot } from "../../../test/fleet-builder.js";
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

it("Both ends forget the learnt entry of an address that gets a new MAC address.", () => {
  const addresses = ["10.0.0.1/24", "10.0.0.3/24"];
  const { before, after } = forgetLeaving({
    before: withRouter(addresses),
    after: withRouter(addresses, "02:00:00:00:00:02"),
  });
  expect(knownTo(before)).toEqual(["10.0.0.2", "10.0.0.3", "10.0.0.9"]);
  expect(knownTo(after)).toEqual(["10.0.0.2", "10.0.0.3", "10.0.0.9"]);
});
