import { afterEach, describe, expect, it } from "vitest";
import { hostId, linkName, segmentId } from "#model/index.js";
import { hostsOfShard, type Shard, type WatchEvent } from "#monitor/watch/index.js";
import { FakeFleet, VIP } from "../../../test/watch/fake-fleet.js";
import { openKeys } from "../../../test/watch/watch-process.js";
import { acceptFrom } from "./accept.js";
import type { WatchedFleet } from "./ports.js";
import { silenceWatch, watchStatus } from "./silence.js";
import { watchFleet } from "./watch.js";

const ROUND = 5000;
const shardsOf = (count: number): readonly Shard[] =>
  Array.from({ length: count }, (_, at) => ({ index: at + 1, count }));
let fake: FakeFleet;
const events: WatchEvent[] = [];
const stops: (() => Promise<void>)[] = [];
const place = () => ({ source: fake.source, stateFolder: fake.folder, clock: fake.clock });
const alerts = () =>
  events.flatMap(({ event, key, silenced }) => (event === "alarm" && !silenced ? key : [])).sort();

async function start(shards: readonly (Shard | undefined)[], fleet: WatchedFleet = fake): Promise<void> {
  for (const shard of shards) {
    const end = new AbortController();
    const onEvent = (event: WatchEvent) => events.push(event);
    const ended = watchFleet(fleet, { ...place(), ...(shard && { shard }), signal: end.signal, onEvent });
    stops.push(async () => {
      end.abort();
      expect(await ended).toMatchObject({ ok: true });
    });
  }
  await fake.pass(100);
}

const stop = () => Promise.all(stops.splice(0).map((each) => each()));

afterEach(async () => {
  await stop();
  events.length = 0;
  fake.remove();
});

describe("Shards", () => {
  it("own each host once, keep it when others leave, and read few others", () => {
    fake = new FakeFleet(200);
    const smaller = { ...fake.fleet(), hosts: fake.fleet().hosts.slice(1) };
    const owned = shardsOf(4).flatMap((shard) => {
      const { own, read } = hostsOfShard(fake.fleet(), shard);
      expect([...hostsOfShard(smaller, shard).own]).toEqual([...own].filter((host) => host !== "h1"));
      expect(read.slice(0, 3)).toEqual(["h1", "h2", "h3"]);
      expect(read.length - own.size).toBeLessThanOrEqual(35);
      return [...own];
    });

    expect(owned.sort()).toEqual(fake.hosts.toSorted());
  });

  it("report a host's fault once, and a cut between any two hosts, even if some shards are empty", async () => {
    fake = new FakeFleet(5);
    await start(shardsOf(6));
    fake.set("h4", { routes: [] });
    fake.says.set("h2", { etcd: null, bootId: "second" });
    fake.stuck.add("h3");
    fake.lost.add("h4 10.0.0.5 ping").add("h5 10.0.0.1 TCP 10250");
    await fake.pass(3 * ROUND);

    expect(alerts()).toEqual(["etcd:h2", "flow:to:h1", "flow:to:h5", "host:h3", "route:h4"]);
    expect(events.filter(({ event }) => event === "reboot")).toHaveLength(1);
    expect(new Set(events.map(({ shard, seq }) => `${shard} ${seq}`)).size).toBe(events.length);
  });

  it("see a lost quorum, and a virtual address on two hosts", async () => {
    fake = new FakeFleet(5);
    await start(shardsOf(6));
    for (const host of ["h1", "h2", "h3"]) fake.says.set(host, { etcd: null });
    fake.set("h5", { eth0: { addresses: ["10.0.0.5/24", `${VIP}/32`] } });
    await fake.pass(2 * ROUND);

    expect(openKeys(events)).toEqual(["etcd:h1", "etcd:h2", "etcd:h3", "quorum:home", `vip:${VIP}`]);
  });

  it("take over the baseline of a watch without shards, share silences, and accept one by one", async () => {
    fake = new FakeFleet(5);
    await start([undefined]);
    await stop();
    for (const host of fake.hosts) fake.set(host, { routes: [] });
    await start(shardsOf(2));
    await silenceWatch({ ...place(), forMs: 60_000, hosts: ["h1", "h2", "h3", "h4"], kinds: [], why: "" });
    await fake.pass(2 * ROUND);
    const all = { ...place(), snapshot: null, hosts: null };

    expect(alerts()).toEqual(["route:h5"]);
    for (const refused of [await acceptFrom(fake, all), await watchStatus(place())])
      expect(refused).toMatchObject({ error: { kind: "usage" } });
    for (const shard of shardsOf(2)) await acceptFrom(fake, { ...all, shard });
    await fake.pass(3 * ROUND);
    expect(openKeys(events)).toEqual([]);
  });
});

describe("A shard that does not read every host", () => {
  const shard = { index: 1, count: 12 };
  const build = () => {
    fake = new FakeFleet(60);
    const { own, read } = hostsOfShard(fake.fleet(), shard);
    const [remote = "", blocked = ""] = fake.hosts.filter((host) => !read.includes(host));
    return { sender: [...own][0] ?? "", remote, blocked };
  };

  it("alerts when a ping to an unread host stops working, also after a restart", async () => {
    const { sender, remote, blocked } = build();
    fake.stuck.add(remote);
    fake.lost.add(`${sender} ${fake.addressOf(blocked)} ping`);
    await start([shard]);
    await fake.pass(14 * ROUND);
    await stop();
    fake.lost.add(`${sender} ${fake.addressOf(remote)} ping`);
    await start([shard]);
    await fake.pass(3 * ROUND);

    expect(alerts()).toEqual([`flow:to:${remote}`]);
  });

  it("accepts a cut to an unread host, and still expects the other pings", async () => {
    const { sender, remote, blocked } = build();
    await start([shard]);
    await fake.pass(14 * ROUND);
    fake.lost.add(`${sender} ${fake.addressOf(blocked)} ping`);
    await fake.pass(4 * ROUND);
    const request = { ...place(), shard, snapshot: null, hosts: null };
    const [accepted] = await Promise.all([acceptFrom(fake, request), fake.pass(ROUND)]);
    fake.lost.add(`${sender} ${fake.addressOf(remote)} ping`);
    await fake.pass(6 * ROUND);

    expect(accepted.ok && accepted.value.changes).toHaveLength(1);
    expect(openKeys(events)).toEqual([`flow:to:${remote}`]);
  });

  it("pings a host that has joined another shard", async () => {
    const { remote } = build();
    const smaller = { ...fake.fleet(), hosts: fake.fleet().hosts.filter(({ id }) => id !== remote) };
    await start([shard], { ...fake, fleet: () => smaller });
    await stop();
    await start([shard]);
    await fake.pass(14 * ROUND);
    fake.down.add(remote);
    await fake.pass(3 * ROUND);

    expect(alerts()).toEqual([`flow:to:${remote}`]);
  });

  it("reads the other end of a cable between two hosts", () => {
    const { sender, remote } = build();
    const source = { file: "pointsman.yaml", line: 1, column: 1 };
    const ports = [sender, remote].map((host) => ({ host: hostId(host), link: linkName("eth1") }));
    const fleet = { ...fake.fleet(), segments: [{ id: segmentId("cable"), ports, source, mtu: null }] };

    expect(hostsOfShard(fleet, shard).read).toContain(remote);
  });

  it("misses the virtual address only once it stops answering", async () => {
    build();
    await start(shardsOf(12).filter((each) => hostsOfShard(fake.fleet(), each).own.has("h2")));
    fake.set("h1", { eth0: { addresses: ["10.0.0.1/24"] } });
    await fake.pass(3 * ROUND);
    expect(alerts()).toEqual([]);
    fake.lost.add(`h2 ${VIP} ping`);
    await fake.pass(3 * ROUND);

    expect(alerts()).toContain(`vip:${VIP}`);
  });
});
