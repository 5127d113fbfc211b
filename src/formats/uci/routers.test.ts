import { describe, expect, it } from "vitest";
import { evaluate, type Files, open, stanza, uci } from "../../../test/rule-files/fleets.js";
import { readUci } from "./index.js";

interface Router {
  readonly sections: readonly string[];
  /** The links of `r` that `a` (10.0.0.2) and `w` (10.9.0.2) are plugged into. */
  readonly ports?: readonly [a: string, w: string];
  readonly version?: string;
  readonly files?: Files;
}

function fleetOf({ sections, ports: [a, w] = ["eth0", "eth1"], version, files }: Router): Files {
  const versions = version === undefined ? "" : `, versions: { openwrt: "${version}" }`;
  return {
    "pointsman.yaml": `version: 1
name: t
hosts:
  r: { role: router, os: openwrt${versions}, configuration: [{ uci: etc/config/network }] }
  a: { os: debian, configuration: [{ ifupdown: a }] }
  w: { os: debian, configuration: [{ ifupdown: w }] }
segments:
  lan: { ports: [{ host: r, link: ${a} }, { host: a, link: eth0 }] }
  wan: { ports: [{ host: r, link: ${w} }, { host: w, link: eth0 }] }
`,
    "etc/config/network": uci(...sections).replaceAll(",", " "),
    a: stanza("eth0", "10.0.0.2", "gateway 10.0.0.1"),
    w: stanza("eth0", "10.9.0.2", "gateway 10.9.0.1"),
    ...files,
  };
}

const [INSIDE, OUTSIDE] = ["proto=static ipaddr=10.0.0.1/24", "proto=static ipaddr=10.9.0.1/24"];
const LAN = `interface lan device=eth0 ${INSIDE}`;
const WAN = `interface wan device=eth1 ${OUTSIDE}`;
const ROUTED = { "a w": "delivered", "r a": "delivered" };

describe("a router with a built-in switch", () => {
  const SWITCH = [
    "switch name=switch0 enable_vlan=1",
    "switch_vlan device=switch0 vlan=1 ports=1,2,3t,6t",
    "switch_vlan device=switch0 vlan=2 vid=20 ports=0,3t,6t",
  ];
  const sections = [
    `interface lan type=bridge ifname=eth0.1 ${INSIDE}`,
    `interface wan ifname=eth0.20 ${OUTSIDE}`,
    ...SWITCH,
  ];

  it.each([
    ["its jacks", ["switch0-port2", "switch0-port0"], ROUTED],
    ["its VLAN links", ["eth0.1", "eth0.20"], ROUTED],
    ["its bridge", ["br-lan", "eth0.20"], ROUTED],
    ["its bridge and a jack", ["br-lan", "switch0-port0"], ROUTED],
    ["the processor's port", ["eth0", "eth0.20"], ROUTED],
    ["two jacks of one VLAN", ["switch0-port1", "switch0-port2"], { "a r": "delivered", "w r": "lost" }],
    ["a jack that wants tags", ["switch0-port3", "switch0-port0"], { "a r": "lost", "w r": "delivered" }],
  ] as const)("is wired by %s", (_, ports, flows) => {
    expect(evaluate(fleetOf({ sections, ports }), flows)).toEqual(flows);
  });

  it.each(["switch0-port3", "eth0"])("gives the tagged frames of %s to their VLAN", (port) => {
    const files = { a: stanza("eth0.20", "10.9.0.3") };
    const fleet = fleetOf({ sections, ports: [port, "eth5"], files });
    expect(evaluate(fleet, { "a 10.9.0.1": "" })).toEqual({ "a 10.9.0.1": "delivered" });
  });

  it("reports what it assumes the CPU port to be", () => {
    const { issues } = open(fleetOf({ sections, ports: ["eth0", "eth0.20"] })).network;
    expect(
      issues
        .filter(({ code }) => code === "uci/switch-jack")
        .map(({ message, hint }) => `${message} ${hint}`),
    ).toEqual([
      "The fleet file lists `eth0` instead of a port of the built-in switch. Assuming a port with VLAN 1 untagged and all other VLANs tagged. In the fleet file, list a switch port such as `switch0-port1`, or `eth0.1`.",
    ]);
  });

  it.each([
    ["eth0", "delivered"],
    ["switch0-port1", "unknown"],
  ])("has its only VLAN untagged on a port that depends on the board: %s", (port, verdict) => {
    const plain = [LAN, WAN, "switch name=switch0", "switch_vlan device=switch0 vlan=1 ports=0,1,2"];
    expect(evaluate(fleetOf({ sections: plain, ports: [port, "eth1"] }), { "r a": "" })).toEqual({
      "r a": verdict,
    });
  });
});

describe("a router's other parts", () => {
  const WIREGUARD = "interface avpn proto=wireguard addresses=10.8.0.1/24";
  const PEER = "wireguard_avpn route_allowed_ips=1 allowed_ips=10.7.0.0/16";
  const VIA_W = "route interface=wan target=10.9.0.0/24 table=vpn";

  it.each<readonly [string, readonly string[], Files]>([
    [
      "options and sections that netifd passes over",
      ["led sysfs=x", "device name=eth0 macaddr=XX colour=red"],
      ROUTED,
    ],
    ["tunnels of IPv6", ["interface he proto=6in4 ipaddr=1.2.3.4 ip6addr=<mine>"], ROUTED],
    [
      "a route and a rule of an interface that is off",
      ["interface g disabled=1", "route interface=g target=0.0.0.0/0", "rule in=g action=prohibit"],
      ROUTED,
    ],
    [
      "Wi-Fi without a device",
      ["interface guest proto=static ipaddr=10.5.0.1/24"],
      { ...ROUTED, "a 10.5.0.1": "delivered", "r 10.5.0.2": "unknown" },
    ],
    [
      "WireGuard",
      [WIREGUARD, PEER],
      { ...ROUTED, "a 10.8.0.1": "delivered", "a 10.7.0.1": "unknown", "a 10.6.0.1": "lost" },
    ],
    [
      "GRE",
      ["interface t proto=gre ipaddr=10.9.0.1", "interface in device=@t proto=static ipaddr=10.8.0.1/30"],
      { ...ROUTED, "a 10.8.0.2": "unknown" },
    ],
    [
      "a route into OpenVPN",
      ["interface vpn device=tun0", "route interface=vpn target=10.7.0.0/16 gateway=10.8.0.1"],
      { ...ROUTED, "a 10.7.0.1": "unknown" },
    ],
    ["an alias", ["alias interface=lan proto=static ipaddr=10.3.0.1/24"], { "a 10.3.0.1": "delivered" }],
    ["a neighbour", ["neighbor interface=wan ipaddr=10.9.0.2 mac=02:00:00:00:00:09"], { "a w": "lost" }],
    ["a device that is off", ["device name=eth1 enabled=0"], { "a w": "lost", "a r": "delivered" }],
    [
      "a rule without priority",
      ["rule in=lan dest=10.9.0.0/24 action=prohibit"],
      { "a w": "lost", "r w": "delivered" },
    ],
    [
      "a rule for `loopback`, which the file does not define",
      ["rule in=loopback dest=10.9.0.0/24 action=prohibit"],
      { "a w": "delivered", "r w": "lost" },
    ],
    [
      "a rule with a selector that is not modelled",
      ["rule dest=10.9.0.0/24 tos=4 lookup=7"],
      { "a w": "unknown", "r a": "delivered" },
    ],
    [
      "a table that the tree does not name",
      ["rule dest=10.9.0.0/24 lookup=vpn", VIA_W],
      { "a w": "unknown", "r a": "delivered" },
    ],
    [
      "relayd",
      ["interface br proto=relay network=lan,wan"],
      { "a 10.0.0.1": "delivered", "a 10.0.0.77": "unknown" },
    ],
    [
      "a macvlan that is not wired",
      ["device name=mv type=macvlan ifname=eth0", "interface m device=mv proto=static ipaddr=10.0.0.9/32"],
      { "a 10.0.0.9": "unknown" },
    ],
  ])("decide what they can: %s", (_, more, flows) => {
    expect(evaluate(fleetOf({ sections: [LAN, WAN, ...more] }), flows)).toEqual(flows);
  });

  it.each<readonly [string, Router, Files]>([
    [
      "a section for a VLAN",
      {
        sections: ["device name=eth0.1 mtu=1400", `interface lan device=eth0.1 ${INSIDE}`],
        files: { a: stanza("eth0.1", "10.0.0.2") },
      },
      { "a r": "delivered" },
    ],
    [
      "a gateway that is no default",
      { sections: [LAN, `${WAN} gateway=10.9.0.2 defaultroute=0`] },
      { "r 10.99.0.1": "lost" },
    ],
    ["a table of its own", { sections: [LAN, `${WAN} ip4table=7`] }, ROUTED],
    [
      "a named table",
      {
        sections: [LAN, WAN, "rule dest=10.9.0.0/24 lookup=vpn", VIA_W],
        files: { "etc/iproute2/rt_tables": "# own\n99\tvpn\n" },
      },
      ROUTED,
    ],
    [
      "a bond",
      {
        sections: [
          "device name=bond0 type=bonding ports=eth0,eth2",
          `interface lan device=bond0 ${INSIDE}`,
          WAN,
        ],
      },
      ROUTED,
    ],
    [
      "the bond of a package",
      { sections: ["interface lan proto=bonding slaves=eth0 ipaddr=10.0.0.1 netmask=24", WAN] },
      ROUTED,
    ],
    [
      "a wired Wi-Fi interface",
      { sections: [`interface lan ${INSIDE}`, WAN], ports: ["wifi-lan", "eth1"] },
      ROUTED,
    ],
    [
      "a wired Wi-Fi link of no interface",
      { sections: [`interface lan ${INSIDE}`], ports: ["wlan0", "eth1"] },
      { "a 10.0.0.1": "unknown" },
    ],
    [
      "a mesh in the bridge",
      {
        sections: [
          `interface lan type=bridge ifname=eth0,bat0 ${INSIDE}`,
          "interface bat0 proto=batadv",
          WAN,
        ],
      },
      { ...ROUTED, "a 10.0.0.77": "unknown" },
    ],
    [
      "a TAP link in the bridge",
      { sections: [`interface lan type=bridge ifname=eth0,tap_vpn ${INSIDE}`, WAN] },
      { ...ROUTED, "a 10.0.0.77": "unknown" },
    ],
    [
      "a route whose source has a length",
      { sections: [LAN, WAN, "route interface=wan target=10.9.0.2 source=10.9.0.1/32"] },
      ROUTED,
    ],
    [
      "GRE in the bridge",
      {
        sections: [
          `interface lan type=bridge ifname=eth0 ${INSIDE}`,
          "interface t proto=gretap network=lan",
          WAN,
        ],
      },
      { ...ROUTED, "a 10.0.0.77": "unknown" },
    ],
  ])("are modelled: %s", (_, router, flows) => {
    expect(evaluate(fleetOf(router), flows)).toEqual(flows);
  });
});

describe("the version of OpenWrt", () => {
  const OLD = [`interface lan ifname=eth0 ${INSIDE}`, `interface wan ifname=eth1 ${OUTSIDE}`];
  const BLACKHOLE = "route target=10.9.0.2 type=blackhole";
  const LOOSE = [...OLD, "interface loopback ifname=lo proto=static ipaddr=127.0.0.1/8", BLACKHOLE];
  const DISABLED = [...OLD, `${BLACKHOLE} interface=wan disabled=1`];
  const HOST_BITS = [...OLD, "route target=10.9.0.3/31 type=blackhole interface=wan"];

  it.each([
    ["19.07.10", [LAN, WAN], "lost"],
    ["21.02.0", [LAN, WAN], "delivered"],
    ["22.03.5", LOOSE, "delivered"],
    ["24.10.1", LOOSE, "lost"],
    [undefined, LOOSE, "unknown"],
    ["24.10.1", [...OLD, BLACKHOLE], "delivered"],
    ["19.07.10", DISABLED, "lost"],
    ["24.10.1", DISABLED, "delivered"],
    ["19.07.10", HOST_BITS, "delivered"],
    ["24.10.1", HOST_BITS, "lost"],
  ])("decides what a file means: %s", (version, sections, verdict) => {
    const fleet = fleetOf({ sections, ...(version === undefined ? {} : { version }) });
    expect(evaluate(fleet, { "a 10.9.0.2": "" })).toEqual({ "a 10.9.0.2": verdict });
  });
});

describe("a lease with a table of its own", () => {
  const sections = [LAN, "interface wan device=eth1 proto=dhcp ip4table=7"];

  it.each([
    [19_000, "lost"],
    [21_000, "unknown"],
  ])("may take packets for its wire at 20000: a rule at %i makes them %s", (priority, verdict) => {
    const fleet = fleetOf({ sections: [...sections, `rule in=lan action=prohibit priority=${priority}`] });
    const flows = { "a 10.9.0.2": verdict, "a 10.8.0.2": "lost" };
    expect(evaluate(fleet, flows)).toEqual(flows);
  });

  it("has its network and its rules in that table if it is reserved", () => {
    const fleet = fleetOf({
      sections: [...sections, "rule in=lan action=prohibit priority=21000"],
      files: {
        "w/network": uci(
          "interface lan device=eth0 proto=static ipaddr=10.9.0.2/24",
          "route interface=lan target=10.0.0.0/24 gateway=10.9.0.1",
        ),
        "w/dhcp": uci("dhcp lan interface=lan", "host name=r ip=10.9.0.1"),
      },
    });
    const { w: _, "pointsman.yaml": text = "", ...files } = fleet;
    const served = text.replace(
      "debian, configuration: [{ ifupdown: w }]",
      "openwrt, configuration: [{ uci: w/network }, { uci: w/dhcp }]",
    );
    const flows = { "a 10.9.0.2": "delivered", "r 10.9.0.2": "delivered" };
    expect(evaluate({ ...files, "pointsman.yaml": served }, flows)).toEqual(flows);
  });
});

describe("an uplink", () => {
  const read = (text: string) =>
    readUci({ read: (path) => (path === "network" ? text : null), list: () => [] }, "network");

  it.each([
    ["proto=dhcp device=eth1", ["eth1"]],
    ["proto=dhcp", ["wifi-wan"]],
    ["proto=pppoe device=eth1.7 password=secret", ["eth1", "eth1.7", "pppoe-wan"]],
    ["proto=pppoe device=eth1 pppname=dsl", ["eth1", "dsl"]],
    ["proto=openfortivpn", ["vpn-wan"]],
    ["proto=3g device=/dev/ttyUSB0", ["3g-wan"]],
    ["proto=qmi device=/dev/cdc-wdm0", ["wwan-wan"]],
    ["proto=modemmanager device=/sys/devices/usb1", ["wwan-wan"]],
    ["proto=dslite", ["ds-wan"]],
    ["proto=wgclient", ["link-wan"]],
  ])("with %s has a lease on the last of its links, and nothing to report", (options, links) => {
    const { steps, dynamicLinks, issues } = read(
      uci(`interface wan ${options} metric=10 defaultroute=0 ip4table=7`),
    );
    expect(steps.flatMap(({ operation }) => (operation.kind === "link-up" ? operation.link : []))).toEqual(
      links,
    );
    expect(dynamicLinks).toMatchObject([{ link: links.at(-1), metric: 10, hasNoDefault: true, table: 7 }]);
    expect(issues).toEqual([]);
  });

  it("has its routes on its own link", () => {
    const { steps } = read(
      uci("interface wan proto=pppoe device=eth1", "route interface=wan target=10.0.0.0/8 gateway=1.1.1.1"),
    );
    expect(steps.at(-1)?.operation).toMatchObject({ route: { link: "pppoe-wan" } });
  });

  it.each(["\ufeff\r\n", "\ufeff# router\r\n"])(
    "is read after a byte order mark that breaks no command: %j",
    (first) => {
      const { dynamicLinks, issues } = read(first + uci("interface wan proto=dhcp device=eth1"));
      expect([dynamicLinks.length, issues.map(({ severity, code }) => `${severity} ${code}`)]).toEqual([
        1,
        ["warning uci/byte-order-mark"],
      ]);
    },
  );
});
