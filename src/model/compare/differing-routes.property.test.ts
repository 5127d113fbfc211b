import * as fc from "fast-check";
import { expect, it } from "vitest";
import { ipv4, prefix } from "#model/ip/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import type { Route } from "../host.js";
import { linkName } from "../identifiers.js";
import { operation } from "../operation.js";
import { compareRoutes } from "../route-order.js";
import { differingRoutes } from "./differing-routes.js";
import { routeKey, routeSlot } from "./keys.js";

const few = fc.integer({ min: 0, max: 1 });
const route = fc.tuple(few, few, few, few, few).map(([network, metric, gateway, link, hop]): Route => {
  const own = { gateway: ipv4(gateway + 1), link: linkName(`e${link}`), isOnlink: false };
  const made = operation.route({ destination: prefix(ipv4(network << 24), 8), metric, ...own });
  return hop === 0 ? made : { ...made, nextHops: [own, own] };
});
const table = fc.array(route, { maxLength: 5 });

it("For two sorted tables, exactly the slots whose routes differ remain.", async () => {
  await fc.assert(
    fc.property(table, table, table, (shared, left, right) => {
      const have = [...shared, ...left].sort(compareRoutes);
      const want = [...structuredClone(shared), ...right].sort(compareRoutes);
      const keysIn = (routes: readonly Route[], slot: Route): string =>
        routes.flatMap((one) => (routeSlot(one) === routeSlot(slot) ? [routeKey(one)] : [])).join();
      const differs = (slot: Route): boolean => keysIn(have, slot) !== keysIn(want, slot);
      expect(differingRoutes(have, want)).toEqual([have.filter(differs), want.filter(differs)]);
    }),
    { numRuns: runs(1000) },
  );
});

it("Unsorted tables are returned in full.", () => {
  const have = [2, 1].map((network) => operation.route({ destination: prefix(ipv4(network << 24), 8) }));
  expect(differingRoutes(have, [...have])).toEqual([have, have]);
});
