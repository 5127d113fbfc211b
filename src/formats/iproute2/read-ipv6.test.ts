import { expect, it } from "vitest";
import { hostId, type Ipv6State, treeOf } from "#model/index.js";
import { readSnapshot } from "./index.js";

const ADDRESSES = `2: e0: <BROADCAST,UP,LOWER_UP> mtu 1500
    inet6 fd00::1/64 scope global nodad
    inet6 fd00::2/64 scope global dadfailed tentative
    inet6 2001:db8::3/64 scope global dynamic mngtmpaddr
    inet6 2001:db8::4/64 scope global temporary deprecated dynamic
    inet6 2001:db8::5/64 scope global secondary dynamic
`;

function read(files: Readonly<Record<string, string>>): Ipv6State | undefined {
  const own = Object.entries(files).map(([name, text]) => [`hosts/a/${name}`, text] as const);
  const reading = readSnapshot(treeOf(new Map([["wiring.json", '{"segments": {}}'], ...own])));
  if (!reading.ok) throw new Error(reading.error[0]?.message);
  return reading.value.snapshot.hosts.get(hostId("a"))?.measuredIpv6;
}

it("reads the origin and state of each IPv6 address", () => {
  expect(
    read({ "addr.txt": ADDRESSES })?.addresses.map(({ ip, origin, state }) => `${ip} ${origin} ${state}`),
  ).toEqual([
    "fd00::1 static preferred",
    "fd00::2 static duplicate",
    "2001:db8::3 dynamic preferred",
    "2001:db8::4 temporary deprecated",
    "2001:db8::5 temporary preferred",
  ]);
});

it("reads each next hop of the IPv6 routes that no daemon and no address brings", () => {
  const routes = `default via 10.0.0.1 dev e0
fd07::/48 proto static metric 1024 pref medium
\tnexthop via fd00::7 dev e0 weight 1
\tnexthop via fd00::8 dev e0 weight 1
fd08::/48 via fd00::8 dev e0 proto bird metric 32 pref medium
fe80::/64 dev e0 proto kernel metric 256 pref medium
default via fe80::1 dev e0 table lan proto ra metric 1024 expires 1790sec pref medium
local fd00::1 dev e0 table local proto kernel metric 0 pref medium
ff00::/8 dev e0 table local metric 256 pref medium
`;
  expect(read({ "addr.txt": ADDRESSES, "route.txt": routes })?.routes).toEqual([
    { table: "main", destination: "fd07::/48", gateway: "fd00::7", link: "e0", protocol: "static" },
    { table: "main", destination: "fd07::/48", gateway: "fd00::8", link: "e0", protocol: "static" },
    { table: "lan", destination: "default", gateway: "fe80::1", link: "e0", protocol: "ra" },
  ]);
});

it("takes IPv6 as not read if its file is missing, or has routes of IPv4 alone", () => {
  const ipv4 = { "route.txt": "default via 10.0.0.1 dev e0\n" };
  expect([read(ipv4), read({ ...ipv4, "addr.txt": ADDRESSES })?.routes]).toEqual([undefined, null]);
});
