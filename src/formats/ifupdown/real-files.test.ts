import { describe, expect, it } from "vitest";
import { bootHost, type HostFacts, hostId, linkName, MAIN_TABLE, operation } from "#model/index.js";
import { formatIp, formatPrefix, parseMac } from "#model/ip/index.js";
import { isHarmlessLine } from "./harmless-commands.js";
import { readIfupdown } from "./index.js";

const PORTS = ["e0", "e1"].map((name, index) => ({
  name: linkName(name),
  mac: parseMac(`02:00:00:00:00:0${index}`),
  driver: null,
}));
const CLASSIC = { os: "debian", versions: { ifupdown: "0.8.41" } } as const;
const SECOND = { os: "debian", versions: { ifupdown2: "3.0.0" } } as const;
const PROXMOX = { os: "proxmox", versions: {} } as const;
const STATIC = "auto e0\niface e0 inet static\n";
const LAN = `${STATIC}address 10.0.0.1/24\n`;

type Platform = Pick<HostFacts, "os" | "versions">;
type Files = Readonly<Record<string, string>>;

/** The host after a boot, and the issues of its files, as lines. */
function boot(platform: Platform, text: string, more: Files = {}): readonly string[] {
  const id = hostId("h");
  const files = new Map(Object.entries({ "h/interfaces": text, ...more }));
  const list = (folder: string): string[] =>
    [...files.keys()].filter((path) => path.startsWith(`${folder}/`));
  const tree = {
    read: (path: string) => files.get(path) ?? null,
    list,
    host: { id, ...platform, ports: PORTS },
  };
  const configuration = readIfupdown(tree, "h/interfaces");
  const hardware = PORTS.map(({ name, mac }) => operation.link({ name, mac, type: { kind: "ethernet" } }));
  const { host } = bootHost({ id, configuration, hardware, sysctls: new Map() });
  return [
    ...host.links
      .filter((link) => link.hasCarrier && link.name !== "lo")
      .map(({ name, mtu, master }) => `${name} ${mtu}${master === null ? "" : ` in ${master}`}`),
    ...host.addresses
      .filter(({ link }) => link !== "lo")
      .map(({ link, ip, length }) => `${link} ${formatIp(ip)}/${length}`),
    ...host.routes.flatMap(({ destination, gateway, table }) =>
      gateway === null
        ? []
        : `${formatPrefix(destination)} via ${formatIp(gateway)}${table === MAIN_TABLE ? "" : ` table ${table}`}`,
    ),
    ...configuration.dynamicLinks.map(({ link, protocol, metric, hasNoDefault }) =>
      `${link} ${protocol} ${metric ?? ""}`.trim().concat(hasNoDefault ? " without default" : ""),
    ),
    ...configuration.issues.map(({ severity, code }) => `${severity} ${code.slice("ifupdown/".length)}`),
  ];
}

const UP = "e0 1500, e0 10.0.0.1/24";
const LEASED = "auto e0\niface e0 inet dhcp\n";
const BRIDGE = "auto b\niface b inet manual\nbridge_ports e0\n";

describe("Debian's ifupdown", () => {
  it.each([
    ["takes the old class for a missing netmask", `${STATIC}address 172.16.0.1`, "e0 1500, e0 172.16.0.1/16"],
    ["sets a port down that no wiring names", `${LAN}pre-up ifconfig e7 down`, UP],
    ["adds nothing for 0.0.0.0", `${STATIC}address 0.0.0.0`, "e0 1500"],
    ["gives an address with a peer 32 bits", `${LAN}pointopoint 10.9.0.1`, "e0 1500, e0 10.0.0.1/32"],
    [
      "lets the shell drop a remark",
      `${STATIC}address 10.0.0.1/24 # a:b\ngateway 10.0.0.9 # r`,
      `${UP}, 0.0.0.0/0 via 10.0.0.9`,
    ],
    ["ignores an option in capitals", `${LAN}Gateway 10.0.0.9`, `${UP}, warning unread-option`],
    ["hands the MTU of a bridge to its ports", `${BRIDGE}mtu 1400`, "e0 1400 in b, b 1400"],
    [
      "ignores the MTU of DHCP, not the metric",
      "auto e0\niface e0 inet dhcp\nmtu 9000\nmetric 5",
      "e0 1500, e0 dhcp 5, warning dhcp-mtu",
    ],
    [
      "raises the MTU of a raw device",
      "auto vlan5\niface vlan5 inet manual\nvlan-raw-device e0\nmtu 9000",
      "e0 9000, vlan5 9000",
    ],
    [
      "brings up the parent of a VLAN",
      "auto e0.5\niface e0.5 inet manual\niface e0 inet manual\nmtu 9000",
      "e0 9000, e0.5 9000",
    ],
    [
      "has a VLAN up with its bond",
      "auto e0 b.5\niface e0 inet manual\nbond-master b\niface b inet manual\nbond-mode 1\niface b.5 inet manual",
      "e0 1500 in b, b 1500, b.5 1500",
    ],
    [
      "has a VLAN up with its bridge",
      `auto b.5\niface b.5 inet manual\n${BRIDGE}`,
      "e0 1500 in b, b 1500, b.5 1500",
    ],
    [
      "passes over a port that is made later",
      "auto b o\niface b inet manual\nbridge_ports e1 o\niface o inet manual\nbond-slaves e0",
      "e0 1500 in o, e1 1500 in b, b 1500, o 1500, warning late-port",
    ],
    [
      "resolves `regex` by the known ports",
      "auto b\niface b inet manual\nbridge_ports regex e[1-9]",
      "e1 1500 in b, b 1500",
    ],
    ["resolves a pattern", "auto /e*=any\niface any inet manual\nmtu 1400", "e0 1400, e1 1400"],
    [
      "resolves an Ethernet address",
      "auto mac/02:00:00:00:00:01/=lan\niface lan inet dhcp",
      "e1 1500, e1 dhcp",
    ],
    ["does not guess the second of a pattern", `auto /e*/2=x\n${LAN}`, `${UP}, unmodelled pattern`],
    ["follows a port to its new name", "rename old=e0\nauto old\niface e0 inet manual", "e0 1500"],
    ["wants the new name in the fleet", `rename e1=lan\n${LAN}`, `${UP}, unmodelled rename`],
    ["runs no mapping for other names", `mapping hotplug\nscript grep\n${LAN}`, UP],
    [
      "dials a provider",
      "auto my-long-dsl-provider\niface my-long-dsl-provider inet ppp\npre-up ip link set e0 up",
      "e0 1500, ppp0 pppoe",
    ],
    [
      "follows `ifup` and `dhclient`",
      `${LAN}up ifup e1\niface e1 inet manual\nup dhclient -v $IFACE`,
      "e0 1500, e1 1500, e0 10.0.0.1/24, e1 dhcp",
    ],
    [
      "builds a bridge by commands",
      "auto b\niface b inet manual\npre-up brctl addbr b && brctl addif b e0 && ifconfig e0 0.0.0.0 up",
      "e0 1500 in b, b 1500",
    ],
    [
      "puts a route of net-tools first",
      `${LAN}gateway 10.0.0.9\nup route add default gw 10.0.0.8`,
      `${UP}, 0.0.0.0/0 via 10.0.0.8, 0.0.0.0/0 via 10.0.0.9`,
    ],
    ["lets `ifconfig` replace the address", `${LAN}up ifconfig e0 192.168.1.1`, "e0 1500, e0 192.168.1.1/24"],
    ["flushes addresses", `${LAN}up ip addr flush dev e0`, "e0 1500"],
    [
      "stops a chain that is tolerated",
      `${LAN}up ip r add 10.7/16 via 10.9.9.9 && ip link set e1 up || true`,
      UP,
    ],
    [
      "knows commands without effect",
      `${LAN}up ethtool -K e0 tso off # why\nup echo 0 > /sys/class/net/e0/bridge/multicast_snooping`,
      UP,
    ],
    [
      "follows a command that has a remark",
      `${LAN}up ip route add 10.7.0.0/16 via 10.0.0.9 # lab\npre-up /sbin/ifconfig e0 up # by pppoeconf`,
      `${UP}, 10.7.0.0/16 via 10.0.0.9`,
    ],
    ["knows `prio` in a rule", `${LAN}up ip rule add from 10.0.0.1 table 100 prio 500`, UP],
    ["refuses a route with host bits", `${LAN}up ip route add 10.7.0.1/16 dev e0`, `${UP}, error command`],
    [
      "reports a DNS server that is no address",
      `${LAN}dns-nameservers 9.9.9`,
      `${UP}, warning bad-dns-server`,
    ],
    ["accepts DNS servers of both families", `${LAN}dns-nameservers 9.9.9.9 fe80::1%e0 # ours`, UP],
    ["refuses an empty option", `${LAN}dns-search`, `${UP}, error empty-option`],
    ["refuses an option twice", `${LAN}metric 1\nmetric 2`, `${UP}, error repeated-option`],
    ["refuses a static stanza without address", STATIC, "e0 1500, error no-address"],
    ["refuses a byte-order mark", `\ufeff# saved\n${LAN}`, `${UP}, error invisible-character`],
    ["refuses a continued line with CRLF", `${LAN}up echo \\\r\n x\r\n`, `${UP}, error crlf-continuation`],
    ["makes the VLAN of an alias", "auto e0.5:1\niface e0.5:1 inet manual", "e0 1500, e0.5 1500"],
    [
      "leaves a roaming link open",
      "auto e0\niface e0 inet manual\nwpa-roam /etc/w.conf",
      "e0 1500, e0 wpa-roam",
    ],
    [
      "refuses a command before its bridge",
      `${BRIDGE}pre-up ip addr flush dev b`,
      "e0 1500 in b, b 1500, error early-command",
    ],
    [
      "takes the address of a /32 as its broadcast address",
      `${STATIC}address 10.0.0.1/32\nbroadcast 10.0.0.1`,
      "e0 1500, e0 10.0.0.1/32",
    ],
    [
      "makes a tap for a bridge",
      "auto b\niface b inet manual\npre-up ip tuntap add dev t0 mode tap user root\nbridge_ports e0 t0",
      "e0 1500 in b, t0 1500 in b, b 1500",
    ],
    ["does not guess the name of a tap", `${LAN}up ip tuntap add mode tap`, `${UP}, unmodelled command`],
    ["passes over a CAN bus", `${LAN}up ip link set can0 up type can bitrate 500000`, UP],
    ["passes over the bridges' filter of IPv6", `${LAN}up sysctl net.bridge.bridge-nf-call-ip6tables=0`, UP],
    [
      "goes on after deleting the default route of a lease",
      `${LEASED}up route del default dev $IFACE\nup ip addr add 10.0.0.1/24 dev e0`,
      `${UP}, e0 dhcp without default`,
    ],
    [
      "deletes a stated default route before that of a lease",
      `${LAN}gateway 10.0.0.9\nauto e1\niface e1 inet dhcp\nup ip route del default`,
      "e0 1500, e1 1500, e0 10.0.0.1/24, e1 dhcp",
    ],
    [
      "does not guess the gateway of a lease",
      `${LEASED}up ip route del default via 10.0.0.9`,
      "e0 1500, e0 dhcp, unmodelled command",
    ],
    ["says that a file is empty", "", "warning empty-file"],
  ])("%s", (_title, text, expected) => {
    expect(boot(CLASSIC, text).join(", ")).toBe(expected);
  });

  it("takes the number of a table from rt_tables, and without it leaves only the rule unknown", () => {
    const text = `${LAN}up ip route add default via 10.0.0.9 table isp`;
    expect(boot(CLASSIC, text, { "h/rt_tables": "# x\n200\tisp\n" }).at(-1)).toBe(
      "0.0.0.0/0 via 10.0.0.9 table 200",
    );
    expect(boot(CLASSIC, text).join(", ")).toBe(`${UP}, unmodelled table-name`);
  });

  it("reports a script of if-up.d that adds routes, and no other", () => {
    const hooks = {
      "h/if-up.d/routes": "ip route add 10.7.0.0/16 dev e0\n",
      "h/if-up.d/time": "ntpdate x\n",
    };
    expect(boot(CLASSIC, LAN, hooks).join(", ")).toBe(`${UP}, unmodelled hook`);
  });
});

const OVS = `auto v e0 m
iface v inet manual\novs_type OVSBridge\novs_ports e0 m
iface e0 inet manual\novs_type OVSPort\novs_bridge v
iface m inet static\naddress 10.0.0.1/24\novs_type OVSIntPort\novs_bridge v\novs_options tag=7\n`;

describe("VRFs", () => {
  const RED = "auto red\niface red\nvrf-table auto\n";
  const IN_RED = "red 65575, e0 10.0.0.1/24";

  it("puts the gateway into the first table that no stanza names", () => {
    const text = `${LAN}vrf red\ngateway 10.0.0.9\n${RED}iface blue\nvrf-table 1001`;
    expect(boot(SECOND, text).join(", ")).toContain(`${IN_RED}, 0.0.0.0/0 via 10.0.0.9 table 1002`);
  });

  it.each(["vrf", "table"])("knows the table of `ip route add ... %s red`", (word) => {
    const text = `${LAN}vrf red\nup ip route add 10.7.0.0/16 via 10.0.0.9 ${word} red\n${RED}`;
    expect(boot(SECOND, text).at(-1)).toBe("10.7.0.0/16 via 10.0.0.9 table 1001");
  });

  it("has none under Debian's ifupdown", () => {
    expect(boot(CLASSIC, `${LAN}vrf red`).join(", ")).toBe(`${UP}, warning ignored-vrf`);
  });
});

describe("ifupdown2", () => {
  it.each([
    ["gives a bridge 1500", `iface e0\nmtu 9000\n${BRIDGE}`, "e0 9000 in b, b 1500"],
    [
      "fails a command before its bridge",
      `${BRIDGE}pre-up ifconfig b up`,
      "e0 1500 in b, b 1500, warning early-command",
    ],
    [
      "knows the rest of a host with a VRF of DHCP",
      `${LAN}auto e1\niface e1 inet dhcp\nvrf m\niface m\nvrf-table auto`,
      "e0 1500, e1 1500 in m, m 65575, e0 10.0.0.1/24, e1 dhcp, warning vrf-lease-in-main",
    ],
    [
      "does not know a VRF whose table needs a policy",
      `${LAN}vrf m\niface m\nvrf-table 10`,
      "e0 1500 in m, m 1500, e0 10.0.0.1/24, unmodelled vrf-table",
    ],
    [
      "takes only `ovs_mtu` for Open vSwitch",
      `${OVS}mtu 1400`,
      "e0 1500 in v, v 1500, m 1500, m 10.0.0.1/24, warning open-vswitch",
    ],
    ["leaves the MTU of ports", `${BRIDGE}mtu 9000`, "e0 1500 in b, b 9000"],
    ["gives a port no address", `${LAN}${BRIDGE}`, "e0 1500 in b, b 1500, warning ignored-address"],
    [
      "starts no DHCP client on a port",
      `${LEASED}${BRIDGE}`,
      "e0 1500 in b, b 1500, warning ignored-address",
    ],
    [
      "leaves the port of a bridge without `auto` down",
      `${LAN}iface b\nbridge-ports e0`,
      "warning ignored-address, warning not-at-boot",
    ],
    ["keeps a link down", `iface e0\nlink-down yes\n${BRIDGE}`, ""],
    [
      "goes by the first method",
      `auto e0\niface e0 inet dhcp\n${LAN}`,
      "e0 1500, e0 dhcp, warning ignored-option",
    ],
    ["starts no client for a second stanza", `${LAN}iface e0 inet dhcp`, `${UP}, warning second-method`],
    [
      "takes an alias for its link",
      `${LAN}iface e0:1 inet static\naddress 10.0.0.2/24`,
      `${UP}, e0 10.0.0.2/24`,
    ],
    ["ignores `auto` below the stanza", "iface e0 inet manual\nauto e0", "warning late-auto"],
    [
      "refuses a remark behind an address",
      `${STATIC}address 10.0.0.1/24 # http://x`,
      "e0 1500, error bad-value",
    ],
    [
      "loses only the comment behind a byte-order mark",
      `\ufeff# saved\n${LAN}`,
      `${UP}, warning invisible-character`,
    ],
    [
      "has a plain bridge of Open vSwitch",
      OVS,
      "e0 1500 in v, v 1500, m 1500, m 10.0.0.1/24, warning open-vswitch",
    ],
  ])("%s", (_title, text, expected) => {
    expect(boot(PROXMOX, text).join(", ")).toBe(expected);
  });

  it("warns of a link that only `ovs_ports` names", () => {
    expect(boot(PROXMOX, OVS.replace("e0 m\niface e0", "e0 e1 m\niface e0"))).toContain(
      "warning foreign-port",
    );
  });

  it("puts virtual addresses on a link of their own", () => {
    expect(
      boot(SECOND, `${LAN}mtu 1400\naddress-virtual 00:00:5e:00:01:01 10.0.0.2/24 fd00::1/64`).join(", "),
    ).toBe("e0 1400, e0-v0 1400, e0 10.0.0.1/24, e0-v0 10.0.0.2/24");
  });

  it("follows no relative `source` in version 3.0", () => {
    expect(boot(SECOND, "source more", { "h/more": LAN })).toEqual(["warning ignored-source"]);
    expect(boot(PROXMOX, "source more", { "h/more": LAN }).join(", ")).toBe(UP);
  });
});

describe("messages", () => {
  function messages(text: string): readonly string[] {
    return readIfupdown({ read: () => text, list: () => [] }, "f").issues.map(({ message }) => message);
  }

  it("name an invisible character", () => {
    expect(messages("auto e0\niface\u00a0e0 inet static\n")[0]).toBe(
      "`iface<no-break space U+00A0>e0` contains an invisible character, so it is not recognised as a keyword.",
    );
  });
});

it.each([
  ["/sbin/ethtool -s eth0 wol g &", true],
  ["for i in rx tx; do ethtool -K eth0 $i off; done", true],
  ["if [ -x /sbin/iw ]; then iw dev wlan0 set power_save off; fi", true],
  ["echo 'nameserver 10.0.0.1; x' | resolvconf -a eth0 >/dev/null 2>&1", true],
  ["ip6tables-restore < /etc/rules.v6", true],
  ["systemctl --no-block restart dnsmasq.service", true],
  ["sysctl -w net.core.rmem_max=1 net.ipv4.tcp_mtu_probing=1", true],
  ["[ -f /etc/at-home ]", false],
  ["ethtool -N eth0 flow-type tcp4 action -1", false],
  ["tc qdisc add dev eth0 root netem loss 100%", false],
  ["systemctl restart openvpn", false],
  ["echo 1 | tee /proc/sys/net/ipv4/ip_forward", false],
  ["echo 1 >/tmp/../proc/sys/net/ipv4/ip_forward", false],
  ['echo "$(ip link set eth0 down)"', false],
  ["sleep 1 & ip link set eth0 down", false],
  ["/root/wg up", false],
])("`%s` is without effect: %s", (line, expected) => {
  expect(isHarmlessLine(line, false)).toBe(expected);
});

it.each<[string, Platform, string, string, boolean]>([
  ["a NIC", CLASSIC, "e0", "", true],
  ["a bridge", CLASSIC, "br0", "bridge_ports e0", false],
  ["a bridge of ifupdown2", SECOND, "br0", "bridge-ports e0", false],
  ["a bridge that also has auto", CLASSIC, "br0", "bridge_ports e0\nauto br0", true],
  ["a bond", CLASSIC, "bond0", "bond-slaves e0", false],
  [
    "a bond that its port starts",
    CLASSIC,
    "bond0",
    "bond-slaves none\nbond-mode 1\nallow-hotplug e0\niface e0 inet manual\nbond-master bond0",
    true,
  ],
  ["an alias", CLASSIC, "e0:1", "allow-hotplug e0\niface e0 inet manual", false],
  ["a VLAN whose parent is in the class", CLASSIC, "e0.5", "allow-hotplug e0\niface e0 inet manual", true],
  ["a VLAN whose parent has auto", CLASSIC, "e0.5", LAN, false],
  [
    "a VLAN that a command creates",
    CLASSIC,
    "e0.5",
    `${LAN}up ip link add link e0 name e0.5 type vlan id 5`,
    true,
  ],
  ["an interface that creates itself", CLASSIC, "d0", "pre-up ip link add d0 type dummy", false],
])("`allow-hotplug` starts only a device that appears: %s", (_, platform, ...[name, more, isStarted]) => {
  const lines = boot(
    platform,
    `allow-hotplug ${name}\niface ${name} inet static\naddress 10.7.0.1/24\n${more}\n`,
  );
  expect(lines.some((line) => line.endsWith(" 10.7.0.1/24"))).toBe(isStarted);
  expect(lines.some((line) => line.includes("not-at-boot"))).toBe(!isStarted);
});
