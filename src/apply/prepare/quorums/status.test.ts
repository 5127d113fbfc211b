import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { Quorum } from "#model/quorum/index.js";
import { cephAnswer, corosyncAnswer } from "../../../../test/run/quorum-answers.js";
import { sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { say } from "./messages.js";
import { askQuorum } from "./status.js";

const HOSTS = ["a", "stopped", "silent"].map(hostId);
const ask = (kind: Quorum["kind"], text: string) =>
  askQuorum(
    sessionsAnswering((host) => ({ a: text, stopped: "" })[String(host)] ?? null),
    kind,
    HOSTS,
  );

it("Only a running corosync has a status, with each link that is down", async () => {
  expect(
    await ask("corosync", corosyncAnswer({ links: ["connected", "disconnected"], hasHa: true })),
  ).toEqual([
    {
      host: "a",
      votes: 2,
      isQuorate: true,
      hasHa: true,
      rings: ["0", "1"],
      addresses: ["10.0.0.1", "10.0.0.1"],
      down: [{ id: "a/1/2", ring: "1", message: say.linkDown("a", "1", "2") }],
    },
  ]);
});

it("Ceph uses the addresses of OSDs that are up, and misses those that are down with data", async () => {
  const osds = [
    [1, 1],
    [0, 1],
    [0, 0],
  ].map(([up, isIn], osd) => ({
    osd,
    up,
    in: isIn,
    public_addr: `10.1.${osd}.1:6800/1`,
    cluster_addr: `10.2.${osd}.1:6800/1`,
  }));
  expect(await ask("ceph", cephAnswer(osds))).toEqual([
    {
      host: "a",
      votes: 1,
      isQuorate: true,
      hasHa: false,
      rings: [],
      addresses: ["10.0.0.1", "10.1.0.1", "10.2.0.1"],
      down: [{ id: "osd.1", message: say.daemonDown("osd.1") }],
    },
  ]);
});
