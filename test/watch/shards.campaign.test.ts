import { readFileSync } from "node:fs";
import { loadavg } from "node:os";
import { afterAll, describe, expect, it } from "vitest";
import { FAULT_KEYS, RULES, ScrapedShards } from "./scraped-shards.js";
import { openKeys, type WatchProcess } from "./watch-process.js";

const rig = new ScrapedShards();
const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 400_000, interval: 1000 });
const events = () => rig.shards.flatMap((shard) => shard.events);
const print = (figures: object) => process.stdout.write(`${JSON.stringify(figures)}\n`);

afterAll(() => rig.remove());

/** proc_pid_stat(5) and proc_pid_status(5). The simulated hosts are included. */
function costOf({ child: { pid } }: WatchProcess): object {
  const [user, system] = readFileSync(`/proc/${pid}/stat`, "utf8").split(" ").slice(13);
  const kiB = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  return { cpuSeconds: (Number(user) + Number(system)) / 100, peakMiB: Math.round(Number(kiB) / 1024) };
}

describe("Four shards of 1,000 simulated hosts, with the shipped rules in Prometheus", () => {
  it("watch every host, and raise no alert", async () => {
    await rig.start({ size: 1000, count: 4, intervalMs: 5000, scrapeMs: 5000, rules: RULES });
    for (const rounds of [3, 9]) {
      await eventually(() =>
        rig.values(`count(pointsman_round_duration_seconds_count >= ${rounds})`),
      ).toEqual([4]);
      print({ rounds, cost: rig.shards.map(costOf), series: await rig.values("scrape_samples_scraped") });
    }

    await eventually(() => rig.values("sum(pointsman_host_up)")).toEqual([1000]);
    expect(await rig.values('sum(pointsman_shard_hosts{scope="unprobed"})')).toEqual([0]);
    expect(openKeys(events())).toEqual([]);
  });

  it("alert on each fault within two rounds", async () => {
    const sinceMs = Date.now();
    rig.injectFaults();
    await eventually(() => openKeys(events())).toEqual(FAULT_KEYS);
    const inOrder = events().sort((a, b) => a.at.localeCompare(b.at));
    const delays = FAULT_KEYS.flatMap((key) => inOrder.find((event) => event.key === key) ?? []).map(
      (event) => ({
        key: event.key,
        rounds: Reflect.get(event, "rounds"),
        ms: Date.parse(event.at) - sinceMs,
      }),
    );
    print({ delays, load: loadavg()[0] });

    for (const { rounds } of delays) expect(rounds).toBeLessThanOrEqual(2);
  });

  it("alert on a killed shard", async () => {
    await eventually(() => rig.firing("alertname")).toEqual(
      expect.arrayContaining(["PointsmanDrift", "PointsmanNetworkBroken"]),
    );
    await eventually(() => rig.values('ALERTS{alertname="PointsmanShardMissing"}')).toEqual([]);
    const sinceMs = Date.now();
    await rig.shards[0]?.stop("SIGKILL");

    await eventually(() => rig.firing("alertname")).toContain("PointsmanShardMissing");
    print({ shardMissedMs: Date.now() - sinceMs, cost: rig.shards.slice(1).map(costOf) });
  });
});
