import { readFileSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { hostId, need } from "#model/index.js";
import { findAnnounced, type WatchEvent } from "#monitor/watch/index.js";
import { FakeFleet } from "../../../test/watch/fake-fleet.js";
import type { KnownRun } from "./ports.js";
import { Recorder } from "./recorder.js";
import { Rounds } from "./rounds.js";
import { DEFAULT_PACE } from "./watch.js";
import { WatchFolder } from "./watch-folder.js";

const ROUND = 5000;

it("A run may edit the files of its own hosts, and any other edit raises an alert", async () => {
  const fake = new FakeFleet(4);
  onTestFinished(() => fake.remove());
  const edit = (host: string, stamp: string) =>
    fake.says.set(host, { files: { "/etc/netplan/a.yaml": stamp } });
  for (const host of ["h2", "h3"]) edit(host, "old");
  const parts = { folder: new WatchFolder(fake.folder, "fake"), clock: fake.clock, onTrouble: expect.fail };
  const first = need(await fake.read(fake.hosts));
  parts.folder.writeWanted(first);
  const recorder = new Recorder({ ...parts, post: null, onEvent: () => {} });
  let known: readonly KnownRun[] = [];
  const runs = (ms: number) => known.filter(({ endedMs }) => endedMs === null || endedMs > ms);
  const rounds = new Rounds(
    { ...parts, fleet: fake, runs, recorder, pace: DEFAULT_PACE, version: "1" },
    first,
  );
  void rounds.run(new AbortController().signal, null);
  await fake.pass(2 * ROUND);

  const announced = findAnnounced({ stages: [], cells: [], clusters: [] });
  const announcement = { ...announced, run: "r1", phase: 1, restarts: [], writes: ["h2"], stopsAll: false };
  const run = { announcement, hosts: [hostId("h2")], endedMs: null, isWhole: false };
  known = [run];
  for (const host of ["h2", "h3"]) edit(host, "new");
  await fake.pass(3 * ROUND);
  known = [{ ...run, endedMs: fake.clock.nowMs(), isWhole: true }];
  await fake.pass(20 * ROUND);
  edit("h2", "by hand");
  await fake.pass(3 * ROUND);

  const lines = readFileSync(parts.folder.events, "utf8").trimEnd().split("\n");
  const events: readonly WatchEvent[] = lines.map((line) => JSON.parse(line));
  expect(events.filter(({ event, silenced }) => event === "alarm" && !silenced)).toMatchObject([
    { key: "file:h3", summary: expect.stringContaining("a.yaml` was edited") },
    { key: "file:h2" },
  ]);
});
