import { expect, it } from "vitest";
import { type CommandWords, hostId } from "#model/index.js";
import { batchesAfterRollback } from "./restart-again.js";

it.each<[CommandWords, readonly number[]]>([
  [
    ["node-restart", "k3s"],
    [0, 1],
  ],
  [
    ["node-restart", "k3s", "e0", "1500", "e0", "9000"],
    [1, 0],
  ],
])("The second restart of a rollback waits until the link has its old MTU: %j", (restart, counts) => {
  const node = { host: hostId("s1"), unit: "k3s" };
  const move = {
    ...node,
    before: { address: "10.0.0.1", announced: null },
    after: { address: "10.1.0.1", announced: null },
  };
  const phases = [[], [move]].map((restarts, index) => ({
    number: index + 1,
    steps: restarts.map(({ host }) => ({ host, forward: [], revert: [restart], persist: [] })),
    gate: { consecutive: 1, settleSeconds: 0, timeoutSeconds: 10 },
    expected: [],
    turns: [{ servers: [node], members: [], restarts }],
  }));
  expect(phases.map((phase) => batchesAfterRollback(phases, phase)[0]?.restarts.length)).toEqual(counts);
});
