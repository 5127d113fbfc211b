import { expect, it } from "vitest";
import { type Lease, linkName, operation, type Route } from "#model/index.js";
import { buildHost, ip, net } from "../../../../test/builders/fleet-builder.js";
import { compileHost } from "./compiled-host.js";
import { findLeased, findLeasedRule, findWayOut } from "./leased-route.js";

const HOST = compileHost(buildHost("a", {}));
const [ALL, NEAR, TO] = ["0.0.0.0/0", "10.0.0.0/24", ip("10.0.0.9")];

function lease(link: string, to: string, metric = 5, kind: Lease["kind"] = "wired"): Lease {
  return { link: linkName(link), kind, routes: [{ destination: net(to), metric, table: 254 }] };
}
function stated(link: string, to: string, metric: number, more: Partial<Route> = {}) {
  return { found: operation.route({ link: linkName(link), destination: net(to), metric, ...more }) };
}

it.each<[string, readonly Lease[], Partial<Parameters<typeof findLeased>[1]>, string]>([
  ["the longest prefix", [lease("e0", ALL), lease("e1", NEAR, 9)], {}, "e1"],
  ["the lowest metric", [lease("e0", ALL), lease("e1", ALL, 4)], {}, "e1"],
  ["the bound link", [lease("e0", NEAR), lease("e1", ALL)], { outgoing: linkName("e1") }, "e1"],
  ["another table", [lease("e0", ALL)], { table: 7 }, ""],
  ["another network", [lease("e0", "10.1.0.0/24")], {}, ""],
  ["a suppressed prefix", [lease("e0", ALL)], { shortest: 1 }, ""],
  ["a better static route", [lease("e0", ALL)], stated("e1", ALL, 4), ""],
  ["an equal static route", [lease("e0", ALL)], stated("e1", ALL, 5), "e0 contested"],
  ["a worse static route", [lease("e0", ALL)], stated("e0", ALL, 6), "e0"],
  ["the same network on the same link", [lease("e0", NEAR)], stated("e0", NEAR, 6), ""],
  ["the same network on another link", [lease("e0", NEAR)], stated("e1", NEAR, 6), "e0"],
  ["the same network through a gateway", [lease("e0", NEAR)], stated("e0", NEAR, 6, { gateway: TO }), "e0"],
  ["a wider network on the same link", [lease("e0", NEAR)], stated("e0", "10.0.0.0/8", 0), "e0"],
  [
    "an uplink that ties with a wired lease",
    [lease("e0", ALL, 5, "way-out"), lease("e1", ALL), lease("e2", ALL, 6)],
    {},
    "e0 contested",
  ],
  ["two uplinks that tie", [lease("e0", ALL, 5, "way-out"), lease("e1", ALL, 5, "uplink")], {}, "e0 leaves"],
  ["two leases of one link", [lease("e0", ALL), lease("e0", ALL)], {}, "e0"],
])("The lease that decides a lookup, given %s", (_, leases, asked, expected) => {
  const found = findLeased(
    { ...HOST, leases },
    { table: 254, destination: TO, outgoing: null, shortest: 0, found: null, ...asked },
  );
  const words = [
    found?.lease.link,
    found?.isContested && "contested",
    found && findWayOut(HOST, found) && "leaves",
  ];
  expect(words.filter(Boolean).join(" ")).toBe(expected);
});

it.each<[Lease, number, number, true | undefined]>([
  [lease("e0", NEAR), 100, 254, true],
  [lease("e0", NEAR), 101, 254, undefined],
  [lease("e0", NEAR), 100, 7, undefined],
  [lease("e0", ALL), 100, 254, undefined],
  [lease("e0", NEAR, 5, "uplink"), 100, 254, undefined],
])(
  "A lease's rule contests priority 100 only if it comes first and leads to its wired network (%#)",
  (given, priority, table, expected) => {
    const leases = [lease("e1", NEAR), { ...given, networkRule: { priority, table } }];
    expect(findLeasedRule({ ...HOST, leases }, 100, TO)?.isContested).toBe(expected);
  },
);
