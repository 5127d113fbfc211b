import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { HealthReading } from "#apply/engine/index.js";
import { PREFLIGHT_CHECKS, preflight, watchHealth } from "#apply/prepare/index.js";
import { collectSnapshot, readCollected } from "#hosts/collect/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { type Cluster, err, hostId } from "#model/index.js";
import { formatIp, parseIPv4, prefix } from "#model/ip/index.js";
import { programWith } from "../builders/run-examples.js";
import { type EtcdMembers, openEtcdMembers } from "./etcd-members.js";
import { openNetwork, type TestNetwork } from "./namespaces.js";

const source = { file: "pointsman.yaml", line: 1, column: 1 };
const SERVERS = ["s1", "s2", "s3"];
const CLUSTER: Cluster = {
  name: "home",
  distribution: "k3s",
  servers: SERVERS.map((host) => ({ host: hostId(host), podCidr: null, source })),
  agents: [],
  backend: "vxlan",
  podCidr: prefix(parseIPv4("10.42.0.0") ?? fail(), 16),
  serviceCidr: prefix(parseIPv4("10.43.0.0") ?? fail(), 16),
  vip: null,
  source,
};

let network: TestNetwork;
let etcd: EtcdMembers;
const sessionOf: SessionOf = (host) => network.reach.open(host, "probe");
const health = watchHealth({
  clusters: [CLUSTER],
  sessionOf: (host) => sessionOf(host),
  services: [],
  baseline: null,
});

function fail(): never {
  throw new Error("not an address");
}

/** Asks until the answer is of this kind, for half a minute at most. */
async function until(kind: HealthReading["kind"]): Promise<HealthReading> {
  for (let round = 0; ; round += 1) {
    const reading = await health.measure("quorum");
    if (reading.kind === kind || round === 60) return reading;
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
}

/** The result of running only the named check. */
async function inspect(name: string, cluster = CLUSTER): Promise<unknown> {
  const program = programWith({ hosts: SERVERS.map(hostId) });
  const checks = await preflight({
    program,
    fleet: null,
    clusters: [cluster],
    reach: network.reach,
    sessionOf,
    statusOf: async () => err("not asked"),
    measure: async () => [],
    configurationFolder: null,
    nowMs: () => Date.now(),
    skipped: PREFLIGHT_CHECKS.filter((other) => other !== name),
  });
  return checks.filter((check) => check.name === name);
}

beforeAll(async () => {
  network = openNetwork({
    s1: { addresses: ["10.0.0.1/24"] },
    s2: { addresses: ["10.0.0.2/24"] },
    s3: { addresses: ["10.0.0.3/24"] },
    s4: { addresses: ["10.0.0.4/24"] },
  });
  etcd = openEtcdMembers(
    Object.fromEntries(
      SERVERS.map((name, index) => [
        name,
        { namespace: network.namespaceOf(name), address: `10.0.0.${index + 1}` },
      ]),
    ),
  );
});

afterAll(async () => {
  await etcd.close();
  await network.close();
});

describe("The health of a real etcd", () => {
  it("is bad while no member runs, and each is named", async () => {
    expect(await health.measure("quorum")).toEqual({
      kind: "unhealthy",
      what: [
        "Cluster `home` has 0 of 3 etcd members healthy, but needs 2.",
        "etcd is not running on `s1`: nothing listens on 127.0.0.1:2381.",
        "etcd is not running on `s2`: nothing listens on 127.0.0.1:2381.",
        "etcd is not running on `s3`: nothing listens on 127.0.0.1:2381.",
      ],
    });
  });

  it("is good when three of three run, with nothing to report before a run", async () => {
    for (const name of SERVERS) etcd.start(name);
    expect(await until("healthy")).toEqual({ kind: "healthy" });
    expect(await inspect("etcd-members")).toEqual([
      {
        name: "etcd-members",
        outcome: "ok",
        detail: "All 3 etcd members of cluster `home` are healthy.",
        hint: "",
      },
    ]);
    const baseline = await health.takeBaseline();
    expect(baseline.members).toEqual(SERVERS);
    expect(Object.keys(baseline.clocks)).toEqual(SERVERS);
  });

  it("tells `collect` the address at which the others connect to each member", async () => {
    const collected = await collectSnapshot({ sessionOf, hosts: network.hosts, segments: [] });
    const reading = readCollected(collected, "");
    const peers = reading.ok
      ? [...reading.value.snapshot.hosts.values()].map(({ etcdPeer }) => etcdPeer)
      : [];
    expect(peers.map((peer) => (peer === undefined ? null : formatIp(peer)))).toEqual([
      "10.0.0.1",
      "10.0.0.2",
      "10.0.0.3",
      null,
    ]);
  });

  it("has its quorum with one member down, and no run may begin", async () => {
    await etcd.kill("s3");
    expect(await until("healthy")).toEqual({ kind: "healthy" });
    expect(await inspect("etcd-members")).toEqual([
      {
        name: "etcd-members",
        outcome: "failed",
        detail: "etcd is not running on `s3`: nothing listens on 127.0.0.1:2381.",
        hint: expect.stringContaining("quorum"),
      },
    ]);
  });

  it("has none with two down, though the third still answers", async () => {
    await etcd.kill("s2");
    const reading = await until("unhealthy");
    expect(reading).toMatchObject({ kind: "unhealthy" });
    expect(reading.kind === "unhealthy" && reading.what[0]).toBe(
      "Cluster `home` has 0 of 3 etcd members healthy, but needs 2.",
    );
    expect(reading.kind === "unhealthy" && reading.what[1]).toMatch(
      /^The etcd member on `s1` is not healthy: (?:it has no leader|its leader does not answer, or .*|`http:.*` did not respond \(curl exited 28\))\.$/,
    );
  });

  it("is good again when they are back", async () => {
    etcd.start("s2");
    etcd.start("s3");
    expect(await until("healthy")).toEqual({ kind: "healthy" });
  });

  it("depends on the voting members: a joining server has no vote at first, though it reports itself healthy", async () => {
    const joined = {
      ...CLUSTER,
      servers: [...CLUSTER.servers, { host: hostId("s4"), podCidr: null, source }],
    };
    await etcd.join("s4", { namespace: network.namespaceOf("s4"), address: "10.0.0.4" }, "s1");
    const look = async (): Promise<string> => JSON.stringify(await inspect("etcd-members", joined));
    for (let round = 0; round < 60 && !(await look()).includes("learner"); round += 1)
      await new Promise((resolve) => setTimeout(resolve, 500));
    expect(await look()).toContain(
      "The etcd member on `s4` is a learner, so it does not count towards quorum.",
    );
    await etcd.kill("s4");
  });

  it("is not measured if too few members can be queried", async () => {
    const blind = watchHealth({
      clusters: [CLUSTER],
      sessionOf: async (host) => (host === "s1" ? sessionOf(host) : err({ why: "refused" })),
      services: [],
      baseline: null,
    });
    expect(await blind.measure("quorum")).toMatchObject({ kind: "not-measured" });
  });
});
