import { expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet, macOf } from "../../../../test/builders/fleet-text.js";
import { ROUTED6, worldOf } from "../../../../test/builders/walk-builder.js";
import { probeDiscovery, probeTooBig } from "./icmpv6-probes.js";

const INNER = { link: linkName("e0"), own: ip("fd01::1"), other: ip("fd01::2") };
const OUTER = { link: linkName("e1"), own: ip("fd02::1"), other: ip("fd02::2") };
const ICMP = "-p ipv6-icmp -j DROP";

it.each([
  ["", null],
  ["-A INPUT -p ipv6-icmp -m icmp6 --icmpv6-type 135 -j DROP", "input"],
  ["-A OUTPUT -p ipv6-icmp -m icmp6 --icmpv6-type 136 -j DROP", "output"],
  ["-A INPUT -s fd01::1 -j DROP; -A OUTPUT -s fd01::2 -j DROP; -A INPUT -i e1 -j DROP", null],
  [`-A INPUT -m mac --mac-source ${macOf(1)} -j DROP`, null],
  ["chain ip prerouting unknown; -A INPUT -j DROP", null],
])("With `%s`, neighbour discovery is sure to fail at: %s", (text, expected) => {
  const hop = probeDiscovery(worldOf(fleet(ROUTED6, text)), 2, INNER);
  expect(hop && [hop.filter?.hook, hop.filter?.isOfDiscovery]).toEqual(expected && [expected, true]);
});

it.each([
  ["", null, null],
  [`-A INPUT ${ICMP}`, "input", null],
  [`-A FORWARD ${ICMP}`, null, "forward"],
  [`-A OUTPUT ${ICMP}`, null, "output"],
  [`-t mangle -A PREROUTING ${ICMP}`, "prerouting", "prerouting"],
  [`-t mangle -A POSTROUTING ${ICMP}`, null, "postrouting"],
  ["-A FORWARD -j DROP; -A OUTPUT -j DROP; -A INPUT -j DROP", null, null],
  [`-t nat -A PREROUTING -j DNAT --to-destination fd02::9; -A FORWARD ${ICMP}`, null, null],
  ["-A INPUT -m conntrack --ctstate RELATED -j ACCEPT; -A INPUT -j DROP", null, null],
  [`-A INPUT -m mac --mac-source ${macOf(1)} -j ACCEPT; -A INPUT -j DROP`, null, null],
  ["-A OUTPUT -m owner --uid-owner 5 -j ACCEPT; -A OUTPUT -p ipv6-icmp -j DROP", null, "output"],
  [`-t mangle -A POSTROUTING -m owner --socket-exists -j DROP; -A FORWARD ${ICMP}`, null, "forward"],
])("With `%s`, `packet too big` is dropped at %s for the host, and at %s for others", (text, ...expected) => {
  const world = worldOf(fleet(ROUTED6, text));
  expect([null, INNER].map((from) => probeTooBig(world, 2, from, OUTER)?.filter?.hook ?? null)).toEqual(
    expected,
  );
});
