import { expect, it } from "vitest";
import {
  diffHosts,
  type Host,
  type HostLimits,
  hostId,
  isIpv6Read,
  routeText,
  treeOf,
  viewOf,
} from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import { recordedFiles } from "../../../test/builders/recorded-calico.js";
import { readSnapshot, renderSnapshot } from "./index.js";

const OLD = {
  "addr.txt": `2: e0: <BROADCAST,UP,LOWER_UP> mtu 1500
    inet6 fd00::1/64 scope global nodad
    inet6 fd00::2/64 scope global dadfailed tentative
    inet6 2001:db8::3/64 scope global dynamic mngtmpaddr
    inet6 2001:db8::4/64 scope global temporary deprecated dynamic
    inet6 2001:db8::5/64 scope global secondary dynamic
    inet6 fe80::9/64 scope link
    inet6 fe80::ff:fe00:1/64 scope link
3: vx: <BROADCAST,UP,LOWER_UP> mtu 1430
    vxlan id 1 local fd00::1 dev e0 dstport 8472
`,
  "route.txt": `default via 10.0.0.1 dev e0
fd07::/48 proto static metric 1024 pref medium
\tnexthop via fd00::7 dev e0 weight 1
\tnexthop via fd00::8 dev e0 weight 1
unreachable fd08::/48 dev lo proto bird metric 32 pref medium
default nhid 77 via fe80::1 dev e0 proto ra metric 1024 expires 1790sec pref high
local fd00::1 dev e0 table local proto kernel metric 0 pref medium
anycast fd00:: dev e0 table local proto kernel metric 0 pref medium
ff00::/8 dev e0 table local metric 256 pref medium
`,
  "rule.txt": "0: from all lookup local\n",
  "neigh.txt":
    "fe80::1 dev e0 lladdr 02:00:00:00:00:09 router STALE\nff02::16 dev e0 lladdr 33:33:00:00:00:16 NOARP\n",
  "fdb.json": '[{"mac": "02:00:00:00:00:07", "ifname": "vx", "dst": "fd00::7", "state": "permanent"}]',
  "sysctl.txt": "net.ipv4.ip_forward = 0\n",
};

const FILES = {
  ...OLD,
  "rule6.txt": "0: from all lookup local\n9: from fd00::/64 lookup 7\n",
  "sysctl.txt": "net.ipv4.ip_forward = 0\nnet.ipv6.conf.e0.mtu = 1400\nnet.ipv6.conf.vx.mtu = 1430\n",
};

function hostIn(files: ReadonlyMap<string, string>, limits?: HostLimits): Host {
  const reading = readSnapshot(treeOf(files), limits);
  const host = reading.ok && reading.value.snapshot.hosts.get(hostId("a"));
  if (!host) throw new Error(JSON.stringify(reading));
  return host;
}

function read(files: Readonly<Record<string, string>>, limits?: HostLimits): Host {
  const own = Object.entries(files).map(([name, text]) => [`hosts/a/${name}`, text] as const);
  return hostIn(new Map([["wiring.json", '{"segments": {}}'], ...own]), limits);
}

it("reads the origin and state of each IPv6 address", () => {
  expect(
    read(FILES).ipv6?.addresses.map(({ ip, origin, dad, isDeprecated }) =>
      [ip, origin, dad, isDeprecated && "deprecated"].filter(Boolean).join(" "),
    ),
  ).toEqual([
    "fd00::1",
    "fd00::2 failed",
    "2001:db8::3 dynamic",
    "2001:db8::4 temporary deprecated",
    "2001:db8::5 temporary",
    "fe80::9",
    "fe80::ff:fe00:1 kernel",
  ]);
});

it("reads one row for each IPv6 next hop, and of an advertised route's options only what lasts", () => {
  const routes = read(FILES).ipv6?.routes ?? [];
  expect(routes.map(routeText)).toEqual([
    "default via fe80::1 dev e0 metric 1024",
    "fd07::/48 via fd00::7 dev e0 metric 1024",
    "fd07::/48 via fd00::8 dev e0 metric 1024",
    "unreachable fd08::/48 metric 32",
    "local fd00::1/128 dev e0 table 255 scope host",
  ]);
  expect(routes.map(({ options }) => options).filter(Boolean)).toEqual([{ pref: "high" }]);
});

it("reads IPv6 rules, neighbours, sysctls and tunnel ends", () => {
  expect(read(FILES)).toMatchObject({
    links: [{}, { type: { local: "fd00::1" } }],
    fdb: [{ remote: "fd00::7" }],
    neighbours: [],
    ipv6: {
      rules: [{}, { from: { address: "fd00::", length: 64 } }],
      neighbours: [{ ip: "fe80::1" }],
      sysctls: new Map([["conf.e0.mtu", 1400]]),
      unmodelled: [],
    },
  });
});

it("tells families and protocols apart in the output of busybox", () => {
  const host = read({
    ...FILES,
    "route.txt":
      "fd00::/64 dev e0 metric 256\ndefault dev vx metric 7\ndefault via fe80::1 dev e0 metric 1024 expires 0sec\n",
  });
  expect([host.routes, host.ipv6?.routes.map(({ protocol }) => protocol)]).toEqual([
    [],
    ["static", "ra", "kernel"],
  ]);
});

it.each([FILES, OLD])("writes back what it read (%#)", (files) => {
  const host = read(files);
  const again = hostIn(renderSnapshot({ hosts: new Map([[host.id, host]]), segments: [] }));
  expect(FAMILIES.flatMap((family) => diffHosts(viewOf(host, family), viewOf(again, family)))).toEqual([]);
  expect([isIpv6Read(again), again.ipv6?.routes.length]).toEqual([files === FILES, 5]);
});

it("takes IPv6 as not read if its routes are missing or too many, and leaves IPv4 alone", () => {
  const hosts = [
    read({ ...FILES, "route.txt": "default via 10.0.0.1 dev e0\n" }),
    read(FILES, { links: 9, entries: 9, routes: 2 }),
  ];
  for (const host of hosts)
    expect([isIpv6Read(host), host.unmodelled, host.routes.length]).toEqual([false, [], 1]);
});

it("reads a static gateway that the kernel prints as a hop of an advertised route", () => {
  const route = `default proto ra metric 1024 expires 1795sec mtu 1500 pref medium
\tnexthop via fe80::1 dev e0 weight 1
\tnexthop via fd00::7 dev e0 weight 1
`;
  const routes = read({ ...FILES, "route.txt": route }).ipv6?.routes.filter(
    ({ gateway }) => gateway !== null,
  );
  expect(routes?.map(({ gateway, protocol }) => `${gateway} ${protocol}`)).toEqual([
    "fe80::1 ra",
    "fd00::7 static",
  ]);
});

it.each([
  ["the MTU of its interface", '"mtu":1450', 0],
  ["a smaller MTU", '"mtu":1400', 12],
  ["that MTU and another metric", '"mtu":1450,"advmss":1300', 12],
])("reports Calico's routes only if they change packets: with %s", (_, metrics, count) => {
  const files = [...recordedFiles("healthy")].map(
    ([path, text]) => [path, text.replaceAll('[{"mtu":1450}]', `[{${metrics}}]`)] as const,
  );
  const read = readSnapshot(treeOf(new Map(files)));
  const { issues } = read.ok ? read.value : expect.unreachable();
  expect(issues.filter(({ code }) => code === "iproute2/route-metrics")).toHaveLength(count);
});
