import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { hostId, type Snapshot } from "#model/index.js";
import type { ClientInUse } from "#plan/file/index.js";
import { withRules } from "../../../../test/builders/firewall-builder.js";
import type { SnapshotSketch } from "../../../../test/builders/fleet-builder.js";
import { planWith } from "../../../../test/run/run-parts.js";
import { hostsIn, sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { type ClientRun, doubtClients, saveClients, testClients } from "./clients.js";

const [A, B] = [hostId("a"), hostId("b")];
const node = (...addresses: readonly string[]) => ({
  links: { e0: { on: "lan", addresses } },
  routes: ["default via 10.0.0.1"],
});
const SITE: SnapshotSketch = { a: node("10.0.0.2/24"), b: node("10.0.0.3/24") };
const OPEN = withRules(SITE, {});
const drop = (match: string) => [`-A INPUT -p tcp ${match} -j DROP`];

const LISTENING = ["0016", "1538"].map((port) => `socket tcp 00000000:${port} 00000000:0000 0A 0`);
/** 10.0.1.5 is connected to port 22, or 5432, of `a`. */
const [SSH, DATABASE] = [
  "socket tcp 0A000002:0016 0A000105:C001 01 0",
  "socket tcp 0A000002:1538 0A000105:C002 01 0",
];

function recorded(number: number, more: Partial<ClientInUse> = {}): ClientInUse {
  return { host: "a", client: "10.0.1.6", server: "10.0.0.2", port: { protocol: "tcp", number }, ...more };
}

interface Given {
  readonly start?: Snapshot;
  readonly before?: Snapshot;
  readonly clientsInUse?: ClientInUse[];
  readonly accepted?: readonly string[];
}

/** A run that has read `a` before each of some phases, with these rows in its tables. */
async function openRun(phases: readonly (readonly string[])[], given: Given = {}) {
  const { before = OPEN, start = before, clientsInUse = [], accepted = [] } = given;
  const path = mkdtempSync(join(tmpdir(), "clients-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const runWith = (rows: readonly string[]): ClientRun => ({
    read: { plan: planWith({ clientsInUse }), before: start, after: before },
    program: { movingAddresses: [] },
    hosts: hostsIn(before, {
      sessionOf: sessionsAnswering(() => ["order b", ...LISTENING, ...rows, "end\n"].join("\n")),
    }),
    folder: { path, runId: "r", fleet: "f" },
    accepted,
  });
  for (const rows of phases) await saveClients(runWith(rows), before, [A]);
  const run = runWith([]);
  return {
    run,
    judge: (now: Snapshot, later = now) => testClients(run, { before, now, later, changed: [A] }),
  };
}

const FINE = { faults: [], warnings: [] };
const failing = (text: string) => ({ faults: [expect.stringContaining(text)] });

describe("The gate of a guarded phase", () => {
  const closed = withRules(SITE, { a: drop("--dport 1024:9000") });

  it("protects the clients of now, of an earlier phase and of the plan", async () => {
    const { judge } = await openRun([[DATABASE], []], { clientsInUse: [recorded(5432)] });
    expect(judge(closed)).toMatchObject(failing("`--accept a-to-10.0.1.5 --accept a-to-10.0.1.6`"));
    expect(judge(withRules(SITE, { a: drop("--dport 23") }))).toEqual(FINE);
  });

  it("leaves out a client that is accepted, or whose port is no longer served", async () => {
    const { judge } = await openRun([[DATABASE]], {
      clientsInUse: [recorded(8080)],
      accepted: ["a-to-10.0.1.5"],
    });
    expect(judge(closed)).toEqual(FINE);
  });

  it("leaves out the old address of a host that the run has renumbered", async () => {
    const start = withRules({ ...SITE, b: node("10.0.0.33/24") }, {});
    const clientsInUse = [recorded(5432, { client: "10.0.0.33" })];
    expect((await openRun([[]], { start, clientsInUse })).judge(closed)).toEqual(FINE);
    expect((await openRun([[]], { clientsInUse })).judge(closed).faults).toHaveLength(1);
  });

  it("lets a virtual address leave the host, but not close while it stays", async () => {
    const site = { ...SITE, a: node("10.0.0.2/24", "10.0.0.9/32") };
    const clientsInUse = [recorded(5432, { server: "10.0.0.9" })];
    const { judge } = await openRun([[]], { before: withRules(site, {}), clientsInUse });
    expect(judge(OPEN)).toEqual(FINE);
    expect(judge(withRules(site, { a: drop("--dport 5432") })).faults).toHaveLength(1);
  });

  it("only warns of a client that it cannot follow, but fails for such a login", async () => {
    const unclear = withRules(SITE, { a: drop("-m cpu --cpu 0") });
    const [client, login] = [await openRun([[DATABASE]]), await openRun([[SSH]])];
    for (const learnt of [client.judge(unclear), doubtClients(client.run, [A])])
      expect(learnt).toEqual({ faults: [], warnings: [expect.stringContaining("port 5432")] });
    for (const learnt of [login.judge(unclear), doubtClients(login.run, [A])])
      expect(learnt).toMatchObject(failing("--accept a-ssh-from-10.0.1.5"));
  });

  it("protects the session in which it runs, also from a public address, and leaves its own login to a new one", async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv("SSH_CONNECTION", "8.8.4.4 49153 10.0.0.2 22");
    const { judge } = await openRun([[SSH, "login 10.0.1.5 49153 10.0.0.2 22"]]);
    const shut = withRules(SITE, { a: drop("--dport 22") });
    expect(judge(shut)).toMatchObject(failing("`--accept a-ssh-from-8.8.4.4`"));
    expect(judge(closed)).toEqual(FINE);
  });

  it("names the clients of the hosts that follow, but only with a failure", async () => {
    const clientsInUse = [recorded(5432, { host: B, server: "10.0.0.3" })];
    const ruled = withRules(SITE, { b: drop("--dport 5432") }).hosts;
    const later = { ...closed, hosts: new Map([...closed.hosts, ...[...ruled].filter(([id]) => id === B)]) };
    expect((await openRun([[DATABASE]], { clientsInUse })).judge(closed, later)).toMatchObject(
      failing("--accept b-to-10.0.1.6"),
    );
    expect((await openRun([[]], { clientsInUse })).judge(closed, later)).toEqual(FINE);
  });
});

describe("The gate of a guarded phase on a host with containers", () => {
  const PUBLISHED =
    "-t nat -A PREROUTING -d 10.0.0.2 -p tcp --dport 8080 -j DNAT --to-destination 172.17.0.2:80";
  const CLIENT =
    "tracked tcp 6 9 ESTABLISHED src=10.0.1.5 dst=10.0.0.2 sport=40000 dport=8080 src=172.17.0.2 dst=10.0.1.5 sport=80 dport=40000 [ASSURED]";
  const site = (rules: readonly string[], mtu = 1500, inside = 1500, port = "veth1"): Snapshot => {
    const links = {
      e0: { on: "lan", addresses: ["10.0.0.2/24"], mtu },
      docker0: { type: { kind: "bridge", isVlanAware: false }, addresses: ["172.17.0.1/16"], mtu: inside },
      [port]: { master: "docker0", mtu: inside },
    } as const;
    return withRules(
      { ...SITE, a: { ...node(), links, sysctls: { ip_forward: 1 } } },
      { a: [PUBLISHED, ...rules] },
    );
  };

  it("replays a client to the port that it has dialled", async () => {
    const { judge } = await openRun([[CLIENT]], { before: site([]) });
    expect(judge(site(["-A FORWARD -p tcp --dport 80 -j DROP"]))).toMatchObject(failing("port 8080 of `a`"));
    expect(judge(site(["-A FORWARD -p tcp --dport 81 -j DROP", ...drop("--dport 8080")]))).toEqual(FINE);
  });

  it("keeps the containers' full-size packets", async () => {
    const [wide, fitted] = await Promise.all(
      [1500, 1400].map((mtu) => openRun([[]], { before: site([], 1500, mtu) })),
    );
    expect(wide?.judge(site([], 1400))).toMatchObject(failing("--accept lowered-mtu:a"));
    expect(fitted?.judge(site([], 1400, 1400))).toEqual(FINE);
  });

  it("passes a step that also starts the containers anew, if their packets fit", async () => {
    const { judge } = await openRun([[]], { before: site([]) });
    expect(judge(site([], 1400, 1400, "veth2"))).toEqual(FINE);
    for (const now of [site([], 1400, 1450, "veth2"), site([], 1400, 1400)])
      expect(judge(now)).toMatchObject(failing("--accept lowered-mtu:a"));
  });
});
