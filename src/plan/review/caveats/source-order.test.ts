import { expect, it } from "vitest";
import { buildHost } from "../../../../test/builders/fleet-builder.js";
import { runIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { findSourceCaveats } from "./source-order.js";

const having = (...ips: readonly string[]) =>
  runIpv6(buildHost("a", { links: { e0: {} } }), ...ips.map((ip) => `addr ${ip}/64 dev e0`));

it.each([
  ["older", "fd00::2", ["source-address"]],
  ["newer", "fd00::1", []],
])(
  "A plan that removes the %s of two IPv6 addresses says whether its rollback changes the source",
  (_, kept, kinds) => {
    const start = having("fd00::1", "fd00::2");
    const caveats = findSourceCaveats([{ host: start.id, operations: [], stages: [start, having(kept)] }]);
    expect(caveats.map(({ kind }) => kind)).toEqual(kinds);
  },
);
