import { afterAll, beforeAll, expect, it } from "vitest";
import { Bench } from "./bench.js";
import { planSmallFleet, type SmallFleet } from "./small-fleets.js";

const ADDRESS = "10.88.0.100";
const PAUSE_MS = 50;
const SHORT_MS = 15_000;
/** How long `r` trusts a neighbour entry (arp(7)). With the usual 15 to 45 s, an outage would be seen only by chance. */
const REMEMBER =
  "for file in /proc/sys/net/ipv4/neigh/*/base_reachable_time_ms; do echo 1200000 >$file; done";

let fleet: SmallFleet;
let bench: Bench;

beforeAll(async () => {
  fleet = planSmallFleet("three-phases");
  bench = await Bench.build("wayback", fleet, "systemd");
});
afterAll(async () => {
  await bench?.remove();
  fleet?.remove();
});

/** Makes `r` ping the address until `stop`, which returns the longest time without a reply. */
async function listen(): Promise<{ stop: () => Promise<number> }> {
  const file = "/run/echoes";
  const script = 'ping -n -i "$2" -w 300 "$1" >"$3" 2>&1 & echo $!';
  const words = ["sh", "-c", script, "sh", ADDRESS, String(PAUSE_MS / 1000), file] as const;
  const pid = (await bench.must("r", words)).trim();
  const seen = async (): Promise<readonly number[]> => {
    const text = await bench.must("r", ["cat", file]);
    return [...text.matchAll(/icmp_seq=(\d+) ttl=/g)].map(([, number]) => Number(number));
  };
  return {
    stop: async () => {
      const count = (await seen()).length;
      for (let looks = 0; looks < 180 && (await seen()).length <= count + 20; looks += 1)
        await new Promise((resolve) => setTimeout(resolve, 500));
      await bench.must("r", ["kill", "-INT", pid]);
      const numbers = await seen();
      if (numbers.length <= count + 20) throw new Error(`nobody answers at ${ADDRESS} any more`);
      return PAUSE_MS * Math.max(...numbers.slice(1).map((number, index) => number - (numbers[index] ?? 0)));
    },
  };
}

it("A rollback over three phases leaves no host sending to where an address was in the last phase", async () => {
  expect(fleet.phases).toBe(3);
  const before = await bench.facts();
  // During the change `r` may keep the address's old neighbour entry for up to a minute, and the gate waits for that.
  const there = await bench.apply({ policy: { deadlineSeconds: 200, requestTimeoutMs: 15_000 } });
  expect(there).toMatchObject({ kind: "ended", outcome: { kind: "done" } });
  await bench.must("r", ["sh", "-c", REMEMBER]);
  const pings = await listen();
  const end = await bench.startAgain("rollback").end;
  const silenceMs = await pings.stop();
  process.stdout.write(`silence of ${ADDRESS} on the way back: ${silenceMs} ms\n`);
  expect(end).toMatchObject({ kind: "ended", outcome: { kind: "rolled-back" } });
  expect(silenceMs).toBeLessThan(SHORT_MS);
  for (const host of fleet.hosts)
    await bench.must(host, ["sh", "-c", "systemctl restart systemd-networkd; sleep 1"]);
  expect(await bench.facts()).toEqual(before);
});
