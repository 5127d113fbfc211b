import { expect, it } from "vitest";
import { at } from "../../../test/builders/fleet-builder.js";
import { withIpv6 } from "../../../test/builders/ipv6-builder.js";
import { buildCase, configure, k3s, lines } from "../../../test/builders/rule-case.js";
import { nodeIpExpires } from "./node-ip-expires.js";

it.each([
  ["temporary", ["error a: The node address `fd00::1` of `a` is temporary."]],
  ["dynamic deprecated", ["warning a: The node address `fd00::1` of `a` is deprecated."]],
  ["dynamic", []],
])("node-ip-expires rates a node address that is %s, and ignores other addresses", (flags, expected) => {
  const input = buildCase({
    snapshot: { a: { links: { eth0: {} } } },
    configurations: configure({
      a: { k3s: k3s({ dualStack: [{ key: "node-ip", value: "FD00:0::1", source: at("unit", 1) }] }) },
    }),
  });
  const snapshot = withIpv6(input.snapshot, {
    a: [`addr fd00::1/64 dev eth0 ${flags}`, "addr fd00::2/64 dev eth0 temporary"],
  });
  expect(lines(nodeIpExpires.check({ ...input, snapshot }))).toEqual(expected);
});
