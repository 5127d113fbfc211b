import { describe, expect, it } from "vitest";
import { renderOperation } from "#formats/iproute2/index.js";
import { bootHost, type HostConfiguration, hostId, linkName } from "#model/index.js";
import { formatIp, parseMac } from "#model/ip/index.js";
import { treeOf } from "../../../test/contract/files.js";
import { readNetworkManager } from "./index.js";

/** Reads texts as the files of a directory; each port is `NAME [MAC [DRIVER]]`. */
function read(texts: readonly string[], ports: readonly string[] = ["eth0"]): HostConfiguration {
  const files = Object.fromEntries(texts.map((text, index) => [`c/${index}.nmconnection`, text]));
  const known = ports.map((port) => {
    const [name = "", mac = "", driver = null] = port.split(" ");
    return { name: linkName(name), mac: parseMac(mac), driver };
  });
  const host = { id: hostId("h"), os: "other", versions: {}, ports: known } as const;
  return readNetworkManager({ ...treeOf(files), host }, "c");
}

function commands({ steps }: HostConfiguration, about = /./): readonly string[] {
  return steps.map(({ operation }) => renderOperation(operation)).filter((line) => about.test(line));
}

function said({ issues }: HostConfiguration): readonly string[] {
  return issues.map(({ severity, code }) => `${severity} ${code.replace("networkmanager/", "")}`);
}

const ANY = "[connection]\ntype=ethernet\n";
const ETH0 = `${ANY}interface-name=eth0\n`;
const ETH1 = `${ANY}interface-name=eth1\n`;
const STATIC = "[ipv4]\nmethod=manual\naddress1=10.1.0.2/24\n";
const OTHER = STATIC.replace("10.1.", "10.2.");
const [MAC0, MAC1] = ["02:00:00:00:00:0a", "02:00:00:00:00:0b"];

describe("The addresses and routes of a profile", () => {
  it("have the metric of their link type, including the connected route", () => {
    expect(commands(read([`${ETH0}${STATIC}gateway=10.1.0.1\n`]))).toMatchInlineSnapshot(`
      [
        "ip link set dev eth0 up",
        "ip addr add 10.1.0.2/24 brd + dev eth0 noprefixroute",
        "ip route append 10.1.0.0/24 dev eth0 proto kernel metric 100 src 10.1.0.2",
        "ip route append default via 10.1.0.1 dev eth0 proto static metric 100",
      ]
    `);
  });

  it.each([
    ["a gateway behind an address", "address1=10.1.0.2;24;10.1.0.1;", /default via 10.1.0.1 .*metric 100/],
    ["the key before that", "address1=10.1.0.2/24,10.1.0.1\ngateway=10.1.0.9", /default via 10.1.0.9 /],
    ["a gateway off the link", "gateway=172.16.0.1", /172.16.0.1(?:\/32)? dev eth0.*default via 172.16.0.1/],
    ["a metric", "gateway=10.1.0.1\nroute-metric=7", /10.1.0.0\/24 .*metric 7.*default .*metric 7/],
    ["a table", "gateway=10.1.0.1\nroute-table=9", /10.1.0.0\/24 .*table 9.*default .*table 9/],
    ["a route with a metric", "route1=10.5.0.9/16,,50", /10.5.0.0\/16 dev eth0 .*metric 50/],
    [
      "options",
      "route1=10.5.0.0/16,1.1.1.1\nroute1_options=onlink=true,table=5",
      /via 1.1.1.1 (?=.*onlink).*table 5/,
    ],
    [
      "a blackhole",
      "route1=10.5.0.0/16\nroute1_options=type=blackhole",
      /blackhole 10.5.0.0\/16 .*scope link/,
    ],
    ["a rule", "routing-rule1=priority 5 from 10.1.0.2 table 9", /from 10.1.0.2\/32 priority 5 lookup 9/],
    ["numbers in their order", "address10=10.3.0.2/24\naddresses2=10.2.0.2/24", /10.2.0.2\/24.*10.3.0.2\/24/],
    ["no length", "address2=10.2.0.2", /10.2.0.2\/24/],
  ])("follow %s", (_, lines, expected) => {
    expect(commands(read([`${ETH0}${STATIC}${lines}\n`])).join(" ; ")).toMatch(expected);
  });

  it("need no route to a gateway in another table if the main table has its network", () => {
    const text = `${ETH0}${STATIC}route1=0.0.0.0/0,10.1.0.9\nroute1_options=table=100\n`;
    expect(commands(read([text]), /table 100/)).toHaveLength(1);
  });

  it("leave the gateway out with `never-default`", () => {
    expect(commands(read([`${ETH0}${STATIC}gateway=10.1.0.1\nnever-default=true\n`]), /default/)).toEqual([]);
  });

  it.each([
    ["", { protocol: "dhcp", metric: 100 }],
    ["[ipv4]\nmethod=auto\nnever-default=true\nroute-table=7", { hasNoDefault: true, table: 7 }],
    ["[ipv4]\nmethod=auto\nignore-auto-routes=true\nroute-metric=5", { hasNoDefault: true, metric: 5 }],
    ["[ipv4]\nmethod=link-local", { protocol: "ipv4ll" }],
  ])("come at run time with %j", (lines, expected) => {
    expect(read([`${ETH0}${lines}`])).toMatchObject({ dynamicLinks: [expected], issues: [] });
  });

  it("are those of a router with DHCP and NAT if the link is shared", () => {
    const shared = read([`${ETH0}[ipv4]\nmethod=shared\n`]);
    expect(commands(shared).join()).toMatch(/ip_forward=1.*10.42.0.1\/24/);
    expect(shared.dhcpRanges.flatMap(({ first, last }) => [first, last].map(formatIp))).toEqual([
      "10.42.0.10",
      "10.42.0.254",
    ]);
    expect(shared.rules?.[0]?.text).toBe("-s 10.42.0.0/24 ! -d 10.42.0.0/24 -j MASQUERADE");
    // The tables are written in `iptables-save` format, whose reader accepts only plain words.
    expect(new Set(shared.rules?.map(({ table }) => table))).toEqual(new Set(["nat", "nm_shared_eth0"]));
  });

  it("use the MTU of `[802-3-ethernet]` if `[ethernet]` is present too", () => {
    const both = read([`${ETH0}[802-3-ethernet]\nmtu=1300\n[ethernet]\nmtu=1400`]);
    expect(commands(both, /mtu/)).toEqual(["ip link set dev eth0 mtu 1300"]);
  });

  it("are the same with CRLF, tabs and comments in other scripts", () => {
    const saved = `# сеть\r\n${ETH0}${STATIC}`.replaceAll("=", "\t= ").replaceAll(/\r?\n/g, "\r\n\t");
    expect(commands(read([saved]))).toEqual(commands(read([`${ETH0}${STATIC}`])));
  });
});

describe("The link of a profile", () => {
  const two = [`eth0 ${MAC0} igb`, `eth1 ${MAC1} e1000`];

  it.each([
    ["MAC address", `[ethernet]\nmac-address=${MAC1.toUpperCase()}`],
    ["that address as old versions wrote it", "[802-3-ethernet]\nmac-address=2;0;0;0;0;11;"],
    ["a list of those that it is not", `[ethernet]\nmac-address-blacklist=${MAC0};`],
    ["patterns", "[match]\ninterface-name=eth*;!eth0;"],
    ["its driver", "[match]\ndriver=e1*"],
  ])("is found by %s", (_, lines) => {
    const found = read([`${ANY}${lines}\n${STATIC}`], two);
    expect([...commands(found, /link set/), ...said(found)]).toEqual(["ip link set dev eth1 up"]);
  });

  it("is the remaining NIC if the profile names none", () => {
    expect(commands(read([`${ANY}${OTHER}`, `${ETH0}${STATIC}`], two), /10.2.0.2\/24/).join()).toMatch(
      /eth1/,
    );
  });

  it("goes to the highest priority", () => {
    const found = read([`${ETH0}${STATIC}`, `${ETH0}autoconnect-priority=1\n${OTHER}`]);
    expect(commands(found, /addr/).join()).toMatch(/^[^,]*10.2.0.2[^,]*$/);
  });

  it.each([
    ["any of two cards", [`${ANY}${STATIC}`], two, ["unmodelled unknown-link-name"]],
    [
      "a card of unknown address",
      [`${ANY}[ethernet]\nmac-address=${MAC0}`],
      ["eth0"],
      ["unmodelled unknown-link-name"],
    ],
    [
      "another host's card",
      [`${ANY}[ethernet]\nmac-address=${MAC1}`],
      [`eth0 ${MAC0}`],
      ["warning no-device"],
    ],
    ["two of one priority", [`${ETH0}${STATIC}`, `${ETH0}${OTHER}`], ["eth0"], ["unmodelled same-priority"]],
    ["two that say the same", [ETH0, ETH0], ["eth0"], []],
    ["no autoconnect", [`${ETH0}autoconnect=false`], ["eth0"], ["warning not-at-boot"]],
    ["a user's profile", [`${ETH0}permissions=user:me:;`], ["eth0"], ["warning not-at-boot"]],
    ["a VPN", ["[connection]\ntype=vpn"], ["eth0"], ["warning not-at-boot"]],
    ["Wi-Fi without a card", ["[wifi]\nssid=home"], ["eth0"], ["warning no-device"]],
    ["a VXLAN", ["[connection]\ntype=vxlan\ninterface-name=x"], ["eth0"], ["unmodelled not-modelled"]],
    ["a missing bridge", [`${ETH0}master=br0\nslave-type=bridge`], ["eth0"], ["error unknown-controller"]],
    ["two counted metrics", [`${ETH0}${STATIC}`, `${ETH1}${OTHER}`], two, ["warning metric-by-chance"]],
    [
      "two gateways",
      [`${ETH0}${STATIC}gateway=10.1.0.1`, `${ETH1}${OTHER}gateway=10.2.0.1`],
      two,
      ["unmodelled metric-order", "warning metric-by-chance"],
    ],
  ])("is reported for %s", (_, texts, ports, expected) => {
    expect(said(read(texts, ports))).toEqual(expected);
  });

  it("may come up before one with a gateway, so its lease has the same metric", () => {
    const found = read([`${ETH0}${STATIC}gateway=10.1.0.1`, ETH1], two);
    expect(found.dynamicLinks).toMatchObject([{ link: "eth1", metric: 100 }]);
    expect(said(found)).toEqual(["warning metric-by-chance"]);
  });

  it("is a Wi-Fi NIC if the fleet has one", () => {
    expect(read(["[wifi]\nssid=home"], ["eth0", "wlan0"]).dynamicLinks).toMatchObject([
      { link: "wlan0", metric: 600 },
    ]);
  });

  it("may be a VLAN on a bond in a bridge, named by UUIDs", () => {
    const uuid = "0b0b0b0b-1111-4222-8333-444444444444";
    const found = read(
      [
        `[connection]\ntype=vlan\nmaster=br0\nslave-type=bridge\n[vlan]\nid=7\nparent=${uuid}`,
        `[connection]\ntype=bond\nuuid=${uuid}\ninterface-name=bond0\n[bond]\nmode=4\n[ethernet]\nmtu=9000\n[ipv4]\nmethod=disabled`,
        `${ANY}controller=${uuid}\nport-type=bond\nmulti-connect=3`,
        `[connection]\ntype=bridge\ninterface-name=br0\nautoconnect=false\n${STATIC}`,
      ],
      [...two, "br0"],
    );
    expect([...commands(found), ...said(found)]).toMatchInlineSnapshot(`
      [
        "ip link add name bond0 mtu 1500 type bond mode 802.3ad miimon 100",
        "ip link set dev bond0 mtu 9000",
        "ip link add name br0 mtu 1500 type bridge stp_state 1",
        "ip link add link bond0 name bond0.7 mtu 9000 type vlan id 7",
        "ip link set dev eth0 master bond0",
        "ip link set dev eth1 master bond0",
        "ip link set dev bond0.7 master br0",
        "ip link set dev bond0.7 type bridge_slave cost 100",
        "ip link set dev bond0 up",
        "ip link set dev br0 up",
        "ip link set dev eth0 up",
        "ip link set dev eth1 up",
        "ip link set dev bond0.7 up",
        "ip addr add 10.1.0.2/24 brd + dev br0 noprefixroute",
        "ip route append 10.1.0.0/24 dev br0 proto kernel metric 425 src 10.1.0.2",
      ]
    `);
  });

  it("is not created for a bridge without `autoconnect` whose only port has lost its NIC", () => {
    const bridge = `[connection]\ntype=bridge\ninterface-name=br0\nautoconnect=false\n${OTHER}`;
    const found = read([
      bridge,
      `${ETH0}master=br0\n[bridge-port]`,
      `${ETH0}autoconnect-priority=5\n${STATIC}`,
    ]);
    expect(commands(found, /br0/)).toEqual([]);
  });

  it("has its VLANs in a bridge that filters them", () => {
    const bridge = "[connection]\ninterface-name=br0\n[bridge]\nvlan-filtering=true\nvlan-default-pvid=0";
    const port = `${ETH0}master=br0\n[bridge-port]\nvlans=5 pvid untagged,10-12`;
    const configuration = read([bridge, port]);
    const { host } = bootHost({ id: hostId("h"), configuration, hardware: [], sysctls: new Map() });
    expect(host.links.at(-1)?.bridgeVlans).toEqual({ pvid: 5, untagged: [5], tagged: [10, 11, 12] });
    expect(commands(configuration, /^bridge.*eth0/)).toMatchInlineSnapshot(`
      [
        "bridge vlan add dev eth0 vid 5 pvid untagged",
        "bridge vlan add dev eth0 vid 10-12",
      ]
    `);
  });
});

describe("A gateway", () => {
  const BLACKHOLE = "route1=0.0.0.0/0,,900\nroute1_options=type=blackhole\n";
  const FAR = "route2=10.5.0.0/16,172.30.0.1\n";
  const ELSEWHERE = "route-table=7\nroute2=10.5.0.0/16,10.1.0.1\nroute2_options=table=254,src=10.1.0.2\n";
  const DROP = "routing-rule1=priority 5 iif lo type blackhole\n";

  it.each([
    ["no route where a blackhole covers it", `${BLACKHOLE}${FAR}`, []],
    ["a plain one where its network is in another table", ELSEWHERE, [false]],
    ["a plain one after one with a foreign source", `${FAR}route2_options=src=10.9.9.9`, [true, false]],
  ])("gets %s", (_, lines, haveSource) => {
    const added = commands(read([`${ETH0}${STATIC}${lines}`]), /append (?:172.30|10.1).0.1\b/);
    expect(added.map((line) => line.includes(" src "))).toEqual(haveSource);
  });

  it.each([
    ["another's rule", FAR, DROP, ["unmodelled gateway-order"]],
    ["another's rule, with `onlink`", `${FAR}route2_options=onlink=true`, DROP, []],
    ["another's rule behind the main table", FAR, DROP.replace("5", "40000"), []],
    ["another's blackhole", ELSEWHERE, BLACKHOLE, ["unmodelled gateway-order"]],
    ["another's blackhole and a nearer route", FAR, BLACKHOLE, []],
    ["another's address as source", `${FAR}route2_options=src=10.2.0.2`, "", ["unmodelled source-order"]],
    [
      "its own rule `unreachable`",
      `${FAR}${DROP.replace("blackhole", "unreachable")}`,
      "",
      ["unmodelled not-modelled"],
    ],
  ])("is known or unknown with %s", (_, own, other, expected) => {
    const second = `${ETH1}${OTHER}route-metric=5\n${other}`;
    expect(said(read([`${ETH0}${STATIC}route-metric=6\n${own}`, second]))).toEqual(expected);
  });
});

describe("The metric of a NIC", () => {
  const NO_IPV6 = "[ipv6]\nmethod=disabled\n";

  it.each([
    ["no IP", `[ipv4]\nmethod=disabled\n${NO_IPV6}`, 100, []],
    ["a metric and no IPv6", `${STATIC}route-metric=5\n${NO_IPV6}`, 100, []],
    ["a metric and automatic IPv6", `${STATIC}route-metric=5`, 100, ["warning metric-by-chance"]],
    [
      "static IPv6",
      `${STATIC}route-metric=5\n[ipv6]\nmethod=manual\naddress1=fd00::2/64`,
      101,
      ["warning metric-by-chance"],
    ],
  ])("follows one with %s", (_, lines, metric, expected) => {
    const found = read([`${ETH0}${lines}`, `${ETH1}${OTHER}`]);
    expect(commands(found, /route.*eth1/).join()).toContain(`metric ${metric} `);
    expect(said(found)).toEqual(expected);
  });

  it.each([
    ["route-metric=50\n", "route-metric=50\n", true],
    ["", `route-metric=100\n${NO_IPV6}`, true],
    ["", "route-metric=101\n", true],
    ["", `route-metric=101\n${NO_IPV6}`, false],
    ["", "route-metric=102\n", false],
  ])("with %j beside %j leaves the default route to chance: %s", (first, second, isOpen) => {
    const texts = [
      `${ETH0}${STATIC}gateway=10.1.0.1\n${first}`,
      `${ETH1}${OTHER}gateway=10.2.0.1\n${second}`,
    ];
    expect(said(read(texts)).includes("unmodelled metric-order")).toBe(isOpen);
  });
});

describe("NetworkManager", () => {
  it.each([
    ["byte-order-mark", `\uFEFF${ETH0}`],
    ["no-break-space", `${ETH0}\u00A0`],
    ["malformed-line", `${ETH0}; a comment`],
    ["no-group", "type=ethernet"],
    ["missing-key", ""],
    ["missing-key", `${ETH0}[ipv4]\naddress1=10.1.0.2/24`],
    ["missing-key", `${ETH0}[ipv4]\nmethod=auto\ngateway=10.1.0.1`],
    ["missing-key", `${ETH0}${STATIC}[ipv6]\nmethod=manual`],
    ["missing-key", `${ETH0}master=br0`],
    ["refused-value", `${ETH0}uuid=my-lan`],
    ["refused-value", `${ETH0}${STATIC}method=static`],
    ["refused-value", `${ETH0}${STATIC}gateway=`],
    ["refused-value", `${ETH0}${STATIC}gateway=10.1.0.1 `],
    ["refused-key", `${ETH0}${STATIC}method=disabled`],
    ["refused-key", "[connection]\ninterface-name=b\n[bond]\nmode=802.3ad\nprimary=eth0"],
  ])("drops a whole profile with the error %s: %j", (code, text) => {
    const found = read([text]);
    expect([...commands(found), ...said(found)]).toEqual([`error ${code}`]);
  });

  it.each([
    ["address2=10.2.0.2/24 # ours", ["error ignored-value"]],
    ["never-default=yes", ["error ignored-value"]],
    ["routing-rule1=from 10.0.0.0/8 table 5", ["error ignored-value"]],
    ["dns=9.9.9.9,1.1.1.1", ["warning bad-dns-server"]],
    ["dns=9.9.9.9; 1.1.1.1", ["warning bad-dns-server"]],
    ["dns=9.9.9;9.9.9.9#dns.example;dns+tls://9.9.9.9;", ["warning bad-dns-server"]],
    ["netmask=255.255.0.0", ["warning ignored-key"]],
    ["[connection]\nautoconnect=yes", []],
  ])("goes on without %j", (line, expected) => {
    const found = read([`${ETH0}${STATIC}${line}`]);
    expect(said(found)).toEqual(expected);
    expect(commands(found)).toEqual(commands(read([`${ETH0}${STATIC}`])));
  });

  it("takes a loopback without its group, as nmstate writes it", () => {
    const found = read(["[connection]\ntype=loopback\n[ipv4]\nmethod=manual\naddress0=127.0.0.1/8"]);
    expect([...commands(found, /addr|route/), ...said(found)]).toEqual([
      "ip route append 127.0.0.0/8 dev lo proto kernel metric 30 src 127.0.0.1",
    ]);
  });

  it("drops the route options after an unknown one", () => {
    const found = read([`${ETH0}${STATIC}route1=10.5.0.0/16\nroute1_options=metric=1,table=8`]);
    expect([...commands(found, /table/), ...said(found)]).toEqual(["error ignored-value"]);
  });

  it("skips backups, and no message quotes a line that may be a secret", () => {
    const files = { "c/a.backup": `${ETH0}${STATIC}`, "c/b": "[wifi-security]\npsk S3cr3t" };
    const { issues } = readNetworkManager(treeOf(files), "c");
    expect(issues.map(({ message }) => message)).toEqual([
      "NetworkManager skips `a.backup`, because the name looks like a backup or a certificate.",
      "This line is not a `[group]`, a `key=value` pair or a comment. NetworkManager rejects the entire profile.",
    ]);
  });
});
