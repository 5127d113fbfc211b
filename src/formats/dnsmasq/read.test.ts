import { describe, expect, it } from "vitest";
import type { HostConfiguration } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { readDnsmasq } from "./index.js";

const RANGE = "dhcp-range=set:lan,10.0.0.100,10.0.0.199,12h\n";
const HOST = "dhcp-host=52:54:00:00:00:01,10.0.0.11,n1,set:node\n";

function read(given: string | Readonly<Record<string, string>>, path = "dnsmasq.conf"): HostConfiguration {
  const files = new Map(Object.entries(typeof given === "string" ? { [path]: given } : given));
  const list = (folder: string): readonly string[] =>
    [...files.keys()].filter((file) => file.startsWith(`${folder}/`));
  return readDnsmasq({ read: (file) => files.get(file) ?? null, list }, path);
}

function leasesOf({ dhcpReservations = [], issues }: HostConfiguration): readonly string[] {
  const leases = dhcpReservations.map(({ ip, length, gateway, routes }) => {
    const ways =
      routes === "unread" ? [routes] : (routes ?? []).map(({ destination }) => formatPrefix(destination));
    const router = gateway === undefined ? [] : [gateway === null ? "no router" : `via ${formatIp(gateway)}`];
    return [`${formatIp(ip)}${length === undefined ? "" : `/${length}`}`, ...router, ...ways].join(" ");
  });
  return [...leases, ...issues.map(({ code }) => code.replace("dnsmasq/", ""))];
}

describe("The DHCP server of dnsmasq", () => {
  it.each([
    ["interface=eth0\ndhcp-range=fd00::,ra-stateless", ["eth0"]],
    ["interface=eth0\ndhcp-range=::,constructor:br0,ra-only", ["br0"]],
    ["dhcp-range=fd00::,ra-stateless", undefined],
    ["interface=eth0\ndhcp-range=fd00::2,fd00::ff", undefined],
  ])("with %j advertises on %j, or else leaves IPv6 unknown", (text, links) => {
    const { ipv6Daemons, issues } = read(`${text}\n`);
    expect(ipv6Daemons?.map(({ link }) => link)).toEqual(links);
    expect(issues.map(({ code }) => code)).toEqual(links ? [] : ["dnsmasq/ipv6-range"]);
  });

  it("has ranges and reservations, and no steps", () => {
    const configuration = read(
      `${RANGE}dhcp-range=10.1.0.0,static\ndhcp-range=::1,::ff,constructor:eth0\n${HOST}`,
    );
    expect(configuration).toMatchObject({
      steps: [],
      issues: [{ code: "dnsmasq/ipv6-range", isOfIpv6: true }],
      dhcpReservations: [{ macs: ["52:54:00:00:00:01"], name: "n1" }],
    });
    expect(configuration.dhcpRanges.map(({ first, last }) => [first, last].map(formatIp))).toEqual([
      ["10.0.0.100", "10.0.0.199"],
    ]);
  });

  it.each([
    ["dhcp-option=3,10.0.0.254 # the router\r", "10.0.0.11 via 10.0.0.254"],
    ["dhcp-option = option:router", "10.0.0.11 no router"],
    ["dhcp-option=3,0.0.0.0", "10.0.0.11"],
    ["dhcp-option=1,255.255.0.0", "10.0.0.11/16"],
    ["dhcp-option=121,10.8.0.0/16,10.0.0.2,0.0.0.0/0,10.0.0.1", "10.0.0.11 10.8.0.0/16 0.0.0.0/0"],
    ["dhcp-option=121,10:0a:08:0a:00:00:02", "10.0.0.11 unread"],
    [
      "dhcp-option=tag:node,3,10.0.0.2\ndhcp-option=lan,3,10.0.0.3\ndhcp-option=3,10.0.0.4",
      "10.0.0.11 via 10.0.0.2",
    ],
    ["dhcp-option=tag:!node,3,10.0.0.2\ndhcp-option=tag:lan,3,10.0.0.3", "10.0.0.11 via 10.0.0.3"],
    ["tag-if=set:a,tag:node,tag:lan\ndhcp-option=tag:a,3,10.0.0.2", "10.0.0.11 via 10.0.0.2"],
    ["dhcp-match=set:efi,93,7\ndhcp-option=tag:efi,3,10.0.0.2", "10.0.0.11 unread"],
    ["dhcp-option=tag:eth0,3,10.0.0.2", "10.0.0.11 unread"],
    ["interface=eth0\ndhcp-option=tag:eth0,3,10.0.0.2", "10.0.0.11 via 10.0.0.2"],
    ["dhcp-option=vendor:PXE,1,0.0.0.0\ndhcp-ignore=tag:!known", "10.0.0.11"],
    ["dhcp-host=52:54:0:0:0:1,10.0.0.12", "10.0.0.12"],
    ["dhcp-host=52:54:00:00:00:01,ignore", ""],
    ["dhcp-ignore=tag:node", ""],
    ["dhcp-host=n1,10.0.0.12", "10.0.0.11;unsure-reservation"],
    ["dhcp-range=eth1,10.1.0.0,static\ndhcp-host=n2,tag:!eth1,10.1.0.12", "10.0.0.11"],
    ["dhcp-host=n2,10.9.0.12", "10.0.0.11;outside-ranges"],
    ["dhcp-host=n2,10.0.0.11", "refused"],
    ["dhcp-range=10.1.0.1", "refused"],
    ["dhcp-range=interface:eth1,set:b,10.1.0.1,10.1.0.9", "refused"],
    ["\ufeff# a comment", "refused"],
    ["dhcp-hots=n2", "10.0.0.11;unknown-option"],
    ["conf-dir=/etc/dnsmasq.d", "10.0.0.11;missing-include"],
  ])("with %j gives %s", (more, leases) => {
    expect(leasesOf(read(`${RANGE}${HOST}${more}\n`)).join(";")).toBe(leases);
  });

  it("follows the includes of Pi-hole, each file once", () => {
    const files = {
      "pi/etc/pihole/dnsmasq.conf": `${RANGE}conf-dir=/etc/dnsmasq.d,*.conf\ndhcp-hostsfile=/etc/pihole/hosts`,
      "pi/etc/pihole/hosts": "# nodes\nn2,10.0.0.12\nn 3,10.0.0.13",
      "pi/etc/dnsmasq.d/04-static.conf": `${HOST}conf-file=/etc/pihole/dnsmasq.conf`,
      "pi/etc/dnsmasq.d/04-static.bak": HOST,
    };
    expect(leasesOf(read(files, "pi/etc/pihole/dnsmasq.conf"))).toEqual([
      "10.0.0.11",
      "10.0.0.12",
      "skipped-line",
    ]);
  });

  it("reads a directory, skipping backups", () => {
    const files = { "d/1": RANGE, "d/2": HOST, "d/2~": HOST, "d/.2": HOST, "d/2.dpkg-old": HOST };
    expect([leasesOf(read(files, "d")), leasesOf(read(files, "e"))]).toEqual([
      ["10.0.0.11"],
      ["missing-file"],
    ]);
  });
});
