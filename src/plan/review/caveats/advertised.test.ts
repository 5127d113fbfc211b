import { expect, it } from "vitest";
import { applyAll, type Operation } from "#model/index.js";
import { buildHost } from "../../../../test/builders/fleet-builder.js";
import { runIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { findAdvertisedCaveats } from "./advertised.js";

it.each([
  ["conf.all.forwarding", 1, 1, ["lease", "way-back"]],
  ["conf.all.forwarding", 1, 2, []],
  ["conf.all.forwarding", 1, 0, []],
  ["conf.e0.autoconf", 0, 1, ["lease"]],
])("A plan that sets %s=%i under accept_ra=%i has the caveats %j", (key, value, accepts, kinds) => {
  const start = runIpv6(
    buildHost("a", { links: { e0: {} } }),
    `sysctl conf.e0.accept_ra ${accepts}`,
    "addr fd00::2/64 dev e0",
    "addr fd00::a/64 dev e0 dynamic",
    "route default via fe80::1 dev e0 proto ra",
  );
  const operations: readonly Operation[] = [{ kind: "ipv6", operation: { kind: "sysctl", key, value } }];
  const stages = [start, ...(applyAll(start, operations) ?? [])];
  expect(findAdvertisedCaveats([{ host: start.id, operations, stages }]).map(({ kind }) => kind)).toEqual(
    kinds,
  );
});
