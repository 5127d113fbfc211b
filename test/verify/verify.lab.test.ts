import { type ChildProcess, spawn } from "node:child_process";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { plan } from "#commands/index.js";
import { parseMeasurement, renderMeasurement } from "#formats/measured/index.js";
import { collectSnapshot, readCollected } from "#hosts/collect/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { type Cluster, err, type Fleet, hostId, linkName, segmentId } from "#model/index.js";
import { formatIp, ipv4, parseIPv4, prefix } from "#model/ip/index.js";
import { renderVerifyText } from "#output/results/index.js";
import type { Network } from "#simulate/boot/index.js";
import { checkNetwork } from "../../src/commands/check/check.js";
import { type VerifyResult, verifyNetwork } from "../../src/commands/verify/verify.js";
import { acceptingAll } from "../builders/accept-all.js";
import { openNetwork, type TestNetwork } from "../observe/namespaces.js";

const source = { file: "pointsman.yaml", line: 1, column: 1 };
const HOSTS = ["n1", "n2", "n3", "n4"];
const member = (host: string) => ({ host: hostId(host), podCidr: null, source });
const CLUSTER: Cluster = {
  name: "home",
  distribution: "k3s",
  servers: [member("n1")],
  agents: [member("n2"), member("n3")],
  backend: "none",
  podCidr: prefix(parseIPv4("10.42.0.0") ?? ipv4(0), 16),
  serviceCidr: prefix(parseIPv4("10.43.0.0") ?? ipv4(0), 16),
  vip: null,
  source,
};
const FLEET: Fleet = {
  name: "home",
  hosts: [],
  segments: [],
  clusters: [CLUSTER],
  zones: [],
  operator: null,
  invariants: [],
  assumptions: [],
};

let network: TestNetwork;
const listeners = new Map<string, ChildProcess>();
const sessionOf: SessionOf = (host) => network.reach.open(host, "probe");

/** Accepts connections on a port of a host until it is killed. */
function listen(host: string, port: number): void {
  const words = [
    "netns",
    "exec",
    network.namespaceOf(host),
    "busybox",
    "nc",
    "-ll",
    "-p",
    String(port),
    "-e",
    "true",
  ];
  listeners.set(`${host}:${port}`, spawn("ip", words, { stdio: "ignore" }));
}

/** `local_address` of /proc/net/tcp has the port in hexadecimal digits; busybox listens for both IPs at once. */
async function listens(name: string): Promise<void> {
  const [host = "", port] = name.split(":");
  const digits = Number(port).toString(16).toUpperCase();
  await expect
    .poll(() => network.run(host, "cat", "/proc/net/tcp", "/proc/net/tcp6"))
    .toMatch(new RegExp(`:${digits} 0+:0000 0A `));
}

async function unlisten(name: string): Promise<void> {
  const child = listeners.get(name);
  listeners.delete(name);
  if (child === undefined) return;
  const gone = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGKILL");
  await gone;
}

beforeAll(async () => {
  network = openNetwork({
    n1: { addresses: ["10.0.0.1/24"] },
    n2: { addresses: ["10.0.0.2/24", "10.0.0.22/24"] },
    n3: { addresses: ["10.0.0.3/24"] },
    // Has only busybox, and links with a smaller MTU.
    n4: { addresses: ["10.0.0.4/24"], kind: "busybox" },
  });
  for (const host of ["n1", "n2", "n3"]) {
    network.run(host, "ip", "route", "add", "default", "via", "10.0.0.4");
    network.run(host, "ip", "addr", "add", `10.66.0.${host.slice(1)}/32`, "dev", "lo");
    network.run(host, "ip", "route", "add", "blackhole", "10.66.0.0/24");
    listen(host, 10250);
  }
  network.run("n4", "ip", "link", "set", "e0", "mtu", "1400");
  listen("n1", 6443);
});

afterAll(async () => {
  for (const name of [...listeners.keys()]) await unlisten(name);
  await network.close();
});

/** The network as its hosts are now. */
async function collected(): Promise<Network> {
  const ports = HOSTS.map((host) => ({ host: hostId(host), link: linkName("e0") }));
  const segments = [{ id: segmentId("main"), ports, mtu: null, source }];
  const reading = readCollected(await collectSnapshot({ sessionOf, hosts: network.hosts, segments }), "");
  if (!reading.ok) throw new Error(JSON.stringify(reading.error));
  const { snapshot } = reading.value;
  // No host has a firewall here, but busybox has no tool to show that, so nothing would be expected of its host.
  const hosts = [...snapshot.hosts].map(([id, { filter: _, ...host }]) => [id, host] as const);
  return {
    snapshot: { ...snapshot, hosts: new Map(hosts) },
    fleet: FLEET,
    configurations: new Map(),
    tree: null,
    issues: [],
    damage: [],
    assumptions: [],
    placeOf: (place) => place,
  };
}

async function verified(expected: Network, sessions = sessionOf): Promise<VerifyResult> {
  const result = await verifyNetwork(expected, { sessionOf: sessions, hosts: null, hasPorts: true });
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}

/** The pairs with unexpected results, as `n1 10.0.0.2 echo lost`. */
function differing({ pairs }: VerifyResult): readonly string[] {
  return pairs
    .filter(({ outcome }) => outcome === "differs")
    .map(({ from, to, probe, observed, why }) =>
      `${from} ${formatIp(to)} ${probe.kind} ${observed} ${why}`.trim(),
    );
}

/** One fault of each kind, none of which the expectation knows. */
async function breakNetwork(): Promise<void> {
  network.run("n1", "ip", "route", "add", "blackhole", "10.0.0.4/32");
  network.run("n1", "ip", "route", "add", "10.66.0.2/32", "via", "10.0.0.2");
  await unlisten("n2:10250");
  network.run("n2", "nft", "add", "table", "ip", "t");
  network.run("n2", "nft", "add chain ip t out { type filter hook output priority 0; }");
  const rule = 'oifname "e0" ip saddr 10.0.0.22 icmp type echo-reply ip saddr set 10.0.0.77';
  network.run("n2", "nft", `add rule ip t out ${rule}`);
  network.run("switch", "ip", "link", "set", "p1", "mtu", "1300");
}

const withoutN3: SessionOf = async (host) =>
  host === "n3" ? err({ why: "connection refused" }) : sessionOf(host);

/** Makes `n3` the gateway of `n1`. */
function withOtherGateway({ snapshot, ...network }: Network): Network {
  const [old, next] = ["10.0.0.4", "10.0.0.3"].map((text) => parseIPv4(text));
  const hosts = [...snapshot.hosts].map(([id, host]) => {
    const routes = host.routes.map((route) =>
      id === "n1" && route.gateway === old ? { ...route, gateway: next ?? null } : route,
    );
    return [id, { ...host, routes }] as const;
  });
  return { ...network, snapshot: { ...snapshot, hosts: new Map(hosts) } };
}

/** The notes that accompany the verdict of a plan that starts from this network. */
function planned(now: Network): readonly string[] {
  const made = acceptingAll((accepted) =>
    plan({
      from: { kind: "open", network: now },
      to: { kind: "open", network: withOtherGateway(now) },
      names: { from: "now", to: "wanted" },
      strategy: "live",
      version: "0",
      accepted,
    }),
  );
  if (!made.ok) throw new Error(made.error.message);
  const { outcome, caveats } = made.value;
  return [
    outcome.kind,
    ...caveats.filter(({ kind }) => kind === "measured" || kind === "quorum").map(({ message }) => message),
  ];
}

describe("Verifying real hosts", () => {
  it("finds a healthy network as expected, also where nothing may arrive, and each fault of a broken one", async () => {
    for (const name of listeners.keys()) await listens(name);
    const healthy = await collected();
    const before = await verified(healthy);
    expect(differing(before)).toEqual([]);
    await breakNetwork();
    const after = await verified(healthy, withoutN3);
    expect([...differing(after)].sort()).toEqual([
      "n1 10.0.0.2 full-size lost no reply",
      "n1 10.0.0.2 tcp lost the connection was refused",
      "n1 10.0.0.22 echo lost the reply came from `10.0.0.77`",
      "n1 10.0.0.22 full-size lost no reply",
      "n1 10.0.0.4 echo lost not sent: Invalid argument",
      "n1 10.0.0.4 full-size lost no reply",
      "n1 10.66.0.2 echo delivered",
      "n2 10.0.0.1 full-size lost no reply",
      "n2 10.0.0.3 full-size lost no reply",
      "n2 10.0.0.4 full-size lost no reply",
      "n4 10.0.0.1 echo lost no reply",
      "n4 10.0.0.22 echo lost the reply came from `10.0.0.77`",
    ]);
    expect(renderVerifyText(after)).toContain(`
       1 2 3 4
1  n1  . X . X
2  n2  X . X X
3  n3  ? ? ? ?
4  n4  X X ? .
`);
    expect(renderVerifyText(after)).toContain(`
Could not be measured:
  15 probes from n3: no session: connection refused
  4 probes from n4: the host's ping cannot set the don't-fragment bit
`);
    const measured = { ...healthy, measurement: after.measurement };
    const findings = checkNetwork(measured).findings.filter(({ rule }) => rule === "measured-differs");
    expect(findings.map(({ host }) => host)).toEqual(["n2", "n2", "n4"]);
    expect(planned(healthy)).toEqual(["proved"]);
    expect(planned(measured)).toEqual([
      "proved",
      expect.stringMatching(
        /^Nodes of cluster `home` could not .*: `n1` to `10[.]0[.]0[.]2` with full-size packets, /,
      ),
      expect.stringMatching(/^These flows failed when measured, .*: `n1` to `10[.]0[.]0[.]4`, /),
      "These flows worked when measured, but the model finds no path for them: `n1` to `10.66.0.2`. They are assumed to keep working, because no host changes how it handles them.",
    ]);
    const kept = [...renderMeasurement(after.measurement)].join("");
    const read = parseMeasurement(kept, "measured.json");
    expect(read.ok && read.value.pairs.map(({ observed }) => observed)).toEqual(
      after.pairs.map(({ observed }) => observed),
    );
  });
});
