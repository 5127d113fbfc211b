import { describe, expect, it } from "vitest";
import {
  bootHost,
  type Host,
  type HostConfiguration,
  type HostFacts,
  hostId,
  linkName,
  routeText,
} from "#model/index.js";
import { formatIp, formatPrefix, parseIPv4 } from "#model/ip/index.js";
import { readRouteros } from "./index.js";

const LAN = "/ip address\nadd address=10.0.0.1/24 interface=ether2 network=10.0.0.0\n";

function read(text: string, version = "7.15", ports?: readonly string[]): HostConfiguration {
  const known = ports?.map((name) => ({ name: linkName(name), mac: null, driver: null }));
  const host: HostFacts | undefined = known && { id: hostId("gw"), os: "other", versions: {}, ports: known };
  const head = version === "" ? "" : `# 2025-01-01 10:00:00 by RouterOS ${version}\n`;
  return readRouteros({ read: () => `${head}${text}`, list: () => [], host }, "gw.rsc");
}

function boot(configuration: HostConfiguration): Host {
  const { host, issues } = bootHost({ id: hostId("gw"), configuration, hardware: [], sysctls: new Map() });
  expect(issues.filter(({ code }) => code.includes("refused"))).toEqual([]);
  return host;
}

function addressesOf(configuration: HostConfiguration): readonly string[] {
  const own = boot(configuration).addresses.filter(({ scope }) => scope === "global");
  return own.map(({ ip, length, link }) => `${formatIp(ip)}/${length} ${link}`);
}

function routesOf(configuration: HostConfiguration): readonly string[] {
  return boot(configuration)
    .routes.filter(({ protocol }) => protocol !== "kernel")
    .map(routeText)
    .sort();
}

function codesOf({ issues }: HostConfiguration): readonly string[] {
  return issues.map(
    ({ code, concerns }) => `${code.replace("routeros/", "")}${concerns ? ` ${concerns}` : ""}`,
  );
}

describe("An export", () => {
  it.each([
    ["compact", LAN],
    ["terse", "/ip address add address=10.0.0.1/24 interface=ether2"],
    ["with slashes", "/ip/address/add address=10.0.0.1/255.255.255.0 interface=ether2"],
    [
      "continued",
      '/ip address\nadd address=\\\n    10.0.0.1/24 comment="a \\"b\\" [c; \\\n    d" \\\n    interface="eth\\\n    er2"',
    ],
    ["saved on Windows", `\ufeff${LAN.replace(" interface", " \\\n\tinterface").replaceAll("\n", "\r\n")}`],
    ["copied with its prompt", `[admin@gw] > /export\n${LAN}[admin@gw] > `],
    ["behind words of ssh", `** WARNING: an old key\n# by RouterOS 7.19\n${LAN}`],
    [
      "verbose",
      `/ip address\nadd address=10.0.0.1/24 !comment disabled=no interface=ether2\n/mpls settings\nset propagate-ttl=yes`,
    ],
    [
      "with disabled entries",
      `${LAN}add address=10.1.0.1/24 disabled=true interface=ether2\n/interface vrrp add disabled=yes`,
    ],
    [
      "with menus without effect",
      `${LAN}/ip dns\nset servers=1.1.1.1\n/system script\nadd source=":put \\"\\\n    \\n/ip\\""`,
    ],
  ])("is read %s", (_, text) => {
    const configuration = read(text, "");
    expect([addressesOf(configuration), codesOf(configuration)]).toEqual([["10.0.0.1/24 ether2"], []]);
  });

  it.each([
    ["", "empty"],
    ["/ip firewall filter add chain=input", "partial"],
    [`${LAN}add comment="open`, "syntax"],
    [`${LAN}add address=10.0.0.300/24 interface=ether2`, "bad-value"],
    [`${LAN}add address=10.1.0.1/24 interface=*A`, "lost-interface"],
    [`${LAN}add address=$lan interface=ether2`, "script"],
    [`${LAN}remove [find]`, "script"],
    [`${LAN}:if (true) do={\n/ip route add gateway=10.0.0.2\n}`, "script"],
    [`${LAN}#error exporting /ip/route`, "incomplete"],
    [`${LAN}/interface vrrp\nadd name=a\nadd name=b`, "unmodelled-menu"],
    [`${LAN}/interface ethernet set ether3 master-port=ether2`, "unmodelled-setting"],
    [`${LAN}/interface bridge filter add action=drop chain=forward`, "unmodelled-filter packet-filter"],
    [`${LAN}/system scheduler add on-event="/ip route disable 0"`, "changing-script"],
  ])("reports what is wrong or not modelled in %j", (text, code) => {
    expect(codesOf(read(text))).toEqual([code]);
  });
});

describe("The interfaces of an export", () => {
  const RENAMED = `/interface ethernet set [ find default-name=ether1 ] name=wan mtu=1400
/interface ethernet set [ find default-name=ether2 ] name="to the lab"
/ip address add address=10.0.0.1/24 interface=wan
/ip address add address=10.1.0.1/24 interface="to the lab"`;

  it("have the name that the fleet file uses, or the factory name if theirs is not a valid link name", () => {
    expect(addressesOf(read(RENAMED, "7.15", ["wan"]))).toEqual(["10.0.0.1/24 wan", "10.1.0.1/24 ether2"]);
    expect(addressesOf(read(RENAMED, "7.15", ["ether1"]))).toEqual([
      "10.0.0.1/24 ether1",
      "10.1.0.1/24 ether2",
    ]);
    expect(codesOf(read(RENAMED, "7.15", ["eth0"]))).toEqual(["unknown-port"]);
  });

  it("give the address of a port to its bridge, and omit unused ports", () => {
    const text = `/interface bridge add name=br\n/interface bonding add name=bo mode=802.3ad slaves=ether2,ether3
/interface bridge port\nadd bridge=br interface=bo\nadd bridge=br interface=ether4\n${LAN}`;
    const configuration = read(text, "7.15", ["ether2"]);
    const masters = boot(configuration).links.flatMap(({ name, master }) =>
      master ? `${name} ${master}` : [],
    );
    expect([addressesOf(configuration), masters.sort()]).toEqual([
      ["10.0.0.1/24 br"],
      ["bo br", "ether2 bo"],
    ]);
  });

  it("keep a bridge at the MTU of a port that is left out", () => {
    const text = `/interface bridge add name=br\n/interface ethernet set ether2 mtu=9000
/interface bridge port\nadd bridge=br interface=ether2\nadd bridge=br interface=ether3`;
    expect(boot(read(text, "7.15", ["ether2"])).links.find(({ name }) => name === "br")?.mtu).toBe(1500);
  });

  const FILTERING = `/interface bridge add name=br vlan-filtering=yes
/interface vlan add interface=br name=v20 vlan-id=20
/interface bridge port
add bridge=br interface=ether2 pvid=10
add bridge=br interface=ether3 frame-types=admit-only-vlan-tagged
/interface bridge vlan add bridge=br tagged=ether3 vlan-ids=10,20-21`;
  const vlansOf = (version: string): unknown =>
    Object.fromEntries(
      boot(read(FILTERING, version)).links.map(({ name, bridgeVlans }) => [name, bridgeVlans]),
    );

  it("have the VLANs of their bridge's table and their pvid", () => {
    expect(vlansOf("7.15.3")).toMatchObject({
      br: { pvid: 1, untagged: [1], tagged: [] },
      ether2: { pvid: 10, untagged: [10], tagged: [] },
      ether3: { pvid: null, untagged: [], tagged: [10, 20, 21] },
    });
  });

  it("tag the bridge for its VLAN interfaces from 7.16 on, which is unknown without a version", () => {
    expect(vlansOf("7.16")).toMatchObject({ br: { tagged: [20] } });
    expect(codesOf(read(FILTERING, ""))).toEqual(["no-version"]);
  });

  it("answer ARP for others where the export says so", () => {
    const host = boot(
      read(`${LAN}/interface ethernet set ether2 arp=proxy-arp
/ip arp\nadd address=10.0.0.9 interface=ether2 mac-address=02:00:00:00:00:09\nadd address=10.0.0.8 interface=ether2 published=yes`),
    );
    expect(host.sysctls.get("conf.ether2.proxy_arp")).toBe(1);
    expect(host.neighbours.map(({ mac, isProxy }) => [mac, isProxy])).toEqual([
      ["02:00:00:00:00:09", false],
      [null, true],
    ]);
  });

  it("get addresses at run time by DHCP and PPPoE, which RouterOS 6 disables by default", () => {
    const text = `/interface pppoe-client add add-default-route=yes default-route-distance=5 disabled=no interface=ether1 name=isp password=secret
/ip dhcp-client add add-default-route=no interface=ether3`;
    expect(read(text).dynamicLinks).toMatchObject([
      { link: "isp", protocol: "pppoe", metric: 5 },
      { link: "ether3", protocol: "dhcp", hasNoDefault: true },
    ]);
    expect([read(text, "6.49.7").dynamicLinks.length, codesOf(read(text))]).toEqual([1, []]);
  });
});

describe("The routes of an export", () => {
  it.each([
    ["add distance=2 gateway=10.0.0.2", /^default via 10.0.0.2 dev ether2 .*metric 2/],
    ["add dst-address=10.8.0.0/16 gateway=ether2", /^10.8.0.0\/16 dev ether2 /],
    ["add blackhole dst-address=10.8.0.0/16", /^blackhole 10.8.0.0\/16/],
    ["add dst-address=10.8.0.0/16 type=unreachable", /^unreachable 10.8.0.0\/16/],
    [
      "add gateway=8.8.8.8 target-scope=11\nadd dst-address=8.8.8.8 gateway=10.0.0.2 scope=10",
      /default via 10.0.0.2 /,
    ],
  ])("are read from %j", (lines, route) => {
    expect(routesOf(read(`${LAN}/ip route\n${lines}`))).toContainEqual(expect.stringMatching(route));
  });

  it("are inactive if no subnet contains the gateway, and unknown if a leased one may", () => {
    const text = `${LAN}/ip route add gateway=10.9.0.1\n`;
    expect([routesOf(read(text)), codesOf(read(text))]).toEqual([[], ["inactive-route"]]);
    const leased = read(`${text}/ip dhcp-client add interface=ether1`);
    expect([routesOf(leased), codesOf(leased)]).toEqual([
      [expect.stringContaining("~run-time")],
      ["run-time-gateway route"],
    ]);
  });

  it("balance traffic at equal distance only in RouterOS 7", () => {
    const hops = (version: string): unknown =>
      boot(read(`${LAN}/ip route\nadd gateway=10.0.0.2\nadd gateway=10.0.0.3`, version)).routes.flatMap(
        ({ nextHops = [] }) => nextHops,
      ).length;
    expect([hops("7.15"), hops("6.49")]).toEqual([2, 0]);
  });

  it("are in the tables that rules point to", () => {
    const { routes, rules } = boot(
      read(`${LAN}/ip route add gateway=10.0.0.2 routing-table=isp2
/routing rule add action=lookup-only-in-table src-address=10.0.0.128/25 table=isp2`),
    );
    const table = routes.find(({ gateway }) => gateway !== null)?.table;
    expect(rules.filter(({ from }) => from !== null).map(({ action }) => action)).toEqual([
      { kind: "lookup", table, suppressPrefixLength: null },
      { kind: "unreachable" },
    ]);
    expect(table).toBeGreaterThan(255);
  });
});

describe("The DHCP server of an export", () => {
  const SERVER = `${LAN}/ip pool\nadd name=a next-pool=b ranges=10.0.0.100-10.0.0.149\nadd name=b next-pool=a ranges=10.0.0.200
/ip dhcp-server add address-pool=a interface=ether2 name=lan
/ip dhcp-server lease
add address=10.0.0.11 mac-address=52:54:00:00:00:0A server=lan
add address=10.0.0.12 client-id=1:52:54:0:0:0:b dhcp-option=routes
add address=10.0.0.13 block-access=yes mac-address=52:54:00:00:00:0C
add address=10.0.0.14 mac-address=52:54:00:00:00:0D server=other
/ip dhcp-server option add code=121 name=routes value="0x100A08'10.0.0.2'0x00\\$(NETWORK_GATEWAY)"
/ip dhcp-server network add address=10.0.0.0/24 gateway=10.0.0.254 netmask=23`;

  it("hands out its pools", () => {
    const ranges = read(SERVER).dhcpRanges.map(
      ({ link, first, last }) => `${link} ${formatIp(first)} ${formatIp(last)}`,
    );
    expect(ranges).toEqual(["ether2 10.0.0.100 10.0.0.149", "ether2 10.0.0.200 10.0.0.200"]);
    expect(read(SERVER, "6.48").dhcpRanges).toEqual([]);
  });

  it("reserves addresses with the mask, router and routes of their network", () => {
    const [first, second, ...more] = read(SERVER).dhcpReservations ?? [];
    expect([first, second?.macs, more]).toMatchObject([
      {
        macs: ["52:54:00:00:00:0a"],
        ip: parseIPv4("10.0.0.11"),
        length: 23,
        gateway: parseIPv4("10.0.0.254"),
      },
      ["52:54:00:00:00:0b"],
      [],
    ]);
    const routes = second?.routes === "unread" ? [] : (second?.routes ?? []);
    expect(
      routes.map(({ destination, gateway }) => [formatPrefix(destination), gateway && formatIp(gateway)]),
    ).toEqual([
      ["10.8.0.0/16", "10.0.0.2"],
      ["0.0.0.0/0", "10.0.0.254"],
    ]);
  });
});

describe("A real-world export", () => {
  it("has an address without an interface, which stops nothing", () => {
    const configuration = read(`${LAN}add address=10.1.0.1/24 network=10.1.0.0\n`);
    expect(addressesOf(configuration)).toEqual(["10.0.0.1/24 ether2"]);
    expect(configuration.issues.map(({ severity }) => severity)).toEqual(["warning"]);
  });

  it("has a bridge called `default`, for which a different name is suggested for the fleet file", () => {
    const { issues } = read("/interface bridge add name=default\n", "7.15", ["default"]);
    expect(issues.map(({ message }) => message)).toEqual([
      "`default` in the fleet file is not a valid Linux interface name. Pointsman calls this interface `default_2`.",
    ]);
  });
});
