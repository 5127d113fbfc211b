import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { ALERT_KINDS, type Alarm, type Shard } from "#monitor/watch/index.js";
import { FakeFleet } from "../../../test/watch/fake-fleet.js";
import { type Post, postEvents } from "./post-events.js";
import { Recorder } from "./recorder.js";
import { WatchFolder } from "./watch-folder.js";

const ALERT: Alarm = {
  key: "k",
  kind: "mtu",
  hosts: [],
  summary: "",
  sinceMs: 0,
  told: [],
  hasRung: true,
  isSilenced: false,
};

/** Returns a function that posts, and returns the alerts that arrived. */
async function openReceiver(shard?: Shard) {
  let alerts: { labels: { alertname: string; kind: string; severity: string }; endsAt: string }[] = [];
  const server = createServer(async (request, response) => {
    alerts = JSON.parse(Buffer.concat(await request.toArray()).toString());
    response.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const url = `alertmanager+http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const post = postEvents({ url, fleet: "home", shard, clock: { nowMs: () => 0 }, intervalMs: 5000 });
  return (...given: Parameters<Post>) => post(...given).then(() => alerts.splice(0));
}

describe("The alerts of a watch", () => {
  it("have the names and severities that the supplied rules give them", async () => {
    const post = await openReceiver();
    const rules = readFileSync(new URL("../../../deploy/alerts.yaml", import.meta.url), "utf8").split(
      "- alert: ",
    );
    const alerts = await post(
      [],
      ALERT_KINDS.map((kind) => ({ ...ALERT, kind })),
    );
    expect(alerts).toHaveLength(ALERT_KINDS.length);
    for (const { alertname, kind, severity } of alerts.map(({ labels }) => labels))
      expect(rules.find((rule) => rule.startsWith(alertname))).toMatch(
        new RegExp(`["|]${kind}["|].*severity: ${severity}`, "s"),
      );
  });

  it("name their shard", async () => {
    const post = await openReceiver({ index: 2, count: 4 });
    expect(await post([], [ALERT])).toMatchObject([{ labels: { shard: "2" } }]);
  });

  it("end with the labels they began with, when cleared or silenced, unless they have fired again", async () => {
    const post = await openReceiver();
    const at = new Date(0).toISOString();
    const clear = {
      schemaVersion: 1,
      seq: 1,
      at,
      event: "clear",
      key: "k",
      kind: "mtu",
      summary: "other",
    } as const;
    const firing = await post([], [ALERT]);
    const ended = [{ labels: firing[0]?.labels, endsAt: at }];
    expect(firing).toMatchObject([{ endsAt: "1970-01-01T00:04:00.000Z" }]);
    expect(await post([clear], [])).toMatchObject(ended);
    expect(await post([clear], [ALERT])).toEqual(firing);
    expect(await post([], [{ ...ALERT, isSilenced: true }])).toMatchObject(ended);
    expect(await post([], [{ ...ALERT, isSilenced: true }])).toEqual([]);
  });

  it("are renewed every minute, and after the pause that the receiver asks for", async () => {
    const fake = new FakeFleet(3);
    onTestFinished(() => fake.remove());
    const seconds: number[] = [];
    const post: Post = async () => {
      const isLimited = seconds.push(fake.clock.monotonicMs() / 1000) === 2;
      return { count: 0, failed: isLimited ? { why: "", status: 429, retryAfterMs: 25_000 } : null };
    };
    const folder = new WatchFolder(fake.folder, "fake");
    const recorder = new Recorder({
      folder,
      clock: fake.clock,
      post,
      onEvent: () => {},
      onTrouble: () => {},
    });
    for (let round = 0; round < 30; round += 1) {
      recorder.record([]);
      await fake.pass(5000);
    }
    expect(seconds).toEqual([0, 60, 85, 145]);
  });
});
