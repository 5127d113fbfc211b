import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { whyOf } from "#apply/engine/index.js";
import type { CommandWords } from "#model/index.js";
import {
  BUSYBOX,
  type Change,
  DASH,
  openHost,
  SHELLS_OF_LONG_TESTS,
  type ShellKind,
  type TestHost,
  until,
  WIDEN,
} from "./test-host.js";

const opened: TestHost[] = [];

afterEach(() => {
  for (const host of opened.splice(0)) host.close();
});

/** A static address and default route, in addition to those that a router advertised. */
const OWN = `
echo 0 >/proc/sys/net/ipv6/conf/e0/accept_ra
ip -6 addr add fd00::2/64 dev e0 nodad
ip -6 addr add fd05::2/64 dev e0 nodad valid_lft 900 preferred_lft 900
ip -6 route add default via fd00::1 dev e0 metric 1024
ip -6 route add fd07::/64 via fd00::7 dev e0 proto ra expires 900
ip -6 rule add from fd00::2 lookup 77 pref 90
`;
const SHOWN = `
ip -6 -o addr show dev e0 scope global | grep -v dynamic | sed 's/ *tentative//; s/ nodad//; s/ flags 02//'
ip -6 route show table all | grep -v -e ' expires ' -e 'proto ra' -e fe80 -e ff00 -e 'table local' | sort; ip -6 rule
cat /proc/sys/net/ipv6/conf/e0/accept_ra 2>/dev/null || :`;

const GONE = ["ip", "-6", "addr", "del", "fd99::9/128", "dev", "e0"] as const;

const RENUMBER: Change = {
  forward: [
    ["ip", "-6", "addr", "add", "fd01::2/64", "dev", "e0", "nodad"],
    ["ip", "-6", "route", "replace", "default", "via", "fd01::1", "dev", "e0", "metric", "1024"],
    ["ip", "-6", "rule", "add", "from", "fd01::2", "lookup", "77", "pref", "91"],
    ["ip", "-6", "addr", "del", "fd00::2/64", "dev", "e0"],
  ],
  revert: [
    ["ip", "-6", "addr", "add", "fd00::2/64", "dev", "e0", "nodad"],
    ["ip", "-6", "rule", "del", "from", "fd01::2", "lookup", "77", "pref", "91"],
    ["ip", "-6", "route", "replace", "default", "via", "fd00::1", "dev", "e0", "metric", "1024"],
    ["ip", "-6", "addr", "del", "fd01::2/64", "dev", "e0"],
  ],
};

const words = (line: string): CommandWords => ["ip", "-6", ...line.split(" ")];

function adding(address: string): Change {
  return {
    forward: [words(`addr add ${address}/64 dev e0`), ["address-wait", "e0", address]],
    revert: [words(`addr del ${address}/64 dev e0`)],
  };
}

async function staged(shell: ShellKind, change: Change): Promise<TestHost & { readonly before: string }> {
  const host = await openHost(shell);
  opened.push(host);
  await host.sh(OWN);
  const before = await host.sh(SHOWN);
  await host.stage("run-p1", change);
  return { ...host, before };
}

it("A rollback removes a static gateway that the kernel has joined to an advertised route", async () => {
  const forward = [words("route append default via fd00::8 dev e0 proto static metric 100")];
  const host = await staged(DASH, { forward, revert: [] });
  await host.sh("ip -6 route add default via fe80::1 dev e0 proto ra metric 100");
  const before = await host.sh("ip -6 route show default");
  await host.run(["arm", "run-p1", "60"]);
  await host.run(["switch", "run-p1"]);
  expect(await host.sh("ip -6 route show default")).toContain("nexthop via fd00::8");
  await host.run(["revert", "run-p1"]);
  expect(await host.sh("ip -6 route show default")).toBe(before);
});

describe("A deprecated address", () => {
  const deprecate = words("addr change fd00::2/64 dev e0 preferred_lft 0 nodad");

  it("is preferred again when a step is cut off, which leaves no neighbour or subnet behind", async () => {
    const neighbour = words("neigh replace fd00::9 lladdr 02:00:00:00:00:09 dev e0 nud permanent");
    const host = await staged(DASH, {
      forward: [deprecate, neighbour, ...adding("fd01::2").forward],
      revert: [],
    });
    await host.sh("echo 99 >/proc/sys/net/ipv6/conf/e0/dad_transmits");
    await host.run(["arm", "run-p1", "60"]);
    host.start(["switch", "run-p1"]);
    await until(async () => /fd01::2.*deprecated/s.test(await host.sh(SHOWN)));
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ stdout: "reverted run-p1 level 2\n" });
    expect(await host.sh(`${SHOWN}; ip -6 neigh show nud permanent`)).toBe(host.before);
  });

  it("is refused under busybox, which has no lifetimes", async () => {
    const host = await staged(BUSYBOX, { forward: [deprecate], revert: [] });
    expect(whyOf((await host.run(["arm", "run-p1", "60"])).stdout)).toContain("install iproute2");
  });
});

/** Sends the host a redirect for fd02::2 from its router fe80::1, whose address is on the far end of the cable; RFC 4861, 4.5. */
const REDIRECTED = `
ip link add near type veth peer name far
ip link set near up; ip link set far up
ip addr add fe80::2/64 dev near nodad; ip addr add fe80::1/64 dev far nodad
ip -6 route add fd02::/16 via fe80::1 dev near
python3 -c '
import socket
ip = lambda text: socket.inet_pton(socket.AF_INET6, text)
far = socket.if_nametoindex("far")
out = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
out.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_UNICAST_HOPS, 255)
out.bind(("fe80::1", 0, 0, far))
out.sendto(bytes([137]) + bytes(7) + ip("fe80::3") + ip("fd02::2"), ("fe80::2", 0, 0, far))'`;

it("A flush removes an IPv6 redirect that a more specific route hides", async () => {
  const host = await staged(DASH, RENUMBER);
  await host.sh(REDIRECTED);
  await until(async () => (await host.sh("ip -6 route show cache")).includes("fd02::2"));
  await host.sh("ip -6 route add fd02::/64 dev e0");
  expect(await host.run(["flush"])).toMatchObject({ code: 0 });
  expect(await host.sh("ip -6 route show cache")).toBe("");
});

describe.each(SHELLS_OF_LONG_TESTS)("IPv6 under $name", (shell) => {
  async function armed(change: Change): Promise<TestHost & { readonly before: string }> {
    const host = await staged(shell, change);
    expect(await host.run(["arm", "run-p1", "60"])).toMatchObject({ code: 0, stderr: "" });
    return host;
  }

  it("is changed, confirmed and rolled back by its own commands", async () => {
    const host = await armed(RENUMBER);
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
    const after = await host.sh(SHOWN);
    expect(after).toContain("default via fd01::1 dev e0");
    expect(after).not.toContain("fd00::2/64");
    // State from routers and leases comes and goes by itself.
    await host.sh(
      "ip -6 addr del fd05::2/64 dev e0; ip -6 route add fd08::/64 via fd01::7 dev e0 proto ra expires 900",
    );
    expect(await host.run(["confirm", "run-p1"])).toMatchObject({ code: 0 });
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ stdout: "reverted run-p1 level 1\n" });
    expect(await host.sh(SHOWN)).toBe(host.before);
  });

  it.each([0, 1, 2, 3, 4])("is restored fact by fact if a change fails after %i lines", async (done) => {
    const forward = [...RENUMBER.forward.slice(0, done), GONE, ...RENUMBER.forward.slice(done)];
    const host = await armed({ ...RENUMBER, forward });
    expect(whyOf((await host.run(["switch", "run-p1"])).stdout)).toMatch(
      /^line \d: ip -6 addr del .*; rolled back$/,
    );
    expect(await host.sh(SHOWN)).toBe(host.before);
  });

  it.each([
    ["the link goes down", ["down"], ["up"]],
    ["its MTU is too small for IPv6", ["mtu", "1200"], ["mtu", "1500"]],
  ] as const)("is restored, with the link's settings, after a change in which %s", async (_, there, back) => {
    const set = ["ip", "link", "set", "dev", "e0"] as const;
    const host = await armed({ forward: [[...set, ...there]], revert: [[...set, ...back]] });
    const addresses = await host.dump();
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
    expect(await host.sh(SHOWN)).not.toContain("fd00::2/64");
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ stdout: "reverted run-p1 level 2\n" });
    expect(await host.sh(SHOWN)).toBe(host.before);
    expect(await host.dump()).toBe(addresses);
  });

  it("settings are kept on an interface that is deleted and created again", async () => {
    const host = await openHost(shell);
    opened.push(host);
    const [mode, ra] = ["addr_gen_mode", "accept_ra"].map((key) => `/proc/sys/net/ipv6/conf/b0/${key}`);
    await host.sh(`ip link add name b0 type bridge; echo 1 >${mode}; echo 0 >${ra}`);
    const again = [
      ["ip", "link", "del", "dev", "b0"],
      ["ip", "link", "add", "name", "b0", "type", "bridge"],
    ] as const;
    await host.stage("run-p1", { forward: again, revert: again });
    expect(await host.run(["arm", "run-p1", "60"])).toMatchObject({ code: 0 });
    for (const subcommand of ["switch", "revert"]) {
      expect(await host.run([subcommand, "run-p1"]), subcommand).toMatchObject({ code: 0 });
      expect(await host.sh(`cat ${mode} ${ra}`), subcommand).toBe("1\n0\n");
    }
  });

  it("waits for a new address, and rolls back if another host has it", async () => {
    const host = await armed(adding("fd01::2"));
    await host.sh("ip addr add fd01::2/64 dev p0 nodad noprefixroute");
    expect(whyOf((await host.run(["switch", "run-p1"])).stdout)).toMatch(
      /duplicate address: another host on `e0` has fd01::2; rolled back$/,
    );
    expect(await host.sh(SHOWN)).toBe(host.before);
    await host.stage("run-p2", adding("fd01::3"));
    await host.run(["arm", "run-p2", "60"]);
    expect(await host.run(["switch", "run-p2"])).toMatchObject({ code: 0 });
    expect(await host.run(["flush"])).toMatchObject({ code: 0 });
    expect(await host.sh("ip addr show dev e0 -tentative; ip -6 route")).toMatch(
      /fd01::3.*default via fd00::1/s,
    );
  });

  it("leaves the routes of pods to flannel", async () => {
    const host = await armed({ ...WIDEN, keep: ["fd42:0:0:100::/56", "10.42.0.0/15"] });
    await host.sh(
      `for to in fd42:0:0:1ff::/64 fd42:0:0:200::/64 10.43.1.0/24 10.44.1.0/24; do ip route add $to dev e0; done`,
    );
    await host.run(["switch", "run-p1"]);
    const facts = readFileSync(join(host.dir, "state/records/run-p1/after"), "utf8");
    expect(facts.match(/(?:fd42:|10\.4)\S+/g)).toEqual(["fd42:0:0:200::/64", "10.44.1.0/24"]);
  });

  it("is ignored by a record that predates IPv6 checks", async () => {
    const host = await armed(WIDEN);
    const record = join(host.dir, "state/records/run-p1");
    const forget = (name: string): void => {
      const lines = readFileSync(join(record, name), "utf8").split("\n");
      writeFileSync(join(record, name), lines.filter((line) => !/\t-6\t|::/.test(line)).join("\n"));
    };
    forget("before");
    rmSync(join(record, "ipv6"));
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
    expect(readFileSync(join(record, "after"), "utf8")).not.toMatch(/-6|::/);
    for (const subcommand of ["confirm", "release", "recall"]) {
      expect(await host.run([subcommand, "run-p1"]), subcommand).toMatchObject({ code: 0 });
    }
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ stdout: "reverted run-p1 level 1\n" });
    expect(await host.sh(SHOWN)).toBe(host.before);
    await until(() => host.processes().length === 0);
  });
});
