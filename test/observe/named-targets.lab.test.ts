import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { buildMeasure } from "#apply/prepare/index.js";
import { collectSnapshot, readCollected } from "#hosts/collect/index.js";
import { askDnsServers, askResolver, type SessionOf } from "#hosts/probe/index.js";
import { hostId } from "#model/index.js";
import { nameTarget } from "#model/probes/index.js";
import { openNetwork, type TestNetwork } from "./namespaces.js";

let network: TestNetwork;
let server: ChildProcess;
const sessionOf: SessionOf = (host) => network.reach.open(host, "probe");

/** A DNS server without internet: NXDOMAIN in its own domain, whose label has the length of a newline's code, and else REFUSED. */
const SERVER = `const serve = (type, at, then) => {
  const socket = require("node:dgram").createSocket(type);
  socket.on("message", (query, { port, address }) => {
    query.writeUInt16BE(query.includes("\\nhome-local") ? 0x8183 : 0x8185, 2);
    socket.send(query, port, address);
  }).bind(at, then);
};
serve("udp4", 53, () => serve("udp6", 5353, () => console.log("ready")));`;

const sh = (host: string, script: string): string => network.run(host, "sh", "-ec", script);

beforeAll(async () => {
  network = openNetwork({
    node: { addresses: ["10.0.0.1/24"] },
    bash: { addresses: ["10.0.0.2/24"] },
    busybox: { addresses: ["10.0.0.3/24"], kind: "busybox" },
    pod: { addresses: [] },
    next: { addresses: [] },
  });
  for (const [index, host] of ["node", "bash", "busybox"].entries())
    sh(host, `sysctl net.ipv6.conf.e0.disable_ipv6=0; ip address add fe80::${index + 1}/64 dev e0 nodad`);
  // `ip netns exec` mounts this over /etc/resolv.conf.
  mkdirSync(`/etc/netns/${network.namespaceOf("bash")}`, { recursive: true });
  writeFileSync(`/etc/netns/${network.namespaceOf("bash")}/resolv.conf`, "");
  const child = spawn("ip", ["netns", "exec", network.namespaceOf("node"), process.execPath, "-e", SERVER]);
  server = child;
  await once(child.stdout, "data");
});

afterAll(async () => {
  server.kill();
  await network.close();
  rmSync(`/etc/netns/${network.namespaceOf("bash")}`, { recursive: true, force: true });
});

async function useServers(host: string, ...servers: readonly string[]): Promise<void> {
  const input = `${servers.map((address) => `nameserver ${address}\n`).join("")}search home-local\n`;
  if (host === "bash") return writeFileSync(`/etc/netns/${network.namespaceOf(host)}/resolv.conf`, input);
  const session = await sessionOf(hostId(host));
  if (session.ok)
    await session.value.run({
      words: ["sh", "-c", "mkdir /etc; cat >/etc/resolv.conf"],
      input,
      timeoutMs: 30_000,
    });
}

async function observe(from: string, ...targets: readonly string[]): Promise<string> {
  const readings = await buildMeasure(sessionOf)(
    targets.map((to) => ({ from: hostId(from), to, expected: "any" })),
  );
  return readings.map(({ observed }) => observed).join(" ");
}

describe.each(["bash", "busybox"])("A host with %s", (host) => {
  it("tells a DNS server that resolves from one that refuses, is closed or is missing", async () => {
    await useServers(host, "10.0.0.9", "10.0.0.1");
    const targets = [
      ...[nameTarget("own-dns", "any"), nameTarget("own-dns", "all")],
      ...[nameTarget("names", "home-local"), nameTarget("names", "example.com")],
      ...[nameTarget("dns-server", "10.0.0.1"), nameTarget("dns-server", "10.0.0.2")],
    ];
    const withPorts = ["10.0.0.1:5353", "10.0.0.1:5354", "[fe80::1]:5353%e0", "fe80::1%e0"];
    const results = await Promise.all([
      observe(host, ...targets),
      observe(host, ...withPorts.map((each) => nameTarget("dns-server", each))),
    ]);
    expect(results).toEqual([
      "delivered lost delivered lost delivered lost",
      "delivered lost delivered lost",
    ]);
  });

  it("finds its default gateway only if the route and the gateway exist", async () => {
    const gateway = nameTarget("gateway", "IPv4");
    expect(await observe(host, gateway)).toBe("lost");
    sh(host, "ip route add default via 10.0.0.9");
    expect(await observe(host, gateway)).toBe("lost");
    sh(host, "ip route replace default via 10.0.0.1");
    expect(await observe(host, gateway, nameTarget("gateway", "IPv6"))).toBe("delivered lost");
  });
});

it("A snapshot has the DNS servers of a host, but not those that a namespace borrows", async () => {
  await useServers("bash", "10.0.0.1", "10.0.0.3");
  const read = readCollected(
    await collectSnapshot({ sessionOf, hosts: [hostId("bash")], segments: [], queriesDns: true }),
    "",
  );
  expect(read.ok && read.value.snapshot.hosts.get(hostId("bash"))?.dnsServers).toEqual([
    { address: "10.0.0.1", answers: true },
    { address: "10.0.0.3", answers: false },
  ]);
  expect(await askDnsServers(sessionOf, hostId("node"))).toBeNull();
});

/** The resolver of the busybox host after a script has run there. */
const ask = async (script: string) => {
  const session = await sessionOf(hostId("busybox"));
  if (session.ok) await session.value.run({ words: ["sh", "-c", script], timeoutMs: 30_000 });
  return askResolver(sessionOf, hostId("busybox"));
};

it("A host whose local stub is dead has no working DNS server, and servers behind TLS are not queried", async () => {
  await useServers("busybox", "127.0.0.53");
  expect(
    await ask("mkdir -p /run/systemd/resolve; echo nameserver 10.0.0.1 >/run/systemd/resolve/resolv.conf"),
  ).toMatchObject({ value: { servers: ["10.0.0.1"] } });
  expect(await askDnsServers(sessionOf, hostId("busybox"))).toEqual([
    { address: "127.0.0.53", answers: false },
  ]);
  expect(await ask("mkdir -p /etc/systemd; echo DNSOverTLS=yes >/etc/systemd/resolved.conf")).toMatchObject({
    value: { servers: ["127.0.0.53"] },
  });
});

it("The servers behind OpenWrt's dnsmasq count, unless it is told to ignore them", async () => {
  await useServers("busybox", "127.0.0.1");
  const auto = "mkdir -p /tmp/resolv.conf.d; echo nameserver 10.0.0.1 >/tmp/resolv.conf.d/resolv.conf.auto";
  expect(await ask(auto)).toMatchObject({ value: { servers: ["127.0.0.1", "10.0.0.1"] } });
  const ignoring = "mkdir -p /etc/config; echo option noresolv 1 >/etc/config/dhcp";
  expect(await ask(ignoring)).toMatchObject({ value: { servers: ["127.0.0.1"] } });
});

it.each([
  ["nexthop via 10.0.0.8 nexthop via 10.0.0.9", "lost"],
  ["nexthop via 10.0.0.1 nexthop via 10.0.0.9", "delivered"],
  ["dev lo", "delivered"],
])("The gateway of `default %s` is %s", async (way, result) => {
  sh("bash", `ip route replace default ${way}`);
  expect(await observe("bash", nameTarget("gateway", "IPv4"))).toBe(result);
});

it("A stale ARP entry counts only if the gateway confirms it", async () => {
  const mac = sh("node", "cat /sys/class/net/e0/address").trim();
  sh("node", "sysctl net.ipv4.icmp_echo_ignore_all=1");
  const observeVia = (host: string, gateway: string): Promise<string> => {
    sh(
      host,
      `ip ntable change name arp_cache dev e0 delay_probe 1200 retrans 200
      ip route replace default via ${gateway}; ip neigh replace ${gateway} dev e0 lladdr ${mac} nud stale`,
    );
    return observe(host, nameTarget("gateway", "IPv4"));
  };
  const results = await Promise.all([observeVia("bash", "10.0.0.1"), observeVia("busybox", "10.0.0.7")]);
  sh("node", "sysctl net.ipv4.icmp_echo_ignore_all=0");
  expect(results).toEqual(["delivered", "lost"]);
});

it("Pod traffic is lost if the node does not forward it, while the pods' bridge still answers", async () => {
  sh(
    "node",
    `ip link add cni0 up type bridge; ip address add 10.42.0.1/24 dev cni0
    ip link add veth0 up master cni0 type veth peer name eth0 netns ${network.namespaceOf("pod")}`,
  );
  sh("pod", "ip link set eth0 up; ip address add 10.42.0.2/24 dev eth0; ip route add default via 10.42.0.1");
  sh("bash", "ip route add 10.42.0.0/24 via 10.0.0.1");
  for (const [value, result] of [
    [1, "delivered"],
    [0, "lost"],
  ]) {
    sh("node", `echo ${value} >/proc/sys/net/ipv4/ip_forward`);
    expect(await observe("bash", "10.42.0.1", nameTarget("to-pod", "node"))).toBe(`delivered ${result}`);
    expect(await observe("node", nameTarget("from-pod", "10.0.0.2"))).toBe(result);
  }
  const both = [nameTarget("to-pod", "node"), nameTarget("to-pod-port", "node")];
  sh("node", "echo 1 >/proc/sys/net/ipv4/ip_forward");
  expect(await observe("bash", ...both)).toBe("delivered delivered");
  sh("node", "iptables -A FORWARD -p tcp -j DROP");
  expect(await observe("bash", ...both)).toBe("delivered lost");
});

it("A loss counts while the pod that worked still runs, and not after the node's last pod has ended", async () => {
  const measure = buildMeasure(sessionOf);
  const cell = { from: hostId("bash"), to: nameTarget("to-pod-full", "node"), expected: "any" } as const;
  const read = async () => (await measure([cell]))[0];
  expect(await read()).toMatchObject({ observed: "delivered", path: { address: "10.42.0.2", bytes: 1500 } });
  sh(
    "node",
    `ip link add veth1 up master cni0 type veth peer name eth0 netns ${network.namespaceOf("next")}`,
  );
  sh("next", "ip link set eth0 up; ip address add 10.42.0.3/24 dev eth0; ip route add default via 10.42.0.1");
  sh("node", "iptables -A FORWARD -d 10.42.0.2 -m length --length 1500 -j DROP");
  expect(await read()).toMatchObject({ observed: "lost" });
  sh("node", "ip link delete veth0");
  expect(await read()).toMatchObject({ observed: "delivered", path: { address: "10.42.0.3" } });
  // A smaller path MTU is no loss if the sender is told.
  sh("node", "ip route add 10.42.0.3 dev cni0 mtu 1300");
  expect(await read()).toMatchObject({ observed: "delivered" });
  sh("node", "ip link delete veth1");
  expect(await read()).toMatchObject({ observed: "not-measured", isGone: true });
});
