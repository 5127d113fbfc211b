import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { findAnnounced, metricsOf, pairId, renderMetrics, type WatchEvent } from "#monitor/watch/index.js";
import { FakeFleet, START_MS, VIP } from "../../../test/watch/fake-fleet.js";
import { openKeys } from "../../../test/watch/watch-process.js";
import { acceptFrom } from "./accept.js";
import type { KnownRun } from "./ports.js";
import type { Post } from "./post-events.js";
import { Recorder } from "./recorder.js";
import { Rounds } from "./rounds.js";
import { silenceWatch, unsilenceWatch, watchStatus } from "./silence.js";
import { DEFAULT_PACE, type WatchRequest, watchFleet } from "./watch.js";
import { WatchFolder } from "./watch-folder.js";

const ROUND = 5000;
let fake: FakeFleet;
let told: string[];

afterEach(() => fake.remove());

const place = () => ({ source: fake.source, stateFolder: fake.folder, clock: fake.clock });
const folder = () => new WatchFolder(fake.folder, "fake");
const events = (): readonly WatchEvent[] =>
  readFileSync(folder().events, "utf8")
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line));
const story = (): readonly string[] =>
  events().flatMap(({ event, key, silenced }) =>
    ["alarm", "update", "clear"].includes(event)
      ? [`${event} ${key}${silenced === true ? " silenced" : ""}`]
      : [],
  );

function build(size: number): void {
  fake = new FakeFleet(size);
  told = [];
}

/** Starts a watch and waits for its first round. Returns a function that stops it. */
async function start(more: Partial<WatchRequest> = {}): Promise<() => Promise<unknown>> {
  const stop = new AbortController();
  const ended = watchFleet(fake, {
    ...place(),
    signal: stop.signal,
    tell: (text) => told.push(text),
    ...more,
  });
  await fake.pass(100);
  return async () => {
    stop.abort();
    expect(await ended).toMatchObject({ ok: true });
  };
}

/** The same with a webhook and runs of the test's own. It is never stopped, as after a crash. */
async function startRounds({
  post = null,
  runs = [],
}: {
  post?: Post | null;
  runs?: readonly KnownRun[];
}): Promise<Rounds> {
  const { clock } = fake;
  const parts = { folder: folder(), clock, onTrouble: (text: string) => told.push(text) };
  const first = await fake.read(fake.hosts);
  if (!first.ok) throw new Error("no state");
  if (parts.folder.wantedStamp() === null) parts.folder.writeWanted(first.value);
  const recorder = new Recorder({ ...parts, post, onEvent: () => {} });
  const since = (ms: number) => runs.filter(({ endedMs }) => endedMs === null || endedMs > ms);
  const rounds = new Rounds(
    { ...parts, fleet: fake, runs: since, recorder, pace: DEFAULT_PACE, version: "1" },
    first.value,
  );
  void rounds.run(new AbortController().signal, null);
  await fake.pass(100);
  return rounds;
}

/** Each fault's alert key and a function that injects it. */
function faultsOn(host: string): readonly (readonly [string, () => unknown])[] {
  const address = `10.0.0.${host.slice(1)}`;
  const others = fake.hosts.filter((other) => other !== host);
  return [
    [`address:${host}`, () => fake.set(host, { eth0: { addresses: [`${address}/16`] } })],
    [`mtu:${host}`, () => fake.set(host, { eth0: { mtu: 1400 } })],
    [`route:${host}`, () => fake.set(host, { routes: [] })],
    [`setting:${host}`, () => fake.set(host, { sysctls: { "conf.eth0.proxy_arp": 1 } })],
    [`vip:${VIP}`, () => fake.set(host, { eth0: { addresses: [`${address}/24`, `${VIP}/32`] } })],
    [`flow:to:${host}`, () => others.map((from) => fake.lost.add(`${from} ${address} TCP 10250`))],
    [`conntrack:${host}`, () => fake.says.set(host, { connections: { count: 999, limit: 1000 } })],
    ["etcd:h2", () => fake.says.set("h2", { etcd: null })],
    [`host:${host}`, () => fake.down.add(host)],
    [`host:${host}`, () => fake.stuck.add(host)],
  ];
}

function fix(host: string): void {
  for (const faults of [fake.down, fake.stuck, fake.lost, fake.says]) faults.clear();
  fake.set(host, {});
}

describe("A watch", () => {
  it("runs a day of rounds without leaking memory, and alerts on each fault within two rounds and on nothing else", async () => {
    setFlagsFromString("--expose-gc");
    const collect: () => void = runInNewContext("gc");
    build(6);
    const stop = await start({ pace: { peers: 2 } });
    const made: { key: string; fromMs: number; untilMs: number }[] = [];
    const heaps: number[] = [];
    for (let turn = 0; turn < 120; turn += 1) {
      const host = `h${2 + (Math.floor(turn / 10) % 5)}`;
      const [key, make] = faultsOn(host)[turn % 10] ?? ["", () => {}];
      fake.set("h6", { links: { [`veth${(0x1000000 + turn).toString(16)}`]: {} } });
      // So that faults begin at every point of a round.
      await fake.pass(660_137);
      const fromMs = fake.clock.nowMs();
      make();
      await fake.pass(60_000);
      fix(host);
      made.push({ key, fromMs, untilMs: fake.clock.nowMs() });
      if (turn !== 19 && turn !== 119) continue;
      collect();
      heaps.push(process.memoryUsage().heapUsed);
    }
    await fake.pass(8 * ROUND);
    await stop();

    expect(fake.clock.nowMs() - START_MS).toBeGreaterThan(86_400_000);
    const alerts = events()
      .filter(({ event }) => event === "alarm")
      .map(({ key, at }) => ({ key, ms: Date.parse(at) }));
    // A dropped port is proved by 5 s of time-outs, and then waits 100 ms for the answers of other hosts.
    const isMissed = ({ key, fromMs }: (typeof made)[number]) =>
      !alerts.some((alert) => alert.key === key && alert.ms > fromMs && alert.ms <= fromMs + 2 * ROUND + 100);
    expect(made.filter(isMissed)).toEqual([]);
    expect(
      alerts.filter(({ ms }) => !made.some(({ fromMs, untilMs }) => ms > fromMs && ms <= untilMs)),
    ).toEqual([]);
    expect(openKeys(events())).toEqual([]);
    // The samples are 14,400 rounds apart, so a leak of 70 bytes per round would show.
    expect((heaps[1] ?? Number.NaN) - (heaps[0] ?? 0)).toBeLessThan(1_000_000);
  });

  it("finds a single failing pair within one cycle of the ring, and probes it again in each round", async () => {
    build(9);
    const stop = await start({ pace: { peers: 2 } });
    fake.lost.add("h4 10.0.0.5 ping");
    await fake.pass(4 * ROUND + 2000);
    expect(events().at(-1)).toMatchObject({
      summary: "`h4` cannot reach `h5` at 10.0.0.5 (ping): no reply",
      flows: [{ from: "h4", to: "h5", address: "10.0.0.5", probe: "ping" }],
    });
    fake.lost.clear();
    await fake.pass(2 * ROUND);

    expect(story()).toEqual(["alarm flow:to:h5", "clear flow:to:h5"]);
    await stop();
  });

  it("blames a sender that reaches no host only once, and reports further failures under an open alert", async () => {
    build(5);
    const stop = await start();
    for (const last of [1, 2, 3]) fake.lost.add(`h5 10.0.0.${last} ping`);
    await fake.pass(3 * ROUND);
    fake.lost.add("h5 10.0.0.4 ping");
    await fake.pass(3 * ROUND);

    expect(story()).toEqual(["alarm flow:from:h5", "update flow:from:h5"]);
    expect(events().at(-1)?.summary).toBe("`h5` cannot reach `h4` at 10.0.0.4 (ping): no reply, and 3 more");
    await stop();
  });

  it("does not treat a state seen in only one inspection as a fault", async () => {
    build(4);
    const stop = await start();
    fake.set("h2", { eth0: { addresses: ["10.0.0.2/24", `${VIP}/32`] } });
    await fake.pass(ROUND);
    fake.set("h1", { eth0: { addresses: ["10.0.0.1/24"] } });
    await fake.pass(4 * ROUND);
    expect(story()).toEqual([]);
    fix("h2");
    await fake.pass(2 * ROUND);

    expect(events().at(-1)?.summary).toBe(`No host has the virtual address ${VIP}`);
    await stop();
  });

  it("neither repeats nor loses an alert across a restart, and clears none for a silent host", async () => {
    build(4);
    let stop = await start();
    fake.set("h2", { routes: [] });
    fake.set("h3", { routes: [] });
    fake.lost.add("h1 10.0.0.2 ping");
    fake.set("h4", { routes: [] });
    await fake.pass(3 * ROUND);
    await stop();
    const before = story().length;
    fake.set("h3", {});
    fake.set("h4", {});
    fake.stuck.add("h4");
    fake.says.set("h2", { bootId: "second" });
    stop = await start();
    await fake.pass(6 * ROUND);

    expect(story().slice(before)).toEqual(["alarm host:h4", "clear route:h3"]);
    expect(openKeys(events())).toEqual(["flow:to:h2", "host:h4", "route:h2", "route:h4"]);
    expect(events().filter(({ event }) => event === "reboot")).toMatchObject([{ hosts: ["h2"] }]);
    expect(events().map(({ seq }) => seq)).toEqual(events().map((_, index) => index + 1));
    await stop();
  });

  it("writes only the events missing from its file after a crash", async () => {
    build(4);
    await (await start())();
    const all = events();
    const memory = folder().readMemory();
    if (memory !== null) folder().writeMemory({ ...memory, unwritten: all });
    writeFileSync(folder().events, readFileSync(folder().events, "utf8").slice(0, -30));
    await (await start())();

    const whole = readFileSync(folder().events, "utf8")
      .split("\n")
      .filter((line) => line.endsWith("}"));
    expect(whole.map((line) => JSON.parse(line).seq)).toEqual([1, 2, 3, 4, 5]);
  });

  it("goes on while its events cannot be written, and writes them later", async () => {
    build(4);
    const stop = await start();
    rmSync(folder().events);
    mkdirSync(folder().events);
    fake.set("h2", { routes: [] });
    await fake.pass(4 * ROUND);
    rmSync(folder().events, { recursive: true });
    await fake.pass(ROUND);

    expect(story()).toEqual(["alarm route:h2"]);
    expect(told.filter((text) => text.includes("EISDIR"))).toHaveLength(1);
    await stop();
  });

  it("refuses a second watch, and a damaged baseline until a new one is accepted", async () => {
    build(4);
    const stop = await start();
    const again = () => watchFleet(fake, { ...place(), signal: new AbortController().signal });
    expect(await again()).toMatchObject({ error: { kind: "locked" } });
    await stop();
    writeFileSync(join(folder().path, "wanted.json"), "{");

    expect(await again()).toMatchObject({ error: { hint: expect.stringContaining("watch accept") } });
    expect(await acceptFrom(fake, { ...place(), snapshot: null, hosts: null })).toMatchObject({ ok: true });
    await (await start())();
  });

  it("uses the first response as the baseline of a host that was down at the first start", async () => {
    build(5);
    fake.down.add("h5");
    const stop = await start();
    fix("h5");
    await fake.pass(4 * ROUND);
    fake.set("h5", { routes: [] });
    fake.lost.add("h1 10.0.0.5 ping");
    await fake.pass(3 * ROUND);

    expect(openKeys(events())).toEqual(["flow:to:h5", "route:h5"]);
    await stop();
  });

  it("leaves alone what it is told to ignore", async () => {
    build(4);
    const stop = await start({ pace: { ignored: ["br*", "10.0.0.4"] } });
    fake.set("h2", { links: { br7: { addresses: ["10.7.0.1/24"] } }, eth0: { mtu: 1400 } });
    fake.lost.add("h1 10.0.0.4 ping");
    await fake.pass(3 * ROUND);

    expect(story()).toEqual(["alarm mtu:h2"]);
    await stop();
  });
});

describe("`watch accept`", () => {
  it("accepts only the named hosts, and expects an accepted loss to work again once it has recovered", async () => {
    build(4);
    const stop = await start();
    for (const host of ["h2", "h3"]) fake.set(host, { routes: [] });
    fake.lost.add("h4 10.0.0.2 ping");
    await fake.pass(3 * ROUND);
    const accepting = acceptFrom(fake, { ...place(), snapshot: null, hosts: ["h2"] });
    await fake.pass(4 * ROUND);

    expect(await accepting).toMatchObject({
      value: {
        changes: [
          "`h2`: route default: default via 10.0.0.254 dev eth0 -> none",
          "h4 10.0.0.2 ping: unreachable; no alerts until it has worked again",
        ],
      },
    });
    expect(openKeys(events())).toEqual(["route:h3"]);
    fake.lost.clear();
    await fake.pass(DEFAULT_PACE.fullEveryMs);
    fake.lost.add("h4 10.0.0.2 ping");
    await fake.pass(2 * ROUND);
    expect(openKeys(events())).toEqual(["flow:to:h2", "route:h3"]);
    await stop();
  });

  it("keeps the baseline of a host that does not answer", async () => {
    build(4);
    await (await start())();
    const before = folder().readWanted();
    fake.down.add("h4");

    expect(await acceptFrom(fake, { ...place(), snapshot: null, hosts: null })).toMatchObject({
      value: { missing: ["h4"] },
    });
    expect(folder().readWanted()?.hosts.at(-1)).toEqual(before?.hosts.at(-1));
    expect(folder().readWanted()?.pairs).toHaveLength(before?.pairs.length ?? 0);
  });
});

describe("A silence", () => {
  it("survives a restart, covers only its hosts, and lets the remaining alerts fire when it ends", async () => {
    build(4);
    let stop = await start();
    await silenceWatch({ ...place(), forMs: 60_000, hosts: ["h2"], kinds: [], why: "" });
    await stop();
    stop = await start();
    fake.set("h2", { routes: [], eth0: { mtu: 1400 } });
    fake.set("h3", { routes: [] });
    await fake.pass(3 * ROUND);
    fake.set("h2", { routes: [] });
    await fake.pass(11 * ROUND);

    expect(story()).toEqual([
      ...["alarm mtu:h2 silenced", "alarm route:h2 silenced", "alarm route:h3"],
      ...["clear mtu:h2 silenced", "alarm route:h2"],
    ]);
    expect(await watchStatus(place())).toMatchObject({ value: { pid: process.pid, silences: [] } });
    await stop();
  });

  it("for one host does not hide a loss of quorum, and can be ended early", async () => {
    build(4);
    const stop = await start();
    await silenceWatch({ ...place(), forMs: 3_600_000, hosts: ["h2"], kinds: [], why: "" });
    for (const host of ["h2", "h3"]) fake.says.set(host, { etcd: null });
    fake.says.set("h1", { etcd: { hasLeader: false, isLeader: false, activePeers: 0 } });
    await fake.pass(2 * ROUND);
    await unsilenceWatch(place());
    await fake.pass(ROUND);

    expect(story()).toEqual([
      "alarm etcd:h1",
      "alarm etcd:h2 silenced",
      "alarm etcd:h3",
      "alarm quorum:home",
      "alarm etcd:h2",
    ]);
    await stop();
  });
});

describe("IPv6", () => {
  const ofHost = (host: string): readonly string[] => [
    `fd00::${host.slice(1)}/64`,
    `2001:db8::${host.slice(1)}/64 dynamic`,
  ];

  function buildDualStack(): void {
    build(4);
    for (const host of fake.hosts) fake.set(host, { eth0: { ipv6: ofHost(host) } });
  }

  it("raises alerts for a lost ping and a missing address, and keeps its flows apart in events", async () => {
    buildDualStack();
    const stop = await start();
    fake.lost.add("h1 fd00::2 ping");
    fake.set("h3", { eth0: { ipv6: ["fd00::3/64"] } });
    await fake.pass(4 * ROUND);
    await stop();

    expect(story()).toEqual(["alarm flow:to:h2", "alarm address:h3"]);
    const [flow, address] = events().filter(({ event }) => event === "alarm");
    expect([flow?.flows, flow?.ipv6Flows]).toMatchObject([undefined, [{ from: "h1", address: "fd00::2" }]]);
    expect(address?.summary).toContain("address 2001:db8::/64 dev eth0 is missing");
  });

  it("ignores privacy addresses and virtual ones, and follows a dynamic one that changes within its subnet", async () => {
    buildDualStack();
    const stop = await start();
    fake.set("h2", {
      eth0: { ipv6: ["fd00::2/64", "2001:db8::22/64 dynamic", "2001:db8::a/64 temporary", "fd00::100/128"] },
    });
    fake.lost.add("h1 2001:db8::2 ping");
    await fake.pass(4 * ROUND);
    expect(story()).toEqual([]);
    fake.lost.add("h1 2001:db8::22 ping");
    await fake.pass(2 * ROUND);
    await stop();

    expect(story()).toEqual(["alarm flow:to:h2"]);
  });

  it("reads a replaced dynamic address once, although another host is silent", async () => {
    buildDualStack();
    const stop = await start();
    fake.down.add("h4");
    fake.set("h2", { eth0: { ipv6: ["fd00::2/64", "2001:db8::22/64 dynamic"] } });
    await fake.pass(6 * ROUND);
    await stop();

    expect(events().filter((event) => JSON.stringify(event).includes("the IPv6 of"))).toHaveLength(1);
  });

  it("is added without an alert to a baseline that was stored without it, and watched from then on", async () => {
    build(4);
    await (await start())();
    for (const host of fake.hosts) fake.set(host, { eth0: { ipv6: ofHost(host) } });
    fake.lost.add("h4 fd00::1 ping");
    const stop = await start();
    await fake.pass(4 * ROUND);
    expect(story()).toEqual([]);
    fake.lost.add("h1 fd00::2 ping");
    fake.set("h3", { eth0: { ipv6: ofHost("h3").slice(1) } });
    await fake.pass(4 * ROUND);
    await stop();

    expect(story()).toEqual(["alarm flow:to:h2", "alarm address:h3"]);
  });

  it("is silenced on the hosts for which a run changes it, and enters the baseline afterwards", async () => {
    buildDualStack();
    const runs: KnownRun[] = [];
    await startRounds({ runs });
    const announced = findAnnounced({ stages: [], cells: [], clusters: [], ipv6: ["h2"] });
    const announcement = { ...announced, run: "r1", phase: 1, restarts: [], writes: [], stopsAll: false };
    const run = { announcement, hosts: [hostId("h2")], endedMs: null, isWhole: false };
    runs.push(run);
    fake.set("h2", { eth0: { ipv6: ["fd00::22/64", "2001:db8::2/64 dynamic"] } });
    fake.lost.add("h1 fd00::2 ping");
    await fake.pass(4 * ROUND);
    runs.splice(0, 1, { ...run, endedMs: fake.clock.nowMs(), isWhole: true });
    await fake.pass(20 * ROUND);

    expect(story().filter((line) => !line.endsWith("silenced"))).toEqual([]);
    expect(folder().readWanted()?.pairs.map(pairId)).toContain("h1 fd00::22 ping");
  });
});

describe("A run", () => {
  const ROUTES = ["default via 10.0.0.253 dev eth0"];

  /** The run changes the gateway of `h2` and restarts it. The MTU of `h2` also changes, unannounced. */
  async function startRun(): Promise<KnownRun[]> {
    build(4);
    const runs: KnownRun[] = [];
    await startRounds({ runs });
    const before = fake.stateOf("h2");
    fake.set("h2", { routes: ROUTES });
    const announced = findAnnounced({ stages: [[before, fake.stateOf("h2")]], cells: [], clusters: [] });
    const announcement = { ...announced, run: "r1", phase: 1, restarts: ["h2"], writes: [], stopsAll: false };
    runs.push({ announcement, hosts: [hostId("h2")], endedMs: null, isWhole: false });
    fake.set("h2", { routes: ROUTES, eth0: { mtu: 1400 } });
    fake.says.set("h2", { etcd: null });
    await fake.pass(3 * ROUND);
    fake.says.clear();
    await fake.pass(3 * ROUND);
    return runs;
  }

  const DURING = [
    "alarm mtu:h2",
    "alarm route:h2 silenced",
    "alarm etcd:h2 silenced",
    "clear etcd:h2 silenced",
  ];

  it("silences only the changes it announced, and only those enter the baseline afterwards", async () => {
    const runs = await startRun();
    runs.splice(0, 1, ...runs.map((run) => ({ ...run, endedMs: fake.clock.nowMs(), isWhole: true })));
    await fake.pass(20 * ROUND);

    expect(story()).toEqual([...DURING, "clear route:h2 silenced"]);
    expect(folder().readWanted()?.hosts[1]?.facts).toMatchObject({
      "route default": ROUTES[0],
      "mtu eth0": "1500",
    });
  });

  it("silences for two minutes after its end while a host that it changed does not answer", async () => {
    const runs = await startRun();
    fake.stuck.add("h2");
    await fake.pass(2 * ROUND);
    runs.splice(0, 1, ...runs.map((run) => ({ ...run, endedMs: fake.clock.nowMs(), isWhole: true })));
    await fake.pass(23 * ROUND);
    expect(events().map(({ event }) => event)).not.toContain("unsilence");
    await fake.pass(2 * ROUND);

    expect(events().at(-1)).toMatchObject({ event: "unsilence", key: "run:r1" });
  });

  it("silences nothing once its controller is gone", async () => {
    (await startRun()).pop();
    await fake.pass(ROUND);

    expect(story()).toEqual([...DURING, "alarm route:h2"]);
  });
});

describe("The webhook", () => {
  it("delays no round while it hangs, then receives every unsilenced event once and in order", async () => {
    build(4);
    const taken: string[] = [];
    let isStuck = true;
    const post: Post = async (all) => {
      if (isStuck) return fake.time.sleep(60_000).then(() => ({ count: 1, failed: { why: "no answer" } }));
      for (const { event, key, kind } of all) taken.push(kind === undefined ? event : `${event} ${key}`);
      return { count: all.length, failed: null };
    };
    await startRounds({ post });
    await silenceWatch({ ...place(), forMs: 3_600_000, hosts: [], kinds: ["mtu"], why: "" });
    fake.set("h2", { routes: [], eth0: { mtu: 1400 } });
    await fake.pass(2 * ROUND);
    expect(story()).toHaveLength(2);
    fix("h2");
    await fake.pass(30 * ROUND);
    expect(folder().readMemory()?.outbox).toHaveLength(4);
    isStuck = false;
    await fake.pass(20 * ROUND);
    expect(taken).toEqual(["start", "silence", "alarm route:h2", "clear route:h2"]);
    expect(told).toEqual(["Cannot post an event to the webhook: no answer. Still watching."]);
  });

  it("receives the events it refused from the next watch, and its URL is never shown", async () => {
    build(4);
    const bodies: unknown[] = [];
    let status = 503;
    const server = createServer(async (request, response) => {
      const body = Buffer.concat(await request.toArray()).toString();
      if (status === 200) bodies.push(JSON.parse(body));
      response.writeHead(status).end();
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const bound = server.address();
    const webhook = `http://me:s3cret@127.0.0.1:${typeof bound === "object" ? bound?.port : 0}/s3cret`;
    await (await start({ webhook }))();
    status = 200;
    await (await start({ webhook }))();
    server.close();
    server.closeAllConnections();

    expect(bodies).toMatchObject(
      [1, 2, 3, 4, 5].map((seq) => ({ seq, fleet: "fake", text: expect.any(String) })),
    );
    expect(told).toContain("Cannot post an event to the webhook: HTTP status 503. Still watching.");
    expect(
      [...told, readFileSync(join(folder().path, "memory.json"), "utf8"), JSON.stringify(events())].join(),
    ).not.toContain("s3cret");
  });
});

describe("Metrics", () => {
  it("are served in both formats, and nothing else is", async () => {
    build(4);
    const stop = await start({ listen: { host: "127.0.0.1", port: 0 } });
    fake.lost.add("h4 10.0.0.2 ping");
    await fake.pass(2 * ROUND);
    const url = /http:\S+/.exec(told.join())?.[0] ?? "";
    const open = await fetch(url, { headers: { accept: "application/openmetrics-text" } });
    const plain = await (await fetch(url)).text();

    expect(await open.text()).toMatch(/# TYPE pointsman_probes counter\n.*# EOF\n$/s);
    expect(plain).toContain("# TYPE pointsman_probes_total counter");
    expect(plain).toContain('pointsman_pair_state{src="h4",dst="h2",probe="ping"} 2\n');
    expect(plain).toContain('pointsman_probe_reachable_ratio{src="h4"} 0.75\n');
    expect(plain).toContain('pointsman_vip_holders{cluster="home"} 1\n');
    expect((await fetch(url, { method: "POST" })).status).toBe(405);
    expect((await fetch(new URL("/other", url))).status).toBe(404);
    await stop();
  });

  it("stay below 2,000 series for 100 hosts of which none reaches another", async () => {
    build(100);
    const rounds = await startRounds({});
    for (const from of fake.hosts)
      for (const to of fake.hosts) fake.lost.add(`${from} 10.0.0.${to.slice(1)} ping`);
    await fake.pass(2 * ROUND);
    const lines = renderMetrics(rounds.view === null ? [] : metricsOf(rounds.view), "prometheus").split("\n");

    expect(lines.filter((line) => line.startsWith("pointsman_pair_state"))).toHaveLength(300);
    expect(lines.length).toBeLessThan(2000);
  });
});
