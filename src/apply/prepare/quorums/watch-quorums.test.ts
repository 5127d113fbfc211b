import { expect, it } from "vitest";
import type { WatchedQuorum } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { corosyncAnswer } from "../../../../test/run/quorum-answers.js";
import { sessionsAnswering, sessionsPrinting } from "../../../../test/run/scripted-sessions.js";
import { say } from "./messages.js";
import { watchQuorums } from "./watch-quorums.js";

const QUORUM: WatchedQuorum = {
  kind: "corosync",
  hosts: ["a", "b", "c"].map(hostId),
  votes: 3,
  down: [],
  leaves: [],
  gains: [],
};
const ADDRESSES = ["10.0.0.1", "10.0.0.9"].map((address) => ({ phase: 2, address }));
const UP = sessionsAnswering(() => corosyncAnswer({ votes: 3 }));
const USED = [say.stillUses(QUORUM, ["10.0.0.1"])];

it("One silent member is a fault, and so is one that counts fewer votes", async () => {
  const sessionOf = sessionsPrinting({ a: corosyncAnswer({ votes: 3 }), b: corosyncAnswer() });
  expect(await watchQuorums([QUORUM], sessionOf).findFaults(1)).toEqual([
    say.silent(QUORUM, ["c"]),
    say.fewerVotes(QUORUM, 2, 3),
  ]);
});

it("An old address may be used until the phase that moves the cluster", async () => {
  expect(
    await Promise.all([1, 2, 3].map(watchQuorums([{ ...QUORUM, leaves: ADDRESSES }], UP).findFaults)),
  ).toEqual([[], USED, USED]);
});

it("Silence stops a rollback only if the cluster was to move and the phase gave it an address", async () => {
  const moving = { ...QUORUM, gains: ADDRESSES, leaves: ADDRESSES };
  expect(await watchQuorums([{ ...moving, leaves: [] }], sessionsPrinting({})).findNeeded(2)).toEqual([]);
  expect(await watchQuorums([moving], sessionsPrinting({})).findNeeded(1)).toEqual([]);
  expect(await watchQuorums([moving], UP).findNeeded(2)).toEqual(USED);
});
