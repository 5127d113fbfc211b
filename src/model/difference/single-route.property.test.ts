import * as fc from "fast-check";
import { expect, it } from "vitest";
import { compareRoutes, type Host, inFamily, operation, type Route, tryOperation } from "#model/index.js";
import { familyOf } from "#model/ip/index.js";
import { buildHost, ip, net } from "../../../test/builders/fleet-builder.js";
import { runs } from "../../../test/builders/property-runs.js";
import { findDifference } from "./difference.js";
import { holdsTarget } from "./sameness.js";
import { findRouteCommand } from "./single-route.js";

function routeTo(isIpv6: boolean, network: number, router: number, protocol = "static"): Route {
  const destination = net(isIpv6 ? `fd00:1:${network}::/48` : `10.1.${network}.0/24`);
  return operation.route({
    destination,
    gateway: ip(isIpv6 ? `fd00::${router}` : `10.0.0.${router}`),
    protocol,
  });
}

const KINDS = ["route-append", "route-replace", "route-delete"] as const;

function run(host: Host, kind: (typeof KINDS)[number], route: Route): Host {
  return tryOperation(host, inFamily({ kind, route }, familyOf(route.destination.address)));
}

const BARE = buildHost("a", { links: { e0: { addresses: ["10.0.0.1/24"], ipv6: ["fd00::1/64"] } } });

const START = Array.from({ length: 140 }, (_, n) => routeTo(n % 2 === 0, 1 + (n >> 1), 2)).reduce<Host>(
  (host, route) => run(host, "route-append", route),
  {
    ...BARE,
    routes: BARE.routes.toSorted(compareRoutes),
    owners: { service: null, podNetworks: [net("10.1.2.0/24")], virtualAddresses: [], announced: null },
  },
);

it.each([false, true])(
  "leaves a daemon's route ahead of a static one to the same network (IPv6: %s)",
  (isIpv6) => {
    const learnt = run(START, "route-append", routeTo(isIpv6, 100, 2, "bird"));
    const before = run(learnt, "route-append", routeTo(isIpv6, 100, 3));
    const after = [101, 102].reduce((host, n) => run(host, "route-append", routeTo(isIpv6, n, 2)), before);
    const addition = isIpv6 ? { operation: { kind: "route-add" } } : { kind: "route-add" };
    expect(findDifference(before, after)).toMatchObject({ operations: [addition, addition] });
  },
);

it("undoes one route of a long table by the same commands as a comparison of the whole hosts", async () => {
  const route = fc.tuple(
    fc.boolean(),
    fc.nat(2),
    fc.constantFrom(2, 3),
    fc.constantFrom("static", "boot", "ra", "bird"),
  );
  let shortcuts = 0;
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.constantFrom(...KINDS), route), { minLength: 5 }), (commands) => {
      let host = START;
      for (const [kind, parts] of commands) {
        const next = run(host, kind, routeTo(...parts));
        const copy = { ...host, rules: [...host.rules] };
        const [quick, whole] = [findDifference(next, host), findDifference(next, copy)];
        expect(quick.kind).toBe(whole.kind);
        if (whole.kind === "found") expect(quick).toMatchObject({ operations: whole.operations });
        if (quick.kind === "found") expect(holdsTarget(quick.stages.at(-1) ?? next, copy)).toBe(true);
        if (findRouteCommand(next, host) !== null) shortcuts += 1;
        host = next;
      }
    }),
    { numRuns: runs(100) },
  );
  expect(shortcuts).toBeGreaterThan(0);
});
