import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readSnapshot } from "#formats/iproute2/index.js";
import { hostId, LOCAL_TABLE, type Route } from "#model/index.js";
import { formatPrefix } from "#model/ip/index.js";
import type { Gap } from "#plan/file/index.js";
import { planChangeFile } from "../builders/plan-change-file.js";
import { type Files, planFiles } from "../builders/plan-files.js";

function textOf(path: string): string {
  return readFileSync(join(import.meta.dirname, path), "utf8");
}

function routesOf(routes: string): readonly Route[] {
  const files: Files = {
    "wiring.json": '{"segments": {}}',
    "hosts/gw/addr.txt": textOf("recorded/hosts/gw/addr.txt"),
    "hosts/gw/route.txt": routes,
  };
  const read = readSnapshot({ read: (path) => files[path] ?? null, list: () => Object.keys(files) });
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  return read.value.snapshot.hosts.get(hostId("gw"))?.routes ?? [];
}

function protocols(routes: readonly Route[]): readonly string[] {
  return routes
    .filter(({ table }) => table !== LOCAL_TABLE)
    .map(({ destination, metric, protocol }) => `${formatPrefix(destination)} ${metric} ${protocol}`)
    .sort();
}

describe("Routes as busybox prints them", () => {
  const RECORDED = textOf("recorded/hosts/gw/route.txt");
  const OWN = ["0.0.0.0/0 0 static", "192.168.1.0/24 0 kernel", "198.51.100.0/24 0 kernel"];

  it("are the kernel's if they come with an address, and netifd's otherwise", () => {
    const routes = routesOf(RECORDED);
    expect(protocols(routes)).toEqual(OWN);
    const local = routes.filter(({ table }) => table === LOCAL_TABLE);
    expect(local.map(({ protocol }) => protocol)).toEqual(Array(7).fill("kernel"));
  });

  it("are not the kernel's because they have a source address or no gateway", () => {
    const others =
      "10.1.0.0/16 dev br-lan scope link  src 192.168.1.1 \n192.168.1.0/24 dev wan scope link  metric 5 \n";
    expect(protocols(routesOf(others + RECORDED))).toEqual(
      [...OWN, "10.1.0.0/16 0 static", "192.168.1.0/24 5 static"].sort(),
    );
  });

  it("do not include a default route of IPv6 that has no gateway", () => {
    const tunnel = "\ndefault from 2001:db8::/56 dev wan  metric 512 \n";
    expect(protocols(routesOf(RECORDED + tunnel))).toEqual(OWN);
  });

  it("differ from those of iproute2, where a route without a protocol was added by hand", () => {
    const routes =
      "default via 198.51.100.1 dev wan\n192.168.1.0/24 dev br-lan proto kernel scope link src 192.168.1.1\n";
    expect(protocols(routesOf(routes))).toEqual(["0.0.0.0/0 0 boot", "192.168.1.0/24 0 kernel"]);
  });
});

describe("A plan for a router with OpenWrt", () => {
  const FLEET = textOf("fleet/pointsman.yaml").replace(
    "[198.51.100.1/24]",
    "[198.51.100.1/24, 198.51.100.3/24]",
  );
  const TREE = ["gw/network", "node/interfaces", "desk/interfaces"].map(
    (path) => [path, textOf(`fleet/${path}`)] as const,
  );

  function ofNetifd(gaps: readonly Gap[] = []): readonly unknown[] {
    return gaps
      .filter(({ cause }) => cause === "netifd-reload")
      .map(({ kind, hosts, addresses, phase, seconds }) => [kind, hosts, addresses, phase, seconds]);
  }

  const LAN = ["interruption", ["gw"], ["192.168.1.1"], null, 2];

  it.each([
    ["another prefix", "{ hosts: gw, link: br-lan, prefix: 23 }", [LAN]],
    ["another MTU", "{ hosts: gw, link: br-lan, mtu: 1400 }", [LAN]],
    [
      "a second address",
      "{ hosts: gw, link: br-lan, addresses: { add: [192.168.2.1/24] } }",
      [["interruption", ["gw"], ["192.168.1.1", "192.168.2.1"], null, 2]],
    ],
    [
      "another gateway",
      "{ hosts: gw, gateway: 198.51.100.3 }",
      [
        ["interruption", ["gw"], ["198.51.100.2"], null, 2],
        ["open-connections", ["gw"], ["198.51.100.2"], null, null],
      ],
    ],
    ["a bond below the bridge", "{ hosts: gw, bond: { name: bond0, ports: [lan1] } }", [LAN]],
    ["a route", "{ hosts: gw, routes: { add: [172.20.0.0/24 via 198.51.100.1] } }", []],
    ["a change of another host", "{ hosts: node, prefix: 23 }", []],
  ])("declares what netifd restarts for %s", (_, change, expected) => {
    const files = { ...Object.fromEntries(TREE), "pointsman.yaml": FLEET };
    const planned = planChangeFile({ ...files, "change.yaml": `version: 1\nchanges: [${change}]\n` });
    if (typeof planned === "string") throw new Error(planned);
    expect(planned.outcome.kind).toBe("proved");
    expect(ofNetifd(planned.file?.gaps)).toEqual(expected);
  });

  it.each([
    ["option ipaddr '192.168.1.1/24'", [LAN]],
    ["list ipaddr 192.168.1.1\n\toption netmask 255.255.255.0", []],
  ])("declares a restart if netifd sees other words for the same address: %j", (lines, expected) => {
    const route =
      "config route\n\toption interface 'lan'\n\toption target '10.70.0.0/16'\n\toption type 'unreachable'\n";
    const respelt = textOf("fleet/gw/network").replace(/option ipaddr '192.168.1.1'\n.*/, lines);
    const sides = ["before", "after"].flatMap((side) =>
      TREE.map(([path, text]) => [`${side}/${path}`, text]),
    );
    const files = {
      ...Object.fromEntries(sides),
      "pointsman.yaml": FLEET,
      "after/gw/network": respelt + route,
    };
    expect(ofNetifd(planFiles(files).file?.gaps)).toEqual(expected);
  });

  it.each(["bond", "bridge"])("turns IPv6 on again when a port leaves a %s", (kind) => {
    const planned = planChangeFile({
      ...Object.fromEntries(TREE),
      "pointsman.yaml": FLEET,
      "gw/network": `${textOf("fleet/gw/network")}\tlist ip6addr 'fd00:1::1/64'\n`,
      "change.yaml": `version: 1\nchanges: [{ hosts: gw, ${kind}: { name: up0, ports: [wan] } }]\n`,
    });
    if (typeof planned === "string") throw new Error(planned);
    const revert = planned.file?.phases
      .toReversed()
      .flatMap(({ steps }) => steps.flatMap((step) => step.revert));
    expect(revert?.find((line) => /^ip -6|net\.ipv6/.test(line))).toBe(
      "sysctl -w net.ipv6.conf.wan.disable_ipv6=0",
    );
  });

  it("declares the restart of an interface that gets an IPv6 address beside a route", () => {
    const route =
      "\nconfig route\n\toption interface 'wan'\n\toption target '172.20.0.0/24'\n\toption gateway '198.51.100.1'\n";
    const edited =
      textOf("fleet/gw/network").replace("\toption ip6assign", "\tlist ip6addr 'fd00:1::1/64'\n$&") + route;
    const trees = ["before", "after"].flatMap((tree) =>
      TREE.map(([path, text]) => [`${tree}/${path}`, text]),
    );
    const planned = planFiles({
      ...Object.fromEntries(trees),
      "pointsman.yaml": FLEET,
      "after/gw/network": edited,
    });
    const addresses = ["192.168.1.1", "fd12:3456:789a::1", "fd00:1::1"];
    expect(ofNetifd(planned.file?.gaps)).toEqual([["interruption", ["gw"], addresses, null, 2]]);
  });
});
