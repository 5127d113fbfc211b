import { describe, expect, it } from "vitest";
import { type Host, hostId, linkName, type Snapshot, viewOf, withView } from "#model/index.js";
import { IPV6, type Ip, mac, parseIPv4 } from "#model/ip/index.js";
import { buildHost, flannelType, type HostSketch, ip, net } from "../../../test/builders/fleet-builder.js";
import { runIpv6 } from "../../../test/builders/ipv6-builder.js";
import { changeBy, lanOf, onLan, runBy } from "../../../test/run/run-parts.js";
import { findMisfits, findUnplannedRouteOptions } from "./live-fit.js";

const BASE: HostSketch = {
  links: { e0: { on: "main", addresses: ["10.0.0.1/16"] } },
  routes: ["default via 10.0.0.254"],
  neighbours: ["10.0.0.9 lladdr 02:00:00:00:00:09 dev e0 nud permanent"],
  sysctls: { ip_forward: 1 },
};
const PLANNED = buildHost("n1", BASE);

function snapshot(host: Host): Snapshot {
  return { hosts: new Map([[host.id, host]]), segments: [] };
}

function misfits(live: Host, moving: readonly string[] = []): readonly string[] {
  const addresses = new Set(moving.map((text) => parseIPv4(text) as Ip));
  const found = findMisfits(snapshot(live), snapshot(PLANNED), addresses);
  return found.flatMap(({ lines }) => lines);
}

function sketched(more: Partial<HostSketch>): Host {
  return buildHost("n1", { ...BASE, ...more });
}

describe("Live state that fits the plan", () => {
  it("is the same state", () => {
    expect(misfits(PLANNED)).toEqual([]);
  });

  it("may have learnt neighbours, a different MAC address, and the protocol of a routing daemon", () => {
    const live: Host = {
      ...PLANNED,
      links: PLANNED.links.map((link) => ({ ...link, mac: "52:54:00:11:22:33" as never })),
      routes: PLANNED.routes.map((route) => ({ ...route, protocol: "dhcp" })),
      neighbours: [
        ...PLANNED.neighbours,
        {
          link: linkName("e0"),
          ip: parseIPv4("10.0.0.7") as Ip,
          mac: null,
          state: "stale",
          isProxy: false,
        },
      ],
    };
    expect(misfits(live)).toEqual([]);
  });

  it("may have links of containers and machines with all that is theirs", () => {
    const live = sketched({
      links: {
        ...BASE.links,
        docker0: {
          type: { kind: "bridge", isVlanAware: false },
          mac: "02:42:00:00:00:01",
          addresses: ["172.17.0.1/16"],
        },
        veth1a2b: { on: "x", addresses: ["169.254.1.1/32"] },
      },
      sysctls: { ip_forward: 1, "conf.docker0.rp_filter": 2, "conf.veth1a2b.forwarding": 0 },
    });
    expect(misfits(live)).toEqual([]);
  });

  it("may hold a virtual address that moves between hosts", () => {
    const live = sketched({ links: { e0: { on: "main", addresses: ["10.0.0.1/16", "10.0.0.100/32"] } } });
    expect(misfits(live, ["10.0.0.100"])).toEqual([]);
    expect(misfits(live)).toEqual(["ip addr del 10.0.0.100/32 dev e0"]);
  });

  it("may have a different value on its loopback, even if the plan has one", () => {
    const planned = sketched({ sysctls: { ip_forward: 1, "conf.lo.rp_filter": 0 } });
    const live = sketched({ sysctls: { ip_forward: 1, "conf.lo.rp_filter": 2 } });
    expect(findMisfits(snapshot(live), snapshot(planned), new Set())).toEqual([]);
  });

  it("may have sysctls that do not affect a packet's path", () => {
    const live = sketched({
      sysctls: { ip_forward: 1, "conf.e0.accept_redirects": 0, "conf.e0.log_martians": 1 },
    });
    expect(misfits(live)).toEqual([]);
  });

  it("may be anything on a host unknown to the plan", () => {
    const unknown = buildHost("n1", { links: {} });
    expect(findMisfits(snapshot(PLANNED), snapshot({ ...unknown, links: [] }), new Set())).toEqual([]);
    expect(findMisfits({ hosts: new Map(), segments: [] }, snapshot(PLANNED), new Set())).toEqual([]);
  });
});

describe("Live state that does not fit", () => {
  it.each<{ readonly name: string; readonly live: Partial<HostSketch>; readonly lines: readonly string[] }>([
    { name: "a route is gone", live: { routes: [] }, lines: ["ip route add default via 10.0.0.254 dev e0"] },
    {
      name: "the gateway is another one",
      live: { routes: ["default via 10.0.0.253"] },
      lines: ["ip route replace default via 10.0.0.254 dev e0"],
    },
    {
      name: "an address has another prefix",
      live: { links: { e0: { on: "main", addresses: ["10.0.0.1/8"] } } },
      lines: ["ip addr add 10.0.0.1/16 dev e0", "ip addr del 10.0.0.1/8 dev e0"],
    },
    {
      name: "forwarding is off",
      live: { sysctls: { ip_forward: 0 } },
      // The kernel sets the second by itself when forwarding goes on; it is what the first would leave.
      lines: [
        "sysctl -w net.ipv4.ip_forward=1 # currently 0",
        "sysctl -w net.ipv4.conf.all.accept_redirects=1",
      ],
    },
    {
      name: "source validation is on, which the plan took for off",
      live: { sysctls: { ip_forward: 1, "conf.e0.rp_filter": 1 } },
      lines: ["sysctl -w net.ipv4.conf.e0.rp_filter=0 # currently 1"],
    },
    {
      name: "a neighbour that was set is gone",
      live: { neighbours: [] },
      lines: ["ip neigh replace 10.0.0.9 lladdr 02:00:00:00:00:09 dev e0 nud permanent"],
    },
    {
      name: "the MTU is another one",
      live: { links: { e0: { on: "main", mtu: 9000, addresses: ["10.0.0.1/16"] } } },
      lines: ["ip link set dev e0 mtu 1500"],
    },
  ])("is reported as the commands that would make it fit: $name", ({ live, lines }) => {
    expect(misfits(sketched(live))).toEqual(lines);
  });

  it("is described in words if a link has an address that the plan does not know", () => {
    const live = sketched({ links: { ...BASE.links, e1: { on: "other", addresses: ["10.9.0.1/24"] } } });
    expect(misfits(live)[0]).toBe("# extra address 10.9.0.1/24 dev e1");
  });

  it("is described in words if no command helps", () => {
    const live = {
      ...PLANNED,
      links: PLANNED.links.map((link) => (link.name === "e0" ? { ...link, hasCarrier: false } : link)),
    };
    expect(misfits(live)).toEqual(["# `e0` has no carrier"]);
  });

  it("names its host", () => {
    const live = sketched({ routes: [] });
    expect(findMisfits(snapshot(live), snapshot(PLANNED), new Set()).map(({ host }) => host)).toEqual([
      hostId("n1"),
    ]);
  });
});

describe("A setting that the plan does not state, and that a host has changed,", () => {
  const DECIDING = [
    ...["forwarding", "rp_filter", "accept_local", "route_localnet"],
    ...["arp_ignore", "arp_announce", "arp_filter", "proxy_arp", "proxy_arp_pvlan"],
  ];

  /** The settings reported as differing on a host that has this one set and otherwise matches the plan. */
  function differing(key: string, links = BASE.links ?? {}): readonly (readonly [string, number])[] {
    const planned = buildHost("n1", { links });
    const live = { ...planned, sysctls: new Map([...planned.sysctls, [key, 1]]) };
    return findMisfits(snapshot(live), snapshot(planned), new Set()).flatMap(({ settings }) => [...settings]);
  }

  it.each(["ip_forward", ...DECIDING.flatMap((name) => [`conf.e0.${name}`, `conf.all.${name}`])])(
    "does not fit if it affects a packet's path: %s",
    (key) => {
      expect(differing(key)).toContainEqual([`net.ipv4.${key}`, 1]);
    },
  );

  it("does not fit on a link with a dot in its name either", () => {
    expect(differing("conf.e0/7.arp_ignore", { "e0.7": { on: "main" } })).toEqual([
      ["net.ipv4.conf.e0/7.arp_ignore", 1],
    ]);
  });

  it("fits on a link that comes and goes, though the plan knows it", () => {
    expect(differing("conf.veth1.arp_ignore", { ...BASE.links, veth1: { on: "x" } })).toEqual([]);
  });

  it("fits if it concerns promoting addresses, unless the link has several", () => {
    const key = "conf.e0.promote_secondaries";
    expect([differing(key), differing("conf.all.promote_secondaries")]).toEqual([[], []]);
    expect(differing(key, { e0: { on: "main", addresses: ["10.0.0.1/16", "10.0.0.2/16"] } })).toEqual([
      [`net.ipv4.${key}`, 1],
    ]);
  });

  const [OWN, ALL] = ["conf.e0.promote_secondaries", "conf.all.promote_secondaries"];
  const INHERITED = { "conf.default.promote_secondaries": 1 };

  it.each([
    { plan: "would end with 0 on a link that has 1", stated: {}, key: OWN, value: 1 },
    { plan: "takes the old address to go alone", stated: INHERITED, key: OWN, value: 0 },
    { plan: "takes `all` to be 0", stated: {}, key: ALL, value: 1 },
  ])("does not fit if the next address is a secondary one, and the plan $plan", ({ stated, key, value }) => {
    const hostWith = (address: string, sysctls: Readonly<Record<string, number>>): Snapshot =>
      snapshot({
        ...buildHost("n1", { links: { e0: { on: "main", addresses: [address] } } }),
        sysctls: new Map(Object.entries(sysctls)),
      });
    const [planned, live] = [
      hostWith("10.0.0.1/16", stated),
      hostWith("10.0.0.1/16", { ...stated, [key]: value }),
    ];
    const settingsTo = (address: string) =>
      findMisfits(live, planned, new Set(), [planned, hostWith(address, stated)]).flatMap(({ settings }) => [
        ...settings,
      ]);
    expect(settingsTo("10.0.0.2/16")).toEqual([[`net.ipv4.${key}`, value]]);
    expect([settingsTo("10.0.0.1/8"), settingsTo("10.1.0.1/16")]).toEqual([[], []]);
  });
});

describe("An interface with an address that the plan does not know", () => {
  const withLink = (name: string): Host =>
    sketched({ links: { ...BASE.links, [name]: { addresses: ["10.9.0.1/24"] } } });

  it.each(["macvtap0", "eni0123456789a", "vif3.0", "fwbr100i0", "podman0"])(
    "is ignored if it is %s",
    (name) => {
      expect(misfits(withLink(name))).toEqual([]);
    },
  );

  it.each(["lxcbr0", "kube-lan", "dockerlan", "tap_vpn", "guest0"])("is reported if it is %s", (name) => {
    expect(misfits(withLink(name)).join()).toContain(name);
  });
});

describe("A host differs from its plan", () => {
  const differs = (live: Host, planned: Host, moving: string[] = []) =>
    findMisfits(snapshot(live), snapshot(planned), new Set(moving.map(ip)));
  const withLinks = (links: HostSketch["links"], more: HostSketch = {}) =>
    sketched({ links: { ...BASE.links, ...links }, ...more });
  const tuned = (host: Host): Host => ({
    ...host,
    routes: host.routes.map((route) => (route.gateway ? { ...route, options: { initcwnd: "20" } } : route)),
  });
  const tunnels = {
    v0: { type: flannelType("10.0.0.1", "e0") },
    v1: { type: flannelType("10.0.0.1", "e0") },
  };
  const pinned = (octet: number, ...entries: string[]) =>
    withLinks(tunnels, {
      neighbours: entries.map((entry, at) => `${entry} lladdr 52:00:00:00:0${octet}:0${at} nud permanent`),
    });
  const entries = ["10.5.0.1 dev v0", "10.5.0.2 dev v0", "10.5.0.1 dev v1"];
  const forwarding = (octet: number, ...all: string[]) =>
    withLinks(tunnels, {
      fdb: all.map((entry, at) => {
        const [remote = "", , link = ""] = entry.split(" ");
        return {
          link: linkName(link),
          remote: ip(remote),
          mac: mac([82, 0, 0, 0, octet, at]),
          master: null,
          vlan: null,
          isPermanent: true,
        };
      }),
    });
  const two = { e0: { addresses: ["10.0.0.1/16", "10.1.0.1/16"] } };
  const promoting = (link: string) => ({
    sysctls: { ip_forward: 1, [`conf.${link}.promote_secondaries`]: 1 },
  });

  it.each<[string, Parameters<typeof differs>]>([
    ["the MAC addresses of a tunnel's neighbours", [pinned(1, ...entries), pinned(2, ...entries)]],
    ["those of its forwarding entries", [forwarding(1, ...entries), forwarding(2, ...entries)]],
    [
      "a planned lack of carrier",
      [withLinks({ e1: { hasCarrier: false } }), withLinks({ e1: { hasCarrier: false } })],
    ],
    [
      "the carrier of a container's link",
      [withLinks({ veth1: { hasCarrier: false } }), withLinks({ veth1: {} })],
    ],
    ["the options of a route", [tuned(PLANNED), PLANNED]],
    [
      "the routes of its CNI",
      [
        sketched({ routes: ["default via 10.0.0.254", "10.42.1.0/24 via 10.0.0.2"] }),
        { ...PLANNED, ...runBy("k3s", { podNetworks: [net("10.42.0.0/16")] }) },
      ],
    ],
    ["anything, if the plan has no links for it", [PLANNED, { ...buildHost("n1", {}), links: [] }]],
    ["IPv6 that the plan has not read", [runIpv6(PLANNED, "addr fd00::1/64 dev e0"), PLANNED]],
    ["promotion on all links, with two subnets", [withLinks(two, promoting("all")), withLinks(two)]],
  ])("not by %s", (_, given) => {
    expect(differs(...given)).toEqual([]);
  });

  it.each<[string, Parameters<typeof differs>]>([
    ["lladdr 52:00:00:00:02:00", [pinned(1, "10.0.0.9 dev e0"), pinned(2, "10.0.0.9 dev e0")]],
    ["neigh del 10.5.0.1", [pinned(1, "10.5.0.1 dev v0"), pinned(2)]],
    ["fdb del", [forwarding(1, "10.5.0.1 dev v0"), forwarding(2)]],
    ["blackhole", [sketched({ routes: ["default via 10.0.0.254", "blackhole 10.9.0.0/16"] }), PLANNED]],
    [
      "10.9.0.9",
      [sketched({ routes: ["default via 10.0.0.254", "10.9.0.9/32 via 10.0.0.2"] }), PLANNED, ["10.9.0.9"]],
    ],
    [
      "local 10.9.0.0/24",
      [sketched({ routes: ["default via 10.0.0.254", "local 10.9.0.0/24 dev e0"] }), PLANNED, ["10.9.0.0"]],
    ],
    [
      "local 10.9.0.9",
      [sketched({ routes: ["default via 10.0.0.254", "local 10.9.0.9/32 dev e0"] }), PLANNED],
    ],
    ["e0.promote_secondaries", [withLinks(two, promoting("e0")), withLinks(two)]],
    ["ip_forward=0 # currently 1", [PLANNED, sketched({ sysctls: {} })]],
  ])("by `%s`", (text, given) => {
    expect(differs(...given)[0]?.lines.join()).toContain(text);
  });

  it("by the sysctls that it has, with their values", () => {
    const live = sketched({ routes: [], sysctls: { "conf.all.rp_filter": 2 } });
    expect(differs(live, PLANNED)[0]?.settings).toEqual(new Map([["net.ipv4.conf.all.rp_filter", 2]]));
  });

  it.each([
    ["10.8.0.0/16 initcwnd 20", "", true],
    ["10.8.0.0/16 initcwnd 20", " initcwnd 20", false],
    ["10.8.0.0/16", " initcwnd 20", false],
    ["10.7.0.0/16 initcwnd 20", "", false],
    ["10.8.0.0/16 initcwnd 20 proto ra", "", false],
  ])("by the options of `%s` if the plan deletes `10.8.0.0/16%s`: %s", (live, known, isLost) => {
    const routed = (route: string) => {
      const host = sketched({ routes: [`${route} via 10.0.0.2`] });
      return route.includes("initcwnd") ? tuned(host) : host;
    };
    expect(
      findUnplannedRouteOptions(snapshot(routed(live)), [
        changeBy(routed(`10.8.0.0/16${known}`), "route del 10.8.0.0/16"),
      ]),
    ).toMatchObject(isLost ? [{ host: "n1", lines: [expect.stringContaining("drop `initcwnd 20`")] }] : []);
  });
});

it.each([
  [[20], [20], false],
  [[30], [20], true],
  [[30], null, false],
])("A port with the VLANs %j differs from the planned %j: %s", (live, planned, differs) => {
  const port = (tagged: number[] | null) =>
    lanOf({
      a: {
        links: {
          br0: { type: { kind: "bridge", isVlanAware: true } },
          e0: { master: "br0", bridgeVlans: tagged ? { pvid: 1, untagged: [1], tagged } : undefined },
        },
      },
    });
  expect(findMisfits(port(live), port(planned), new Set())).toHaveLength(Number(differs));
});

it.each([
  ["e0", 1],
  ["veth1", 0],
])("A static IPv6 neighbour on `%s` counts only if the plan has that link", (link, count) => {
  const planned = onLan("fd00::1/64");
  const live = buildHost("a", { links: { ...planned.links, veth1: { isUp: false } } });
  const neighbours = buildHost("a", {
    neighbours: [`fd00::9 lladdr 52:00:00:00:00:09 dev ${link} nud permanent`],
  }).neighbours;
  expect(
    findMisfits(
      snapshot(withView(live, { ...viewOf(live, IPV6), neighbours })),
      lanOf({ a: planned }),
      new Set(),
    ),
  ).toHaveLength(count);
});

it("A virtual address that comes later does not make promotion matter", () => {
  const live = lanOf({ a: { ...onLan("10.0.0.1/24"), sysctls: { "conf.e0.promote_secondaries": 1 } } });
  const countWith = (...moving: string[]) =>
    findMisfits(live, lanOf({ a: "10.0.0.1/24" }), new Set(moving.map(ip)), [
      lanOf({ a: "10.0.0.1/24 10.0.0.9/24" }),
    ]).length;
  expect([countWith(), countWith("10.0.0.9")]).toEqual([1, 0]);
});
