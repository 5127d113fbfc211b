import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, beforeAll, expect, it } from "vitest";
import { renderTraffic, trafficSchema } from "#formats/iproute2/index.js";
import { collectSnapshot, collectTraffic, readCollected } from "#hosts/collect/index.js";
import { measureCells, type SessionOf } from "#hosts/probe/index.js";
import { hostId, type Traffic } from "#model/index.js";
import { need } from "../builders/saved-fleet.js";
import { listConnections } from "../builders/traffic.js";
import { openNetwork, type TestNetwork } from "./namespaces.js";

const SERVE = `
net.createServer((socket) => socket.on("error", () => {})).listen(2049);
net.createServer().listen(631, "127.0.0.1");
const udp = dgram.createSocket("udp4", (text, from) => udp.send(text, from.port, from.address)).bind(123);
await events.once(udp, "listening");`;

const DIAL = `
for (const to of ["10.0.0.5", "10.0.0.5", "fd00::5", "10.0.0.100", "10.0.0.2", "203.0.113.5", "10.0.0.1", "::1"])
  await events.once(net.connect(2049, to), "connect");
await events.once(net.connect(81, "10.0.0.5"), "error");
net.connect(82, "10.0.0.99").on("error", () => {});
const client = dgram.createSocket("udp4");
client.send("?", 124, "10.0.0.5");
client.send("?", 123, "10.0.0.5");
await events.once(client, "message");`;

const NAT =
  "table inet t { chain o { type nat hook output priority -100; ip daddr 10.0.0.100 dnat ip to 10.0.0.5; }; }";

let network: TestNetwork;
const children: ChildProcess[] = [];
const sessionOf: SessionOf = (host) => network.reach.open(host, "probe");

async function start(host: string, script: string): Promise<void> {
  const program = `(async () => { ${script} console.log("ready"); })()`;
  const child = spawn("ip", ["netns", "exec", network.namespaceOf(host), process.execPath, "-e", program]);
  children.push(child);
  await once(child.stdout, "data");
}

beforeAll(async () => {
  network = openNetwork({
    n1: { addresses: ["10.0.0.1/24", "203.0.113.1/24"] },
    r1: { addresses: ["10.0.0.2/24"], kind: "busybox" },
    nas: { addresses: ["10.0.0.5/24", "203.0.113.5/24"] },
  });
  network.run("n1", "ip", "addr", "add", "fd00::1/64", "dev", "e0", "nodad");
  network.run("nas", "ip", "addr", "add", "fd00::5/64", "dev", "e0", "nodad");
  network.run("n1", "nft", NAT);
  await Promise.all([start("nas", SERVE), start("r1", SERVE)]);
  await start("n1", SERVE + DIAL);
});

afterAll(async () => {
  for (const child of children) child.kill();
  await network.close();
});

async function read(name: string): Promise<Traffic> {
  const collected = await collectSnapshot({ sessionOf, hosts: ["n1", "r1"].map(hostId), segments: [] });
  const found = await collectTraffic(sessionOf, [
    ...need(readCollected(collected, "")).snapshot.hosts.values(),
  ]);
  const traffic = found.get(hostId(name));
  return trafficSchema.parse(traffic && JSON.parse(renderTraffic(traffic)));
}

it("A host's answered connections are read in both families and after NAT, without loopback, probes and public peers", async () => {
  await measureCells(sessionOf, [{ from: hostId("n1"), to: "10.0.0.2:2049", expected: "any" }]);
  const traffic = await read("n1");
  expect(listConnections(traffic)).toEqual([
    "out 10.0.0.1 10.0.0.2 tcp/2049 1",
    "out 10.0.0.1 10.0.0.5 tcp/2049 3",
    "out fd00::1 fd00::5 tcp/2049 1",
    "out 10.0.0.1 10.0.0.5 udp/123 1",
  ]);
  expect(traffic.unlisted).toEqual({ public: 1, overLimit: 0 });
});

it("A host with only busybox and no tracking shows its clients and listeners", async () => {
  const traffic = await read("r1");
  expect(listConnections(traffic)).toEqual(["in 10.0.0.1 10.0.0.2 tcp/2049 1"]);
  expect(traffic.listeners).toEqual([
    { address: null, port: { protocol: "tcp", number: 2049 } },
    { address: null, port: { protocol: "udp", number: 123 } },
  ]);
});
