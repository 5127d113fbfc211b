import { expect, it } from "vitest";
import { parseAdvertisement, parseDhcp, parseLease } from "./parse-options.js";

const bytes = (...parts: readonly string[]): Buffer => Buffer.from(parts.join(""), "hex");

/** Recorded from dnsmasq, like the advertisement. The lease is what dhclient made of the same options. */
const OFFER = bytes(
  "0201060091c86e0200000000000000000a07000e0a0700010000000002706de15d5c".padEnd(472, "0"),
  "6382536335010236040a0700013304000000783a040000003c3b04000000690104ffffff001c040a0700ff0f036c616e",
  "790c000a070002100a090a070003771404686f6d65076578616d706c6500036c6162c00006040a07000103040a070001",
  "ff",
);
const ADVERTISEMENT = bytes(
  "860027e0400007080000000000000000030440c0ffffffffffffffff0000000020010db8000700000000000000000000",
  "05010000000005dc010102706dbfefb11f030000ffffffff04686f6d65076578616d706c6500000019030000ffffffff",
  "fe8000000000000000706dfffebfefb1",
);
const LEASE = `lease {
  fixed-address 10.7.0.14;
  option subnet-mask 255.255.255.0;
  option routers 10.7.0.1;
  option domain-name-servers 10.7.0.1;
  option dhcp-server-identifier 10.7.0.1;
  option domain-search "home.example.", "lab.home.example.";
  option rfc3442-classless-static-routes 0,10,7,0,2,16,10,9,10,7,0,3;
  option domain-name "lan";
}`;

it.each([
  ["An offer", parseDhcp("10.0.0.1", OFFER)],
  ["A lease", parseLease(LEASE.split("\n"))],
])("%s has classless routes instead of its router, and all its domains", (_, options) => {
  expect(options).toEqual({
    from: "10.7.0.1",
    address: "10.7.0.14",
    mask: "255.255.255.0",
    routes: [
      { to: "0.0.0.0/0", via: "10.7.0.2" },
      { to: "10.9.0.0/16", via: "10.7.0.3" },
    ],
    dns: ["10.7.0.1"],
    search: ["lan", "home.example", "lab.home.example"],
    prefixes: [],
  });
});

it("An advertisement has a route and a prefix, unless their lifetimes are zero", () => {
  expect(parseAdvertisement("fe80::1", ADVERTISEMENT)).toMatchObject({
    routes: [{ to: "::/0", via: "fe80::1" }],
    prefixes: ["2001:db8:7::/64"],
    dns: ["fe80::70:6dff:febf:efb1"],
    search: ["home.example"],
  });
  const withdrawn = Buffer.from(ADVERTISEMENT).fill(0, 6, 8).fill(0, 24, 28);
  expect(parseAdvertisement("fe80::1", withdrawn)).toMatchObject({ routes: [], prefixes: [] });
});

it.each([
  ["offer", OFFER, parseDhcp],
  ["advertisement", ADVERTISEMENT, parseAdvertisement],
])("No cut or damaged %s throws", (_, packet, parse) => {
  const damaged = [...packet.keys()].flatMap((at) => [
    packet.subarray(0, at),
    ...[0, 1, 0xc0, 0xff].map((value) => Buffer.from(packet).fill(value, at, at + 1)),
  ]);
  for (const each of damaged) expect(() => parse("", each)).not.toThrow();
});
