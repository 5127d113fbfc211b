import { setTimeout as sleep } from "node:timers/promises";
import { watchFleet } from "../../src/commands/watch/watch.js";
import { FakeFleet } from "./fake-fleet.js";

/** One shard of a simulated fleet, in real time. SIGUSR2 injects the faults. Each event says how many rounds have begun since. */
const { size, intervalMs, port, ...request } = JSON.parse(process.argv[2] ?? "");
const fake = new FakeFleet(size);
fake.remove();
fake.wait = sleep;
let rounds = 0;

process.on("SIGUSR2", () => {
  rounds = 0;
  fake.says.set("h2", { etcd: null });
  fake.set("h4", { routes: [] });
  fake.set("h5", { eth0: { mtu: 1400 } });
  fake.down.add("h6");
  for (const host of fake.hosts) fake.lost.add(`h7 ${fake.addressOf(host)} ping`);
});

const watched = await watchFleet(fake, {
  ...request,
  clock: {
    nowMs: Date.now,
    monotonicMs: () => performance.now(),
    sleep: (ms) => {
      if (ms === intervalMs) rounds += 1;
      return sleep(ms);
    },
  },
  signal: AbortSignal.timeout(1_800_000),
  pace: { intervalMs },
  listen: { host: "127.0.0.1", port },
  onEvent: (event) => process.stdout.write(`${JSON.stringify({ ...event, rounds })}\n`),
});
if (!watched.ok) throw new Error(watched.error.message);
