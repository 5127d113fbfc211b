import { describe, expect, it } from "vitest";
import { type DhcpReservation, type HostConfiguration, hostId } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { readUci } from "./index.js";

const NETWORK = `config interface lan; option device eth1; option proto static; option ipaddr 10.0.0.1/16
config interface wan; option device eth0; option proto dhcp`;
const POOL = "config dhcp lan; option interface lan";
const HOST = "config host; option ip 10.0.1.1; option mac 52:54:00:00:00:0A";
const KEPT = "10.0.1.1 for 52:54:00:00:00:0a";

function read(dhcp: string, openwrt = "23.05.3"): HostConfiguration {
  const host = { id: hostId("r"), os: "openwrt", versions: { openwrt }, ports: [] } as const;
  return readUci({ host, read: (path) => (path === "dhcp" ? dhcp : NETWORK), list: () => [] }, "dhcp");
}

function describeReservation({ ip, length, macs, name, gateway, routes = [] }: DhcpReservation): string {
  const via = (next: typeof gateway): string =>
    next === undefined ? "" : ` via ${next === null ? "none" : formatIp(next)}`;
  const sent =
    routes === "unread"
      ? [", unread"]
      : routes.map((one) => `, ${formatPrefix(one.destination)}${via(one.gateway)}`);
  return `${formatIp(ip)}${length === undefined ? "" : `/${length}`} for ${macs.join(" ") || name}${via(gateway)}${sent.join("")}`;
}

describe("a host section of dhcp", () => {
  it.each([
    ["a MAC address", `${POOL}\n${HOST}`, KEPT],
    ["several", `${POOL}\n${HOST}; list mac '02:00:00:00:00:01'`, `${KEPT} 02:00:00:00:00:01`],
    ["a name alone", `${POOL}\nconfig host; option name n1; option ip 10.0.1.1`, "10.0.1.1 for n1"],
    ["a pool of fixed leases", `${POOL}; option dynamicdhcp 0\n${HOST}`, KEPT],
    ["the pool's mask", `${POOL}; option netmask 255.255.254.0\n${HOST}`, KEPT.replace(" ", "/23 ")],
    ["a mask as an option", `${POOL}; list dhcp_option 1,255.0.0.0\n${HOST}`, KEPT.replace(" ", "/8 ")],
    ["a router", `${POOL}; option dhcp_option '6,1.1.1.1 3,10.0.0.9'\n${HOST}`, `${KEPT} via 10.0.0.9`],
    ["blanks in a list", `${POOL}; list dhcp_option '3, 10.0.0.9'\n${HOST}`, `${KEPT} via 10.0.0.9`],
    ["no router", `${POOL}; list dhcp_option option:router\n${HOST}`, `${KEPT} via none`],
    ["the server as router", `${POOL}; list dhcp_option 3,0.0.0.0\n${HOST}`, KEPT],
    [
      "routes",
      `${POOL}; list dhcp_option 121,10.9.0.0/16,10.0.0.9,10.8.0.0/16,0.0.0.0\n${HOST}`,
      `${KEPT}, 10.9.0.0/16 via 10.0.0.9, 10.8.0.0/16 via none`,
    ],
    ["routes as bytes", `${POOL}; list dhcp_option 121,00:0a:00:00:09\n${HOST}`, `${KEPT}, unread`],
    [
      "its tag before its pool",
      `config tag vpn; list dhcp_option 3,10.0.0.7\n${POOL}; list dhcp_option 3,10.0.0.9\n${HOST}; option tag vpn`,
      `${KEPT} via 10.0.0.7`,
    ],
    ["a pool for its tag", `${POOL}; list tag known\n${HOST}`, KEPT],
    ["the older word for not", `${POOL}; list dhcp_option 'net:#vpn,3'\n${HOST}`, `${KEPT} via none`],
    [
      "a boot section",
      `config boot; option filename f; list dhcp_option 3\n${POOL}\n${HOST}`,
      `${KEPT} via none`,
    ],
    ["another's tag", `config tag vpn; list dhcp_option 3,10.0.0.7\n${POOL}\n${HOST}`, KEPT],
    [
      "a tag that it lacks",
      `${POOL}; list dhcp_option 'tag:!vpn,3,10.0.0.7'\n${HOST}`,
      `${KEPT} via 10.0.0.7`,
    ],
    [
      "a tag by its Ethernet address",
      `config mac; option mac '52:54:*:*:*:*'; option networkid vm; list dhcp_option 3\n${POOL}\n${HOST}`,
      `${KEPT} via none`,
    ],
    [
      "a tag by what it sends",
      `config vendorclass; option networkid pxe; list dhcp_option 3\n${POOL}\n${HOST}`,
      `${KEPT}, unread`,
    ],
    [
      "odhcpd",
      `config odhcpd; option maindhcp 1\n${POOL}; option dhcpv4 server; list router 10.0.0.9\n${HOST}`,
      `${KEPT} via 10.0.0.9`,
    ],
  ])("reserves an address: %s", (_, text, expected) => {
    expect(read(text).dhcpReservations?.map(describeReservation)).toEqual([expected]);
  });

  it.each([
    ["the client is ignored", `${POOL}\n${HOST}; option ip ignore`],
    ["it is switched off", `${POOL}\n${HOST}; option enable 0`],
    ["its Ethernet address is a pattern", `${POOL}\n${HOST}; option name n; option mac '52:*:*:*:*:*'`],
    ["no pool has its network", `${POOL}\n${HOST}; option ip 10.1.0.1`],
    ["the pool is ignored", `${POOL}; option ignore 1\n${HOST}`],
    ["the pool is for other clients", `${POOL}; list tag '!known'\n${HOST}`],
    ["dnsmasq is off", `config dnsmasq; option disabled 1\n${POOL}\n${HOST}`],
    ["the pool's interface is not static", `config dhcp; option interface wan\n${HOST}`],
  ])("reserves none if %s", (_, text) => {
    const { dhcpReservations, issues } = read(text);
    expect([dhcpReservations, issues]).toEqual([undefined, []]);
  });
});

describe("a pool", () => {
  it.each([
    ["24.10.4", "", 1],
    ["25.12.0", "", 1],
    ["26.0", "", 0],
    ["26.0", "option dhcpv4 server", 1],
    ["25.12.0", "option dhcpv4 server; option dynamicdhcpv4 0", 0],
  ])("of OpenWrt %s with %j has %i ranges", (version, options, count) => {
    expect(read(`${POOL}; ${options}`, version).dhcpRanges).toHaveLength(count);
  });

  it("may start at a dotted offset", () => {
    const ranges = read(`${POOL}; option start 10.0.2.1; option limit 10`).dhcpRanges;
    expect(ranges.map(({ first, last }) => [first, last].map(formatIp))).toEqual([["10.0.2.1", "10.0.2.10"]]);
  });
});
