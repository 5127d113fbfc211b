import { expect, it } from "vitest";
import { type CommandWords, hostId } from "#model/index.js";
import { scenes } from "../../../../test/rollout/scene.js";
import { batch, confirmed, DOWN, H1, H2, move, stay, step } from "../../../../test/rollout/scene-parts.js";
import type { NoteData } from "../journal/note-fields.js";
import type { RunContext } from "../rounds/context.js";
import type { BatchSide } from "../terms/cluster-batch.js";
import type { RunPhase } from "../terms/run-program.js";
import { say } from "./messages.js";
import { batchesAfterRollback, restartAgain } from "./restart-again.js";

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

const twice = (host: string) => move(host, "k3s");
const again =
  (side: BatchSide) =>
  (run: RunContext, { turns = [] }: RunPhase) =>
    restartAgain(run, turns, side);
const done = (side: BatchSide, ...hosts: string[]) => ({ kind: "restarted-again" as const, hosts, side });
const noted = (data: NoteData) => ({ kind: "note", what: "", detail: "", data }) as const;
const NO_KUBECTL = noted({ kind: "no-kubectl", servers: ["h1"] });
const trouble = (why: string, wasTried: boolean) => ({
  why: say.notRestartedAgain([H1], `${why}; gave up after 0 s`),
  wasTried,
});
const FOUR = ["h3", "h1", "h4", "h2"];
const CHECK = "h1 started, h1 node k3s";

scenes(
  "The second restart",
  again("after"),
  { phases: [{ turns: [batch([twice("h1")])] }], entries: [NO_KUBECTL] },
  {
    "names the start that it ends, and outlasts an abort": [
      { wish: "abort" },
      {
        requests: `${CHECK}, h1 started, h1 restart 1, ${CHECK}`,
        journal: "restarting-again, restarted-again",
      },
    ],
    "takes servers singly, and then all agents": [
      { program: { hosts: FOUR.map(hostId) }, phases: [{ turns: [batch(FOUR.map(twice), ["h1", "h2"])] }] },
      {
        data: [
          { kind: "no-kubectl", servers: ["h1", "h2"] },
          done("after", "h1"),
          done("after", "h2"),
          done("after", "h3", "h4"),
        ],
      },
    ],
    "is only for k3s at a new address": [
      { phases: [{ turns: [batch([move("h1"), stay("h2", "k3s")])] }] },
      { requests: "" },
    ],
    "is not repeated": [{ entries: [noted(done("after", "h1"))] }, { requests: "" }],
    "counts for one direction": [
      { entries: [NO_KUBECTL, noted(done("before", "h1"))] },
      { data: [done("after", "h1")] },
    ],
    "needs a healthy cluster": [
      { answers: { node: [DOWN] } },
      { result: trouble("cannot query `h1`: down", false) },
    ],
    "must leave one": [
      { answers: { node: ["unit active", DOWN] } },
      { result: trouble("cannot query `h1`: down", true) },
    ],
    "must lead to another start": [
      { answers: { restart: ["started 1"] } },
      { result: trouble(say.notStarted(H1), true) },
    ],
    "must lead to a running unit": [
      { answers: { restart: ["started"] } },
      { result: trouble(say.notStarted(H1), true) },
    ],
  },
);

const BOTH = batch([twice("h1"), twice("h2")]);

scenes(
  "The second restart of a rollback",
  (run) => restartAgain(run, [BOTH], "before"),
  {
    entries: [NO_KUBECTL],
    phases: [
      { turns: [batch([stay("h1"), twice("h2")])] },
      { turns: [batch(), batch([twice("h1"), stay("h2")])] },
    ],
  },
  {
    "skips a node whose move has not begun": [
      { past: `${confirmed(1)}, arm p2` },
      { data: [done("before", "h2")] },
    ],
    "takes one that may have moved": [
      { past: "arm p2, switch p2 h1:unknown" },
      { data: [done("before", "h1")] },
    ],
    "counts any record after a full stop": [
      { phases: [{}], past: "switch services h1" },
      { data: [done("before", "h1")] },
    ],
  },
);

const waiting = step("h1", { revert: [["ip"], ["node-restart", "k3s", "e0"]] });

scenes(
  "With two clusters, the second restart",
  ({ program }, phase) =>
    batchesAfterRollback(program.phases, phase).map(({ restarts }) => restarts.map(({ host }) => host)),
  {
    phases: [
      { turns: [batch(), batch([], ["h3"])] },
      { steps: [waiting, step("h2", { revert: [["ip", "link", "set"]] })], turns: [BOTH] },
    ],
  },
  {
    "is postponed only for the node that waits for its MTU": [{ at: 2 }, { result: [[H2]] }],
    "follows in that node's cluster": [{}, { result: [[H1], []] }],
  },
);
