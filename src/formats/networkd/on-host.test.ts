import { describe, expect, it } from "vitest";
import { bootHost, type Host, type HostConfiguration, hostId, linkName, operation } from "#model/index.js";
import { formatIp, formatPrefix, isLoopbackIp, parseMac } from "#model/ip/index.js";
import { readNetworkd } from "./index.js";

type Files = Readonly<Record<string, string>>;

interface Facts {
  readonly systemd?: string;
  /** `NAME`, `NAME MAC` or `NAME MAC DRIVER`. */
  readonly ports?: readonly string[];
}

const MAC = "52:54:00:00:00:01";
const OTHER_MAC = "52:54:00:00:00:02";

/** Boots the host `a` from files in which `|` ends a line. */
function boot(
  files: Files,
  { systemd, ports: words = ["eth0"] }: Facts = {},
): HostConfiguration & { readonly host: Host; readonly codes: readonly string[] } {
  const ports = words.map((each) => {
    const [name = "", mac = "", driver = null] = each.split(" ");
    return { name: linkName(name), mac: parseMac(mac), driver };
  });
  const all = new Map(
    Object.entries(files).map(([name, text]) => [
      name === "networkd.conf" ? name : `network/${name}`,
      text.replaceAll("|", "\n"),
    ]),
  );
  const id = hostId("a");
  const configuration = readNetworkd(
    {
      read: (file) => all.get(file) ?? null,
      list: (folder) => [...all.keys()].filter((file) => file.startsWith(`${folder}/`)).sort(),
      host: { id, os: "debian", versions: systemd === undefined ? {} : { systemd }, ports },
    },
    "network",
  );
  const hardware = ports.map(({ name, mac }) => operation.link({ name, mac, type: { kind: "ethernet" } }));
  const { host } = bootHost({ id, configuration, hardware, sysctls: new Map() });
  return {
    ...configuration,
    host,
    codes: configuration.issues.map(({ code }) => code.replace("networkd/", "")),
  };
}

const eth0 = (text: string): Files => ({ "10.network": `[Match]|Name=eth0|${text}` });
const addresses = ({ addresses: all }: Host): readonly string[] =>
  all
    .filter(({ ip }) => !isLoopbackIp(ip))
    .map(({ link, ip, length }) => `${link} ${formatIp(ip)}/${length}`);
const routes = ({ routes: all }: Host): readonly string[] =>
  all
    .filter(({ table }) => table !== 255)
    .map(({ destination, table, metric }) => `${formatPrefix(destination)} ${table} ${metric}`);
const linkOf = ({ links }: Host, wanted: string): Host["links"][number] | undefined =>
  links.find(({ name }) => name === wanted);

describe("[Match]", () => {
  it.each([
    ["Name=en*", ["enp1s0"]],
    ["Name=eth1 en*", ["enp1s0"]],
    ["Name=eth1 enp1s0 # the first", ["enp1s0"]],
    ["Name=!en* lo", ["wlan0"]],
    ["Name=*|Name=!wl*", ["lo", "enp1s0"]],
    ["MACAddress=5254.0000.0001", ["enp1s0"]],
    [`PermanentMACAddress=${MAC.replaceAll(":", "-")}`, ["enp1s0"]],
    ["Driver=virtio*|Type=!wlan", ["enp1s0"]],
    ["Type=ether|Kind=!*", ["enp1s0"]],
    ["Type=wlan", ["wlan0"]],
    ["Name=en*|Host=a", ["enp1s0"]],
    ["Name=en*|Host=b", []],
    ["Name=en*|Host=!b*", ["enp1s0"]],
    ["Driver=veth", []],
  ])("matches the right links with %s", (match, links) => {
    const { host } = boot(
      { "a.network": `[Match]|${match}|[Network]|Address=10.0.0.1/24` },
      { ports: [`enp1s0 ${MAC} virtio_net`, "wlan0"] },
    );
    expect(addresses(host).toSorted()).toEqual(links.map((link) => `${link} 10.0.0.1/24`).toSorted());
    expect(host.unmodelled).toEqual([]);
  });

  it.each([`MACAddress=${MAC}`, "Driver=igb", "Path=pci-*", "Name=eth*|Virtualization=vm"])(
    "leaves the host unknown if %s cannot be determined",
    (match) => {
      expect(boot({ "a.network": `[Match]|${match}|[Network]|Address=10.0.0.1/24` }).codes).toEqual([
        "unknown-link-name",
      ]);
    },
  );

  it("is unknown if a file that may match a port precedes one that does", () => {
    const files = { "05.network": `[Match]|Name=eth0|MACAddress=${MAC}`, ...eth0("") };
    expect(boot(files).codes).toEqual(["open-match"]);
    expect(boot(files, { ports: [`eth0 ${OTHER_MAC}`] }).codes).toEqual([]);
  });

  it("also matches a VLAN that has its lower link's MAC address, unless the type is given", () => {
    const files = (type: string): Files => ({
      "10.network": `[Match]|MACAddress=${MAC}|${type}|[Network]|VLAN=v5`,
      "20.network": "[Match]|Name=v5|[Network]|Address=10.5.0.1/24",
      "v5.netdev": "[NetDev]|Name=v5|Kind=vlan|[VLAN]|Id=5",
    });
    expect(addresses(boot(files(""), { ports: [`eth0 ${MAC}`] }).host)).toEqual([]);
    expect(addresses(boot(files("Type=ether"), { ports: [`eth0 ${MAC}`] }).host)).toEqual(["v5 10.5.0.1/24"]);
  });

  it.each([
    ["is empty", "", []],
    ["has no [Match]", "[Network]|Address=10.9.0.1/24", ["no-match"]],
    [
      "has a remark behind a header",
      "[Match]|Name=eth0|[Network] # lan|Address=10.9.0.1/24",
      ["wrong-header"],
    ],
    ["has a value in Latin-1", "[Match]|Name=eth0|[Network]|Description=caf\uFFFD", ["not-utf-8"]],
    ["quotes a name", '[Match]|Name="eth0"', ["wrong-value"]],
  ])("skips a file that %s", (_, text, expected) => {
    const { host, codes } = boot({
      "05.network": text,
      ...eth0("# caf\uFFFD|[Network]|Address=10.0.0.1/24"),
    });
    expect([addresses(host), codes]).toEqual([["eth0 10.0.0.1/24"], expected]);
  });
});

describe("a .link file", () => {
  const rename = { "10.link": `[Match]|MACAddress=${MAC}|[Link]|Name=lan0|MTUBytes=9000` };

  it("sets the MTU of the port that has its name", () => {
    const { host, codes } = boot(rename, { ports: ["lan0", "eth1"] });
    expect([linkOf(host, "lan0")?.mtu, linkOf(host, "eth1")?.mtu, codes]).toEqual([9000, 1500, []]);
  });

  it("is reported if the fleet file has the old name", () => {
    expect(boot(rename, { ports: [`eth0 ${MAC}`] }).codes).toEqual(["renamed-port"]);
  });

  it("counts only if it is the first for the link, and before systemd's own", () => {
    const jumbo = "[Match]|OriginalName=eth*|[Link]|MTUBytes=9000";
    const mtuBy = (files: Files): number | undefined =>
      linkOf(boot(files, { ports: ["eno1"] }).host, "eno1")?.mtu;
    expect(mtuBy({ "10.link": jumbo })).toBe(9000);
    expect(mtuBy({ "05.link": "[Match]|OriginalName=*", "10.link": jumbo })).toBe(1500);
    expect(mtuBy({ "jumbo.link": jumbo })).toBe(1500);
    expect(mtuBy({ "jumbo.link": jumbo, "99-default.link": "" })).toBe(9000);
  });
});

describe("the release of systemd", () => {
  it.each([
    ["IPForward=yes", { systemd: "252" }, ["ip_forward=1"], []],
    ["IPForward=yes", { systemd: "257" }, [], ["ip-forward"]],
    ["IPForward=ipv4", {}, [], ["forwarding-by-release"]],
    ["IPForward=yes", {}, [], ["forwarding-by-release", "forwarding-by-release"]],
    ["IPv4Forwarding=yes", { systemd: "252" }, [], ["later-key"]],
    ["IPv4Forwarding=yes", { systemd: "257" }, ["conf.eth0.forwarding=1"], []],
    ["IPv4Forwarding=yes", {}, [], ["forwarding-by-release"]],
    ["IPForward=ipv4|IPv4Forwarding=yes", {}, ["conf.eth0.forwarding=1"], []],
    ["IPMasquerade=ipv4", {}, ["ip_forward=1"], []],
  ])("decides on %s with %j", (lines, facts, sysctls, expected) => {
    const { steps, codes } = boot(eth0(`[Network]|${lines}`), facts);
    const set = steps.flatMap(({ operation: each, habitOf }) =>
      each.kind === "sysctl" && habitOf === undefined ? `${each.key}=${each.value}` : [],
    );
    expect([set, codes]).toEqual([sysctls, expected]);
  });

  it.each([
    ["255", "Address=10.0.0.5/24|Address=|Address=10.0.1.7/24", ["eth0 10.0.0.5/24", "eth0 10.0.1.7/24"]],
    ["256", "Address=10.0.0.5/24|Address=|Address=10.0.1.7/24", ["eth0 10.0.1.7/24"]],
    ["252", "Address=172.16.0.3", ["eth0 172.16.0.3/16"]],
    ["257", "Address=172.16.0.3", ["eth0 172.16.0.3/32"]],
  ])("%s decides on %s", (systemd, lines, expected) => {
    expect(addresses(boot(eth0(`[Network]|${lines}`), { systemd }).host)).toEqual(expected);
  });

  it.each([
    ["256", ["0.0.0.0/0 254 0"]],
    ["257", []],
  ])("%s decides whether an empty `Gateway=` clears the routes", (systemd, expected) => {
    expect(routes(boot(eth0("[Network]|Gateway=10.0.0.9|Gateway="), { systemd }).host)).toEqual(expected);
  });

  it.each([
    ["252", "[RoutingPolicyRule]|From=10.0.0.0/8|Type=table|Table=5", ["wrong-value"]],
    ["257", "[RoutingPolicyRule]|From=10.0.0.0/8|Type=table|Table=5", []],
    ["260", "[Network]|IPv4SrcValidMark=yes", ["later-key"]],
    ["261", "[Network]|IPv4SrcValidMark=yes", []],
  ])("%s decides whether it knows %s", (systemd, lines, expected) => {
    expect(boot(eth0(lines), { systemd }).codes).toEqual(expected);
  });

  it("has forwarding and names of tables in networkd.conf", () => {
    const daemon = { "networkd.conf": "[Network]|IPv4Forwarding=yes|RouteTable=vpn:77" };
    const { host } = boot(
      { ...daemon, ...eth0("[Route]|Destination=10.1.0.0/16|Table=vpn") },
      { systemd: "257" },
    );
    expect([host.sysctls.get("ip_forward"), routes(host)]).toEqual([1, ["10.1.0.0/16 77 0"]]);
  });
});

describe("what networkd ignores", () => {
  it.each([
    ["[Network]|Adress=10.0.0.1/24|[network]|Address=10.0.0.1/24", ["unknown-key", "unknown-section"]],
    ['[Network]|Address="10.0.0.1/24"|Address=10.0.0.1/24 # lan', ["wrong-value", "wrong-value"]],
    ["[Address]|Address=10.0.0.1/24|Scope=bad", ["wrong-value"]],
    ["[Route]|Destination=10.0.0.0/8|Metric=x", ["wrong-value"]],
    ["[Route]|Destination=default", ["wrong-value"]],
    ["[Route]|Destination=10.0.0.0/8|Source=default", ["wrong-value"]],
    ["[RoutingPolicyRule]|To=default|[RoutingPolicyRule]|From=all", ["wrong-value", "wrong-value"]],
    ["[RoutingPolicyRule]|FirewallMark=08", ["wrong-value"]],
    [
      "[Link]|ActivationPolicy=down|ARP=yes|[Network]|Address=10.0.0.1/24|Gateway=10.0.0.2|[Bridge]|Isolated=no",
      [],
    ],
  ])("gives no address or route, and makes nothing unknown: %s", (lines, expected) => {
    const { host, codes } = boot(eth0(lines));
    expect([addresses(host), routes(host), host.unmodelled, codes]).toEqual([[], [], [], expected]);
  });

  it("is not a route whose networks are written as prefixes", () => {
    const { host, codes } = boot(eth0("[Route]|Destination=0.0.0.0/0|Source=10.0.0.0/24"));
    expect([routes(host).length, codes]).toEqual([1, []]);
  });

  it("is reported with the no-break space that causes it", () => {
    expect(boot(eth0("[Network]|Address=10.0.0.1/24\u00A0")).issues[0]?.message).toBe(
      "Expected an address with a prefix length for `Address=`, found `10.0.0.1/24<no-break space>`.",
    );
  });
});

describe("DHCP", () => {
  it.each([
    ["", [{ metric: 1024 }]],
    ["[DHCP]|RouteMetric=5|RouteTable=7", [{ metric: 5, table: 7 }]],
    ["[DHCPv4]|UseRoutes=no", [{ metric: 1024, hasNoDefault: true }]],
    ["[DHCPv4]|UseRoutes=no|UseGateway=yes", [{ metric: 1024 }]],
    ["[Route]|Gateway=_dhcp4|Table=9", [{ metric: 1024 }, { metric: 1024, table: 9 }]],
  ])("has the options of the client: %s", (lines, expected) => {
    const { dynamicLinks, codes } = boot(eth0(`[Network]|DHCP=ipv4|${lines}`));
    expect([
      dynamicLinks.map(({ link, protocol, source, ignoresMtu, ...options }) => options),
      codes,
    ]).toEqual([expected, []]);
  });

  it("keeps static leases for their clients, and masquerades the network of a link with IPMasquerade=", () => {
    const { dhcpReservations, rules, host } = boot(
      eth0(
        `[Network]|DHCPServer=yes|IPMasquerade=both|[DHCPServer]|ServerAddress=10.0.0.1/24|Router=10.0.0.2|[DHCPServerStaticLease]|MACAddress=${MAC}|Address=10.0.0.9`,
      ),
    );
    expect(addresses(host)).toEqual(["eth0 10.0.0.1/24"]);
    expect(dhcpReservations).toMatchObject([
      { macs: [MAC], ip: 0x0a000009, length: 24, gateway: 0x0a000002 },
    ]);
    expect(rules).toMatchObject([
      { table: "nat", name: "POSTROUTING", text: "-s 10.0.0.0/24 -j MASQUERADE" },
    ]);
  });
});

describe("links", () => {
  it.each([
    ["bond", "Bond"],
    ["bridge", "Bridge"],
  ])("bring a VLAN on a %s up with it", (kind, key) => {
    const { host } = boot({
      ...eth0(`[Network]|${key}=m0`),
      "m0.netdev": `[NetDev]|Name=m0|Kind=${kind}`,
      "v5.netdev": "[NetDev]|Name=v5|Kind=vlan|[VLAN]|Id=5",
      "01.network": "[Match]|Type=vlan",
      "02.network": `[Match]|Kind=${kind}|[Network]|VLAN=v5`,
    });
    expect(linkOf(host, "v5")).toMatchObject({ isUp: true, hasCarrier: true });
  });

  it.each([
    ["252", { pvid: 10, untagged: [1, 10], tagged: [20, 21] }],
    ["257", { pvid: 10, untagged: [10], tagged: [20, 21] }],
  ])("have the VLANs of a bridge port as systemd %s sets them", (systemd, expected) => {
    const bridge = { "br0.netdev": "[NetDev]|Name=br0|Kind=bridge|[Bridge]|VLANFiltering=yes" };
    const { host } = boot(
      { ...bridge, ...eth0("[Network]|Bridge=br0|[BridgeVLAN]|VLAN=20-21|PVID=10|EgressUntagged=10") },
      { systemd },
    );
    expect(linkOf(host, "eth0")?.bridgeVlans).toEqual(expected);
  });

  it("let a bridge take the MTU of its ports over the one that it is created with", () => {
    const { host, codes } = boot({
      "br0.netdev": "[NetDev]|Name=br0|Kind=bridge|MTUBytes=9000",
      ...eth0("[Network]|Bridge=br0"),
    });
    expect([linkOf(host, "br0")?.mtu, codes]).toEqual([1500, ["bridge-mtu"]]);
  });

  it("have no address from a section with both families", () => {
    const { host, codes } = boot(eth0("[Address]|Address=10.0.0.1/24|Address=fd00::1/64"));
    expect([addresses(host), codes]).toEqual([[], ["address-families"]]);
  });

  it("have the metric of an address on its prefix route, and their neighbours", () => {
    const { host } = boot(
      eth0(
        `[Address]|Address=10.0.0.1/24|RouteMetric=77|[Neighbor]|Address=10.0.0.9|LinkLayerAddress=${MAC}`,
      ),
    );
    expect(routes(host)).toEqual(["10.0.0.0/24 254 77"]);
    expect(host.neighbours).toMatchObject([{ ip: 0x0a000009, mac: MAC, state: "permanent" }]);
  });

  it("leave only WireGuard traffic unknown, and route its peers' allowed networks", () => {
    const { host } = boot({
      "wg.netdev":
        "[NetDev]|Name=wg0|Kind=wireguard|[WireGuard]|RouteTable=main|[WireGuardPeer]|AllowedIPs=10.8.0.0/24, fd00::/64",
      "wg.network": "[Match]|Name=wg0",
    });
    expect([routes(host), host.unmodelled.map(({ concerns }) => concerns)]).toEqual([
      ["10.8.0.0/24 254 0"],
      ["route"],
    ]);
  });
});
